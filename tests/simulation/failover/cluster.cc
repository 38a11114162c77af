#include "tests/simulation/failover/cluster.h"

#include "goakt/cluster/store/keys.h"
#include "tests/simulation/failover/moves/actor_names.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <utility>

namespace sim::failover {

using namespace std::chrono_literals;
using moves::is_singleton;
using Strategy = cluster::SplitBrainStrategy::Kind;

namespace {

const std::string kActors[] = {"singleton-a", "singleton-b", "singleton-with-role",
                               "actor-a",     "actor-b",     "actor-with-role"};
// Gossip alone can need a minute to report a failure or to merge.
constexpr Duration kRecoveryTime = 180s;
// With etcd, for a lease, the relocator's idle interval and grace period, a request that is lost,
// and an announcement that only a full exchange of gossip delivers.
constexpr Duration kTakeOverTime = 90s;
// In this time, the map copies its entries and the nodes check their records.
constexpr Duration kRestTime = 10s;

std::vector<MachineId> able_to_run(const std::string& name, std::vector<MachineId> ids) {
  std::erase_if(ids, [&](MachineId id) { return moves::needs_role(name) && !moves::has_role(id); });
  return ids;
}

std::string text_of(const std::vector<MachineId>& ids) {
  std::string text = "{";
  for (const MachineId id : ids) text += " " + std::to_string(id);
  return text + " }";
}

}  // namespace

Cluster::Cluster(std::uint64_t seed, bool has_moves)
    : world(seed),
      workload(world, {std::begin(kActors), std::end(kActors)}),
      has_moves_(has_moves) {
  auto& random = world.random();
  world.cuts_hide_refusals = true;
  world.add(
      [this](MachineId id) { return std::make_unique<names::StoreServer>(world, id, *disk_); });
  disk_ = std::make_unique<names::Disk>(world, kEtcd);
  options_.uses_etcd = seed % 4 == 0;
  // With the map, a firewall that rejects defeats the resolver.
  world.cuts_refuse = options_.uses_etcd && seed % 8 == 0;
  workload.ledger.uses_map = !options_.uses_etcd;
  options_.map.group_of = &cluster::group_of_record;
  options_.map.partitions = 3 + random.below(5);
  options_.split_brain.strategy.kind = static_cast<Strategy>(random.below(5) % 4);
  // With the longer timeout, gossip reports a failure before the failed member has paused.
  options_.split_brain.timeout = random.chance(0.7) ? 4s : 10s;
  options_.split_brain.stable_after = random.chance(0.5) ? 20s : 3s;
  has_skew_ = random.chance(0.4);
  options_.map.shares_time = has_skew_ && seed % 4 != 2;
  log(std::string(options_.uses_etcd ? "etcd" : options_.split_brain.strategy.name()) +
      (has_skew_ ? ", clocks differ" : "") + (options_.map.shares_time ? ", time is shared" : "") +
      ", timeout " + std::to_string(options_.split_brain.timeout / 1s));
  world.on_step = [this](MachineId id, std::string_view) { check_once(id); };
}

Cluster::~Cluster() {
  for (MachineId id = 0; id < world.size(); ++id) world.crash(id);
}

void Cluster::run() {
  world.start(kEtcd);
  const auto size = 2 + world.random().below(4);
  if (options_.split_brain.strategy.kind == Strategy::static_quorum)
    options_.split_brain.strategy.quorum = size / 2 + 1;
  for (std::uint64_t i = 0; i < size; ++i) {
    world.start(add_machine());
    world.run_for(1ms + world.up_to(1s));
  }
  recover();
  if (!options_.uses_etcd) watch_records();
  for (int round = 0; round < 2; ++round) {
    may_spawn_.clear();
    must_return_.clear();
    copies_.clear();
    may_double_.clear();
    if (sessions_expire_early()) may_double_.insert(std::begin(kActors), std::end(kActors));
    if (has_moves_) {
      workload.begin();
      world.run_for(world.up_to(5s));
    }
    const auto dice = world.random().below(10);
    if (dice < 3)
      end_one_node();
    else if (dice < 6 && !options_.uses_etcd)
      split();
    else if (dice < 5)
      lose_store();
    else if (dice < 6)
      break_links();
    else if (dice < 7)
      lose_majority();
    else
      disturb();
    recover();
  }
}

// -- rounds

void Cluster::end_one_node() {
  const MachineId id = any(running());
  const std::set<std::string> moved = node(id).actors();
  Ids others = running();
  std::erase(others, id);
  const bool leaves = world.random().chance(0.4);
  begin_moves();
  leaves ? drain_and_leave(id) : kill(id);
  const bool is_restarted = !leaves && world.random().chance(0.3);
  if (is_restarted) {
    world.run_for(world.up_to(1s));
    return world.start(id);
  }
  const Duration failover = options_.uses_etcd ? kEtcdLease + 3s : 3s;
  wait_until("relocation", sessions_expire_early() || leaves || has_moves_ ? 40s : failover, [&] {
    for (const MachineId other : others)
      if (!options_.uses_etcd && !node(other).resolver().check())
        throw Violation("relocation", std::to_string(other) + " has paused");
    return check_actors(others);
  });
  for (const std::string& name : moved) {
    Ids expected = able_to_run(name, others);
    expected.resize(std::min<std::size_t>(expected.size(), 1));
    if (!has_moves_ && !sessions_expire_early() && is_singleton(name) &&
        hosts_of(name, others) != expected)
      throw Violation("placement", name + " does not run on " + text_of(expected));
  }
  if (!leaves) return;
  wait_until("relocation", kRecoveryTime, [&] { return node(id).has_left() ? "" : "not left"; });
  kill(id);
}

bool Cluster::should_win(const Ids& side, const Ids& other) {
  const bool has_oldest = node(side.front()).birthdate() < node(other.front()).birthdate();
  const auto& strategy = options_.split_brain.strategy;
  if (strategy.kind == Strategy::keep_oldest) {
    const bool is_alone = (has_oldest ? side : other).size() == 1 && side.size() != other.size();
    return has_oldest != is_alone;
  }
  if (side.size() < strategy.quorum) return false;
  return side.size() == other.size() ? has_oldest : side.size() > other.size();
}

void Cluster::split() {
  const bool has_lease = options_.split_brain.strategy.kind == Strategy::lease;
  // Until the lease of an earlier split has expired, all sides may lose.
  if (has_lease) world.run_for(3 * options_.split_brain.timeout);
  auto [winners, losers] = choose_sides();
  begin_moves();
  separate(winners, losers);
  spawns_singletons_ = world.random().chance(0.5);
  if (has_lease && world.random().chance(0.5)) separate(losers, {kEtcd});
  run_for(2 * options_.split_brain.timeout);
  if (has_lease ? node(losers.front()).resolver().check().has_value() : should_win(losers, winners))
    std::swap(winners, losers);
  if (!has_lease && !should_win(winners, losers))
    for (const MachineId id : std::exchange(winners, {})) losers.push_back(id);
  wait_until("progress", kRecoveryTime, [this, &won = winners, &lost = losers] {
    for (const MachineId id : lost) {
      if (node(id).is_working()) throw Violation("split", std::to_string(id) + " continues");
      if (!node(id).actors().empty()) return std::to_string(id) + " has actors";
    }
    for (const MachineId id : won)
      if (node(id).resolver().status().state == cluster::ResolverState::down)
        throw Violation("split", std::to_string(id) + " has stopped its actors");
    return check_working(won) + check_actors(won);
  });
  run_for(world.up_to(15s));
}

// A node that still gossips loses etcd, and another one may be killed before or after it pauses.
void Cluster::lose_store() {
  auto& random = world.random();
  Ids healthy = running();
  const MachineId id = random.chance(0.7) ? healthy.front() : any(healthy);
  std::erase(healthy, id);
  begin_moves();
  separate({id}, {kEtcd});
  run_for(world.up_to(2 * kEtcdLease));
  if (healthy.size() > 1 && random.chance(0.7)) {
    const MachineId killed = any(healthy);
    std::erase(healthy, killed);
    kill(killed);
  }
  wait_until("progress", kTakeOverTime, [&] {
    for (const MachineId other : healthy)
      if (!node(other).is_working())
        throw Violation("progress", std::to_string(other) + " has paused");
    return node(id).is_working() ? std::to_string(id) + " continues" : check_actors(healthy);
  });
}

// The oldest node keeps its session and loses links to some of the others, which pass on its gossip
// if they can. Another node is killed.
void Cluster::break_links() {
  auto& random = world.random();
  Ids others = running();
  const MachineId oldest = others.front();
  std::erase(others, oldest);
  begin_moves();
  for (const MachineId other : others) {
    if (!random.chance(0.6)) continue;
    if (random.chance(0.5)) {
      separate({oldest}, {other});
    } else {
      log(std::to_string(oldest) + " cannot reach " + std::to_string(other));
      world.cut(oldest, other, Cut::all);
    }
  }
  run_for(world.up_to(5s));
  // Only some nodes can take over the actors that need a role.
  const Ids hosts = hosts_of("actor-with-role", others);
  kill(hosts.empty() ? any(others) : hosts.front());
  wait_for_progress(find_healthy_members(), kRecoveryTime);
}

// Machines are lost for good. If those that are left do not win, an operator intervenes.
void Cluster::lose_majority() {
  const auto sides = choose_sides();
  const Ids& left = sides.first;
  begin_moves();
  bool is_reported = true;
  for (const MachineId id : left)
    for (const MachineId lost : sides.second)
      is_reported = is_reported && node(id).runtime().has_report_of(node(lost).runtime());
  for (const std::string& name : kActors)
    if (is_singleton(name) && (!has_moves_ || (is_reported && !moves::may_fail_to_start(name))))
      must_return_.insert(name);
  separate(left, sides.second);
  for (const MachineId id : sides.second) kill(id);
  if (!options_.uses_etcd) {
    run_for(options_.split_brain.timeout + 1s + world.up_to(30s));
    const MachineId id = any(left);
    log("the operator lets " + std::to_string(id) + " continue");
    world.call(id, [&](TimePoint) { node(id).resolver().down_unreachable(); });
  }
  wait_until("recovery", kRecoveryTime, [&] { return check_working(left) + check_actors(left); });
}

void Cluster::disturb() {
  auto& random = world.random();
  spawns_singletons_ = true;
  if (random.chance(0.3)) world.conditions = {.loss = 0.1, .duplication = 0.05, .max_delay = 100ms};
  // Two new processes that find only each other would be a cluster of their own.
  bool may_start = true;
  for (auto faults = 2 + random.below(4); faults > 0; --faults) {
    begin_moves();
    const MachineId id = any(running());
    const auto dice = random.below(8);
    if (dice < 3 && running().size() > 1) {
      log("the network heals");
      world.heal();
      const auto [one, other] = choose_sides();
      separate(one, other);
      if (random.chance(0.5)) separate(one, {kEtcd});
    } else if (dice < 5) {
      const MachineId other = any(running());
      log(std::to_string(id) + " cannot reach " + std::to_string(other));
      if (id != other) world.cut(id, other, random.chance(0.8) ? Cut::all : Cut::packets);
    } else if (dice == 5) {
      log(std::to_string(id) + " is frozen");
      frozen_.insert(id);
      world.pause(id, world.up_to(30s));
    } else if (std::exchange(may_start, false)) {
      const bool is_new = world.size() <= 6 && random.chance(0.4);
      if (!is_new) kill(id);
      run_for(world.up_to(2s));
      world.start(is_new ? add_machine() : id);
    }
    run_for(world.up_to(random.chance(0.5) ? 6s : 20s));
  }
  // In the other rounds, the heal interrupts the failover.
  if (options_.uses_etcd && random.chance(0.5))
    wait_for_progress(find_healthy_members(), kRecoveryTime);
}

void Cluster::recover() {
  log("the faults end");
  world.heal();
  world.conditions = {};
  for (MachineId id = 0; id < world.size(); ++id)
    if (!world.is_up(id)) {
      world.start(id);
      world.run_for(1s);
    }
  const auto check = [this] {
    const std::string problem = check_working(running());
    return problem.empty() ? check_actors(running()) : problem;
  };
  wait_until("recovery", kRecoveryTime, check);
  spawns_singletons_ = false;
  run_for(kRestTime);
  if (has_moves_) workload.finish(kRecoveryTime);
  wait_until("recovery", kRecoveryTime, [&] {
    const std::string problem = check();
    return problem.empty() ? check_lookups() : problem;
  });
  // A spawn that lasted into the next round could hide a loss there.
  for (const MachineId id : running())
    wait_until("spawn", kRecoveryTime, [&] { return node(id).is_spawning() ? "it lasts" : ""; });
}

// -- faults

MachineId Cluster::add_machine() {
  const auto factory = [this](MachineId id) {
    Node::Options options = options_;
    for (MachineId other = 1; other < world.size(); ++other)
      if (other != id) options.seeds.push_back(other);
    log(std::to_string(id) + " is started");
    return std::make_unique<Node>(workload, id, *disk_, std::move(options));
  };
  const Duration offset = has_skew_ ? 1h * static_cast<int>(world.random().below(3)) : 0h;
  return world.add(factory, offset, 0.9999 + 0.0002 * world.random().uniform());
}

void Cluster::begin_moves() {
  if (!has_moves_) return;
  workload.begin_operations();
  world.run_for(world.up_to(30ms));
}

void Cluster::drain_and_leave(MachineId id) {
  moves::Runtime& runtime = node(id).runtime();
  const auto check_idle = [&] { return runtime.is_idle() ? "" : "the drain does not end"; };
  runtime.cordon();
  if (has_moves_) {
    wait_until("operations end", kRecoveryTime, check_idle);
    workload.drain(id, true);
    world.run_for(1ms);
    wait_until("operations end", kRecoveryTime, check_idle);
  }
  log(std::to_string(id) + " leaves");
  world.call(id, [&](TimePoint) { node(id).leave(); });
}

void Cluster::kill(MachineId id) {
  log(std::to_string(id) + " ends");
  find_lost_records();
  world.crash(id);
  copies_.on_exit(id);
  frozen_.erase(id);
  for (const MachineId other : running()) report_lost_connection(other, id);
}

void Cluster::report_lost_connection(MachineId id, MachineId peer) {
  if (!frozen_.contains(id)) world.call(id, [&](TimePoint) { node(id).connection_lost(peer); });
}

void Cluster::separate(const Ids& one, const Ids& other) {
  log(text_of(one) + " are cut off from " + text_of(other));
  for (const MachineId a : one)
    for (const MachineId b : other) {
      world.cut(a, b, Cut::all);
      world.cut(b, a, Cut::all);
      if (!world.cuts_refuse || b == kEtcd) continue;
      report_lost_connection(a, b);
      report_lost_connection(b, a);
    }
}

std::pair<Cluster::Ids, Cluster::Ids> Cluster::choose_sides() {
  for (;;) {
    Ids one, other;
    for (const MachineId id : running()) (world.random().chance(0.5) ? one : other).push_back(id);
    if (!one.empty() && !other.empty()) return {one, other};
  }
}

void Cluster::run_for(Duration how_long) {
  for (const TimePoint end = world.now() + how_long; world.now() < end;) {
    const MachineId id = any(running());
    // The placer chooses the oldest member, so alone it would rarely let two nodes race for a name.
    if (spawns_singletons_ && !frozen_.contains(id))
      world.call(id, [&](TimePoint) {
        node(id).spawn_here(kActors[world.random().below(2)]);
        if (world.random().chance(0.3)) node(id).spawn(kActors[world.random().below(2)]);
      });
    world.run_until(std::min(end, world.now() + world.up_to(1s)));
  }
}

// -- invariants

void Cluster::find_lost_records() {
  if (options_.uses_etcd) return;
  std::map<MachineId, map::Node*> members;
  for (const MachineId id : running()) members[id] = &node(id).map_member();
  copies_.update(workload.names, members);
  for (const MachineId id : running()) {
    if (frozen_.contains(id) || !node(id).is_working()) continue;
    const std::set<std::string> lost = copies_.lost_for(node(id).members());
    for (const std::string& name : kActors) {
      if (!lost.contains(cluster::actor_key(name))) continue;
      if (may_spawn_.insert(name).second) log("the map has lost the record of " + name);
      may_double_.insert(name);
    }
    for (const std::string& key : lost) {
      if (!key.starts_with(cluster::kSessionPrefix)) continue;
      const auto session = cluster::NodeSession::parse(key.substr(cluster::kSessionPrefix.size()));
      const MachineId owner = machine_at(session->node.text());
      if (!world.is_up(owner) || node(owner).birthdate() != session->birthdate ||
          !node(owner).resolver().check())
        continue;
      for (const auto& [name, actor] : node(owner).runtime().actors())
        if (may_double_.insert(name).second) log("the map has lost the session of " + name);
    }
  }
}

void Cluster::watch_records() {
  find_lost_records();
  world.after(100ms, [this] { watch_records(); });
}

void Cluster::check_once(MachineId id) {
  frozen_.erase(id);
  if (id == kEtcd || !node(id).is_working()) return;
  for (const auto& [name, actor] : node(id).runtime().actors()) {
    if (!node(id).runtime().runs(name)) continue;
    for (MachineId other = 1; other < world.size(); ++other) {
      if (other == id || !world.is_up(other) || !node(other).runtime().runs(name) ||
          !node(other).is_working())
        continue;
      if (!may_double_.contains(name)) find_lost_records();
      if (is_singleton(name) || !may_double_.contains(name))
        throw Violation("once", name + " runs on " + text_of({id, other}));
    }
  }
}

void Cluster::wait_until(const std::string& invariant, Duration most, const Check& check) {
  const TimePoint end = world.now() + most;
  for (std::string problem = check(); !problem.empty(); problem = check()) {
    if (world.now() >= end) throw Violation(invariant, problem);
    run_for(500ms);
  }
}

void Cluster::wait_for_progress(const Ids& healthy, Duration most) {
  if (healthy.empty()) return;
  log(text_of(healthy) + " must make progress");
  const auto works = [this](MachineId id) {
    return !frozen_.contains(id) && node(id).is_working();
  };
  wait_until("progress", most, [&] {
    std::string problems;
    for (const MachineId id : healthy)
      if (!works(id)) problems += std::to_string(id) + " does not work. ";
    for (const std::string& name : kActors)
      if (!able_to_run(name, healthy).empty() &&
          std::ranges::none_of(hosts_of(name, running()), works))
        problems += name + " handles no messages. ";
    return problems;
  });
}

Cluster::Ids Cluster::find_healthy_members() {
  const Ids all = running();
  std::set<MachineId> healthy;
  for (unsigned subset = 1; subset < 1u << all.size(); ++subset) {
    Ids ids;
    for (std::size_t i = 0; i < all.size(); ++i)
      if ((subset >> i & 1u) != 0) ids.push_back(all[i]);
    const auto is_connected = [&](MachineId id) {
      return are_linked(id, kEtcd) &&
             std::ranges::all_of(ids, [&](MachineId other) { return are_linked(id, other); });
    };
    if (2 * ids.size() > all.size() && std::ranges::all_of(ids, is_connected))
      healthy.insert(ids.begin(), ids.end());
  }
  return {healthy.begin(), healthy.end()};
}

bool Cluster::are_linked(MachineId a, MachineId b) const {
  return world.cut_between(a, b) == Cut::none && world.cut_between(b, a) == Cut::none;
}

std::string Cluster::check_working(const Ids& ids) {
  for (const MachineId id : ids) {
    const std::string name = std::to_string(id);
    if (frozen_.contains(id) || !node(id).is_working()) return name + " does not work. ";
    if (node(id).members() != ids) return name + " has the members " + text_of(node(id).members());
    if (!options_.uses_etcd && !node(id).resolver().is_settled()) return name + " is unsettled. ";
    if (node(id).registry().run(&cluster::Session::usable_store).empty())
      return name + " cannot claim names. ";
    if (!node(id).sees_all_working()) return name + " counts a member as not working. ";
  }
  return {};
}

std::string Cluster::check_actors(const Ids& ids) {
  std::string problems;
  for (const std::string& name : kActors) {
    const Ids able = able_to_run(name, ids);
    const Ids hosts = hosts_of(name, able);
    if (able.empty() || hosts.size() == 1) continue;
    problems += name + " runs on " + text_of(hosts) + ". ";
    if (!hosts.empty() || !may_spawn_.contains(name) || must_return_.contains(name)) continue;
    const MachineId id = any(able);
    world.call(id, [&](TimePoint) { node(id).spawn(name); });
  }
  return problems;
}

std::string Cluster::check_lookups() {
  const Ids ids = running();
  const auto wrong = std::make_shared<std::multiset<std::string>>();
  for (const std::string& name : kActors)
    for (const MachineId id : ids) {
      wrong->insert(name);
      node(id).registry().resolve(name, [=, this,
                                         host = hosts_of(name, ids).front()](const auto& address) {
        if (!address) return;
        const MachineId found = machine_at(address->host_port());
        if (found == host) wrong->erase(wrong->find(name));
        // The announcement of a move may be lost. A forwarder then notifies the sender's node.
        else if (options_.uses_etcd && world.is_up(found) && node(found).runtime().forwards(name))
          node(id).registry().run(&cluster::Lookup::forget, *address);
      });
    }
  world.run_for(500ms);
  return wrong->empty() ? "" : *wrong->begin() + " is not found";
}

// -- helpers

Cluster::Ids Cluster::running() {
  Ids ids;
  for (MachineId id = 1; id < world.size(); ++id)
    if (world.is_up(id)) ids.push_back(id);
  std::stable_sort(ids.begin(), ids.end(), [this](MachineId a, MachineId b) {
    return node(a).birthdate() < node(b).birthdate();
  });
  return ids;
}

Cluster::Ids Cluster::hosts_of(const std::string& name, Ids ids) {
  std::erase_if(ids, [&](MachineId id) { return !node(id).runtime().runs(name); });
  return ids;
}

MachineId Cluster::any(const Ids& ids) {
  return ids[world.random().below(ids.size())];
}

}  // namespace sim::failover
