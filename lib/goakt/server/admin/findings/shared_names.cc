#include "goakt/server/admin/findings/shared_names.h"

#include "goakt/cluster/dmap/hash.h"

#include <algorithm>
#include <cstdint>

namespace goakt::admin {

namespace {

// An entry is the hash of a name, with the index of a member in these bits. Names with equal
// hashes only cost a second list, in which the names themselves are compared.
constexpr std::uint64_t kMemberBits = 0xffff;

std::uint64_t name_entry(std::string_view name, std::size_t member) {
  return (dmap::xxh64(name) & ~kMemberBits) | member;
}

// Returns the entries whose hash several members have, in ascending order.
std::vector<std::uint64_t> find_shared_entries(std::size_t members, const ListNames& list) {
  std::vector<std::uint64_t> all;
  for (std::size_t member = 0; member < members; ++member)
    list(member, [&](std::string_view name) { all.push_back(name_entry(name, member)); });
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  std::size_t kept = 0;
  for (std::size_t first = 0, end = 0; first < all.size(); first = end) {
    while (end < all.size() && (all[end] ^ all[first]) <= kMemberBits) ++end;
    if (end - first > 1)
      for (std::size_t i = first; i < end; ++i) all[kept++] = all[i];
  }
  all.resize(kept);
  all.shrink_to_fit();
  return all;
}

}  // namespace

SharedNames find_shared_names(std::size_t members, const ListNames& list) {
  const std::vector<std::uint64_t> suspects = find_shared_entries(members, list);
  std::vector<bool> is_suspected(members);
  for (const std::uint64_t entry : suspects) is_suspected[entry & kMemberBits] = true;

  SharedNames shared;
  for (std::size_t member = 0; member < members; ++member) {
    if (!is_suspected[member]) continue;
    list(member, [&](std::string_view name) {
      if (!std::binary_search(suspects.begin(), suspects.end(), name_entry(name, member))) return;
      const std::string key(name);
      if (shared.hosts.size() == kMaxSharedNames && !shared.hosts.contains(key)) {
        shared.is_complete = false;
        return;
      }
      std::vector<std::size_t>& hosts = shared.hosts[key];
      if (hosts.empty() || hosts.back() != member) hosts.push_back(member);
    });
  }
  std::erase_if(shared.hosts, [](const auto& item) { return item.second.size() < 2; });
  return shared;
}

}  // namespace goakt::admin
