#pragma once

#include "goakt/base/limits.h"
#include "goakt/cluster/dmap/member_record.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <vector>

namespace goakt::dmap::internal {

// Every restart of a member has a new id, so tables by member grow for ever without this bound.
inline constexpr std::size_t kMaxFormerMembers = 4'096;

// Removes the entries of former members from a table by id, if there are too many.
template <class T>
void limit_former_members(std::unordered_map<std::uint64_t, T>& by_id,
                          const std::vector<MemberRecord>& members) {
  if (!at_limit(Limit::map_former_members, by_id.size() >= members.size() + kMaxFormerMembers))
    return;
  std::erase_if(by_id, [&](const auto& entry) {
    return std::ranges::find(members, entry.first, &MemberRecord::id) == members.end();
  });
}

}  // namespace goakt::dmap::internal
