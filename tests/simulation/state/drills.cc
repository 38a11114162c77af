#include "tests/simulation/state/cluster.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

// Each run ends with one drill, in which the ledger requires punctuality of all letters but those
// of a backlog. The bystander may be the actor itself.

namespace sim::state {

using namespace std::chrono_literals;

namespace {

constexpr Duration kSlowHandler = 100ms;
// For an ask that waits for nothing but its own activation and commit.
constexpr Duration kPromptReply = 100ms;
// Outlasts the drill, which ends the fault itself.
constexpr Duration kLastingFault = 1h;

}  // namespace

void Cluster::drill() {
  constexpr std::array kDrills = {&Cluster::drill_slow_messages, &Cluster::drill_throwing_messages,
                                  &Cluster::drill_deactivation, &Cluster::drill_locked_row,
                                  &Cluster::drill_cut_off_node};
  const auto chosen = kDrills[scene.below(kDrills.size())];
  const ActorIndex actor = scene.below(scene.actors);
  const ActorIndex bystander = scene.below(scene.actors);
  // An actor that has been fenced repeatedly delays its loads for this long. Any drill may meet
  // such a load, because a handler that throws and a state that expires both restart their actor.
  scene.world.run_for(10s);
  scene.ledger.log("a drill begins");
  (this->*chosen)(actor, bystander);
  wait_until("the letters of a drill remain", [&] { return is_idle(); });
}

void Cluster::drill_slow_messages(ActorIndex actor, ActorIndex bystander) {
  const Script slow{.sends = std::vector<Id>(), .takes = kSlowHandler, .may_be_late = true};
  order(bystander, messages(25, bystander, actor, slow), kPromptReply);
  scene.world.run_for(scene.world.up_to(3 * kSlowHandler));
  order(actor, {reminder(actor, "own")}, kSlowHandler + kPromptReply);
  order(bystander, {reminder(bystander, "other")}, kSlowHandler + kPromptReply);
}

void Cluster::drill_throwing_messages(ActorIndex actor, ActorIndex bystander) {
  std::vector<Id> sends = messages(20, bystander, actor, {.throws = true, .may_be_late = true});
  sends.push_back(messages(1, bystander, actor, {}).front());
  order(bystander, sends, kPromptReply);
}

// The deactivation comes when a poll has taken the wake-up, or is about to.
void Cluster::drill_deactivation(ActorIndex actor, ActorIndex bystander) {
  const Script slow{.sends = std::vector<Id>(), .takes = kSlowHandler};
  if (scene.chance(0.5))
    order(bystander, messages(6, bystander, actor, slow), kPromptReply);
  else
    order(actor, {reminder(actor, "a", slow), reminder(actor, "b", slow)}, kPromptReply);
  scene.world.run_for(scene.world.up_to(5 * kSlowHandler));
  post(machine_for(actor), 0s, [actor](Node& owner) { owner.deactivate(actor); });
}

void Cluster::drill_locked_row(ActorIndex actor, ActorIndex bystander) {
  if (actor == bystander) return;
  database_.lock_row(actor, kLastingFault, scene.chance(0.5));
  post(machine_for(actor), 0s, [actor](Node& owner) { owner.order(actor, {}); });
  for (int round = 0; round < 3; ++round) {
    scene.world.run_for(scene.world.up_to(scene.timeout));
    // On a single connection, each request of an activation may wait for one lock timeout.
    order(bystander, {}, 4s);
  }
  database_.lock_row(actor, 0s, false);
}

void Cluster::drill_cut_off_node(ActorIndex actor, ActorIndex) {
  const MachineId owner = machine_for(actor);
  const MachineId other =
      *std::ranges::find_if(machines_, [owner](MachineId machine) { return machine != owner; });
  database_.cut_off(other, kLastingFault);
  for (int round = 0; round < 3; ++round) {
    order(actor, {reminder(actor, "own")}, kPromptReply);
    scene.world.run_for(1s);
  }
  wait_until("a reminder waits for a node without its database",
             [&] { return !scene.ledger.has_waiting_messages(); });
  database_.cut_off(other, 0s);
}

std::vector<Id> Cluster::messages(std::size_t count, ActorIndex from, ActorIndex to,
                                  const Script& script) {
  std::vector<Id> letters;
  while (letters.size() < count)
    letters.push_back(scene.ledger.add(
        Letter{.kind = Letter::Kind::message, .to = to, .from = from, .script = script}));
  return letters;
}

Id Cluster::reminder(ActorIndex actor, std::string name, const Script& script) {
  return scene.ledger.add(Letter{.kind = Letter::Kind::reminder,
                                 .to = actor,
                                 .from = actor,
                                 .reminder = std::move(name),
                                 .delay = 100ms,
                                 .script = script});
}

MachineId Cluster::machine_for(ActorIndex actor) {
  if (const std::vector<MachineId> owners = owners_of(actor); !owners.empty())
    return owners.front();
  for (;;)
    if (const MachineId machine = any_machine(); !database_.is_cut_off(machine)) return machine;
}

void Cluster::order(ActorIndex actor, const std::vector<Id>& sends, Duration limit) {
  World& world = scene.world;
  const TimePoint end = world.now() + limit;
  // A node refuses the ask if another one has activated the actor in the meantime.
  for (bool has_replied = false; !has_replied && !scene.ledger.violation();) {
    const MachineId machine = machine_for(actor);
    post(machine, 0s, [actor, sends](Node& owner) { owner.order(actor, sends); });
    do {
      world.run_for(5ms);
      scene.ledger.require(world.now() < end, "isolation", "an ask is late during a drill");
    } while (node(machine).has_open_ask(actor) && !scene.ledger.violation());
    has_replied = node(machine).has_replied(actor);
  }
}

}  // namespace sim::state
