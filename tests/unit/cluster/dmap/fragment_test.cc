#include "goakt/cluster/dmap/fragment.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace fragment_test {

using namespace goakt;
using namespace goakt::dmap;

namespace {

Entry entry_of(const std::string& key, const std::string& value, std::int64_t timestamp = 1) {
  return {.key = key, .timestamp = timestamp, .value = value};
}

std::vector<std::uint64_t> hashes_of(const Fragment& fragment, std::size_t page) {
  std::vector<std::uint64_t> hashes;
  std::uint64_t from = 0;
  do {
    from = fragment.scan(from, page,
                         [&](std::uint64_t hash, const Entry&) { hashes.push_back(hash); });
  } while (from != 0);
  return hashes;
}

}  // namespace

TEST_CASE("a fragment has the same entries as a map after any changes") {
  // Upper bits decide where an element is, so few of them make many collisions.
  for (const int upper_bits : {0, 2, 6, 64}) {
    CAPTURE(upper_bits);
    std::mt19937_64 random(7);
    const std::uint64_t mask = upper_bits == 64 ? ~std::uint64_t{0} : 255;
    Fragment fragment;
    std::map<std::pair<std::uint64_t, std::string>, std::string> expected;
    for (int i = 0; i < 6000; ++i) {
      const bool is_growing = i / 1000 % 2 == 0;
      std::uint64_t hash = random() & mask;
      if (upper_bits > 0 && upper_bits < 64)
        hash |= random() >> (64 - upper_bits) << (64 - upper_bits);
      if (!expected.empty() && random() % 2 == 0) {
        const auto next = expected.lower_bound({hash, ""});
        hash = (next == expected.end() ? expected.begin() : next)->first.first;
      }
      // Up to three keys have the same hash.
      const std::string key = "ke" + std::to_string(random() % 3);
      const std::pair id(hash, key);
      if (random() % 8 < (is_growing ? 6u : 2u)) {
        const std::string value(random() % 64, static_cast<char>('a' + i % 26));
        fragment.put(hash, entry_of(key, value));
        expected[id] = value;
      } else {
        CHECK(fragment.erase(hash, key) == (expected.erase(id) == 1));
      }
      REQUIRE(fragment.size() == expected.size());
      const auto found = fragment.find(hash, key);
      REQUIRE(found.has_value() == expected.contains(id));
      if (found) REQUIRE(found->value == expected[id]);
      if (i % 100 != 0) continue;
      std::vector<std::uint64_t> hashes;
      std::size_t bytes = 0;
      for (const auto& [other, value] : expected) {
        hashes.push_back(other.first);
        bytes += 29 + 3 + value.size();
        REQUIRE(fragment.find(other.first, other.second));
        REQUIRE(fragment.find(other.first, other.second)->value == value);
      }
      REQUIRE(hashes_of(fragment, 1 + static_cast<std::size_t>(i) % 7) == hashes);
      REQUIRE(fragment.used() == bytes);
      REQUIRE(fragment.garbage() <= std::max<std::size_t>(bytes, 4096));
    }
  }
}

TEST_CASE("a fragment knows whether one of its entries expires") {
  Fragment fragment;
  const Entry lasting{.key = "k", .timestamp = 1, .value = "v"};
  Entry expiring = lasting;
  expiring.expiry = 1;
  fragment.put(1, lasting);
  CHECK_FALSE(fragment.has_expiring());
  for (const std::uint64_t hash : {1u, 2u, 2u}) fragment.put(hash, expiring);
  fragment.put(1, lasting);
  CHECK(fragment.has_expiring());
  fragment.erase(2, "k");
  CHECK_FALSE(fragment.has_expiring());
}

TEST_CASE("the lowest and highest hashes are stored") {
  Fragment fragment;
  const std::vector<std::uint64_t> hashes = {0, 1, ~std::uint64_t{0} - 1, ~std::uint64_t{0}};
  for (const auto hash : hashes) fragment.put(hash, entry_of("k", std::to_string(hash)));
  CHECK(hashes_of(fragment, 1) == hashes);
  for (const auto hash : hashes) CHECK(fragment.find(hash, "k")->value == std::to_string(hash));
  for (const auto hash : hashes) CHECK(fragment.erase(hash, "k"));
  CHECK(fragment.empty());
  CHECK(fragment.allocated() < 100);
}

TEST_CASE("a scan continues after changes without missing or repeating an entry") {
  Fragment fragment;
  for (std::uint64_t i = 0; i < 100; ++i) fragment.put(i << 57, entry_of("k", "v"));
  std::vector<std::uint64_t> seen;
  const auto visit = [&](std::uint64_t hash, const Entry&) { seen.push_back(hash >> 57); };
  const auto next = fragment.scan(0, 50, visit);
  CHECK(next == std::uint64_t{50} << 57);
  for (std::uint64_t i = 0; i < 50; ++i) fragment.erase(i << 57, "k");
  fragment.erase(next, "k");
  for (std::uint64_t i = 0; i < 1000; ++i) fragment.put(i, entry_of("new", "v"));
  CHECK(fragment.scan(next, 1000, visit) == 0);
  REQUIRE(seen.size() == 99);
  CHECK(seen[49] == 49);
  CHECK(seen[50] == 51);
  CHECK(seen.back() == 99);
}

