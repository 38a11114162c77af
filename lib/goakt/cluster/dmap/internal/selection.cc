#include "goakt/cluster/dmap/internal/selection.h"

#include "goakt/cluster/dmap/internal/format.h"

#include <algorithm>
#include <vector>

namespace goakt::dmap::internal {

namespace {

// With these, the checksums have about 0.2 % of the size of the records of a cluster.
constexpr std::size_t kEntriesPerBucket = 16;
constexpr std::size_t kMaxBuckets = 16'384;
// The bytes of entries in one request or reply, about.
constexpr std::size_t kPackSize = std::size_t{1024} * 1024;

std::size_t bucket_of(std::uint64_t hash, std::size_t buckets) {
  // The remainder of the whole hash has determined the partition.
  return (hash >> 32) % buckets;
}

std::vector<std::uint64_t> sum_buckets(const Fragment& fragment, std::size_t buckets) {
  if (buckets == 1) return {fragment.checksum()};
  std::vector<std::uint64_t> sums(buckets);
  fragment.scan(0, fragment.size(), [&](std::uint64_t hash, const Entry& entry) {
    sums[bucket_of(hash, buckets)] += entry.checksum();
  });
  return sums;
}

}  // namespace

std::string bucket_checksums(const Fragment& fragment, std::size_t other_size) {
  // The copies can have no more entries in common than the smaller one has.
  const std::size_t buckets = std::min(fragment.size(), other_size) / kEntriesPerBucket;
  std::string checksums;
  for (const auto sum : sum_buckets(fragment, std::clamp<std::size_t>(buckets, 1, kMaxBuckets)))
    append_big_endian(checksums, sum);
  return checksums;
}

std::optional<Selection> Selection::of_differences(const Fragment& fragment,
                                                   std::string_view checksums) {
  const std::size_t count = checksums.size() / sizeof(std::uint64_t);
  if (count == 0 || count > kMaxBuckets) return std::nullopt;
  std::string buckets;
  for (const std::uint64_t sum : sum_buckets(fragment, count)) {
    buckets += sum == load_big_endian<std::uint64_t>(checksums.data()) ? '0' : '1';
    checksums.remove_prefix(sizeof sum);
  }
  return Selection(std::move(buckets));
}

std::optional<Selection> Selection::decode(std::string_view text) {
  if (text.empty() || text.size() > kMaxBuckets) return std::nullopt;
  return Selection(std::string(text));
}

bool Selection::contains(std::uint64_t hash) const {
  return buckets_[bucket_of(hash, buckets_.size())] == '1';
}

std::uint64_t Selection::scan_page(
    const Fragment& fragment, std::uint64_t from,
    const std::function<void(std::uint64_t hash, const Entry& entry)>& visit) const {
  if (fragment.empty()) return 0;
  const std::size_t entry_size = fragment.used() / fragment.size() + 1;
  return fragment.scan(from, std::max<std::size_t>(kPackSize / entry_size, 1),
                       [&](std::uint64_t hash, const Entry& entry) {
                         if (contains(hash)) visit(hash, entry);
                       });
}

}  // namespace goakt::dmap::internal
