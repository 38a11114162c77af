#include "tests/simulation/state/cluster.h"

#include "goakt/actor/messages.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/durable/transactions/state_access.h"
#include "tests/simulation/state/races.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace sim::state {

using namespace std::chrono_literals;

namespace {

constexpr Duration kTimeWithFaults = 20s;
// Longer than the delay of a message that has failed many times.
constexpr Duration kTimeToSettle = 12min;
// More than an actor handles without a confirmation.
constexpr std::size_t kFlood = 1'100;

}  // namespace

Cluster::Cluster(std::uint64_t seed) : scene(seed) {
  // The runtime draws its back-offs from this generator. Tokens are only compared.
  Rng::local() = Rng(seed);
  const auto make_node = [this](MachineId machine) {
    return std::make_unique<Node>(
        scene, database_, machine, ++processes_,
        std::bind_front(&Cluster::pass_on_wake_up, this, machine),
        [this](ActorIndex actor) { return owners_of(actor).empty() || scene.trouble(rivals_); });
  };
  for (std::size_t left = 2 + scene.below(2); left > 0; --left)
    machines_.push_back(scene.world.add(make_node, scene.world.up_to(2h)));
}

void Cluster::run() {
  World& world = scene.world;
  if (scene.projection) {
    scene.projection->host = any_machine();
    repeat(4s, &Cluster::disturb_projection);
  }
  for (const MachineId machine : machines_) world.start(machine);
  repeat(scene.one_of<Duration>({200ms, 600ms}), &Cluster::send_letters);
  repeat(scene.one_of<Duration>({1s, 4s, 20s}), &Cluster::disturb);
  repeat(6s, &Cluster::retry_dead_letters);
  repeat(1s, &Cluster::send_query);
  for (const TimePoint end = world.now() + kTimeWithFaults;
       world.now() < end && !scene.ledger.violation(); world.run_for(world.up_to(400ms)))
    manage();

  scene.is_calm = true;
  scene.ledger.log("the faults end");
  settle();
  await_indexes();
  for (const MachineId machine : machines_) {
    node(machine).stop();
    world.crash(machine);
  }
  scene.ledger.check_tells();
}

std::vector<MachineId> Cluster::owners_of(ActorIndex actor) {
  std::vector<MachineId> owners;
  for (const MachineId machine : machines_)
    if (scene.world.is_up(machine) && node(machine).pid(actor)) owners.push_back(machine);
  return owners;
}

void Cluster::post(MachineId machine, Duration delay, std::function<void(Node&)> task) {
  scene.world.post(machine, delay,
                   [this, machine, task = std::move(task)] { task(node(machine)); });
}

void Cluster::pass_on_wake_up(MachineId from, ActorIndex actor, std::uint64_t origin,
                              const std::string& prefetch) {
  if (!prefetch.empty() && scene.trouble(0.5)) repeat_prefetch(actor, prefetch);
  const auto answer = [this, from, origin](std::optional<ErrorCode> error) {
    if (!scene.world.is_up(from)) return;
    scene.world.post(from, scene.world.up_to(2ms), [origin, error] {
      if (error) return goakt::RemoteAccess::answer(origin, goakt::fail(*error));
      goakt::RemoteAccess::answer(origin, goakt::Message::make<goakt::Ack>());
    });
  };
  if (scene.trouble(scene.lost_wakeups)) {
    if (scene.chance(0.5)) answer(ErrorCode::connection_lost);
    return;
  }
  const std::vector<MachineId> owners = owners_of(actor);
  if (owners.empty()) return answer(ErrorCode::dead);
  post(owners[scene.below(owners.size())], scene.world.up_to(5ms),
       [actor, prefetch, answer](Node& owner) { owner.receive_wake_up(actor, prefetch, answer); });
}

// Delivers a late copy of a wake-up to the nodes that run the actor at that time.
void Cluster::repeat_prefetch(ActorIndex actor, const std::string& prefetch) {
  const Duration delay = scene.world.up_to(scene.one_of<Duration>({50ms, 2s, 8s}));
  scene.world.after(delay, [this, actor, prefetch] {
    if (scene.is_calm) return;
    for (const MachineId machine : owners_of(actor))
      post(machine, 0s, [actor, prefetch](Node& owner) {
        count(Race::late_prefetch);
        owner.receive_wake_up(actor, prefetch, [](std::optional<ErrorCode>) {});
      });
  });
}

