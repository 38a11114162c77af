#include "goakt/cluster/datacenter/member_directory.h"

#include <doctest/doctest.h>

#include <chrono>
#include <set>
#include <string>

namespace member_directory_test {

using namespace goakt;
using datacenter::SearchResult;

// A datacenter whose members respond at once, so that a search needs no timers.
struct Site {
  // Returns the host that is found, or the message of the error.
  std::string find() {
    asked.clear();
    const auto probe = [this](const HostPort& node, Duration, const Callback<SearchResult>& done) {
      asked += node.host;
      if (down.contains(node.host)) return done(fail(error, "it is down"));
      done(SearchResult{node});
    };
    const auto found = directory.find_preferred(record, probe, std::chrono::hours(1));
    return found ? found->host : found.error().message();
  }

  datacenter::MemberDirectory directory{{}, {}};
  controlplane::Record record{.id = "nyc", .endpoints = {"a:1", "b:1", "c:1"}};
  std::set<std::string> down;
  ErrorCode error = ErrorCode::unreachable;
  std::string asked;
};

TEST_CASE("a search of another datacenter prefers the member that has responded last") {
  Site site;
  site.down = {"a"};
  CHECK(site.find() == "b");
  CHECK(site.asked == "ab");
  site.down = {};
  CHECK(site.find() == "b");
  CHECK(site.asked == "b");
  site.down = {"b", "c"};
  CHECK(site.find() == "a");
  CHECK(site.asked == "bca");
}

TEST_CASE("a search of another datacenter fails after the last member, or with a final error") {
  Site site;
  site.down = {"a", "b", "c"};
  CHECK(site.find() == "no member of the datacenter nyc responds; c:1: it is down");
  site.error = ErrorCode::overloaded;
  CHECK(site.find() == "it is down");
  CHECK(site.asked == "a");
  site.record.endpoints.clear();
  CHECK(site.find() == "no member of the datacenter nyc responds");
}

}  // namespace member_directory_test
