// The rounds of faults. Each says what it expects of the nodes, and Cluster::recover() follows it.

#include "tests/simulation/failover/lease/cluster.h"

#include <algorithm>
#include <chrono>

namespace sim::lease {

using namespace std::chrono_literals;

namespace {

// Gossip can need a minute to report failures to a node that is left alone.
constexpr Duration kFailoverTime = 120s;

}  // namespace

// The arbiter does not wait for gossip. Starting the actors takes a few attempts here.
Duration Cluster::failover_time() const {
  return is_anchored() ? timeout() * 3 / 2 + 6s : kFailoverTime;
}

void Cluster::run_round() {
  const std::size_t size = running().size();
  std::vector rounds{&Cluster::restart_all, &Cluster::lose_database, &Cluster::add_second_cluster,
                     &Cluster::disturb};
  if (size > (options_.setup == Setup::majority ? 2u : 1u))
    rounds.insert(rounds.end(), {&Cluster::lose_nodes, &Cluster::lose_nodes, &Cluster::split});
  if (size > 1 && is_anchored())
    rounds.insert(rounds.end(),
                  {&Cluster::hiccup, &Cluster::forget_victory, &Cluster::split_without_database,
                   &Cluster::reject_connections, &Cluster::split_and_disturb_database,
                   &Cluster::split_and_disturb_database, &Cluster::disturb, &Cluster::disturb});
  world.run_for(world.up_to(1s));
  (this->*rounds[world.random().below(rounds.size())])();
}

// Nodes stop, crash, freeze and resume, or are replaced at new addresses. Unless the majority
// decides, a single survivor suffices.
void Cluster::lose_nodes() {
  auto [left, lost] = choose_sides();
  if (options_.setup != Setup::majority && chance(0.5)) std::swap(left, lost);
  oracle_.promise_commits(left);
  oracle_.promise_no_pause(left);
  const auto dice = world.random().below(6);
  if (dice < 2) {
    dice == 0 ? stop(lost) : kill(lost);
    // A majority with a resolver does not wait until they have expired.
    if (left.size() > lost.size() && options_.setup != Setup::etcd)
      wait_until("progress", timeout(), [this] {
        return database_.record().members.size() > running().size() ? "they are listed" : "";
      });
    wait_for_progress(left, 2 * timeout());
  } else if (dice < 4) {
    const Duration how_long = failover_time();
    const TimePoint end = world.now() + how_long;
    freeze(lost, how_long);
    wait_for_progress(left, how_long);
    world.run_until(end);
  } else {
    power_off(lost);
    world.run_for(world.up_to(15s));
    start(add_machines(lost.size()));
    wait_for_progress(running(), kFailoverTime);
  }
}

// The new processes wait for the lease only if they cannot know that the old ones have ended.
void Cluster::restart_all() {
  Ids all = running();
  const auto dice = world.random().below(3);
  if (dice < 2) {
    dice == 0 ? stop(all) : kill(all);
  } else {
    power_off(all);
    all = add_machines(all.size());
  }
  start(all);
  oracle_.promise_state(all);
  const bool is_at_once = dice == 0 || (dice == 1 && has_disks_);
  wait_until("progress", (is_at_once ? 1 : 3) * timeout(), [&] {
    const auto commits = [this](MachineId id) { return database_.admits(node(id).pass()); };
    return std::ranges::any_of(all, commits) ? "" : "nobody has taken the store";
  });
  wait_for_progress(all, 3 * timeout());
}

// A fault of the database alone pauses nothing and ends no membership.
void Cluster::lose_database() {
  const Ids all = running();
  oracle_.promise_no_pause(all);
  const auto dice = world.random().below(5);
  if (dice == 0) return restore_database();
  if (dice == 1 && all.size() > 1) {
    // A crash fails over even without the database.
    const auto [left, lost] = choose_sides();
    oracle_.forget_promises();
    oracle_.promise_no_pause(left);
    oracle_.promise_commits(left);
    set_database_down(true);
    world.run_for(world.up_to(3 * timeout()));
    kill(lost);
    return wait_until("progress", 2 * timeout(),
                      std::bind_front(&Cluster::check_actors, this, left));
  }
  oracle_.promise_commits(all);
  if (dice == 2)
    slow_down_database(world.up_to(2 * timeout()));
  else if (dice == 3)
    separate({any(all), any(all)}, {kDatabase});
  else
    set_database_down(true);
  world.run_for(world.up_to(8 * timeout()));
  if (chance(0.5)) database_.fail_over();
}

// Further nodes reach the database but none of the serving nodes. They wait, even if they are the
// first to reconnect after an outage.
void Cluster::add_second_cluster() {
  const Ids first = running();
  const bool is_foreign = chance(0.15);
  const Ids second = add_machines(1 + world.random().below(first.size() < 5 ? 3 : 1));
  for (const MachineId id : second) {
    ++machines_[id].group;
    if (is_foreign) machines_[id].datacenter = "nyc";
  }
  oracle_.promise_commits(first);
  oracle_.promise_no_pause(first);
  oracle_.promise_exclusion(second);
  separate(first, second);
  start(second);
  world.run_for(world.up_to(4 * timeout()));
  if (chance(0.5)) {
    set_database_down(true);
    world.run_for(2s + world.up_to(3 * timeout()));
    if (chance(0.5)) database_.fail_over();
    separate(first, {kDatabase});
    set_database_down(false);
    world.run_for(2 * timeout());
    heal();
    separate(first, second);
    world.run_for(timeout());
  }
  oracle_.forget_promises();
  if (!is_foreign) return succeed_cluster(first, second);
  oracle_.promise_exclusion(second);
  chance(0.5) ? stop(first) : kill(first);
  world.run_for(4 * timeout());
  power_off(second);
}

// The first cluster ends, or is cut off from both the database and its successor.
void Cluster::succeed_cluster(const Ids& first, const Ids& second) {
  ++options_.group;
  const auto dice = world.random().below(5);
  if (dice < 2) {
    if (dice == 0) stop(first);
    power_off(first);
    return wait_for_progress(second, 5 * timeout());
  }
  separate(first, {kDatabase});
  if (dice == 2) {
    // Its return races with the expiry.
    slow_down_database(500ms);
    world.run_for(timeout() + world.up_to(timeout()));
    heal();
    separate(first, second);
    world.run_for(2 * timeout());
    return power_off(first);
  }
  wait_for_progress(second, 5 * timeout());
  oracle_.promise_commits(second);
  oracle_.promise_state(second);
  heal();
  separate(first, is_anchored() && chance(0.5) ? Ids{kDatabase} : second);
  if (is_anchored())
    for (const MachineId id : first)
      wait_until("once", kFailoverTime, [&] {
        return node(id).actors().none() ? "" : std::to_string(id) + " keeps its actors";
      });
  else
    world.run_for(4 * timeout());
  if (!is_anchored() || running().size() > 5) power_off(first);
}

// A short loss of contact may name an arbiter, but costs nobody its actors.
void Cluster::hiccup() {
  const auto [one, other] = choose_sides();
  oracle_.promise_commits(running());
  oracle_.promise_state(running());
  const Duration how_long = timeout() / 2 + world.up_to(timeout() / 4);
  chance(0.5) ? separate(one, other) : freeze(other, how_long);
  world.run_for(how_long);
}

// The larger side continues, unless only the other one reaches the database.
void Cluster::split() {
  auto [winners, losers] = choose_sides();
  if (is_anchored() && (winners.size() == losers.size() || chance(0.4))) {
    if (chance(0.5)) std::swap(winners, losers);
    separate(losers, {kDatabase});
  }
  separate(winners, losers);
  for (const MachineId id : losers) node(id).set_session(false);
  oracle_.promise_commits(winners);
  oracle_.promise_no_pause(winners);
  wait_for_progress(winners, failover_time());
  world.run_for(world.up_to(4 * timeout()));
}

// The losers of a split still have their actors when the winners or the database forget the fences.
void Cluster::forget_victory() {
  const auto [losers, winners] = choose_sides();
  separate(losers, {kDatabase});
  separate(winners, losers);
  wait_for_progress(winners, failover_time());
  const auto dice = world.random().below(3);
  if (dice == 0) {
    kill(winners);
    start(winners);
    return world.run_for(world.up_to(5 * timeout()));
  }
  heal();
  separate(winners, losers);
  separate(winners, {kDatabase});
  restore_database();
  if (dice == 1) return world.run_for(8 * timeout());
  // The winners reach the new server later than the losers, but within the lease.
  oracle_.promise_state(winners);
  oracle_.promise_no_work(losers);
  world.run_for(timeout() / 2);
  heal();
  separate(winners, losers);
  wait_for_progress(winners, failover_time());
  oracle_.forget_promises();
}

// All nodes pause until the database returns. Then the larger side continues with its state.
void Cluster::split_without_database() {
  auto [winners, losers] = choose_sides();
  set_database_down(true);
  world.run_for(world.up_to(2 * timeout()));
  separate(winners, losers);
  oracle_.promise_state(running());
  world.run_for(timeout() + world.up_to(30s));
  if (chance(0.2)) {
    heal();
    return wait_until("progress", kFailoverTime, [this] { return check_actors(running()); });
  }
  oracle_.forget_promises();
  if (winners.size() == losers.size() || chance(0.3)) {
    std::swap(winners, losers);
    separate(losers, {kDatabase});
  }
  oracle_.promise_commits(winners);
  oracle_.promise_state(winners);
  set_database_down(false);
  if (chance(0.5)) {
    database_.fail_over();
  } else if (winners.size() > losers.size()) {
    // It takes one exchange and one round of heartbeats.
    world.run_for(1200ms + timeout() / 4);
    oracle_.promise_no_pause(winners);
  }
  wait_for_progress(winners, kFailoverTime);
}

// The database is slow, fails over or is restored at any step of the decision, and the sides may
// reach it in turns. One of them continues in the end.
void Cluster::split_and_disturb_database() {
  const auto sides = choose_sides();
  const auto reconnect = [&] {
    heal();
    separate(sides.first, sides.second);
  };
  for (auto faults = 1 + world.random().below(3); faults > 0; --faults) {
    reconnect();
    if (chance(0.6)) separate(chance(0.5) ? sides.first : sides.second, {kDatabase});
    if (chance(0.3)) slow_down_database(world.up_to(timeout()));
    world.run_for(world.up_to(5 * timeout()));
    if (chance(0.7)) chance(0.3) ? database_.fail_over() : restore_database();
  }
  reconnect();
  slow_down_database(world.up_to(timeout() / 8));
  wait_until("progress", kFailoverTime,
             [&] { return check_serving(sides.first).empty() ? "" : check_serving(sides.second); });
}

// Each side takes the others for crashed. The database soon admits only one, even if none of them
// is a majority.
void Cluster::reject_connections() {
  const auto [one, other] = choose_sides();
  std::vector<Ids> sides{one, other};
  if (one.size() > 1 && chance(0.5))
    sides = {{one.front()}, Ids(one.begin() + 1, one.end()), other};
  oracle_.on_rejecting_firewall();
  log_("cuts refuse connections");
  world.cuts_refuse = true;
  for (std::size_t i = 0; i < sides.size(); ++i) separate(sides[i], sides[(i + 1) % sides.size()]);
  wait_until("progress", kFailoverTime, [&] {
    const auto serves = [this](const Ids& side) { return check_serving(side).empty(); };
    return std::ranges::any_of(sides, serves) ? "" : "no side serves alone";
  });
  world.run_for(2s + world.up_to(2 * timeout()));
}

// Any faults, in any order.
void Cluster::disturb() {
  if (chance(0.2)) world.conditions = {.loss = 0.1, .duplication = 0.05, .max_delay = 100ms};
  // With seeds, two new processes that find only each other would be a cluster of their own.
  int starts = is_anchored() ? 3 : 1;
  TimePoint thaw = world.now();
  for (auto faults = 2 + world.random().below(6); faults > 0; --faults) {
    const MachineId id = any(running());
    const auto dice = world.random().below(12);
    if (dice < 3) {
      heal();
      if (running().size() == 1) continue;
      const auto [one, other] = choose_sides();
      separate(one, other);
      if (chance(0.4)) separate(chance(0.5) ? one : other, {kDatabase});
    } else if (dice < 5) {
      const MachineId other = chance(0.5) ? kDatabase : any(running());
      log_(std::to_string(other) + " cannot reach " + std::to_string(id));
      if (id != other) world.cut(other, id, Cut::all);
    } else if (dice == 5) {
      const Duration how_long = world.up_to(6 * timeout());
      thaw = std::max(thaw, world.now() + how_long);
      freeze({id}, how_long);
    } else if (dice == 6) {
      set_database_down(!database_.is_down);
    } else if (dice == 7) {
      slow_down_database(world.up_to(timeout()));
    } else if (dice < 10) {
      dice == 8 ? database_.fail_over() : restore_database();
    } else if (starts-- > 0) {
      const bool is_replaced = is_anchored() && chance(0.4);
      is_replaced ? power_off({id}) : kill({id});
      world.run_for(world.up_to(2s));
      start(is_replaced ? add_machines(1) : Ids{id});
    }
    world.run_for(world.up_to((chance(0.5) ? 1 : 4) * timeout()));
  }
  world.run_until(std::max(thaw, world.now()));
}

}  // namespace sim::lease