// -- While there are faults

void Cluster::repeat(Duration longest_interval, void (Cluster::*action)()) {
  scene.world.after(scene.world.up_to(longest_interval), [this, longest_interval, action] {
    if (scene.is_calm) return;
    (this->*action)();
    repeat(longest_interval, action);
  });
}

void Cluster::send_letters() {
  const ActorIndex actor = scene.below(scene.actors);
  const std::vector<MachineId> owners = owners_of(actor);
  const MachineId machine = owners.empty() ? any_machine() : owners[scene.below(owners.size())];
  // Another writer comes between a commit and its response only if it is this close.
  if (scene.chance(rivals_ / 3))
    scene.world.after(scene.world.up_to(2 * scene.latency),
                      [this, actor] { database_.put(actor, true); });
  const bool is_flood = scene.chance(0.0002);
  for (std::size_t left = is_flood ? kFlood : 1 + scene.below(5); left > 0; --left)
    post(machine, scene.world.up_to(2 * scene.latency), [this, actor](Node& owner) {
      if (scene.chance(0.75))
        owner.ask(actor);
      else
        owner.tell(actor);
    });
}

void Cluster::send_query() {
  const ActorIndex actor = scene.below(scene.actors);
  post(any_machine(), 0s, [actor](Node& asker) { asker.query(actor); });
}

void Cluster::disturb() {
  World& world = scene.world;
  const MachineId machine = any_machine();
  const ActorIndex actor = scene.below(scene.actors);
  const auto command = [&](const std::string& what, void (*give)(const goakt::Pid&)) {
    post(machine, 0s, [this, machine, actor, what, give](Node& owner) {
      if (!owner.pid(actor)) return;
      scene.ledger.log("node " + std::to_string(machine) + " " + what + " " + name_of(actor));
      give(owner.pid(actor));
    });
  };
  const std::size_t choice = scene.below(118);
  if (choice < 15) {
    command("restarts", [](const goakt::Pid& pid) { static_cast<void>(pid.restart()); });
  } else if (choice < 30) {
    command("stops", [](const goakt::Pid& pid) { static_cast<void>(pid.stop()); });
  } else if (choice < 45) {
    post(machine, 0s, [actor](Node& owner) { owner.deactivate(actor); });
  } else if (choice < 60) {
    command("discards", [](const goakt::Pid& pid) { goakt::discard_activation(pid); });
  } else if (choice < 75) {
    if (world.is_up(machine)) node(machine).freeze(world.up_to(scene.chance(0.1) ? 60s : 3s));
  } else if (choice < 82) {
    database_.begin_outage(world.up_to(scene.chance(0.3) ? 15s : 2s));
  } else if (choice < 94) {
    database_.put(actor, scene.chance(0.75));
  } else if (choice < 100) {
    database_.prune();
  } else if (choice < 112) {
    database_.lock_row(actor, world.up_to(3 * scene.timeout), scene.chance(0.3));
  } else {
    database_.cut_off(machine, world.up_to(scene.chance(0.3) ? 15s : 2s));
  }
}

void Cluster::disturb_projection() {
  ProjectionAudit& projection = *scene.projection;
  const std::size_t choice = scene.below(10);
  if (choice < 1) {
    projection.reset();
  } else if (choice < 4) {
    projection.skip();
  } else if (choice < 6) {
    projection.host = any_machine();
  } else {
    post(any_machine(), 0s, [choice](Node& owner) { owner.end_projection(choice < 8); });
  }
}

// Does what blocks: starts and stops of nodes. Also offers each node the actors that it lacks.
void Cluster::manage() {
  World& world = scene.world;
  const MachineId machine = any_machine();
  if (!world.is_up(machine)) return world.start(machine);
  if (scene.chance(0.02)) {
    if (node(machine).is_frozen() || scene.chance(0.7))
      node(machine).crash();
    else
      node(machine).stop();
    return world.crash(machine);
  }
  for (ActorIndex actor = 0; actor < scene.actors; ++actor)
    if (!node(machine).pid(actor)) post(machine, 0s, [actor](Node& other) { other.wake(actor); });
}

