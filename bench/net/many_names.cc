// What a million names cost three members that do nothing. They share this process, so the figures
// for one node are a third of those of the process.

#include "bench/local/support.h"
#include "bench/net/cluster_node.h"
#include "bench/net/free_port.h"
#include "goakt/actor/spawn_all.h"
#include "goakt/base/cpu_time.h"
#include "goakt/base/memory.h"

#include <fstream>
#include <string>
#include <vector>

namespace goakt::bench {

namespace {

constexpr std::uint64_t kNames = 1'000'000;
constexpr std::uint64_t kNamesAtOnce = 10'000;
constexpr int kNodes = 3;
// For a minute after the members have changed, the nodes read all of their records.
constexpr std::uint64_t kRestSeconds = 75;
constexpr std::uint64_t kIdleSeconds = 60;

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

}  // namespace

GOAKT_BENCHMARK("cluster-idle-1m", "three idle members with a million actors, names in the map") {
  const std::uint16_t seed = free_port();
  std::vector<std::unique_ptr<node::Node>> nodes;
  for (int i = 0; i < kNodes; ++i)
    nodes.push_back(start_member(i == 0 ? seed : free_port(), seed, {}));
  const std::uint64_t memory_before = memory::used();
  const std::uint64_t count = run.count(kNames);
  for (std::uint64_t first = 0; first < count; first += kNamesAtOnce) {
    std::vector<std::string> names;
    for (std::uint64_t i = 0; i < kNamesAtOnce; ++i)
      names.push_back("actor-" + std::to_string(first + i));
    for (auto& spawned : spawn_all<Idle>(nodes[first / kNamesAtOnce % kNodes]->system(), names))
      must(std::move(spawned));
  }
  std::this_thread::sleep_for(std::chrono::seconds(run.count(kRestSeconds)));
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
  // The nodes end with the process, because releasing all names would take minutes.
  for (auto& node : nodes) static_cast<void>(node.release());
}

}  // namespace goakt::bench
