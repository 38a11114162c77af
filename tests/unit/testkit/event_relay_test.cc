#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <string_view>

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

TEST_CASE("a commit with events notifies the watchers of its grain on all nodes") {
  goakt::TestCluster cluster(1, {}, [](goakt::Plugin& plugin) { plugin.grain<Room>(); });
  std::array<int, 3> notified{};
  const auto watch = [&](std::size_t node) {
    return goakt::state_client(cluster.node(node).system())
        ->watchers()
        .watch("Room/a", [&notified, node] { ++notified[node]; });
  };
  const auto say = [&](const char* name, bool is_recorded) {
    Flag flag;
    flag.set_value(is_recorded);
    cluster.node(0).ask(goakt::GrainOf<Room>(name), flag);
    cluster.advance(200ms);
  };

  auto local = watch(0);
  const auto remote = watch(1);
  say("a", true);
  CHECK(notified == std::array{1, 1, 0});

  // The third node has had no watcher, so it is skipped for a second.
  local.reset();
  const auto late = watch(2);
  say("a", true);
  CHECK(notified == std::array{1, 2, 0});
  cluster.advance(1s);
  say("a", true);
  CHECK(notified == std::array{1, 3, 1});

  say("a", false);
  say("b", true);
  CHECK(notified == std::array{1, 3, 1});
}

}  // namespace testkit_event_relay_test
