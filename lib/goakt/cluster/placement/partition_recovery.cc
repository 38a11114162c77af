#include "goakt/cluster/placement/partition_recovery.h"

#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::cluster {

namespace {

// The values of markers. None is `complete` before all exist, so a leader that fails while it marks
// a new map causes no false report.
constexpr const char* kIncompleteMarker = "incomplete";
constexpr const char* kCompleteMarker = "complete";

std::vector<std::string> marker_keys(const Partitioning& partitioning) {
  std::vector<std::string> keys(partitioning.count);
  for (std::size_t number = 0, found = 0; found < keys.size(); ++number) {
    std::string key = std::string(kMarkerPrefix) + std::to_string(number);
    if (std::string& first = keys[partitioning.partition_of(key)]; first.empty()) {
      first = std::move(key);
      ++found;
    }
  }
  return keys;
}

// Owners cannot judge this, because the session may have been lost with the partition. It decides
// afterwards whether a restored singleton starts.
bool is_process_present(const NodeSession& owner, const ClusterView& view) {
  return std::ranges::any_of(view.present(), [&](const Member& member) {
    return member.address() == owner.node &&
           member.birthdate == WallTime(std::chrono::nanoseconds(owner.birthdate));
  });
}

}  // namespace

PartitionRecovery::PartitionRecovery(Store& store, Partitioning partitioning,
                                     const KnownSingletons& singletons,
                                     std::function<void(std::size_t)> on_lost)
    : store_(store),
      partitioning_(std::move(partitioning)),
      singletons_(singletons),
      on_lost_(std::move(on_lost)),
      keys_(marker_keys(partitioning_)) {}

coro::Task<Status> PartitionRecovery::recover(const ClusterView& view) {
  if (keys_.empty()) co_return Status();
  GOAKT_CO_TRY(const auto markers, co_await store_.list(kMarkerPrefix));
  if (std::ranges::count(markers, kCompleteMarker, &StoreEntry::value) == 0) {
    // A map that has lost all partitions looks like a new one.
    std::set<std::size_t> all;
    for (std::size_t partition = 0; partition < keys_.size(); ++partition) all.insert(partition);
    GOAKT_CO_CHECK(co_await restore_singletons(all, view));
    co_return co_await mark_new_map();
  }
  GOAKT_CO_CHECK(co_await find_losses(markers));
  // Before the markers, so that the next leader continues. And again in later calls, because a node
  // may fail before it has registered its singletons again.
  GOAKT_CO_CHECK(co_await restore_singletons(lost_, view));
  while (!unmarked_.empty()) {
    GOAKT_CO_CHECK(co_await store_.put(keys_[*unmarked_.begin()], kCompleteMarker, 0));
    unmarked_.erase(unmarked_.begin());
  }
  co_return Status();
}

void PartitionRecovery::forget_old_losses() {
  if (unmarked_.empty() && coro::Strand::current().now() >= lost_at_ + kUnsettledTime)
    lost_.clear();
}

coro::Task<Status> PartitionRecovery::find_losses(const std::vector<StoreEntry>& markers) {
  std::vector<std::size_t> found;
  for (std::size_t partition = 0; partition < keys_.size(); ++partition) {
    const std::string& key = keys_[partition];
    if (unmarked_.contains(partition) ||
        std::ranges::binary_search(markers, key, {}, &StoreEntry::key))
      continue;
    // A list may lack the entries that are being moved.
    GOAKT_CO_TRY(const auto marker, co_await store_.get(key));
    if (!marker) found.push_back(partition);
  }
  if (found.empty()) co_return Status();
  unmarked_.insert(found.begin(), found.end());
  lost_.insert(found.begin(), found.end());
  lost_at_ = coro::Strand::current().now();
  on_lost_(found.size());
  co_return Status();
}

coro::Task<Status> PartitionRecovery::restore_singletons(const std::set<std::size_t>& partitions,
                                                         const ClusterView& view) {
  // A GoAkt (Go) node may have taken over a singleton, which it does not report.
  const auto is_silent = [](const Member& one) { return !one.abilities.takes_notices; };
  if (std::ranges::any_of(view.present(), is_silent)) co_return Status();
  const auto known = singletons_.of_others();
  for (const auto& [record, owner] : known) {
    if (!partitions.contains(partitioning_.partition_of(record.key)) ||
        is_process_present(owner, view))
      continue;
    GOAKT_CO_CHECK(co_await store_.put(record.key, record.value, 0));
  }
  co_return Status();
}

coro::Task<Status> PartitionRecovery::mark_new_map() {
  std::vector<StoreEntry> markers;
  for (const std::string& key : keys_) {
    GOAKT_CO_TRY(StoreWrite written, co_await store_.put(key, kIncompleteMarker, 0));
    markers.push_back(std::move(written.entry));
  }
  for (const StoreEntry& marker : markers)
    GOAKT_CO_CHECK(co_await store_.put(marker.key, kCompleteMarker, marker.version));
  co_return Status();
}

}  // namespace goakt::cluster
