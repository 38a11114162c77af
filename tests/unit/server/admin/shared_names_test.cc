#include "goakt/server/admin/findings/shared_names.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <map>
#include <string>
#include <vector>

// The comparison of the names that the members list.
namespace shared_names_test {

using goakt::admin::find_shared_names;
using goakt::admin::kMaxSharedNames;
using goakt::admin::OnName;

namespace {

using Lists = std::vector<std::vector<std::string>>;
using Hosts = std::map<std::string, std::vector<std::size_t>>;

// Each member answers with its list in `first`, and then with that in `second`.
Hosts shared_in(const Lists& first, const Lists& second, const std::vector<int>& expected_asks) {
  std::vector<int> asks(first.size());
  const auto shared = find_shared_names(first.size(), [&](std::size_t member, const OnName& add) {
    for (const std::string& name : (asks[member]++ == 0 ? first : second)[member]) add(name);
  });
  CHECK(shared.is_complete);
  CHECK(asks == expected_asks);
  return shared.hosts;
}

}  // namespace

TEST_CASE("shared names: only the members that share a name are asked again") {
  const Lists lists{{"a", "twice", "twice"}, {"b", "b"}, {"twice", "c"}};
  const Hosts expected{{"twice", {0, 2}}};
  CHECK(shared_in(lists, lists, {2, 1, 2}) == expected);
}

TEST_CASE("shared names: an actor that moves during both rounds is no duplicate") {
  const Lists first{{"moves"}, {"moves"}, {"other"}, {"other"}};
  const Lists second{{}, {"moves"}, {"moves"}, {"other"}};
  CHECK(shared_in(first, second, {2, 2, 2, 2}).empty());
}

TEST_CASE("shared names: the number of names that are kept is bounded") {
  const auto shared = find_shared_names(2, [](std::size_t, const OnName& add) {
    for (std::size_t i = 0; i <= kMaxSharedNames; ++i) add(std::to_string(i));
  });
  CHECK(shared.hosts.size() == kMaxSharedNames);
  CHECK_FALSE(shared.is_complete);
}

}  // namespace shared_names_test
