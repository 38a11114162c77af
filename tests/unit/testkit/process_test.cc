#include "goakt/testkit/cluster/process.h"

#include "goakt/actor/ports/remote.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace testkit_process_test {

using namespace std::chrono_literals;
using goakt::Result;
using goakt::Status;
using goakt::testkit::Machine;
using goakt::testkit::Process;
using Count = google::protobuf::BoolValue;
using Number = google::protobuf::Int64Value;

Number number(std::int64_t value) {
  return goakt::make<Number>([&](Number& made) { made.set_value(value); });
}

// Counts the numbers that arrive in their order.
class Sequence final : public goakt::Actor {
  void take(const Number& m) {
    if (m.value() == count_) ++count_;
  }

  Number count(const Count&) { return number(count_); }

  std::int64_t count_ = 0;

 public:
  static constexpr auto handles = goakt::handlers(&Sequence::take, &Sequence::count);

  std::optional<std::string> save_snapshot() const override { return std::to_string(count_); }

  Status restore_snapshot(std::string_view snapshot) override {
    count_ = std::stoll(std::string(snapshot));
    return {};
  }
};

// The actor "sequence" begins on node 1.
struct ThreeProcesses {
  explicit ThreeProcesses(std::uint64_t seed)
      : site(seed, {.settings = {{"cluster.etcd.ttl", "60s"}}},
             [](goakt::Plugin& plugin) { plugin.actor<Sequence>("sequence"); }) {
    site.run->run_cluster = std::bind_front(&goakt::testkit::World::run_until, &site.world);
    for (Machine machine = 0; machine < 3; ++machine)
      REQUIRE(nodes.emplace_back(site, machine).start());
    for (Process& node : nodes) node.update_members();
    nodes[1].kit().spawn_on("sequence", "sequence", {.placement = goakt::Placement::local});
  }

  ~ThreeProcesses() {
    for (Process& node : nodes) node.crash();
    site.world.close();
  }

  bool runs_on(Machine machine) {
    return goakt::LocalActors(nodes[machine].kit().system()).find({}, "sequence").is_running();
  }

  goakt::testkit::Site site;
  std::deque<Process> nodes;
};

TEST_CASE("an actor moves between simulated nodes with its state and all its messages in order") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    INFO("seed ", seed);
    ThreeProcesses cluster(seed);
    goakt::TestKit& sender = cluster.nodes[0].kit();
    const goakt::Ref sequence = "sequence";
    std::optional<Result<std::vector<Status>>> moved;
    constexpr std::int64_t kMessages = 100;
    for (std::int64_t i = 0; i < kMessages; ++i) {
      if (i == kMessages / 5)
        cluster.nodes[1].move({"sequence"}, 2,
                              [&](auto outcomes) { moved.emplace(std::move(outcomes)); });
      sender.tell(sequence, number(i));
      sender.advance(1ms);
    }
    sender.run_until([&] { return moved.has_value(); });
    REQUIRE(*moved);
    REQUIRE((*moved)->at(0));
    CHECK(cluster.runs_on(2));
    CHECK(sender.ask<Number>(sequence, Count()).value() == kMessages);
  }
}

TEST_CASE(
    "a simulated node that stops ends its lease, so its actors need not wait for the expiry") {
  ThreeProcesses cluster(1);
  REQUIRE(cluster.nodes[1].prepare_stop());
  REQUIRE(cluster.nodes[1].stop());
  cluster.nodes[0].kit().run_until([&] { return cluster.runs_on(0) || cluster.runs_on(2); }, 20s);
}

}  // namespace testkit_process_test
