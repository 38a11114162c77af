#include "goakt/cluster/dmap/internal/balancer.h"

#include "goakt/base/backoff.h"
#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/ring.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::dmap::internal {

namespace {

// Before a new owner is asked again whether it has collected a partition. The delay then doubles,
// up to Config::balance_interval.
constexpr Duration kOwnerPollInterval = std::chrono::milliseconds(100);

std::vector<std::string> maps_with_entries(const Partition::Maps& maps) {
  std::vector<std::string> names;
  for (const auto& [name, fragment] : maps)
    if (!fragment.empty()) names.push_back(name);
  return names;
}

}  // namespace

void Balancer::request() {
  is_requested_ = true;
  if (!is_running_) core_.scope->start(run());
}

void Balancer::tick() {
  if (core_.clock.now() >= next_tick()) request();
}

Task<> Balancer::run() {
  is_running_ = true;
  while (is_requested_) {
    is_requested_ = false;
    waits_for_owner_ = false;
    if (!core_.is_ready()) break;
    const std::uint64_t signature = core_.signature;
    if (co_await balance() && core_.signature == signature) on_balanced_(signature);
  }
  const Duration interval = core_.config.balance_interval;
  const Backoff backoff{kOwnerPollInterval, interval};
  owner_polls_ = waits_for_owner_ ? owner_polls_ + 1 : 0;
  next_ = core_.clock.now() + (waits_for_owner_ ? backoff.after(owner_polls_) : interval);
  is_running_ = false;
}

Task<bool> Balancer::balance() {
  const std::uint64_t signature = core_.signature;
  co_await collector_.identify_members();
  std::vector<Pending<bool>> collected;
  for (std::size_t i = 0; i < core_.partitions.size(); ++i)
    if (core_.owns(i) && !core_.partitions[i].is_complete)
      collected.push_back(core_.scope->spawn(collector_.collect(i)));
  bool is_balanced = true;
  for (auto& one : collected) is_balanced = co_await one && is_balanced;

  for (std::size_t i = 0; i < core_.partitions.size(); ++i) {
    // A new routing table makes this one's transfers obsolete.
    if (core_.signature != signature) co_return false;
    is_balanced = co_await balance(i) && is_balanced;
  }
  co_return is_balanced && !core_.has_earlier_operations();
}

Task<bool> Balancer::balance(std::size_t index) {
  if (core_.owns(index)) co_return co_await write_backups(index);
  Partition& partition = core_.partitions[index];
  if (count_entries(partition.primary) > 0) {
    if (!co_await give_away(index)) co_return false;
  }
  if (count_entries(partition.backup) == 0 || !collector_.has_go_members())
    partition.former_owners.clear();
  else if (!co_await send_backup(index))
    co_return false;
  // Entries that have changed in the meantime go with the next transfer.
  co_return count_entries(partition.primary) == 0;
}

Task<bool> Balancer::give_away(std::size_t index) {
  const MemberRecord owner = core_.route(index).owner();
  const Partition::Maps& primary = core_.partitions[index].primary;
  const std::vector<std::string> maps = maps_with_entries(primary);
  for (const std::string& map : maps) {
    const RemoteCopy target{owner, index, CopyKind::primary, map};
    const auto differences = co_await collector_.compare(target, Purpose::give_away);
    if (!differences) {
      if (differences.error().is(ErrorCode::relocation_in_progress)) waits_for_owner_ = true;
      co_return false;
    }
    Transfer transfer{.partition = index, .removes = true, .selection = *differences};
    transfer.targets.push_back(owner);
    FragmentPack equal{.partition = index, .map = map};
    const Fragment& own = entries_of(primary, map);
    own.scan(0, own.size(), [&](std::uint64_t hash, const Entry& entry) {
      if (!transfer.selection.contains(hash)) equal.add(hash, entry);
    });
    remove_sent(transfer, equal);
    if (!co_await send_map(transfer, map)) co_return false;
  }
  co_return true;
}

