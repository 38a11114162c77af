#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/store.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace goakt::cluster {

// Finds the partitions in which the records of this node may be wrong, without reading a record. It
// keeps the checksum that each partition should have, and compares it with that of the store
// (docs/design/045-checksums.md). In a store without partitions, all records are always suspect.
//
// Runs inside the strand of the registry.
class RecordChecksums {
 public:
  // The contribution of one name to the checksum of its partition. The default contributes nothing.
  struct Share {
    std::uint64_t checksum = 0;
    std::uint32_t partition = 0;
  };

  explicit RecordChecksums(Store& store);

  // The name of `share` has this record now.
  void replace(Share& share, const std::string& name, const std::string& record, Version version);
  void remove(const Share& share);

  // Asks the store about each partition in which this node has names. One that does not respond is
  // not suspect until the next call. Returns the partitions that differ exactly as they did the
  // last time, which they do if they have a record of this session without an actor.
  coro::Task<std::vector<std::size_t>> compare(NodeSession session);

  // These return the result of the last comparison.
  bool has_suspects() const;

  bool is_suspect(std::size_t partition) const {
    return partitions_.empty() || partitions_[partition].is_suspect;
  }

 private:
  struct Partition {
    std::uint64_t checksum = 0;
    // By how much the checksum of the store was greater at the last comparison.
    std::uint64_t difference = 0;
    bool is_suspect = false;
  };

  // Returns true if the partition differs as it did before.
  coro::Task<bool> compare_partition(std::size_t index, OwnerLabel owner);

  Store& store_;
  const Partitioning partitioning_;
  std::vector<Partition> partitions_;
};

}  // namespace goakt::cluster
