// Simulates several datacenters and their control plane. Each seed determines a series of episodes,
// each of which has its own expectations besides the invariants of deployment.h. After each one,
// all nodes must agree with the truth again. The options are those of sweep.h.

#include "tests/simulation/datacenters/deployment.h"
#include "tests/simulation/sweep.h"

#include <algorithm>
#include <array>
#include <iostream>
#include <optional>

namespace sim::datacenters {

using namespace std::chrono_literals;

namespace {

class Episodes {
 public:
  explicit Episodes(Deployment& deployment) : all_(deployment), world_(deployment.world) {}

  void run() {
    constexpr std::array kEpisodes = {
        &Episodes::change_leader, &Episodes::lose_site, &Episodes::stop_site, &Episodes::outage,
        &Episodes::partition,     &Episodes::same_id,   &Episodes::chaos};
    all_.is_down = chance(0.2);
    for (Site& site : sites_) start(site);
    if (all_.is_down) world_.run_for(all_.world.up_to(2min));
    settle(std::exchange(all_.is_down, false) ? 60s : 3s);
    for (int i = 0; i < 4; ++i) {
      Site& site = sites_[world_.random().below(sites_.size())];
      world_.run_for(all_.world.up_to(10s));
      if (chance(0.4)) {
        all_.set_drained(site.datacenter.id(), site.is_drained = !site.is_drained);
        settle(1s);
      }
      (this->*kEpisodes[world_.random().below(kEpisodes.size())])(site);
    }
  }

 private:
  // The leader stops or crashes, and nobody stops routing to its datacenter.
  void change_leader(Site& site) {
    grow(site);
    settle(3s);
    remove_leader(site, chance(0.5));
    settle(12s);
  }

  // All nodes crash. Others start at other addresses, sometimes before the lease has ended.
  void lose_site(Site& site) {
    all_.steady.erase(site.datacenter.id());
    for (const MachineId id : std::exchange(site.nodes, {})) world_.crash(id);
    if (chance(0.7)) {
      settle(kTtl + 12s);
      for (const Site& other : sites_)
        for (const MachineId id : other.nodes)
          require(all_.snapshot(id).failed.size() == 1, "loss-remembered", site.datacenter.id());
    }
    start(site);
    world_.run_for(kTtl);
    accept_state(site);
    settle(1s);
  }

  // The nodes stop one after the other, and the last one removes the record.
  void stop_site(Site& site) {
    while (site.nodes.size() > 1) {
      remove_leader(site, true);
      settle(3s);
    }
    all_.steady.erase(site.datacenter.id());
    remove_leader(site, true);
    require(all_.server.find(site.datacenter.id()) == nullptr, "deregistered", "a record is left");
    settle(1s);
    site.is_drained = false;
    start(site);
    settle(3s);
  }

  // The control plane is down, perhaps for longer than the leases, and perhaps loses its data.
  void outage(Site& site) {
    all_.steady.clear();
    all_.is_down = true;
    const Duration length = 1s + all_.world.up_to(2min);
    world_.run_for(length);
    if (length < 15s || length > 31s)
      require(all_.snapshot(site.nodes.back()).is_stale == (length > 31s), "staleness", "wrong");
    if (site.nodes.size() > 1 && chance(0.5)) remove_leader(site, chance(0.5));
    if (chance(0.3)) all_.lose_data();
    all_.is_down = false;
    settle(60s);
  }

  // Both sides have a leader, but they do not take the record from each other in turns.
  void partition(Site& site) {
    grow(site);
    settle(3s);
    all_.takeovers.clear();
    all_.announce({site.datacenter, {site.nodes.front()}}, 15s);
    all_.announce({site.datacenter, {site.nodes.begin() + 1, site.nodes.end()}}, 15s);
    world_.run_for(70s);
    require(all_.takeovers[site.datacenter.id()] <= 2, "two-leaders", "the record flaps");
    all_.announce(site, 5s);
    settle(8s);
  }