Task<bool> Balancer::send_backup(std::size_t index) {
  Partition& partition = core_.partitions[index];
  const auto table = core_.table;
  const Route& route = table->routes[index];
  // Not in other cases: an entry that the owner removes at the same time would return.
  if (!core_.are_alive(partition.former_owners)) {
    Transfer restored{.partition = index, .from = CopyKind::backup};
    restored.targets.push_back(route.owner());
    if (!co_await send(std::move(restored))) co_return false;
    if (core_.table != table) co_return false;
    partition.former_owners.clear();
  }
  if (core_.is_backup(route, core_.self)) co_return true;
  Transfer old{
      .partition = index, .from = CopyKind::backup, .to = CopyKind::backup, .removes = true};
  for (const MemberRecord& member : core_.holders(route, CopyKind::backup))
    if (core_.is_backup(route, member)) old.targets.push_back(member);
  co_return co_await send(std::move(old));
}

Task<bool> Balancer::write_backups(std::size_t index) {
  Partition& partition = core_.partitions[index];
  if (!partition.is_complete) co_return false;
  if (!partition.needs_backup) co_return true;
  const auto table = core_.table;
  const Route& route = table->routes[index];
  // The others may return with old entries.
  if (!core_.are_alive(route.backups)) co_return false;
  // Writes that fail while this is in progress set it again.
  partition.needs_backup = false;
  std::vector<Pending<bool>> writes;
  for (const MemberRecord& member : core_.holders(route, CopyKind::backup))
    writes.push_back(core_.scope->spawn(write_backup(index, member)));
  bool is_done = true;
  for (auto& write : writes) is_done = co_await write && is_done;
  if (!is_done) partition.needs_backup = true;
  co_return is_done;
}

Task<bool> Balancer::write_backup(std::size_t index, MemberRecord member) {
  const std::vector<std::string> maps = maps_with_entries(core_.partitions[index].primary);
  for (const std::string& map : maps) {
    const RemoteCopy target{member, index, CopyKind::backup, map};
    const auto differences = co_await collector_.compare(target, Purpose::back_up);
    if (!differences) co_return false;
    Transfer transfer{.partition = index, .to = CopyKind::backup, .selection = *differences};
    transfer.targets.push_back(member);
    if (!co_await send_map(transfer, map)) co_return false;
  }
  co_return co_await erase_removed(index, member);
}

Task<bool> Balancer::erase_removed(std::size_t index, MemberRecord member) {
  const std::string& address = member.name;
  const auto length = co_await core_.ask_length(address, index, CopyKind::backup);
  if (!length || length->kind != Reply::Kind::integer) co_return false;
  const auto& own = core_.partitions[index].primary;
  if (static_cast<std::size_t>(length->integer) <= count_entries(own)) co_return true;
  const auto maps = co_await collector_.maps(address, index, CopyKind::backup);
  if (!maps) co_return false;
  for (const std::string& map : *maps) {
    const RemoteCopy backup{member, index, CopyKind::backup, map};
    const auto keys = co_await collector_.differing_keys(backup);
    if (!keys) co_return false;
    for (const std::string& key : *keys) {
      const std::uint64_t hash = hash_key(map, key);
      const auto exists = [&] { return entries_of(own, map).find(hash, key).has_value(); };
      if (exists()) continue;
      // A write may be in progress, which begins with the backups.
      const auto lock = co_await core_.key_locks.acquire(hash, Locks::Mode::exclusive);
      if (!core_.owns(index) || !core_.partitions[index].is_complete) co_return false;
      if (exists()) continue;
      const auto reply = co_await core_.ask(address, "dm.delentry", map, key, "RC");
      if (!reply) co_return false;
    }
  }
  co_return true;
}

