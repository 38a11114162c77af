#include "goakt/cluster/dmap/internal/core.h"

#include "goakt/base/limits.h"
#include "goakt/cluster/dmap/internal/former_members.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <unordered_set>
#include <utility>

namespace goakt::dmap::internal {

namespace {

// For a request to a member that has left or failed. The routing table may still lead there, and a
// member that has left may still respond, but nothing else would end the wait for one that hangs.
constexpr Duration kFormerMemberTimeout = std::chrono::seconds(1);

bool have_same_ids(const std::vector<MemberRecord>& a, const std::vector<MemberRecord>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](const auto& x, const auto& y) { return x.id == y.id; });
}

}  // namespace

std::size_t count_entries(const Partition::Maps& maps) {
  std::size_t count = 0;
  for (const auto& [name, fragment] : maps) count += fragment.size();
  return count;
}

const Fragment& entries_of(const Partition::Maps& maps, std::string_view map) {
  static const Fragment kNoEntries;
  const auto found = maps.find(map);
  return found == maps.end() ? kNoEntries : found->second;
}

Core::Core(const Config& map_config, MemberRecord record, Peers& connections, Clock& time)
    : config(map_config),
      self(std::move(record)),
      peers(connections),
      clock(time),
      scope(std::make_shared<Scope>(time)),
      partitions(map_config.partitions) {}

const MemberRecord* Core::find(std::uint64_t id) const noexcept {
  const auto found = std::find_if(members.begin(), members.end(),
                                  [&](const MemberRecord& member) { return member.id == id; });
  return found == members.end() ? nullptr : &*found;
}

bool Core::is_alive(const MemberRecord& member) const noexcept {
  if (find(member.id) != nullptr) return true;
  const auto last = departed.find(member.name);
  if (last != departed.end() && last->second == member.id) return false;
  // A later process at its address would respond in its place, and keep it in the table for ever.
  return std::none_of(members.begin(), members.end(), [&](const MemberRecord& present) {
    return present.name == member.name && present.birthdate > member.birthdate;
  });
}

bool Core::is_present(const std::string& address) const {
  if (std::ranges::find(members, address, &MemberRecord::name) != members.end()) return true;
  const auto is_there = [&](const MemberRecord& one) {
    return one.name == address && is_alive(one);
  };
  return std::ranges::any_of(table->routes, [&](const Route& one) {
    return std::ranges::any_of(one.owners, is_there) || std::ranges::any_of(one.backups, is_there);
  });
}

void Core::limit_departed() {
  if (!at_limit(Limit::map_former_members, departed.size() >= kMaxFormerMembers)) return;
  std::unordered_set<std::uint64_t> listed;
  for (const Route& one : table->routes)
    for (const auto* holders : {&one.owners, &one.backups})
      for (const MemberRecord& member : *holders) listed.insert(member.id);
  std::erase_if(departed, [&](const auto& entry) { return !listed.contains(entry.second); });
}

bool Core::is_holder(std::size_t partition, CopyKind kind) const {
  const auto& holders =
      kind == CopyKind::primary ? route(partition).owners : route(partition).backups;
  return std::any_of(holders.begin(), holders.end(),
                     [this](const MemberRecord& member) { return is_self(member); });
}

bool Core::is_backup(const Route& route, const MemberRecord& member) const {
  if ((is_leaving && is_self(member)) || member.id == route.owner().id) return false;
  // The list has no more than the wanted backups if there are fewer members than replicas.
  const std::size_t wanted = std::min(route.backups.size(), config.replicas - 1);
  return std::any_of(route.backups.end() - static_cast<std::ptrdiff_t>(wanted), route.backups.end(),
                     [&](const MemberRecord& backup) { return backup.id == member.id; });
}

bool Core::has_others(const std::vector<MemberRecord>& holders) const {
  return std::any_of(holders.begin(), holders.end(), [&](const MemberRecord& member) {
    return !is_self(member) && is_alive(member);
  });
}

bool Core::are_alive(const std::vector<MemberRecord>& holders) const {
  return std::all_of(holders.begin(), holders.end(),
                     [this](const MemberRecord& member) { return is_alive(member); });
}

std::vector<MemberRecord> Core::holders(const Route& route, CopyKind kind) const {
  std::vector<MemberRecord> others;
  others.reserve(kind == CopyKind::primary ? route.owners.size() : route.backups.size());
  for (const MemberRecord& member : kind == CopyKind::primary ? route.owners : route.backups)
    if (!is_self(member) && is_alive(member)) others.push_back(member);
  return others;
}

bool Core::has_earlier_operations() const {
  return std::any_of(earlier_operations.begin(), earlier_operations.end(),
                     [](const auto& operation) { return !operation.expired(); });
}

