#include "goakt/cluster/dmap/internal/member_commands.h"

#include "goakt/base/text.h"
#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/internal/format.h"
#include "goakt/cluster/dmap/internal/member_stats.h"
#include "goakt/cluster/dmap/internal/replies.h"
#include "goakt/cluster/dmap/internal/selection.h"
#include "goakt/cluster/dmap/member.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <re2/re2.h>
#include <utility>
#include <vector>

namespace goakt::dmap::internal {

namespace {

constexpr std::string_view kKeyNotFound = "KEYNOTFOUND key not found";
constexpr std::string_view kNotCoordinator =
    "NOTCOORDINATOR not coordinator (expected during coordinator transitions, will retry)";
constexpr std::size_t kMaxPage = 10'000;

// The argument AFTER of goaktd.list.
std::string_view list_cursor(const Arguments& arguments) {
  return arguments.size() > 4 ? arguments[4] : std::string_view();
}

// The argument OMITTED of goaktd.list.
std::string_view omitted_labels(const Arguments& arguments) {
  return arguments.size() > 5 ? arguments[5] : std::string_view();
}

// Returns them sorted.
std::vector<std::uint64_t> decode_labels(std::string_view bytes) {
  std::vector<std::uint64_t> labels;
  for (; bytes.size() >= sizeof(std::uint64_t); bytes.remove_prefix(sizeof(std::uint64_t)))
    labels.push_back(load_big_endian<std::uint64_t>(bytes.data()));
  std::ranges::sort(labels);
  return labels;
}

bool is_listed(std::string_view key, const Arguments& arguments) {
  return key.starts_with(arguments[3]) && key > list_cursor(arguments);
}

// Builds the reply to the command goaktd.list: one page of entries, limited by its size in bytes.
class ListPage {
 public:
  // Returns false if the page is full now.
  bool add(std::string_view entry) {
    append_bulk(entries_, entry);
    ++count_;
    bytes_ += entry.size();
    return bytes_ < kListPageBytes;
  }

  std::string reply() const {
    std::string header;
    append_array(header, count_);
    return header + entries_;
  }