TEST_CASE("an entry of the fragment itself can be stored again") {
  Fragment fragment;
  const std::string value(100, 'v');
  fragment.put(1, entry_of("key", value));
  for (std::uint64_t i = 2; i < 200; ++i) {
    auto entry = *fragment.find(i - 1, "key");
    entry.expiry = static_cast<std::int64_t>(i);
    fragment.put(i - 1, entry);
    fragment.put(i, *fragment.find(i - 1, "key"));
  }
  CHECK(fragment.find(199, "key")->value == value);
  CHECK(fragment.find(100, "key")->expiry == 101);
  CHECK(fragment.garbage() == 0);
}

TEST_CASE("of two versions of an entry, the later one is kept") {
  Fragment fragment;
  CHECK(fragment.merge(1, entry_of("k", "first", 5)));
  CHECK(!fragment.merge(1, entry_of("k", "earlier", 4)));
  CHECK(fragment.find(1, "k")->value == "first");
  CHECK(fragment.merge(1, entry_of("k", "same time", 5)));
  CHECK(fragment.merge(1, entry_of("k", "later", 6)));
  CHECK(fragment.find(1, "k")->value == "later");
  CHECK(fragment.size() == 1);
}

TEST_CASE("the version of another key with the same hash does not count") {
  Fragment fragment;
  CHECK(fragment.merge(1, entry_of("late", "v", 5)));
  CHECK(fragment.merge(1, entry_of("merged", "v", 4)));
  CHECK(fragment.replicate(1, entry_of("replicated", "v", 3)));
  CHECK(fragment.size() == 3);
}

TEST_CASE("an older copy does not undo the renewal of an entry") {
  Entry first{.key = "k", .value = "v"};
  first.expiry = 100;
  Entry renewed = first;
  renewed.expiry = 200;
  Fragment fragment;
  CHECK(fragment.merge(1, first));
  CHECK(fragment.merge(1, renewed));
  CHECK(!fragment.merge(1, first));
  CHECK(fragment.find(1, "k")->expiry == 200);
  // The owner can shorten it.
  CHECK(fragment.replicate(1, first));
  CHECK(fragment.find(1, "k")->expiry == 100);
}

TEST_CASE("the space of replaced entries is reclaimed") {
  Fragment fragment;
  std::size_t most = 0;
  for (int i = 0; i < 10'000; ++i) {
    fragment.put(1, entry_of("k", std::string(static_cast<std::size_t>(i % 100), 'v')));
    most = std::max(most, fragment.allocated());
  }
  CHECK(most < 20'000);
  CHECK(fragment.used() == 29 + 1 + 99);
}

TEST_CASE("a fragment finds the current entries with a prefix, with and without its index") {
  Fragment fragment;
  for (const std::string prefix : {"actors::", "goaktd.nodes::", "goaktd.store::"}) {
    CAPTURE(prefix);
    fragment.put(1, entry_of(prefix + "removed", "old"));
    fragment.put(2, entry_of(prefix + "replaced", "old"));
    fragment.put(2, entry_of(prefix + "replaced", "longer"));
    fragment.erase(1, prefix + "removed");
    const std::vector<Entry> found = fragment.with_prefix(prefix);
    REQUIRE(found.size() == 1);
    CHECK(found[0].value == "longer");
  }
  CHECK(fragment.with_prefix("goaktd.").size() == 2);
  CHECK(fragment.with_prefix("goaktd.nodes::").size() == 1);
  CHECK(fragment.with_prefix("").size() == 3);
}

TEST_CASE("the checksums of a fragment and of its groups depend only on its current entries") {
  // The value is the label.
  const GroupOf by_value = [](std::string_view key, std::string_view value) {
    return key.starts_with("a") ? std::optional(EntryGroup{"a", value.size()}) : std::nullopt;
  };
  Fragment fragment(by_value), other(by_value);
  fragment.put(1, entry_of("a1", "x"));
  fragment.put(2, entry_of("a2", "x"));
  fragment.put(3, entry_of("a3", "xxx"));
  fragment.put(4, entry_of("b", "x"));
  fragment.put(2, entry_of("a2", "xx", 2));
  fragment.erase(3, "a3");
  other.put(4, entry_of("b", "x"));
  other.put(2, entry_of("a2", "xx", 2));
  other.put(1, entry_of("a1", "x"));
  CHECK(fragment.checksum() == other.checksum());
  CHECK(fragment.checksum_of_label(1) == entry_of("a1", "x").checksum());
  CHECK(fragment.checksum_of_label(3) == 0);
  CHECK(fragment.in_groups("a", {1}) == std::vector{entry_of("a2", "xx", 2)});
  CHECK(fragment.in_groups("a", {1, 2}).empty());

  Entry changed{.key = "b", .timestamp = 1, .value = "x"};
  SUBCASE("another value") {
    changed.value = "y";
  }
  SUBCASE("another version") {
    ++changed.timestamp;
  }
  SUBCASE("a renewal") {
    ++changed.expiry;
  }
  other.put(4, changed);
  CHECK(fragment.checksum() != other.checksum());
  fragment.absorb(other);
  CHECK(fragment.checksum() == other.checksum());
}

}  // namespace fragment_test