  // Another cluster starts with the same id, reports that, and leaves the record alone.
  void same_id(Site& site) {
    Site twin{chance(0.5) ? site.datacenter
                          : goakt::controlplane::Datacenter{site.datacenter.id()}};
    all_.takeovers.clear();
    grow(twin);
    world_.run_for(45s);
    require(all_.takeovers[site.datacenter.id()] == 0 &&
                all_.snapshot(twin.nodes[0]).conflict == Deployment::endpoint_of(site.nodes[0]),
            "one-id", "the second cluster has not yielded");
    remove_leader(twin, true);
    settle(1s);
  }

  // Slow and lossy connections, while members change and an operator drains and activates.
  void chaos(Site& site) {
    all_.steady.clear();
    all_.loss = world_.random().uniform() * 0.4;
    const Duration usual_delay = std::exchange(all_.max_delay, 2s);
    for (int i = 0; i < 8; ++i) {
      if (chance(0.5))
        all_.set_drained(site.datacenter.id(), chance(0.5));
      else if (site.nodes.size() > 1)
        remove_leader(site, chance(0.5));
      else
        grow(site);
      world_.run_for(all_.world.up_to(12s));
    }
    all_.loss = 0;
    all_.max_delay = usual_delay;
    world_.run_for(75s);
    accept_state(site);
    settle(1s);
  }

  bool chance(double probability) { return world_.random().chance(probability); }

  void start(Site& site) {
    grow(site);
    if (chance(0.5)) grow(site);
  }

  void grow(Site& site) {
    site.nodes.push_back(all_.start_node(site.datacenter));
    all_.announce(site, 1s);
  }

  void remove_leader(Site& site, bool is_graceful) {
    if (is_graceful)
      all_.stop_node(site.nodes.front());
    else
      world_.crash(site.nodes.front());
    site.nodes.erase(site.nodes.begin());
    all_.announce(site, is_graceful ? 1s : 10s);
  }

  // A drain is forgotten if the record is lost and the leader has not seen it.
  void accept_state(Site& site) const {
    const Record* const record = all_.server.find(site.datacenter.id());
    site.is_drained = record != nullptr && record->drain_reason();
  }

  // After this time, every node must route to exactly the members of the running datacenters.
  void settle(Duration time) {
    world_.run_for(time);
    for (const Site& site : sites_) {
      for (const MachineId id : site.nodes) {
        const auto known = all_.snapshot(id);
        require(!known.is_stale && known.conflict.empty(), "converges", "stale, or a conflict");
        for (const Site& other : sites_) check_record(known.records, other);
      }
      if (!site.nodes.empty()) all_.steady.insert(site.datacenter.id());
    }
  }

  static void check_record(const std::vector<Record>& records, const Site& site) {
    const std::string id = site.datacenter.id();
    const auto record = std::find_if(records.begin(), records.end(),
                                     [&](const Record& each) { return each.id == id; });
    if (site.nodes.empty()) return require(record == records.end(), "dead-disappears", id);
    std::vector<std::string> endpoints;
    for (const MachineId node : site.nodes) endpoints.push_back(Deployment::endpoint_of(node));
    require(record != records.end() && record->endpoints == endpoints, "converges", id);
    require(record->drain_reason().has_value() == site.is_drained, "drain-kept", id);
  }

  Deployment& all_;
  World& world_;
  std::array<Site, 2> sites_ = {Site{{"fra", "eu"}}, Site{{"nyc", "us"}}};
};

std::optional<std::uint64_t> run_seed(std::uint64_t seed) {
  Deployment deployment(seed);
  try {
    Episodes(deployment).run();
    return deployment.world.digest();
  } catch (const Violation& violation) {
    std::cout << "invariant \"" << violation.invariant << "\" is violated: " << violation.what()
              << "; to repeat: --seed " << seed << std::endl;
    deployment.world.print_trace(std::cout);
    return std::nullopt;
  }
}

}  // namespace

}  // namespace sim::datacenters

int main(int argc, char** argv) {
  sim::Sweep sweep;
  if (!sweep.parse(argc, argv)) return 2;
  return sweep.run(sim::datacenters::run_seed);
}
