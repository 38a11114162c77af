#include "goakt/cluster/datacenter/core/lost_datacenters.h"

#include "goakt/cluster/datacenter/core/controller.h"
#include "tests/simulation/datacenters/memory_control_plane.h"

#include <doctest/doctest.h>

#include <chrono>
#include <map>
#include <string>
#include <vector>

namespace lost_datacenters_test {

using namespace goakt;
using namespace goakt::datacenter;
using namespace std::chrono_literals;

// Datacenters of one node each. The server keeps expired records, as NATS may.
struct Sites {
  Sites() {
    server.on_change = [this](const controlplane::Event& event, bool) {
      for (auto& [name, node] : nodes) node.on_event(event);
    };
    for (const char* const name : {"ams", "fra", "nyc"}) start(name);
    run(31s);
  }

  void start(const std::string& name) {
    Controller& node =
        nodes.try_emplace(name, ControllerOptions{{name}}, 30s, clock, nodes.size()).first->second;
    node.set_members({{name + ":1"}, true, {{controlplane::kEpochLabel, "7"}}});
  }

  void run(Duration time) {
    for (const TimePoint end = clock.now() + time; clock.now() <= end; clock.advance(100ms))
      for (auto& [name, node] : nodes)
        while (const auto request = node.next_request())
          node.on_response(is_down ? fail(ErrorCode::unreachable) : execute(*request, plane));
  }

  std::string failed_for(const std::string& name) const {
    std::string ids;
    for (const Record& record : nodes.at(name).snapshot().failed) ids += record.id;
    return ids;
  }

  void lose_nyc() {
    nodes.erase("nyc");
    run(31s);
  }

  FakeClock clock;
  sim::datacenters::Server server;
  sim::datacenters::MemoryControlPlane plane{server, 30s, clock};
  std::map<std::string, Controller> nodes;
  bool is_down = false;
};

TEST_CASE_FIXTURE(Sites, "a datacenter fails with its lease, and keeps its last record") {
  nodes.erase("nyc");
  SUBCASE("the server keeps the record") {}
  SUBCASE("the server removes the record") {
    server.remove("nyc");
  }
  run(18s);
  CHECK(failed_for("fra").empty());
  run(13s);
  REQUIRE(failed_for("fra") == "nyc");
  const Record last = nodes.at("fra").snapshot().failed.front();
  CHECK(last.endpoints == std::vector<std::string>{"nyc:1"});
  CHECK(last.datacenter.label(controlplane::kEpochLabel) == "7");
  run(10min);
  CHECK(failed_for("ams") == "nyc");
}

TEST_CASE_FIXTURE(Sites, "an orderly stop is no failure, but the loss of a drained one is") {
  REQUIRE(plane.set_state("nyc", State::draining, server.records.at("nyc").version,
                          controlplane::Drain{"repairs"}));
  std::string expected = "nyc";
  SUBCASE("lost") {}
  SUBCASE("stopped") {
    nodes.at("nyc").leave();
    run(1s);
    expected.clear();
  }
  lose_nyc();
  CHECK(failed_for("fra") == expected);
}

TEST_CASE_FIXTURE(Sites, "the control plane's own faults fail no datacenter") {
  SUBCASE("it is away") {
    is_down = true;
    run(2min);
    is_down = false;
  }
  SUBCASE("it loses its data") {}
  server.records.clear();
  for (int second = 0; second < 90; ++second) {
    run(1s);
    REQUIRE(failed_for("ams") + failed_for("fra") + failed_for("nyc") == "");
  }
}

TEST_CASE_FIXTURE(Sites, "a loss during an outage is noticed a lease after its end") {
  is_down = true;
  lose_nyc();
  server.records.clear();
  is_down = false;
  run(29s);
  CHECK(failed_for("fra").empty());
  run(1min);
  CHECK(failed_for("fra") == "nyc");
}

TEST_CASE_FIXTURE(Sites, "a failure outlasts the nodes that have seen it") {
  lose_nyc();
  server.remove("nyc");
  for (const char* const name : {"ams", "fra"}) {
    nodes.erase(name);
    start(name);
    run(40s);
  }
  CHECK(failed_for("ams") == "nyc");
  CHECK(failed_for("fra") == "nyc");
}

TEST_CASE_FIXTURE(Sites, "a failure ends everywhere with a return, or when it is forgotten") {
  CHECK_FALSE(nodes.at("fra").request_to_forget("nyc"));
  lose_nyc();
  const Request forget = nodes.at("fra").request_to_forget("nyc").value();
  SUBCASE("forgotten") {
    CHECK(execute(forget, plane));
    server.remove("nyc");
  }
  SUBCASE("forgotten after the server has removed the record without an event") {
    server.records.erase("nyc");
    CHECK(execute(forget, plane));
  }
  SUBCASE("returned") {
    start("nyc");
    run(1min);
    CHECK_FALSE(execute(forget, plane));
  }
  SUBCASE("returned after the server has removed the record") {
    server.remove("nyc");
    run(1s);
    const Request without_version = nodes.at("fra").request_to_forget("nyc").value();
    start("nyc");
    run(1min);
    CHECK_FALSE(execute(without_version, plane));
  }
  for (const Duration time : {0s, 120s}) {
    run(time);
    CHECK(failed_for("ams") + failed_for("fra") == "");
  }
  CHECK_FALSE(server.records.at("fra").datacenter.labels.contains("goaktd.failed.nyc"));
}

TEST_CASE_FIXTURE(Sites, "only the latest failures are kept") {
  for (std::size_t i = 0; i <= LostDatacenters::kMaxFailed; ++i) {
    const std::string name = "lost" + std::to_string(i);
    REQUIRE(plane.create({name, {name}, {"x:1"}, State::active}));
    run(1s);
  }
  run(31s);
  const std::vector<Record> failed = nodes.at("fra").snapshot().failed;
  REQUIRE(failed.size() == LostDatacenters::kMaxFailed);
  CHECK(failed.front().id == "lost1");
}

}  // namespace lost_datacenters_test