 private:
  std::string entries_;
  std::size_t count_ = 0;
  std::size_t bytes_ = 0;
};

CopyKind copy_kind(bool is_backup) {
  return is_backup ? CopyKind::backup : CopyKind::primary;
}

// Returns true for the word `yes`, and false for the word `no`.
Result<bool> parse_either(std::string_view word, std::string_view yes, std::string_view no) {
  if (word != yes && word != no) return reply_error("ERR syntax error");
  return word == yes;
}

Result<CopyKind> parse_copy_kind(std::string_view word) {
  return parse_either(word, "BACKUP", "PRIMARY").map(copy_kind);
}

void append_names(std::string& reply, const std::vector<MemberRecord>& members) {
  append_array(reply, members.size());
  for (const MemberRecord& member : members) append_bulk(reply, member.name);
}

std::string integer_reply(std::int64_t value) {
  std::string reply;
  append_integer(reply, value);
  return reply;
}

}  // namespace

// The number of arguments includes the name of the command.
struct MemberCommands::Command {
  std::string_view name;
  std::size_t least;
  std::size_t most;
  Status (MemberCommands::*run)(const Arguments& arguments, std::string& reply);
};

constexpr std::size_t kAny = ~std::size_t{0};

const MemberCommands::Command MemberCommands::kCommands[] = {
    {"dm.putentry", 4, kAny, &MemberCommands::put_entry},
    {"dm.getentry", 3, kAny, &MemberCommands::get_entry},
    {"dm.scan", 4, kAny, &MemberCommands::scan},
    {"internal.node.lengthofpart", 2, kAny, &MemberCommands::length},
    {"internal.node.movefragment", 2, kAny, &MemberCommands::move_fragment},
    {"internal.node.fetchrouting", 2, kAny, &MemberCommands::fetch_table},
    {"internal.node.rebalanceack", 3, kAny, &MemberCommands::acknowledge},
    {"publish.internal", 3, kAny, &MemberCommands::publish_here},
    {"ping", 1, kAny, &MemberCommands::ping},
    {"goaktd.ping", 1, kAny, &MemberCommands::identify},
    {"cluster.members", 1, 1, &MemberCommands::members},
    {"cluster.routingtable", 1, 1, &MemberCommands::routing_table},
    {"pubsub", 2, kAny, &MemberCommands::pubsub},
    {"stats", 1, kAny, &MemberCommands::stats},
    {"goaktd.maps", 3, 3, &MemberCommands::maps},
    {"goaktd.compare", 7, 7, &MemberCommands::compare},
    {"goaktd.fetch", 6, 6, &MemberCommands::fetch},
    {"goaktd.report", 2, kAny, &MemberCommands::report},
    {"goaktd.leave", 2, kAny, &MemberCommands::leave},
};

bool MemberCommands::try_execute(const Arguments& arguments, std::string& reply) {
  for (const Command& command : kCommands) {
    if (!equal_ignoring_case(arguments[0], command.name)) continue;
    const std::size_t start = reply.size();
    const bool fits = arguments.size() >= command.least && arguments.size() <= command.most;
    const Status done =
        fits ? (this->*command.run)(arguments, reply) : Status(wrong_arguments(arguments));
    if (done) return true;
    reply.resize(start);
    append_error(reply, done.error().message());
    return true;
  }
  return false;
}

Task<std::string> MemberCommands::execute(const Arguments& arguments) {
  const std::string name = lower_case(arguments[0]);
  const std::size_t least = name == "dm.delentry" || name == "publish"           ? 3
                            : name == "dm.destroy"                               ? 2
                            : name == "goaktd.list" || name == "goaktd.checksum" ? 4
                                                                                 : 1;
  Result<std::string> reply = reply_error("ERR unknown command '" + name + "'");
  if (arguments.size() < least)
    reply = wrong_arguments(arguments);
  else if (name == "dm.delentry")
    reply = co_await delete_entry(arguments);
  else if (name == "publish")
    reply = co_await publish(arguments);
  else if (name == "dm.destroy")
    reply = co_await destroy(arguments);
  else if (name == "goaktd.epoch")
    reply = co_await epoch();
  else if (name == "goaktd.checksum")
    reply = co_await checksum(arguments);
  else if (name == "goaktd.list")
    reply = co_await list(arguments);
  if (reply) co_return std::move(*reply);
  std::string error;
  append_error(error, reply.error().message());
  co_return error;
}

Result<std::size_t> MemberCommands::parse_partition(std::string_view text) const {
  GOAKT_TRY(const auto partition, parse_number<std::uint64_t>(text, "ParseUint"));
  if (partition < core_.config.partitions) return static_cast<std::size_t>(partition);
  return reply_error("ERR invalid partition id: " + std::to_string(partition));
}

Status MemberCommands::identify(const Arguments& arguments, std::string& reply) {
  if (!core_.config.shares_time) return ping(arguments, reply);
  core_.map_clock.append_reading(reply);
  return {};
}

Status MemberCommands::ping(const Arguments& arguments, std::string& reply) {
  append_simple(reply, arguments.size() > 1 ? arguments[1] : "PONG");
  return {};
}

Status MemberCommands::members(const Arguments&, std::string& reply) {
  append_array(reply, core_.members.size());
  for (const MemberRecord& member : core_.members) {
    append_array(reply, 4);
    append_bulk(reply, member.name);
    append_integer(reply, member.birthdate);
    append_bulk(reply, member.id == core_.coordinator().id ? "true" : "false");
    append_bulk(reply, member.meta);
  }
  return {};
}

Status MemberCommands::routing_table(const Arguments&, std::string& reply) {
  const auto& routes = core_.table->routes;
  append_array(reply, routes.size());
  for (std::size_t i = 0; i < routes.size(); ++i) {
    append_array(reply, 3);
    // Olric's other members pass on the reply of the coordinator, which turns numbers into text.
    if (core_.is_coordinator())
      append_integer(reply, static_cast<std::int64_t>(i));
    else
      append_bulk(reply, std::to_string(i));
    append_names(reply, routes[i].owners);
    append_names(reply, routes[i].backups);
  }
  return {};
}

Status MemberCommands::publish_here(const Arguments& arguments, std::string& reply) {
  const std::size_t receivers = subscriptions_.publish(arguments[1], arguments[2]);
  append_integer(reply, static_cast<std::int64_t>(receivers));
  return {};
}

Status MemberCommands::pubsub(const Arguments& arguments, std::string& reply) {
  const std::string what = lower_case(arguments[1]);
  if (what == "channels") {
    const auto names = subscriptions_.channels(arguments.size() > 2 ? arguments[2] : "");
    append_array(reply, names.size());
    for (const std::string& name : names) append_bulk(reply, name);
  } else if (what == "numpat") {
    append_integer(reply, static_cast<std::int64_t>(subscriptions_.patterns()));
  } else if (what == "numsub") {
    append_array(reply, 2 * (arguments.size() - 2));
    for (std::size_t i = 2; i < arguments.size(); ++i) {
      append_bulk(reply, arguments[i]);
      append_integer(
          reply, static_cast<std::int64_t>(subscriptions_.subscribers(std::string(arguments[i]))));
    }
  } else {
    return reply_error("ERR unknown command 'pubsub " + what + "'");
  }
  return {};
}

Status MemberCommands::scan(const Arguments& arguments, std::string& reply) {
  GOAKT_TRY(const std::size_t index, parse_partition(arguments[1]));
  GOAKT_TRY(const auto cursor, parse_number<std::uint64_t>(arguments[3], "ParseUint"));
  std::size_t count = 10;
  bool is_backup = false;
  std::unique_ptr<re2::RE2> pattern;
  for (std::size_t i = 4; i < arguments.size(); ++i) {
    const std::string option = upper_case(arguments[i]);
    if (option == "RC") {
      is_backup = true;
    } else if (i + 1 == arguments.size()) {
      return reply_error("ERR syntax error");
    } else if (option == "COUNT") {
      GOAKT_TRY(const auto number, parse_number<std::int64_t>(arguments[++i], "Atoi"));
      count = static_cast<std::size_t>(std::clamp<std::int64_t>(number, 1, kMaxPage));
    } else if (option == "MATCH") {
      const std::string_view text = arguments[++i];
      pattern =
          std::make_unique<re2::RE2>(re2::StringPiece(text.data(), text.size()), re2::RE2::Quiet);
      if (!pattern->ok()) return reply_error("ERR error parsing regexp: " + pattern->error());
    } else {
      return reply_error("ERR syntax error");
    }
  }

  std::vector<std::string> keys;
  std::uint64_t next = 0;
  const auto& maps = core_.partitions[index].copy(copy_kind(is_backup));
  if (const auto map = maps.find(arguments[2]); map != maps.end()) {
    next = map->second.scan(cursor, count, [&](std::uint64_t, const Entry& entry) {
      const re2::StringPiece key(entry.key.data(), entry.key.size());
      if (pattern == nullptr || re2::RE2::PartialMatch(key, *pattern)) keys.emplace_back(entry.key);
    });
  }
  append_array(reply, 2);
  append_bulk(reply, std::to_string(next));
  append_array(reply, keys.size());
  for (const std::string& key : keys) append_bulk(reply, key);
  return {};
}

Status MemberCommands::get_entry(const Arguments& arguments, std::string& reply) {
  GOAKT_TRY(const bool is_backup, parse_flag(arguments, 3, "RC"));
  const std::uint64_t hash = hash_key(arguments[1], arguments[2]);
  const auto& maps = core_.partitions[hash % core_.config.partitions].copy(copy_kind(is_backup));
  const auto map = maps.find(arguments[1]);
  const auto entry = map == maps.end() ? std::nullopt : map->second.find(hash, arguments[2]);
  if (!entry || entry->is_expired(core_.map_clock.wall()))
    return reply_error(std::string(kKeyNotFound));
  append_bulk(reply, entry->encode());
  return {};
}

tl::unexpected<Error> MemberCommands::not_holder(std::size_t partition, CopyKind kind) const {
  const std::string name = kind == CopyKind::primary ? "Primary" : "Backup";
  return reply_error("ERR invalid argument: partID: " + std::to_string(partition) +
                     " (kind: " + name + ") doesn't belong to " + core_.self.name);
}

Status MemberCommands::put_entry(const Arguments& arguments, std::string& reply) {
  const auto entry = Entry::decode(arguments[3]);
  if (!entry || entry->key != arguments[2]) return reply_error("ERR invalid entry");
  const std::uint64_t hash = hash_key(arguments[1], arguments[2]);
  const std::size_t index = hash % core_.config.partitions;
  Partition& partition = core_.partitions[index];
  // An owner that has an earlier routing table writes here again when it has got this one. Owners
  // written in Go do not, and their clients would get the error.
  if (!core_.is_holder(index, CopyKind::backup) && !core_.owns(index) &&
      !collector_.has_go_members())
    return not_holder(index, CopyKind::backup);
  // The owner gets the entry from the previous one, which does not have the routing table yet.
  if (!core_.owns(index) || !partition.is_complete) {
    if (!core_.has_room(partition.backup, arguments[1], hash, *entry, Writer::member))
      return reply_error(std::string(kMapFull));
    core_.fragment(partition.backup, arguments[1]).replicate(hash, *entry);
  }
  append_simple(reply, "OK");
  return {};
}

Status MemberCommands::length(const Arguments& arguments, std::string& reply) {
  GOAKT_TRY(const bool is_backup, parse_flag(arguments, 2, "RC"));
  GOAKT_TRY(const std::size_t index, parse_partition(arguments[1]));
  const auto& maps = core_.partitions[index].copy(copy_kind(is_backup));
  append_integer(reply, static_cast<std::int64_t>(count_entries(maps)));
  return {};
}

Status MemberCommands::fetch_table(const Arguments& arguments, std::string& reply) {
  GOAKT_CHECK(parse_number<std::uint64_t>(arguments[1], "ParseUint"));
  if (!core_.is_coordinator()) return reply_error(std::string(kNotCoordinator));
  if (coordinator_.payload().empty())
    return reply_error(
        "INVALIDARGUMENT invalid argument: routing table has not been committed yet");
  append_bulk(reply, coordinator_.payload());
  return {};
}

Status MemberCommands::acknowledge(const Arguments& arguments, std::string& reply) {
  GOAKT_TRY(const auto signature, parse_number<std::uint64_t>(arguments[1], "ParseUint"));
  GOAKT_TRY(const auto member, parse_number<std::uint64_t>(arguments[2], "ParseUint"));
  if (!core_.is_coordinator()) return reply_error(std::string(kNotCoordinator));
  append_simple(reply, coordinator_.acknowledge(signature, member) ? "OK" : "STALE");
  return {};
}

Status MemberCommands::move_fragment(const Arguments& arguments, std::string& reply) {
  const auto decoded = FragmentPack::decode(arguments[1]);
  if (!decoded) return reply_error("ERR " + decoded.error().message());
  const FragmentPack& pack = *decoded;
  if (pack.partition >= core_.config.partitions)
    return reply_error("ERR invalid partition id: " + std::to_string(pack.partition));
  const std::size_t index = pack.partition;
  const bool is_primary = pack.kind == CopyKind::primary;
  if (!core_.is_holder(index, pack.kind)) return not_holder(index, pack.kind);
  Partition& partition = core_.partitions[index];
  Partition::Maps& copy = partition.copy(pack.kind);
  for (const auto& [hash, offset] : pack.offsets) {
    const auto entry = Entry::decode_first(std::string_view(pack.entries).substr(offset));
    if (!entry || hash % core_.config.partitions != index) continue;
    // The sender keeps its entries, and tries again.
    if (!core_.has_room(copy, pack.map, hash, *entry, Writer::member))
      return reply_error(std::string(kMapFull));
    if (core_.fragment(copy, pack.map).merge(hash, *entry) && is_primary)
      partition.needs_backup = true;
  }
  append_simple(reply, "OK");
  return {};
}

Status MemberCommands::stats(const Arguments& arguments, std::string& reply) {
  GOAKT_CHECK(parse_flag(arguments, 1, "CR"));
  append_bulk(reply, member_stats(core_));
  return {};
}

Status MemberCommands::maps(const Arguments& arguments, std::string& reply) {
  GOAKT_TRY(const std::size_t index, parse_partition(arguments[1]));
  GOAKT_TRY(const CopyKind kind, parse_copy_kind(arguments[2]));
  std::vector<std::string_view> names;
  for (const auto& [name, fragment] : core_.partitions[index].copy(kind))
    if (!fragment.empty()) names.push_back(name);
  append_array(reply, names.size());
  for (const std::string_view name : names) append_bulk(reply, name);
  return {};
}

Status MemberCommands::compare(const Arguments& arguments, std::string& reply) {
  const std::string_view map = arguments[1];
  GOAKT_TRY(const std::size_t index, parse_partition(arguments[2]));
  GOAKT_TRY(const CopyKind kind, parse_copy_kind(arguments[3]));
  GOAKT_TRY(const bool will_write, parse_either(arguments[4], "WRITE", "READ"));
  GOAKT_TRY(const auto size, parse_number<std::size_t>(arguments[5], "ParseUint"));
  Partition& partition = core_.partitions[index];
  if (will_write) {
    // The same entries are on their way here, because this member is reading them.
    if (kind == CopyKind::primary && !(core_.owns(index) && partition.is_complete))
      return reply_error(std::string(kIncomplete));
    if (!core_.is_holder(index, kind)) return not_holder(index, kind);
    // A former owner that stays as a backup has the entries, also before it has given them away.
    // It copies them once, so that the owner need not send them back.
    const Fragment& primary = entries_of(partition.primary, map);
    if (primary.size() > entries_of(partition.backup, map).size() &&
        core_.is_backup(core_.route(index), core_.self))
      core_.fragment(partition.backup, map).absorb(primary);
  }
  const Fragment& own = entries_of(partition.copy(kind), map);
  if (arguments[6] == std::to_string(own.checksum()))
    append_null(reply);
  else
    append_bulk(reply, bucket_checksums(own, size));
  return {};
}

Status MemberCommands::fetch(const Arguments& arguments, std::string& reply) {
  GOAKT_TRY(const std::size_t index, parse_partition(arguments[2]));
  GOAKT_TRY(const CopyKind kind, parse_copy_kind(arguments[3]));
  const auto& maps = core_.partitions[index].copy(kind);
  const auto selection = Selection::decode(arguments[4]);
  if (!selection) return reply_error("ERR syntax error");
  GOAKT_TRY(const auto cursor, parse_number<std::uint64_t>(arguments[5], "ParseUint"));
  const WallTime now = core_.map_clock.wall();
  std::string entries;
  const std::uint64_t next = selection->scan_page(entries_of(maps, arguments[1]), cursor,
                                                  [&](std::uint64_t, const Entry& entry) {
                                                    if (!entry.is_expired(now))
                                                      entry.append_to(entries);
                                                  });
  append_array(reply, 2);
  append_bulk(reply, std::to_string(next));
  append_bulk(reply, entries);
  return {};
}

Status MemberCommands::report(const Arguments& arguments, std::string& reply) {
  GOAKT_TRY(const auto id, parse_number<std::uint64_t>(arguments[1], "ParseUint"));
  // From now on, this member accepts tables of that coordinator only.
  if (core_.members.empty() || core_.coordinator().id != id)
    return reply_error(std::string(kNotCoordinator));
  append_array(reply, 2);
  append_bulk(reply, holdings(core_).encode());
  append_integer(reply, core_.is_leaving ? 1 : 0);
  return {};
}

Status MemberCommands::leave(const Arguments& arguments, std::string& reply) {
  GOAKT_TRY(const auto id, parse_number<std::uint64_t>(arguments[1], "ParseUint"));
  if (!core_.is_coordinator()) return reply_error(std::string(kNotCoordinator));
  if (!coordinator_.release(id)) return reply_error(std::string(kNoSuccessor));
  append_simple(reply, "OK");
  return {};
}

Task<Result<std::string>> MemberCommands::delete_entry(const Arguments& arguments) {
  const auto is_backup = parse_flag(arguments, 3, "RC");
  if (!is_backup) co_return unexpected(is_backup.error().clone());
  const std::uint64_t hash = hash_key(arguments[1], arguments[2]);
  const std::size_t index = hash % core_.config.partitions;
  // A copy of the entry may be on its way to the member that removes it.
  const auto lock = co_await core_.transfer_locks.acquire(index, Locks::Mode::shared);
  Partition& partition = core_.partitions[index];
  // The backup of an owner becomes its primary copy.
  for (auto* maps : {&partition.backup, &partition.copy(copy_kind(*is_backup))})
    if (const auto map = maps->find(arguments[1]); map != maps->end())
      map->second.erase(hash, arguments[2]);
  co_return integer_reply(1);
}

Task<Result<std::string>> MemberCommands::publish(const Arguments& arguments) {
  std::size_t receivers = subscriptions_.publish(arguments[1], arguments[2]);
  std::vector<Pending<Result<Reply>>> calls;
  for (const MemberRecord& member : core_.members)
    if (!core_.is_self(member))
      calls.push_back(core_.ask(member.name, "publish.internal", arguments[1], arguments[2]));
  for (auto& call : calls) {
    const auto reply = co_await call;
    if (reply && reply->kind == Reply::Kind::integer)
      receivers += static_cast<std::size_t>(reply->integer);
  }
  co_return integer_reply(static_cast<std::int64_t>(receivers));
}

Task<Result<std::string>> MemberCommands::destroy(const Arguments& arguments) {
  const auto is_local = parse_flag(arguments, 2, "LC");
  if (!is_local) co_return unexpected(is_local.error().clone());
  for (Partition& partition : core_.partitions)
    for (auto* maps : {&partition.primary, &partition.backup})
      if (const auto map = maps->find(arguments[1]); map != maps->end()) maps->erase(map);
  std::vector<Pending<Result<Reply>>> calls;
  if (!*is_local)
    for (const MemberRecord& member : core_.members)
      if (!core_.is_self(member))
        calls.push_back(core_.ask(member.name, "dm.destroy", arguments[1], "LC"));
  for (auto& call : calls) {
    const auto reply = co_await call;
    if (!reply) co_return reply_error("OPERATIONTIMEOUT operation timeout");
  }
  std::string reply;
  append_simple(reply, "OK");
  co_return reply;
}

Task<Result<std::string>> MemberCommands::epoch() {
  // Its writes could not be seen by the next owner otherwise.
  while (core_.has_earlier_operations()) co_await core_.scope->sleep(std::chrono::milliseconds(1));
  std::string reply;
  append_bulk(reply, std::to_string(core_.signature));
  co_return reply;
}

Task<Result<std::string>> MemberCommands::checksum(const Arguments& arguments) {
  GOAKT_CO_TRY(const std::size_t index, parse_partition(arguments[2]));
  GOAKT_CO_TRY(const auto label, parse_number<std::uint64_t>(arguments[3], "ParseUint"));
  GOAKT_CO_TRY(const bool is_for_owner, parse_flag(arguments, 4, "OWNER"));
  std::string reply;
  if (core_.owns(index)) {
    const Partition& partition = core_.partitions[index];
    if (!partition.is_complete) co_return reply_error(std::string(kIncomplete));
    const auto sum = entries_of(partition.primary, arguments[1]).checksum_of_label(label);
    if (core_.config.group_of == nullptr)
      append_null(reply);
    else
      append_bulk(reply, std::to_string(sum));
    co_return reply;
  }
  if (is_for_owner) co_return reply_error(std::string(kNotOwner));
  const MemberRecord owner = core_.route(index).owner();
  if (!co_await collector_.is_native(owner)) {
    append_null(reply);
    co_return reply;
  }
  const auto answer = co_await core_.ask(owner.name, "goaktd.checksum", arguments[1], arguments[2],
                                         arguments[3], "OWNER");
  if (!answer) co_return reply_error("OPERATIONTIMEOUT operation timeout");
  append_reply(reply, *answer);
  co_return reply;
}

Task<Result<std::string>> MemberCommands::list_of_go_member(std::string address,
                                                            std::size_t partition,
                                                            const Arguments& arguments) {
  const std::string map(arguments[1]);
  auto keys = co_await collector_.keys(address, partition, CopyKind::primary, map);
  if (!keys) co_return reply_error("OPERATIONTIMEOUT operation timeout");
  std::ranges::sort(*keys);
  std::vector<Pending<Result<Reply>>> calls;
  for (const std::string& key : *keys)
    if (is_listed(key, arguments)) calls.push_back(core_.ask(address, "dm.get", map, key, "RW"));
  ListPage page;
  for (auto& call : calls) {
    const auto entry = co_await call;
    if (!entry) co_return reply_error("OPERATIONTIMEOUT operation timeout");
    // It may have been removed meanwhile.
    if (entry->kind == Reply::Kind::bulk && !page.add(entry->text)) break;
  }
  co_return page.reply();
}

Task<Result<std::string>> MemberCommands::list(const Arguments& arguments) {
  const auto partition = parse_partition(arguments[2]);
  if (!partition) co_return unexpected(partition.error().clone());
  const auto is_for_owner = parse_flag(arguments, 6, "OWNER");
  if (!is_for_owner) co_return unexpected(is_for_owner.error().clone());
  const TimePoint limit = core_.clock.now() + core_.config.bootstrap_timeout;
  do {
    Result<std::string> reply;
    if (core_.owns(*partition))
      reply = co_await list_as_owner(*partition, arguments);
    else if (!*is_for_owner)
      reply = co_await list_of_owner(*partition, arguments);
    if (!reply || !reply->empty()) co_return reply;
    if (*is_for_owner) co_return reply_error(std::string(kNotOwner));
    co_await core_.scope->sleep(std::chrono::milliseconds(10));
  } while (core_.clock.now() < limit);
  co_return reply_error("OPERATIONTIMEOUT operation timeout");
}

Task<Result<std::string>> MemberCommands::list_of_owner(std::size_t partition,
                                                        const Arguments& arguments) {
  const MemberRecord owner = core_.route(partition).owner();
  if (!co_await collector_.is_native(owner))
    co_return co_await list_of_go_member(owner.name, partition, arguments);
  const auto reply =
      co_await core_.ask(owner.name, "goaktd.list", arguments[1], arguments[2], arguments[3],
                         list_cursor(arguments), omitted_labels(arguments), "OWNER");
  if (!reply) co_return reply_error("OPERATIONTIMEOUT operation timeout");
  std::string bytes;
  if (!reply->is_error(kNotOwner)) append_reply(bytes, *reply);
  co_return bytes;
}

Task<Result<std::string>> MemberCommands::list_as_owner(std::size_t partition,
                                                        const Arguments& arguments) {
  while (!core_.partitions[partition].is_complete) {
    const auto table = core_.table;
    const bool is_collected = co_await collector_.collect(partition);
    if (!core_.owns(partition)) co_return std::string();
    if (!is_collected && core_.table == table)
      co_return reply_error("READQUORUM read quorum cannot be reached");
  }
  const Fragment& own = entries_of(core_.partitions[partition].primary, arguments[1]);
  const auto omitted = decode_labels(omitted_labels(arguments));
  std::vector<Entry> entries = omitted.empty() || core_.config.group_of == nullptr
                                   ? own.with_prefix(arguments[3])
                                   : own.in_groups(arguments[3], omitted);
  const WallTime now = core_.map_clock.wall();
  std::erase_if(entries, [&](const Entry& entry) {
    return !is_listed(entry.key, arguments) || entry.is_expired(now);
  });
  std::ranges::sort(entries, {}, &Entry::key);
  ListPage page;
  for (const Entry& entry : entries)
    if (!page.add(entry.encode())) break;
  co_return page.reply();
}

}  // namespace goakt::dmap::internal
