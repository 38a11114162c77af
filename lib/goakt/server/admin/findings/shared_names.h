#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::admin {

using OnName = std::function<void(std::string_view name)>;
// Passes the names that the member with that index has now. A name may be repeated.
using ListNames = std::function<void(std::size_t member, const OnName& on_name)>;

// After a split, every name can be shared, so only this many are compared in full.
inline constexpr std::size_t kMaxSharedNames = 50'000;

struct SharedNames {
  // The indexes of the members that have each name, in ascending order.
  std::map<std::string, std::vector<std::size_t>> hosts;
  // False if further names may be shared.
  bool is_complete = true;
};

// Finds the names that several members have in two successive lists. An actor that has moved
// between the lists of two members is in both, but not a second time. Keeps eight bytes for each
// name, and asks only those members again that seem to share one.
SharedNames find_shared_names(std::size_t members, const ListNames& list);

}  // namespace goakt::admin
