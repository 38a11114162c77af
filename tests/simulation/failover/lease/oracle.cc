#include "tests/simulation/failover/lease/oracle.h"

namespace sim::lease {

std::string text_of(const Ids& ids) {
  std::string text = "{";
  for (const MachineId id : ids) text += " " + std::to_string(id);
  return text + " }";
}

Oracle::Oracle(World& world, Database& database) : world_(world), database_(database) {
  world.on_step = [this](MachineId id, std::string_view) { check(id); };
  database.on_renewal = [this](cluster::ProcessKey process) { renewals_[process] = world_.now(); };
  database.on_change = std::bind_front(&Oracle::on_change, this);
}

void Oracle::promise_commits(const Ids& ids) {
  for (const MachineId id : ids) passes_[id] = node_at(world_, id).pass();
}

void Oracle::promise_state(const Ids& ids) {
  for (const MachineId id : ids) downs_[id] = node_at(world_, id).downs();
}

void Oracle::promise_no_pause(const Ids& ids) {
  unpaused_.insert(ids.begin(), ids.end());
}

void Oracle::promise_no_work(const Ids& ids) {
  idle_.insert(ids.begin(), ids.end());
}

void Oracle::promise_exclusion(const Ids& ids) {
  excluded_.insert(ids.begin(), ids.end());
}

void Oracle::forget_promises() {
  passes_.clear();
  downs_.clear();
  unpaused_.clear();
  idle_.clear();
  excluded_.clear();
}

void Oracle::on_change(const storage::LeaseRecord& before) {
  const bool is_new_cluster = clusters_.insert(database_.record().cluster).second;
  for (MachineId id = 1; id < world_.size(); ++id) {
    if (!world_.is_up(id)) continue;
    const Node& node = node_at(world_, id);
    if (is_new_cluster && before.find(node.key())) {
      // The margin is for the rates of the clocks.
      if (world_.now() - renewals_[node.key()] < node.options().split_brain.timeout * 149 / 100)
        throw Violation("expiry", "the store is taken from " + std::to_string(id));
    }
    if (is_new_cluster && node.actors().any()) may_have_successor_ = true;
    check(id);
  }
}

void Oracle::check(MachineId id) {
  check_promises(id);
  if (has_firewall_) return;
  for (MachineId other = 1; other < world_.size(); ++other)
    if (other != id && world_.is_up(other)) check_pair(id, other);
}

void Oracle::check_promises(MachineId id) {
  const Node& node = node_at(world_, id);
  if (passes_.contains(id) && !(database_.admits(passes_[id]) && database_.admits(node.pass())))
    throw Violation("commits", "the database refuses " + std::to_string(id));
  if (downs_.contains(id) && downs_[id] != node.downs())
    throw Violation("state", std::to_string(id) + " has stopped its actors");
  if (unpaused_.contains(id) && !node.is_working())
    throw Violation("no pause", std::to_string(id) + " has paused");
  if (idle_.contains(id) && node.is_working())
    throw Violation("no work", std::to_string(id) + " continues");
  if (excluded_.contains(id) && (database_.admits(node.pass()) ||
                                 (node.options().setup == Setup::anchored && node.is_working())))
    throw Violation("exclusion", std::to_string(id) + " serves");
}

void Oracle::check_pair(MachineId a, MachineId b) {
  const Node& one = node_at(world_, a);
  const Node& other = node_at(world_, b);
  const bool is_anchored = one.options().setup == Setup::anchored;
  const bool are_strangers = !is_anchored && one.options().group != other.options().group;
  if (!are_strangers && (one.actors() & other.actors()).none()) return;
  const bool both_work = one.is_working() && other.is_working();
  if ((both_work || (is_anchored && !was_restored_) || are_strangers) &&
      database_.admits(one.pass()) && database_.admits(other.pass()))
    throw Violation("one writer", "the database admits both of " + text_of({a, b}));
  if (are_strangers || !both_work) return;
  // A node trusts a new server only after a lease.
  const Duration time = 2 * one.options().split_brain.timeout;
  if (!is_anchored || !may_have_successor_ ||
      (one.has_reached_database_for(time) && other.has_reached_database_for(time)))
    throw Violation("once", "an actor runs on both of " + text_of({a, b}));
}

}  // namespace sim::lease
