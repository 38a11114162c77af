#include "goakt/cluster/names/record_checksums.h"

#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/owner_label.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

RecordChecksums::RecordChecksums(Store& store)
    : store_(store), partitioning_(store.partitioning()), partitions_(partitioning_.count) {}

void RecordChecksums::replace(Share& share, const std::string& name, const std::string& record,
                              Version version) {
  if (partitions_.empty()) return;
  remove(share);
  const std::string key = actor_key(name);
  share = {partitioning_.checksum_of(key, record, version),
           static_cast<std::uint32_t>(partitioning_.partition_of(key))};
  partitions_[share.partition].checksum += share.checksum;
}

void RecordChecksums::remove(const Share& share) {
  if (!partitions_.empty()) partitions_[share.partition].checksum -= share.checksum;
}

bool RecordChecksums::has_suspects() const {
  return partitions_.empty() || std::ranges::any_of(partitions_, &Partition::is_suspect);
}

coro::Task<std::vector<std::size_t>> RecordChecksums::compare(NodeSession session) {
  // More requests at once would delay the claims and lookups behind them.
  constexpr std::size_t kPartitionsAtOnce = 512;
  const OwnerLabel owner = label_of(session);
  std::vector<std::size_t> persistent;
  for (std::size_t first = 0; first < partitions_.size(); first += kPartitionsAtOnce) {
    std::vector<coro::Pending<bool>> comparisons;
    for (std::size_t i = first; i < std::min(first + kPartitionsAtOnce, partitions_.size()); ++i)
      comparisons.push_back(coro::Strand::current().spawn(compare_partition(i, owner)));
    for (std::size_t i = 0; i < comparisons.size(); ++i) {
      auto& comparison = comparisons[i];
      const bool differs_as_before = co_await comparison;
      if (differs_as_before) persistent.push_back(first + i);
    }
  }
  co_return std::move(persistent);
}

coro::Task<bool> RecordChecksums::compare_partition(std::size_t index, OwnerLabel owner) {
  Partition& partition = partitions_[index];
  partition.is_suspect = false;
  const std::uint64_t former = std::exchange(partition.difference, 0);
  if (partition.checksum == 0) co_return false;
  for (int attempt = 1;; ++attempt) {
    const std::uint64_t before = partition.checksum;
    const auto stored = co_await store_.checksum(index, owner);
    if (!stored || *stored == before || *stored == partition.checksum) co_return false;
    if (!*stored || attempt == kChecksumAttempts) {
      partition.is_suspect = true;
      if (*stored) partition.difference = **stored - partition.checksum;
      co_return former != 0 && partition.difference == former;
    }
    co_await coro::Strand::current().sleep(kChecksumRetryDelay);
  }
}

}  // namespace goakt::cluster
