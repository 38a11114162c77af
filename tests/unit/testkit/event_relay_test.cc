#include "goakt/cluster/events/event_relay.h"

#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace testkit_event_relay_test {

using namespace std::chrono_literals;
using Flag = google::protobuf::BoolValue;

class Room final : public goakt::Durable<Flag> {
  Flag say(const Flag& is_recorded) {
    change().set_value(!state().value());
    if (is_recorded.value()) record(is_recorded);
    return state();
  }

 public:
  static constexpr std::string_view kind = "Room";
  static constexpr auto handles = goakt::handlers(&Room::say);
};

using goakt::storage::EventWatchers;

struct Rooms {
  EventWatchers& watchers(std::size_t node) {
    return goakt::state_client(cluster.node(node).system())->watchers();
  }

  EventWatchers::Watch watch(std::size_t node, const std::string& name) {
    return watchers(node).watch("Room/" + name, [this, node] { ++notified[node]; });
  }

  void say(const char* name, bool is_recorded = true) {
    cluster.advance(50ms);
    Flag flag;
    flag.set_value(is_recorded);
    cluster.node(0).ask(goakt::GrainOf<Room>(name), flag);
    cluster.advance(200ms);
  }

  // Returns the number of requests since the last call.
  std::uint64_t new_announcements() {
    cluster.advance(50ms);
    const std::uint64_t before = announcements;
    announcements = 0;
    for (std::size_t node = 0; node < 3; ++node) announcements += watchers(node).announcements();
    return announcements - before;
  }

  goakt::TestCluster cluster{1, {}, [](goakt::Plugin& plugin) { plugin.grain<Room>(); }};
  std::array<int, 3> notified{};
  std::uint64_t announcements = 0;
};

TEST_CASE_FIXTURE(Rooms, "a commit with events notifies the watchers of its grain on all nodes") {
  auto first = watch(0, "a");
  const auto second = watch(1, "a");
  say("a");
  CHECK(notified == std::array{1, 1, 0});

  // The third node has given out a filter without the grain.
  first.reset();
  const auto late = watch(2, "a");
  say("a");
  CHECK(notified == std::array{1, 2, 1});

  say("a", false);
  say("b");
  CHECK(notified == std::array{1, 2, 1});
}

TEST_CASE_FIXTURE(Rooms, "the commits of a grain that no node watches are not announced") {
  std::vector<EventWatchers::Watch> watches;
  const auto watch_everywhere = [&] {
    for (std::size_t node = 0; node < 3; ++node)
      watches.push_back(watch(node, std::to_string(watches.size())));
  };
  const auto announcements_of_two_commits = [&] {
    say("busy");
    say("busy");
    return new_announcements();
  };

  watch_everywhere();
  new_announcements();
  // The first commit fetches the filters of the two other nodes.
  CHECK(announcements_of_two_commits() == 2);
  CHECK(announcements_of_two_commits() == 0);
  cluster.advance(goakt::cluster::EventRelay::kFilterLifetime);
  CHECK(announcements_of_two_commits() == 2);

  // Only the node of the grain has filters, and each is revoked once.
  while (watches.size() <= 3 * EventWatchers::kMaxFilterSize) watch_everywhere();
  CHECK(new_announcements() == 2);
  // Nodes with so many watches are told of all commits, and have nothing to revoke.
  CHECK(announcements_of_two_commits() == 4);
  watch_everywhere();
  CHECK(new_announcements() == 0);
}

}  // namespace testkit_event_relay_test