Task<bool> Balancer::send(Transfer transfer) {
  if (transfer.targets.empty() && !transfer.removes) co_return true;
  const auto maps = maps_with_entries(core_.partitions[transfer.partition].copy(transfer.from));
  for (const std::string& map : maps)
    if (!co_await send_map(transfer, map)) co_return false;
  co_return true;
}

Task<bool> Balancer::send_map(Transfer transfer, std::string map) {
  if (transfer.selection.is_empty()) co_return true;
  std::uint64_t from = 0;
  do {
    const auto lock =
        co_await core_.transfer_locks.acquire(transfer.partition, Locks::Mode::exclusive);
    const auto& maps = core_.partitions[transfer.partition].copy(transfer.from);
    FragmentPack pack;
    pack.partition = transfer.partition;
    pack.kind = transfer.to;
    pack.map = map;
    from = transfer.selection.scan_page(
        entries_of(maps, map), from,
        [&](std::uint64_t hash, const Entry& entry) { pack.add(hash, entry); });
    if (pack.offsets.empty()) continue;

    std::string request = encode_request({"internal.node.movefragment", pack.encode()});
    std::vector<Pending<Result<Reply>>> calls;
    for (const MemberRecord& target : transfer.targets)
      calls.push_back(core_.call(target.name, request, core_.config.move_timeout));
    bool is_accepted = true;
    for (auto& call : calls) {
      const auto reply = co_await call;
      is_accepted = is_accepted && reply && !reply->is_error();
    }
    if (!is_accepted) co_return false;
    if (transfer.removes) remove_sent(transfer, pack);
  } while (from != 0);
  co_return true;
}

void Balancer::remove_sent(const Transfer& transfer, const FragmentPack& pack) {
  Partition& partition = core_.partitions[transfer.partition];
  const auto maps = partition.copy(transfer.from).find(pack.map);
  if (maps == partition.copy(transfer.from).end()) return;
  Fragment& fragment = maps->second;
  // The routing table may have changed since.
  if (core_.owns(transfer.partition)) return;
  const bool is_backup = core_.is_backup(core_.route(transfer.partition), core_.self);
  if (transfer.from == CopyKind::backup && is_backup) return;
  for (const auto& [hash, offset] : pack.offsets) {
    const auto sent = Entry::decode_first(std::string_view(pack.entries).substr(offset));
    const auto stored = fragment.find(hash, sent->key);
    // An entry that has changed since goes with the next transfer.
    if (!stored || stored->timestamp != sent->timestamp) continue;
    if (is_backup) core_.fragment(partition.backup, pack.map).merge(hash, *stored);
    fragment.erase(hash, sent->key);
  }
}

Task<> Balancer::hand_over(TimePoint limit) {
  std::vector<bool> are_sent(core_.partitions.size());
  while (core_.is_ready() && core_.clock.now() < limit) {
    // Others may leave at the same time.
    std::vector<MemberRecord> others = core_.members;
    std::erase_if(others, [this](const MemberRecord& member) { return core_.is_self(member); });
    if (others.empty()) co_return;
    std::vector<std::string> names;
    for (const MemberRecord& member : others) names.push_back(member.name);
    const Ring ring(std::move(names), core_.config.partitions);

    std::vector<std::pair<std::size_t, Pending<bool>>> transfers;
    for (std::size_t i = 0; i < core_.partitions.size(); ++i) {
      // This includes former partitions whose owners have not finished collecting them.
      if (are_sent[i] || count_entries(core_.partitions[i].primary) == 0) continue;
      Transfer transfer{.partition = i};
      transfer.targets.push_back(others[ring.owner(i)]);
      transfers.emplace_back(i, core_.scope->spawn(send(std::move(transfer))));
    }
    if (transfers.empty()) co_return;
    for (auto& [partition, transfer] : transfers) are_sent[partition] = co_await transfer;
    // The next owner accepts the entries when it has the routing table without this member.
    co_await core_.scope->sleep(std::chrono::milliseconds(50));
  }
}

}  // namespace goakt::dmap::internal
