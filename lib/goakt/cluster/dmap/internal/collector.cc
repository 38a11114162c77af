#include "goakt/cluster/dmap/internal/collector.h"

#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/internal/former_members.h"
#include "goakt/cluster/dmap/internal/replies.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

namespace goakt::dmap::internal {

namespace {

// Entries that are requested at the same time from a member written in Go.
constexpr std::size_t kPage = 100;
// More at once would keep the requests of clients waiting, and take memory for their replies.
constexpr std::size_t kParallelPartitions = 4;
// The map of GoAkt. Members written in Go have no other.
constexpr std::string_view kGoAktMap = "goakt.dmap";

std::string_view argument_for(CopyKind kind) {
  return kind == CopyKind::primary ? "PRIMARY" : "BACKUP";
}

}  // namespace

// It copies the record before it waits, so the reference may be to an element of Core::members.
Task<bool> Collector::is_native(const MemberRecord& member) {
  if (const auto known = native_.find(member.id); known != native_.end()) co_return known->second;
  co_return co_await identify(member);
}

Task<> Collector::read_clock(MemberRecord member) {
  co_await identify(std::move(member));
}

Task<bool> Collector::identify(MemberRecord member) {
  const TimePoint asked = core_.clock.now();
  const auto reply = co_await core_.ask(member.name, "goaktd.ping");
  if (!reply) co_return true;
  const bool is_go = is_unknown_command(*reply);
  limit_former_members(native_, core_.members);
  // Members of both kinds respond with other errors while they start.
  if (is_go || !reply->is_error()) native_[member.id] = !is_go;
  if (has_go_members())
    core_.map_clock.reset();
  else
    core_.map_clock.read(member.id, *reply, asked, core_.members);
  co_return !is_go;
}

Task<> Collector::identify_members() {
  if (const MemberRecord* reference = core_.map_clock.reference(core_.members))
    core_.scope->start(read_clock(*reference));
  std::vector<Pending<bool>> calls;
  for (const MemberRecord& member : core_.members)
    if (!core_.is_self(member) && !native_.contains(member.id))
      calls.push_back(core_.scope->spawn(is_native(member)));
  for (auto& call : calls) co_await call;
}

bool Collector::has_go_members() const {
  return std::any_of(core_.members.begin(), core_.members.end(), [this](const auto& member) {
    const auto known = native_.find(member.id);
    return known != native_.end() && !known->second;
  });
}

Task<bool> Collector::wait_for_owners(const Route& route) {
  for (const MemberRecord& owner : core_.holders(route, CopyKind::primary)) {
    const TimePoint limit = core_.clock.now() + core_.config.call_timeout;
    while (core_.is_alive(owner)) {
      const std::uint64_t signature = core_.signature;
      if (signature_ != signature) informed_.clear();
      signature_ = signature;
      if (informed_.contains(owner.id)) break;
      const auto reply = co_await core_.ask(owner.name, "goaktd.epoch");
      if (!reply) co_return false;
      // Members written in Go do not know the command.
      if (is_unknown_command(*reply) || reply->text == std::to_string(signature)) {
        if (signature_ == signature) informed_.insert(owner.id);
        break;
      }
      if (core_.clock.now() >= limit) co_return false;
      co_await core_.scope->sleep(std::chrono::milliseconds(50));
    }
  }
  co_return true;
}

Task<bool> Collector::load(std::string map, std::string key, std::uint64_t hash) {
  const std::size_t index = hash % core_.config.partitions;
  if (is_current(index)) co_return true;
  const auto table = core_.table;
  const Route& route = table->routes[index];
  if (!co_await wait_for_owners(route)) co_return false;
  if (core_.table != table) co_return false;
  core_.promote(index);

  std::vector<Pending<Result<Reply>>> calls;
  for (const MemberRecord& owner : core_.holders(route, CopyKind::primary))
    calls.push_back(core_.ask(owner.name, "dm.getentry", map, key));
  for (const MemberRecord& backup : core_.holders(route, CopyKind::backup))
    calls.push_back(core_.ask(backup.name, "dm.getentry", map, key, "RC"));

  std::size_t copies = 1;
  bool has_failed = false;
  for (auto& call : calls) {
    const auto reply = co_await call;
    if (reply && reply->kind == Reply::Kind::bulk) {
      const auto entry = Entry::decode(reply->text);
      if (entry && entry->key == key && core_.owns(index))
        core_.fragment(core_.partitions[index].primary, map).merge(hash, *entry);
    }
    const bool has_answered = reply && (!reply->is_error() || reply->is_error("KEYNOTFOUND"));
    copies += has_answered ? 1 : 0;
    has_failed = has_failed || !has_answered;
  }
  // A complete partition needs only a quorum. Otherwise the one that did not respond may be the
  // only one with the entry.
  co_return copies >= core_.config.read_quorum &&
      (!has_failed || core_.partitions[index].is_complete);
}

Task<bool> Collector::collect(std::size_t partition) {
  const auto table = core_.table;
  const Route& route = table->routes[partition];
  if (!co_await wait_for_owners(route)) co_return false;
  if (core_.table != table) co_return false;
  // What this member has as a backup need not be sent.
  core_.promote(partition);
  for (const CopyKind kind : {CopyKind::primary, CopyKind::backup}) {
    const auto holders = core_.holders(route, kind);
    for (const MemberRecord& member : holders)
      if (!co_await collect_from(member, partition, kind)) co_return false;
  }
  if (core_.table != table) co_return false;
  core_.promote(partition);
  core_.partitions[partition].is_complete = true;
  core_.partitions[partition].needs_backup = true;
  co_return true;
}

Task<bool> Collector::collect_from(MemberRecord member, std::size_t partition, CopyKind kind) {
  const auto length = co_await core_.ask_length(member.name, partition, kind);
  if (!length || length->kind != Reply::Kind::integer) co_return false;
  if (length->integer == 0) co_return true;
  const auto names = co_await maps(member.name, partition, kind);
  if (!names) co_return false;
  const bool is_go = !co_await is_native(member);
  for (const std::string& map : *names) {
    const RemoteCopy source{member, partition, kind, map};
    auto collected = is_go ? collect_map_of_go_member(source) : collect_map(source);
    if (!co_await collected) co_return false;
  }
  co_return true;
}

void Collector::merge(const RemoteCopy& source, const Entry& entry) {
  const std::uint64_t hash = hash_key(source.map, entry.key);
  if (hash % core_.config.partitions == source.partition)
    core_.fragment(core_.partitions[source.partition].primary, source.map).merge(hash, entry);
}

Task<bool> Collector::collect_map(RemoteCopy source) {
  const auto table = core_.table;
  const auto reader =
      co_await readers_.acquire(source.partition % kParallelPartitions, Locks::Mode::exclusive);
  if (core_.table != table) co_return false;
  const auto selection = co_await compare(source, Purpose::read);
  if (!selection) co_return false;
  if (selection->is_empty()) co_return true;
  const std::function<void(const Entry&)> keep = [&](const Entry& entry) { merge(source, entry); };
  std::optional<std::uint64_t> from = 0;
  do {
    // An entry that is removed now must not return.
    const auto lock =
        co_await core_.transfer_locks.acquire(source.partition, Locks::Mode::exclusive);
    // The next owner may have removed entries here that others still have.
    if (!core_.owns(source.partition)) co_return false;
    from = co_await fetch(source, *selection, *from, keep);
  } while (from && *from != 0);
  co_return from.has_value();
}

Task<Result<Selection>> Collector::compare(RemoteCopy other, Purpose purpose) {
  if (!co_await is_native(other.member)) co_return Selection::all();
  const Partition::Maps& own = core_.partitions[other.partition].primary;
  const std::string partition = std::to_string(other.partition);
  const std::string size = std::to_string(entries_of(own, other.map).size());
  // A reply that only confirms the checksum says nothing about the entries that arrive meanwhile.
  std::string checksum;
  if (purpose != Purpose::give_away)
    checksum = std::to_string(entries_of(own, other.map).checksum());
  const std::string_view intent = purpose == Purpose::read ? "READ" : "WRITE";
  const auto reply = co_await core_.ask(other.member.name, "goaktd.compare", other.map, partition,
                                        argument_for(other.kind), intent, size, checksum);
  if (!reply) co_return fail(reply.error().code());
  if (reply->is_error(kIncomplete)) co_return fail(ErrorCode::relocation_in_progress);
  if (reply->kind == Reply::Kind::null && !checksum.empty()) co_return Selection::none();
  if (reply->kind != Reply::Kind::bulk) co_return fail(ErrorCode::invalid_response);
  auto selection = Selection::of_differences(entries_of(own, other.map), reply->text);
  if (!selection) co_return fail(ErrorCode::invalid_response);
  co_return *std::move(selection);
}

Task<std::optional<std::uint64_t>> Collector::fetch(
    const RemoteCopy& source, const Selection& selection, std::uint64_t from,
    const std::function<void(const Entry&)>& visit) {
  const std::string partition = std::to_string(source.partition);
  const std::string cursor = std::to_string(from);
  std::string request = encode_request({"goaktd.fetch", source.map, partition,
                                        argument_for(source.kind), selection.encode(), cursor});
  const auto reply =
      co_await core_.call(source.member.name, std::move(request), core_.config.move_timeout);
  if (!reply || reply->items.size() != 2) co_return std::nullopt;
  const auto next = parse_number<std::uint64_t>(reply->items[0].text, "ParseUint");
  if (!next || (*next != 0 && *next <= from)) co_return std::nullopt;  // Would never end.
  for (std::string_view rest = reply->items[1].text; !rest.empty();) {
    const auto entry = Entry::decode_first(rest);
    if (!entry) co_return std::nullopt;
    visit(*entry);
    rest.remove_prefix(entry->size());
  }
  co_return *next;
}

Task<Collector::Names> Collector::differing_keys(RemoteCopy other) {
  if (!co_await is_native(other.member))
    co_return co_await keys(other.member.name, other.partition, other.kind, other.map);
  const auto selection = co_await compare(other, Purpose::read);
  if (!selection) co_return std::nullopt;
  std::vector<std::string> found;
  if (selection->is_empty()) co_return found;
  const std::function<void(const Entry&)> note = [&](const Entry& entry) {
    found.emplace_back(entry.key);
  };
  std::optional<std::uint64_t> from = 0;
  do {
    from = co_await fetch(other, *selection, *from, note);
  } while (from && *from != 0);
  if (!from) co_return std::nullopt;
  co_return found;
}

Task<bool> Collector::collect_map_of_go_member(RemoteCopy source) {
  const std::string& address = source.member.name;
  const std::string& map = source.map;
  const std::size_t partition = source.partition;
  const CopyKind kind = source.kind;
  const auto all = co_await keys(address, partition, kind, map);
  if (!all) co_return false;
  for (std::size_t first = 0; first < all->size(); first += kPage) {
    // An entry that is removed now must not return.
    const auto lock = co_await core_.transfer_locks.acquire(partition, Locks::Mode::exclusive);
    // The next owner may have removed entries here that others still have.
    if (!core_.owns(partition)) co_return false;
    std::vector<Pending<Result<Reply>>> calls;
    for (std::size_t i = first; i < std::min(first + kPage, all->size()); ++i)
      calls.push_back(kind == CopyKind::backup
                          ? core_.ask(address, "dm.getentry", map, (*all)[i], "RC")
                          : core_.ask(address, "dm.getentry", map, (*all)[i]));
    bool has_failed = false;
    for (auto& call : calls) {
      const auto reply = co_await call;
      // The entry may have been removed or have expired since.
      has_failed = has_failed || !reply;
      if (!reply || reply->kind != Reply::Kind::bulk) continue;
      if (const auto entry = Entry::decode(reply->text)) merge(source, *entry);
    }
    if (has_failed) co_return false;
  }
  co_return true;
}

Task<Collector::Names> Collector::maps(std::string address, std::size_t partition, CopyKind kind) {
  const std::string number = std::to_string(partition);
  const auto reply = co_await core_.ask(address, "goaktd.maps", number, argument_for(kind));
  if (!reply) co_return std::nullopt;
  std::vector<std::string> names;
  for (const Reply& name : reply->items) names.push_back(name.text);
  if (reply->is_error()) names.emplace_back(kGoAktMap);
  co_return names;
}

Task<Collector::Names> Collector::keys(std::string address, std::size_t partition, CopyKind kind,
                                       std::string map) {
  const std::string number = std::to_string(partition);
  std::vector<std::string> keys;
  std::string cursor = "0";
  do {
    Arguments request{"dm.scan", number, map, cursor, "COUNT", "1000"};
    if (kind == CopyKind::backup) request.emplace_back("RC");
    std::string bytes;
    append_request(bytes, request);
    const auto page = co_await core_.call(address, std::move(bytes), core_.config.call_timeout);
    if (!page || page->items.size() != 2) co_return std::nullopt;
    for (const Reply& key : page->items[1].items) keys.push_back(key.text);
    const std::string& next = page->items[0].text;
    if (next == cursor && next != "0") co_return std::nullopt;  // Would never end.
    cursor = next;
  } while (cursor != "0");
  co_return keys;
}

}  // namespace goakt::dmap::internal