bool Core::has_room(const Partition::Maps& copy, std::string_view map, std::uint64_t hash,
                    const Entry& entry, Writer writer) const {
  // With this cost, a partition has few enough maps to add them up for each write.
  constexpr std::size_t kBytesPerMap = 1'024;
  // More than twice, because both sides of a split may have filled the map when they merge.
  constexpr std::size_t kReserveFactor = 3;
  std::size_t used = 0;
  for (const auto& [name, fragment] : copy) used += kBytesPerMap + name.size() + fragment.used();
  const std::size_t part = std::max(config.max_size / config.partitions, 2 * kBytesPerMap);
  if (used < part) return true;
  const auto found = copy.find(map);
  const auto current = found == copy.end() ? std::nullopt : found->second.find(hash, entry.key);
  if (current && entry.size() <= current->size()) return true;
  const bool may_use_reserve = writer == Writer::member || current || entry.expiry != 0 ||
                               entry.key.starts_with(Fragment::kIndexedPrefix);
  return !at_limit(Limit::map_size, !may_use_reserve || used >= kReserveFactor * part);
}

Fragment& Core::fragment(Partition::Maps& maps, std::string_view map) const {
  const auto found = maps.find(map);
  if (found != maps.end()) return found->second;
  return maps.try_emplace(std::string(map), config.group_of).first->second;
}

void Core::promote(std::size_t partition) {
  Partition& promoted = partitions[partition];
  for (auto& [name, backup] : promoted.backup)
    fragment(promoted.primary, name).absorb(std::move(backup));
  promoted.backup.clear();
}

// A table that equals the current one must not be skipped. This member may have missed another in
// between, so it collects the entries again from the earlier owners that the table lists.
void Core::install(RoutingTable routing_table, std::uint64_t table_signature) {
  const auto previous =
      std::exchange(table, std::make_shared<const RoutingTable>(std::move(routing_table)));
  signature = table_signature;
  std::erase_if(earlier_operations, [](const auto& operation) { return operation.expired(); });
  earlier_operations.push_back(std::exchange(operations, std::make_shared<const int>()));
  disconnect_unreported(*previous);
  const auto lists_self = [this](const std::vector<MemberRecord>& holders) {
    return std::any_of(holders.begin(), holders.end(),
                       [this](const MemberRecord& member) { return is_self(member); });
  };
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    Partition& partition = partitions[i];
    const Route& next = route(i);
    if (!owns(i)) {
      partition.is_complete = false;
      if (!previous->routes.empty())
        for (const MemberRecord& owner : previous->routes[i].owners)
          if (std::find(next.owners.begin(), next.owners.end(), owner) == next.owners.end())
            partition.former_owners.push_back(owner);
      // The coordinator removes an old backup from the list when others have all of its entries.
      const bool had_backup = !previous->routes.empty() && lists_self(previous->routes[i].backups);
      if (had_backup && !lists_self(next.backups)) partition.backup.clear();
      continue;
    }
    if (!has_others(next.owners)) promote(i);
    // A member that owned the partition before has all that its known backups have. A new one may
    // have entries from another table, such as one from before this member joined the others.
    const auto is_new = [&](const MemberRecord& member) {
      const auto& known = previous->routes[i].backups;
      return !is_self(member) && is_alive(member) &&
             std::find(known.begin(), known.end(), member) == known.end();
    };
    const bool had_all =
        partition.is_complete && std::none_of(next.backups.begin(), next.backups.end(), is_new);
    partition.is_complete = !has_others(next.owners) && (had_all || !has_others(next.backups));
    const bool had_same_backups =
        had_all && have_same_ids(previous->routes[i].backups, next.backups);
    if (!had_same_backups) partition.needs_backup = true;
  }
}

void Core::disconnect_unreported(const RoutingTable& previous) {
  std::set<std::string> unreported;
  for (const Route& one : previous.routes)
    for (const auto* holders : {&one.owners, &one.backups})
      for (const MemberRecord& member : *holders)
        if (find(member.id) == nullptr && is_alive(member)) unreported.insert(member.name);
  for (const std::string& address : unreported)
    if (!is_present(address)) peers.disconnect(address);
}

Pending<Result<Reply>> Core::call(const std::string& address, std::string request,
                                  Duration timeout) {
  using Call = Pending<Result<Reply>>;
  const auto state = std::make_shared<Call::State>();
  if (!is_present(address)) timeout = std::min(timeout, kFormerMemberTimeout);
  peers.call(address, std::move(request), timeout,
             [this, state, running = std::weak_ptr(scope)](Result<Reply> reply) {
               const auto alive = running.lock();
               if (alive == nullptr) return;
               alive->complete<Result<Reply>>(*state, std::move(reply));
               alive->run();
               after_reply();
             });
  return Call(state);
}

Pending<Result<Reply>> Core::ask_length(const std::string& address, std::size_t partition,
                                        CopyKind kind) {
  constexpr std::string_view kCommand = "internal.node.lengthofpart";
  const std::string number = std::to_string(partition);
  // The coordinator waits for these before it computes the next table.
  return call(address,
              kind == CopyKind::backup ? encode_request({kCommand, number, "RC"})
                                       : encode_request({kCommand, number}),
              std::min(config.call_timeout, kPromptTimeout));
}

}  // namespace goakt::dmap::internal
