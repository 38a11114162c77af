#include "goakt/cluster/placement/orphaned_grains.h"

#include "goakt/cluster/go/go_records.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/keys.h"

#include <algorithm>
#include <unordered_map>
#include <utility>

namespace goakt::cluster {

namespace {

coro::Task<Status> remove_grain_records(Store& store, std::vector<const StoreEntry*> entries) {
  constexpr std::size_t kRemovalsAtOnce = 256;
  std::vector<DepartedGoNodes::Change> removals;
  for (const StoreEntry* entry : entries) {
    removals.push_back({.key = entry->key, .version = entry->version});
    if (removals.size() < kRemovalsAtOnce) continue;
    auto removal = write_changes(store, std::exchange(removals, {}));
    GOAKT_CO_CHECK(co_await removal);
  }
  co_return co_await write_changes(store, std::move(removals));
}

}  // namespace

coro::Task<Result<std::size_t>> clear_orphaned_grains(
    Store& store, std::vector<NodeAddress> present, bool has_go_nodes,
    std::function<void(const GrainId&)> activate) {
  constexpr std::size_t kRecordsAtOnce = 10'000;
  GOAKT_CO_TRY(const auto grains, co_await store.list(kGrainPrefix));
  if (grains.empty()) co_return 0;
  // Afterwards, because an owner's session may have begun during the first list.
  GOAKT_CO_TRY(const auto entries, co_await store.list(kSessionPrefix));
  std::unordered_multimap<NodeAddress, NodeSession> sessions;
  for (const StoreEntry& entry : entries)
    if (const auto session =
            NodeSession::parse(std::string_view(entry.key).substr(kSessionPrefix.size())))
      sessions.emplace(session->node, *session);
  const auto has_failed = [&](const NodeSession& owner) {
    const bool is_present = std::ranges::count(present, owner.node) != 0;
    if (!owner.is_goaktd()) return !is_present && !has_go_nodes;
    // A member without a session has only lost the store, and will register its grains again.
    const auto [first, last] = sessions.equal_range(owner.node);
    if (first == last) return !is_present;
    return std::none_of(first, last,
                        [&](const auto& one) { return one.second.is_same_process(owner); });
  };

  std::vector<GrainId> eager;
  std::vector<const StoreEntry*> eager_of_go, others;
  std::size_t decoded = 0;
  for (const StoreEntry& entry : grains) {
    // The relocation of actors shares the strand.
    if (++decoded % kRecordsAtOnce == 0) co_await coro::Strand::current().yield();
    const auto record = ActorRecord::decode(entry.value);
    if (!record || !record->is_grain() || !has_failed(record->owner)) continue;
    // The record of an eager grain remains until its claim replaces it, so that it is not
    // forgotten. No claim replaces that of a Go node, however.
    if (record->is_eager) {
      eager.push_back(*GrainId::from_path(record->name()));
      if (!record->owner.is_goaktd()) eager_of_go.push_back(&entry);
    } else {
      others.push_back(&entry);
    }
  }
  GOAKT_CO_CHECK(co_await remove_grain_records(store, std::move(eager_of_go)));
  coro::Strand::current().output([activate, eager] { std::ranges::for_each(eager, activate); });
  // Last, because this takes long if the node had many grains.
  GOAKT_CO_CHECK(co_await remove_grain_records(store, std::move(others)));
  co_return grains.size();
}

}  // namespace goakt::cluster