// -- Afterwards

void Cluster::settle() {
  World& world = scene.world;
  Ledger& ledger = scene.ledger;
  for (const MachineId machine : machines_)
    if (!world.is_up(machine)) world.start(machine);
  // Requests and wake-ups that have left before the end of the faults may still time out.
  const TimePoint served_from = std::max(world.now(), database_.healthy_from()) +
                                std::max<Duration>(scene.timeout, db::kWakeInterval);
  wait_until("the faults have not ended", [&] {
    return world.now() > served_from && database_.is_quiet() &&
           std::ranges::none_of(machines_, [&](MachineId id) { return node(id).is_frozen(); });
  });
  for (ActorIndex actor = 0; actor < scene.actors; ++actor)
    if (ledger.was_unreadable(actor, ledger.position(actor)))
      wait_until("an operator cannot repair a state", [&] {
        if (!ledger.was_unreadable(actor, ledger.position(actor))) return true;
        if (database_.is_quiet()) database_.put(actor, true);
        return false;
      });

  // No asks are made yet, so that messages and their activations depend on wake-ups and polls
  // alone.
  wait_until("asks or durable messages remain", [&] {
    retry_dead_letters();
    bool is_settled = true;
    for (ActorIndex actor = 0; actor < scene.actors; ++actor) is_settled &= has_no_rival(actor);
    return is_settled && is_idle();
  });
  if (scene.projection) settle_projection();
  const auto all_reply = [&] {
    for (ActorIndex actor = 0; actor < scene.actors; ++actor)
      wait_until("an actor does not reply", [&, asked = std::optional<MachineId>()]() mutable {
        if (!has_no_rival(actor) || !is_idle()) return false;
        if (asked && node(*asked).has_replied(actor)) return true;
        const std::vector<MachineId> owners = owners_of(actor);
        asked = owners.empty() ? any_machine() : owners.front();
        post(*asked, 0s, [actor](Node& owner) { owner.ask(actor); });
        return false;
      });
  };
  all_reply();
  ledger.expect_punctuality();
  all_reply();
  drill();
}

void Cluster::settle_projection() {
  wait_until("the projection does not catch up", [&] {
    for (const MachineId machine : machines_)
      if (machine != scene.projection->host)
        post(machine, 0s, [](Node& rival) { rival.end_projection(false); });
    return scene.projection->has_caught_up();
  });
}

void Cluster::await_indexes() {
  for (const MachineId machine : machines_) {
    for (ActorIndex actor = 0; actor < scene.actors; ++actor) {
      if (!node(machine).has_index(actor)) continue;
      wait_until("an index stays incomplete", [&, before = scene.queries.results(actor)] {
        if (scene.queries.results(actor) > before) return true;
        post(machine, 0s, [actor](Node& asker) { asker.query(actor); });
        return false;
      });
    }
  }
}

// If that is not so, begins to stop all owners but the first.
bool Cluster::has_no_rival(ActorIndex actor) {
  const std::vector<MachineId> owners = owners_of(actor);
  for (std::size_t i = 1; i < owners.size(); ++i)
    post(owners[i], 0s, [actor](Node& owner) { static_cast<void>(owner.pid(actor).stop()); });
  return owners.size() <= 1;
}

bool Cluster::is_idle() {
  return !scene.ledger.has_waiting_messages() &&
         std::ranges::all_of(machines_, [&](MachineId machine) { return node(machine).is_idle(); });
}

void Cluster::wait_until(const char* failure, const std::function<bool()>& is_done) {
  const TimePoint limit = scene.world.now() + kTimeToSettle;
  while (!scene.ledger.violation() && !is_done()) {
    scene.ledger.require(scene.world.now() < limit, "progress", failure);
    scene.world.run_for(200ms);
  }
}

}  // namespace sim::state
