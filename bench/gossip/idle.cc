// Members of one cluster that have nothing to tell: what it costs to watch each other.

#include "bench/local/support.h"
#include "goakt/base/resources.h"
#include "goakt/cluster/gossip/io/memberlist_service.h"

#include <chrono>
#include <memory>
#include <string>
#include <thread>
#include <vector>

namespace goakt::bench {

namespace {

using namespace std::chrono_literals;

constexpr std::size_t kMembers = 100;
constexpr auto kTooLong = 5min;

using Services = std::vector<std::unique_ptr<gossip::MemberlistService>>;

Services start_members() {
  Services services;
  for (std::size_t i = 0; i < kMembers; ++i) {
    auto config = gossip::Config::goakt(false);
    config.name = "127.0.0.1:" + std::to_string(10'000 + i);
    config.meta = std::string(180, 'm');  // as long as a GoAkt node's
    config.wire.label = "prefix-bench";
    services.push_back(must(gossip::MemberlistService::start(std::move(config), {})));
    if (i > 0) services.back()->join({services.front()->local()});
  }
  return services;
}

// Everybody knows everybody, and there is nothing left to tell.
bool are_settled(const Services& services) {
  for (const auto& service : services) {
    const auto stats = service->stats();
    if (stats.members.size() != kMembers || stats.queued != 0) return false;
    for (const auto& member : stats.members)
      if (member.state != gossip::State::alive) return false;
  }
  return true;
}

std::uint64_t packets_of(const Services& services) {
  std::uint64_t packets = 0;
  for (const auto& service : services) packets += service->stats().counters.packets_out;
  return packets;
}

}  // namespace

GOAKT_BENCHMARK("gossip-idle", "100 members in one process, GoAkt's profile: CPU when idle") {
  const Services services = start_members();
  const auto begin = Clock::now();
  while (!are_settled(services)) {
    if (Clock::now() - begin > kTooLong) give_up(Error(ErrorCode::request_timeout));
    std::this_thread::sleep_for(500ms);
  }
  const double settled = seconds_since(begin);
  const auto packets = packets_of(services);
  const double cpu = cpu_seconds();
  const auto start = Clock::now();
  std::this_thread::sleep_for(run.is_quick() ? 3s : 30s);
  const double seconds = seconds_since(start);
  run.report("", (cpu_seconds() - cpu) / seconds * 100, "%cpu");
  run.report("packets", static_cast<double>(packets_of(services) - packets) / seconds, "packets/s");
  run.report("settled", settled, "s");
}

}  // namespace goakt::bench
