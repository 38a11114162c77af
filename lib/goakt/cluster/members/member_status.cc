#include "goakt/cluster/members/member_status.h"

#include "goakt/base/hash.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <array>

namespace goakt::cluster {

namespace {

// Removes the digits at the beginning of the text, and returns them without leading zeros.
std::string_view take_digits(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits.substr(std::min(digits.find_first_not_of('0'), digits.size()));
}

// A pre-release precedes the end of a version, which precedes everything else.
int rank_of_next(std::string_view text) {
  if (text.empty()) return -1;
  return text.front() == '-' ? -2 : static_cast<unsigned char>(text.front());
}

}  // namespace

std::string_view to_string(NodeState state) {
  constexpr std::array kWords = {"active", "cordoned", "draining", "drained", "leaving"};
  return kWords[static_cast<std::size_t>(state)];
}

bool MemberStatus::has_grain_kind(std::string_view kind) const {
  return std::ranges::find(grain_kinds, kind) != grain_kinds.end();
}

bool MemberStatus::handles(std::string_view kind, std::string_view type) const {
  const auto has = [&](std::string_view handled) {
    return std::ranges::binary_search(grain_handlers, digest_of_handler(kind, handled));
  };
  return has_grain_kind(kind) && (type.empty() || has(type) || has(kAnyType));
}

std::uint32_t digest_of_handler(std::string_view kind, std::string_view type) {
  const std::uint64_t hash = 31 * stable_hash(kind) + stable_hash(type);
  return static_cast<std::uint32_t>(hash ^ (hash >> 32));
}

bool MemberStatus::is_outdated_by(const MemberStatus& other) const {
  if (!app_version.empty() && !other.app_version.empty())
    if (const auto order = compare_versions(app_version, other.app_version); order != 0)
      return order < 0;
  return app_build.precedes(other.app_build);
}

std::strong_ordering compare_versions(std::string_view a, std::string_view b) {
  while (!a.empty() && !b.empty()) {
    if (is_digit(a.front()) && is_digit(b.front())) {
      const std::string_view x = take_digits(a);
      const std::string_view y = take_digits(b);
      if (x != y) return x.size() != y.size() ? x.size() <=> y.size() : x <=> y;
      continue;
    }
    if (a.front() != b.front()) break;
    a.remove_prefix(1);
    b.remove_prefix(1);
  }
  return rank_of_next(a) <=> rank_of_next(b);
}

}  // namespace goakt::cluster
