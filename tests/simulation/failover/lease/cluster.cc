#include "tests/simulation/failover/lease/cluster.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <ostream>

namespace sim::lease {

using namespace std::chrono_literals;

Cluster::Cluster(std::uint64_t seed)
    : world(seed),
      log_(
          [this](const std::string& text) { history_.push_back(world.time_text() + "  " + text); }),
      database_(world, log_),
      oracle_(world, database_) {
  world.cuts_hide_refusals = true;
  world.add(nullptr);  // kDatabase
  options_.setup = seed % 8 == 0 ? Setup::etcd : seed % 8 == 4 ? Setup::majority : Setup::anchored;
  if (is_anchored()) options_.split_brain.strategy.kind = cluster::SplitBrainStrategy::Kind::lease;
  // With the longer timeout, gossip reports a failure before the failed member has paused.
  options_.split_brain.timeout = chance(0.85) ? 4s : 10s;
  options_.split_brain.stable_after = chance(0.5) ? 20s : 3s;
  has_disks_ = chance(0.5);
  log_(std::string(options_.setup == Setup::etcd ? "etcd" : options_.split_brain.strategy.name()) +
       ", timeout " + std::to_string(timeout() / 1s) + ", stable after " +
       std::to_string(options_.split_brain.stable_after / 1s) + (has_disks_ ? ", disks" : ""));
}

Cluster::~Cluster() {
  for (const MachineId id : running()) world.crash(id);
}

void Cluster::print_history(std::ostream& out) const {
  for (const std::string& line : history_) out << "  " << line << "\n";
}

void Cluster::run() {
  constexpr std::size_t kSizes[] = {1, 2, 2, 3, 3, 3, 5, 5};
  const Ids all = add_machines(kSizes[world.random().below(std::size(kSizes))]);
  start(all);
  oracle_.promise_state(all);
  wait_for_progress(all, 3 * timeout());
  recover();
  for (int round = 0; round < 2; ++round) {
    // After a fault of the database, decisions are delayed for this time.
    if (round > 0) world.run_for(3 * timeout());
    run_round();
    recover();
  }
}

void Cluster::recover() {
  heal();
  world.conditions = {};
  world.cuts_refuse = false;
  database_.is_down = false;
  database_.slowness = {};
  for (const auto& [id, options] : machines_) {
    if (!world.is_up(id)) start({id});
    node(id).set_session(true);
  }
  const Ids all = running();
  const auto check = [&]() -> std::string {
    for (const MachineId id : all)
      if (!node(id).is_settled_with(all) || !node(id).has_reached_database_for(1s))
        return std::to_string(id) + " is unsettled";
    if (database_.record().members.size() > all.size()) return "a former process is listed";
    return database_.record().arbiter != 0 ? "there is an arbiter" : check_serving(all);
  };
  // Gossip alone can need a minute to merge, and may report a failure after the fault has ended.
  TimePoint since = world.now();
  wait_until("recovery", 180s, [&]() -> std::string {
    const std::string problem = check();
    if (problem.empty()) return world.now() - since < timeout() ? "it does not last" : "";
    since = world.now();
    return problem;
  });
  oracle_.on_recovery();
  rest();
  oracle_.forget_promises();
}

void Cluster::rest() {
  constexpr int kSeconds = 3;
  log_("the cluster has recovered");
  const storage::Epoch epoch = database_.record().epoch;
  std::map<MachineId, int> before;
  for (const MachineId id : running()) before[id] = node(id).requests();
  world.run_for(kSeconds * 999ms);  // A clock may be fast.
  if (database_.record().epoch != epoch) throw Violation("rest", "the record has changed");
  for (const auto& [id, requests] : before)
    if (node(id).requests() - requests > kSeconds)
      throw Violation("rest", std::to_string(id) + " makes too many requests");
}

// -- faults

Ids Cluster::add_machines(std::size_t count) {
  const auto factory = [this](MachineId id) {
    Node::Options options = machines_.at(id);
    if (!is_anchored())
      for (const MachineId other : running())
        if (node(other).options().group == options.group) options.seeds.push_back(other);
    auto process = std::make_unique<Node>(world, id, database_, log_, std::move(options));
    if (has_disks_) machines_.at(id).predecessor = process->key();
    return process;
  };
  Ids ids;
  while (ids.size() < count) {
    // No clock is slow, because a timer must not fire early.
    const double rate = 1 + 0.0002 * world.random().uniform();
    const MachineId id = world.add(factory, world.up_to(3h), rate);
    machines_[id] = options_;
    ids.push_back(id);
    for (MachineId lost = 1; lost < id; ++lost)
      if (!machines_.contains(lost)) world.cut(id, lost, Cut::all);
  }
  return ids;
}

void Cluster::start(const Ids& ids) {
  log_(text_of(ids) + " are started");
  const Duration spread = chance(0.6) ? 1ms : 500ms;
  for (const MachineId id : ids) {
    world.run_for(1ns + world.up_to(spread));
    world.start(id);
  }
}

void Cluster::stop(const Ids& ids) {
  log_(text_of(ids) + " leave");
  for (const MachineId id : ids) world.call(id, [&](TimePoint) { node(id).leave(); });
  for (const MachineId id : ids)
    wait_until("progress", 3 * timeout(), [&] { return node(id).has_left() ? "" : "not left"; });
  kill(ids);
}

void Cluster::kill(const Ids& ids) {
  log_(text_of(ids) + " end");
  for (const MachineId id : ids) world.crash(id);
  for (const MachineId id : ids)
    for (const MachineId other : running())
      if (world.cut_between(other, id) == Cut::none)
        world.post(other, 1ms, [=, this] { node(other).connection_lost(id); });
}

void Cluster::power_off(const Ids& ids) {
  log_(text_of(ids) + " are lost for good");
  for (const MachineId id : ids) {
    world.crash(id);
    machines_.erase(id);
    for (const auto& [other, options] : machines_) world.cut(other, id, Cut::all);
  }
}

void Cluster::freeze(const Ids& ids, Duration how_long) {
  log_(text_of(ids) + " are frozen for " + std::to_string(how_long / 1ms) + " ms");
  for (const MachineId id : ids) world.pause(id, how_long);
}

void Cluster::separate(const Ids& one, const Ids& other) {
  log_(text_of(one) + " are cut off from " + text_of(other));
  for (const MachineId a : one)
    for (const MachineId b : other) {
      world.cut(a, b, Cut::all);
      world.cut(b, a, Cut::all);
    }
}

void Cluster::heal() {
  log_("the network heals");
  world.heal();
  for (MachineId lost = 1; lost < world.size(); ++lost)
    if (!machines_.contains(lost))
      for (const auto& [id, options] : machines_) world.cut(id, lost, Cut::all);
}

void Cluster::set_database_down(bool is_down) {
  log_(is_down ? "the database is down" : "the database is up");
  database_.is_down = is_down;
}

void Cluster::slow_down_database(Duration slowness) {
  log_("the database delays by up to " + std::to_string(slowness / 1ms) + " ms");
  database_.slowness = slowness;
}

void Cluster::restore_database() {
  oracle_.on_restore();
  database_.restore();
}

// -- invariants

void Cluster::wait_until(const std::string& invariant, Duration most, const Check& check) {
  const TimePoint end = world.now() + most;
  for (std::string problem = check(); !problem.empty(); problem = check()) {
    if (world.now() >= end) throw Violation(invariant, problem + " at " + world.time_text());
    world.run_for(250ms);
  }
}

void Cluster::wait_for_progress(const Ids& ids, Duration most) {
  log_(text_of(ids) + " must make progress");
  wait_until("progress", most, [&] { return check_serving(ids); });
}

std::string Cluster::check_actors(const Ids& ids) {
  Actors all;
  for (const MachineId id : ids) {
    if (!node(id).is_working()) return std::to_string(id) + " does not work";
    if ((all & node(id).actors()).any()) return "an actor runs twice";
    all |= node(id).actors();
  }
  return all.all() || options_.setup == Setup::etcd ? "" : "an actor is missing";
}

std::string Cluster::check_serving(const Ids& ids) {
  for (const MachineId id : running()) {
    const bool is_admitted = database_.admits(node(id).pass());
    if (is_admitted != (std::ranges::count(ids, id) != 0))
      return std::to_string(id) + (is_admitted ? " can commit" : " cannot commit");
  }
  return check_actors(ids);
}

// -- helpers

Ids Cluster::running() const {
  Ids ids;
  for (MachineId id = 1; id < world.size(); ++id)
    if (world.is_up(id)) ids.push_back(id);
  return ids;
}

MachineId Cluster::any(const Ids& ids) {
  return ids[world.random().below(ids.size())];
}

std::pair<Ids, Ids> Cluster::choose_sides() {
  for (;;) {
    Ids one, other;
    for (const MachineId id : running()) (chance(0.5) ? one : other).push_back(id);
    if (!other.empty() && one.size() >= other.size()) return {one, other};
  }
}

}  // namespace sim::lease
