#pragma once

#include "goakt/cluster/dmap/fragment.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

// Two members find out where their copies of a fragment differ without sending the entries. They
// divide them into buckets by their hashes, and compare the checksums of the buckets.
namespace goakt::dmap::internal {

// Returns the encoded checksums of the buckets of a fragment, for a member whose own copy has
// `other_size` entries.
std::string bucket_checksums(const Fragment& fragment, std::size_t other_size);

// Selects the entries that one member must send to another when their copies of a partition differ.
// The members divide the entries into buckets by the hashes of their keys, and compare the
// checksums of the buckets. A Selection is a set of these buckets, usually those that differ. Plain
// value.
class Selection {
 public:
  static Selection all() { return Selection("1"); }

  static Selection none() { return Selection("0"); }

  // Returns the buckets in which the fragment differs from the one with these bucket_checksums(),
  // or nothing if those are invalid.
  static std::optional<Selection> of_differences(const Fragment& fragment,
                                                 std::string_view checksums);
  // Returns nothing if the text is invalid.
  static std::optional<Selection> decode(std::string_view text);

  const std::string& encode() const { return buckets_; }

  bool is_empty() const { return buckets_.find('1') == std::string::npos; }

  bool contains(std::uint64_t hash) const;

  // As Fragment::scan(), for the selected entries among as many as fit into one request.
  std::uint64_t scan_page(
      const Fragment& fragment, std::uint64_t from,
      const std::function<void(std::uint64_t hash, const Entry& entry)>& visit) const;

 private:
  explicit Selection(std::string buckets) : buckets_(std::move(buckets)) {}

  // For each bucket, '1' if it is selected, and otherwise '0'. Never empty.
  std::string buckets_;
};

}  // namespace goakt::dmap::internal
