// What a million named actors or grains cost three members that do nothing. They share this
// process, so the figures for one node are a third of those of the process.

#include "bench/local/support.h"
#include "bench/net/cluster_node.h"
#include "bench/net/free_port.h"
#include "goakt/actor/system.h"
#include "goakt/base/resources.h"

#include <fstream>
#include <string>
#include <vector>

namespace goakt::bench {

namespace {

constexpr std::uint64_t kNames = 1'000'000;
constexpr std::uint64_t kNamesAtOnce = 10'000;
constexpr int kNodes = 3;
// For a minute after the members have changed, the nodes read all of their records. The leader
// lists them once more in the following minute.
constexpr std::uint64_t kSettleSeconds = 125;
constexpr std::uint64_t kIdleSeconds = 30;

class Idle final : public Actor {
 public:
  static constexpr auto handles = handlers();
};

// With the headers of TCP and IP, and with what other programs send.
double loopback_bytes() {
  std::ifstream interfaces("/proc/net/dev");
  for (std::string word; interfaces >> word;)
    if (double bytes = 0; word == "lo:" && interfaces >> bytes) return bytes;
  give_up(Error(ErrorCode::internal, "/proc/net/dev has no loopback interface"));
}

// start_on(system, names) starts actors or grains with those names on that node.
template <class Start>
void measure_idle(Run& run, Start start_on) {
  const std::uint16_t seed = free_port();
  std::vector<std::unique_ptr<node::Node>> nodes;
  for (int i = 0; i < kNodes; ++i)
    nodes.push_back(start_member(i == 0 ? seed : free_port(), seed, {}));
  // The grains must outlast the measurement.
  for (const auto& node : nodes)
    must(node->system().register_grain<Idle>("idle", {.deactivate_after = std::chrono::hours(1)}));
  const std::uint64_t memory_before = memory::used();
  const std::uint64_t count = run.count(kNames);
  const auto begun = Clock::now();
  for (std::uint64_t first = 0; first < count; first += kNamesAtOnce) {
    std::vector<std::string> names;
    for (std::uint64_t i = 0; i < kNamesAtOnce; ++i)
      names.push_back("actor-" + std::to_string(first + i));
    start_on(nodes[first / kNamesAtOnce % kNodes]->system(), names);
  }
  const double start_rate = static_cast<double>(count) / seconds_since(begun);
  std::this_thread::sleep_until(begun + std::chrono::seconds(run.count(kSettleSeconds)));
  run.report("memory",
             static_cast<double>(memory::used() - memory_before) / static_cast<double>(count),
             "B/actor");

  const auto start = Clock::now();
  const double cpu_before = cpu_seconds();
  const double bytes_before = loopback_bytes();
  std::this_thread::sleep_for(std::chrono::seconds(run.count(kIdleSeconds)));
  const double node_seconds = kNodes * seconds_since(start);
  run.report("cpu", 100 * (cpu_seconds() - cpu_before) / node_seconds, "%cpu");
  run.report("sent", (loopback_bytes() - bytes_before) / node_seconds, "B/s");
  run.report("start", start_rate, "actors/s");
  // The nodes end with the process, because releasing all names would take minutes.
  for (auto& node : nodes) static_cast<void>(node.release());
}

}  // namespace

GOAKT_BENCHMARK("cluster-idle-1m", "three idle members with a million actors, names in the map") {
  measure_idle(run, [](ActorSystem& system, const std::vector<std::string>& names) {
    for (auto& spawned : spawn_all<Idle>(system, names)) must(std::move(spawned));
  });
}

GOAKT_BENCHMARK("grain-idle-1m", "three idle members with a million active grains") {
  measure_idle(run, [](ActorSystem& system, const std::vector<std::string>& names) {
    // The tells let the activations overlap, and the asks wait for them.
    for (const auto& name : names) must(system.tell(GrainId("idle", name), ActivateGrain()));
    for (const auto& name : names)
      must(system.ask(GrainId("idle", name), ActivateGrain(), std::chrono::seconds(30)));
  });
}

}  // namespace goakt::bench
