#include "goakt/cluster/dmap/ring.h"

#include "goakt/cluster/dmap/hash.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <string_view>
#include <tuple>
#include <utility>

namespace goakt::dmap {

namespace {

// The number of times that each member is on the ring.
constexpr int kPointsPerMember = 20;
constexpr double kMaxLoad = 1.25;

struct RingPoint {
  std::uint64_t hash = 0;
  std::size_t member = 0;
};

std::uint64_t hash_partition(std::size_t partition) noexcept {
  char bytes[8];
  for (int i = 0; i < 8; ++i) bytes[i] = static_cast<char>(partition >> (8 * i) & 0xff);
  return xxh3({bytes, sizeof bytes});
}

}  // namespace

Ring::Ring(const std::vector<std::string>& names, std::size_t partitions,
           std::vector<std::string> zones)
    : zones_(std::move(zones)) {
  zones_.resize(names.size());
  std::vector<RingPoint> points;
  for (std::size_t member = 0; member < names.size(); ++member)
    for (int i = 0; i < kPointsPerMember; ++i)
      points.push_back({xxh3(names[member] + std::to_string(i)), member});
  std::ranges::sort(points, {}, [&](const RingPoint& point) {
    return std::tuple(point.hash, std::string_view(names[point.member]));
  });

  const double average = static_cast<double>(partitions) / static_cast<double>(names.size());
  const auto max_load = static_cast<std::size_t>(std::ceil(average * kMaxLoad));
  std::vector<std::size_t> loads(names.size());
  for (std::size_t partition = 0; partition < partitions; ++partition) {
    auto at = std::ranges::lower_bound(points, hash_partition(partition), {}, &RingPoint::hash);
    for (;; ++at) {
      if (at == points.end()) at = points.begin();
      if (loads[at->member] < max_load) break;
    }
    ++loads[at->member];
    owners_.push_back(at->member);
  }

  order_.resize(names.size());
  std::iota(order_.begin(), order_.end(), std::size_t{0});
  std::ranges::sort(order_, {}, [&](std::size_t member) { return xxh3(names[member]); });
}

std::vector<std::size_t> Ring::backups(std::size_t partition, std::size_t count) const {
  // The owner and its backups come first, and are followed by the candidates in their order.
  std::vector<std::size_t> members = order_;
  std::ranges::rotate(members, std::ranges::find(members, owner(partition)));
  const auto end =
      members.begin() + static_cast<std::ptrdiff_t>(std::min(count, order_.size() - 1) + 1);
  for (auto next = members.begin() + 1; next != end; ++next) {
    const auto copies_in_zone_of = [&](std::size_t candidate) {
      return std::count_if(members.begin(), next, [&](std::size_t holder) {
        return !zones_[holder].empty() && zones_[holder] == zones_[candidate];
      });
    };
    const auto best = std::ranges::min_element(next, members.end(), {}, copies_in_zone_of);
    std::rotate(next, best, best + 1);
  }
  return {members.begin() + 1, end};
}

}  // namespace goakt::dmap
