#pragma once

#include "goakt/base/export.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace goakt::dmap {

// Distributes the partitions of the distributed map over its members by consistent hashing with
// bounded loads: no member owns more than 1.25 times the average number of partitions. Given the
// same member names, all members compute the same result.
class GOAKT_INTERNAL_API Ring {
 public:
  // There must be at least one name, and no name twice. Their order has no influence on the
  // distribution. `zones` is empty, or has an item for each name. A member whose zone is empty
  // shares it with no other. Zones have no influence on the owners.
  Ring(const std::vector<std::string>& names, std::size_t partitions,
       std::vector<std::string> zones = {});

  // Returns the owner of the partition, as an index into the names.
  std::size_t owner(std::size_t partition) const { return owners_[partition]; }

  // Returns at most `count` members. Each is the first one after the owner, in the order of their
  // hashes, among those whose zone has the fewest copies so far.
  std::vector<std::size_t> backups(std::size_t partition, std::size_t count) const;

 private:
  // By partition.
  std::vector<std::size_t> owners_;
  // All members in the order of the hashes of their names.
  std::vector<std::size_t> order_;
  // By member.
  std::vector<std::string> zones_;
};

}  // namespace goakt::dmap
