#pragma once

#include "tests/simulation/state/database.h"
#include "tests/simulation/state/node.h"
#include "tests/simulation/state/scene.h"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace sim::state {

// Two or three actor systems with durable actors and one database. Their registry makes mistakes,
// so an actor may be active on several. Nodes freeze, crash and stop; actors restart, stop and are
// deactivated; the database fails, for all nodes, for one node or for one row; wake-ups are lost;
// operators replace states and retry dead letters.
//
// Some runs also have a projection, which is moved, crashed, reset and made to skip.
//
// ledger.h and projection.h list most invariants. The others:
//
//   lifecycle   An activation does not wait for the end of an outage. Each system stops, and has
//               neither open asks nor pending bytes then.
//   progress    When the faults have ended and no actor has several owners, all asks end, all
//               actors reply, and all durable messages and reminders take effect.
//               In the end, all indexes become complete.
//   isolation   Then follows a drill: a backlog, messages that throw, a deactivation with waiting
//               messages, a locked row, or a node without its database. Other asks succeed while it
//               lasts, and other durable messages and reminders are punctual.
class Cluster {
 public:
  explicit Cluster(std::uint64_t seed);

  // Ends early if an invariant is violated.
  void run();

  Scene scene;

 private:
  Node& node(MachineId machine) { return static_cast<Node&>(scene.world.machine(machine)); }

  MachineId any_machine() { return machines_[scene.below(machines_.size())]; }

  std::vector<MachineId> owners_of(ActorIndex actor);
  // Runs the task in the process, unless it ends before.
  void post(MachineId machine, Duration delay, std::function<void(Node&)> task);
  void pass_on_wake_up(MachineId from, ActorIndex actor, std::uint64_t origin,
                       const std::string& prefetch);
  void repeat_prefetch(ActorIndex actor, const std::string& prefetch);
  // Repeats the action at random intervals until the faults end.
  void repeat(Duration longest_interval, void (Cluster::*action)());
  void send_letters();
  void disturb();
  void disturb_projection();
  void send_query();

  void retry_dead_letters() { scene.ledger.retry_dead_letters(); }

  void manage();
  void settle();
  void settle_projection();
  void await_indexes();
  bool has_no_rival(ActorIndex actor);
  bool is_idle();
  void wait_until(const char* failure, const std::function<bool()>& is_done);

  // The drills, in drills.cc.
  void drill();
  void drill_slow_messages(ActorIndex actor, ActorIndex bystander);
  void drill_throwing_messages(ActorIndex actor, ActorIndex bystander);
  void drill_deactivation(ActorIndex actor, ActorIndex bystander);
  void drill_locked_row(ActorIndex actor, ActorIndex bystander);
  void drill_cut_off_node(ActorIndex actor, ActorIndex bystander);
  // Adds durable letters for the ledger, which an order() of their sender must then send.
  std::vector<Id> messages(std::size_t count, ActorIndex from, ActorIndex to, const Script& script);
  Id reminder(ActorIndex actor, std::string name, const Script& script = {});
  // Returns the machine that has the actor, or else one that reaches the database.
  MachineId machine_for(ActorIndex actor);
  // Has the actor send these letters, and requires its reply within the limit.
  void order(ActorIndex actor, const std::vector<Id>& sends, Duration limit);

  Database database_{scene};
  std::vector<MachineId> machines_;
  Id processes_ = 0;
  // The probability that an actor is activated although it has an owner.
  const double rivals_ = scene.one_of({0.0, 0.1, 0.6});
};

}  // namespace sim::state
