#include "tests/simulation/failover/moves/ledger.h"

#include "goakt/cluster/timing.h"
#include "tests/simulation/failover/moves/actor_names.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace sim::moves {

// -- Actors

Ledger::Life Ledger::on_spawn(const std::string& name) {
  for (History& earlier : lives_)
    if (earlier.name == name) earlier.is_name_taken = true;
  lives_.push_back({name});
  // If an earlier actor still exists, only one of the two will remain.
  for (const auto& [place, stay] : stays_)
    if (place.first == name && !stay.end)
      lives_[stay.life].has_rival = lives_.back().has_rival = true;
  return lives_.size() - 1;
}

void Ledger::on_run(Life life, MachineId node) {
  Stay& stay = stays_[{lives_[life].name, node}];
  if (stay.end || stay.life != life) stay = {life};
}

void Ledger::on_forward(Life life, MachineId source) {
  Stay& stay = stays_.at({lives_[life].name, source});
  stay.end = world_.now();
  if (!stay.is_stopped && !stay.loss.empty()) report("no message lost", stay.loss);
}

void Ledger::on_return(Life life, std::uint64_t count) {
  History& history = lives_[life];
  for (History& other : lives_)
    if (other.name == history.name && &other != &history) other.is_name_taken = true;
  if (count == history.count) return history.target.reset();
  history.was_outdated = true;
  // The source of an earlier move has taken the name from a node that has continued the actor.
  history.has_rival = history.is_name_taken = true;
  history.count = count;
}

void Ledger::on_name_lost(Life life) {
  lives_[life].is_name_taken = true;
  if (!is_singleton(lives_[life].name)) lives_[life].has_rival = true;
}

void Ledger::on_stop(Life life, MachineId node) {
  stays_.at({lives_[life].name, node}).is_stopped = true;
}

void Ledger::on_end(Life life, MachineId node) {
  stays_[{lives_[life].name, node}] = {.life = life, .end = world_.now(), .has_failed = true};
}

// -- Messages

Ledger::Message Ledger::on_send(const std::string& name, MachineId node,
                                std::optional<Sender> sender) {
  open_[++last_message_] = {name, node, sender, world_.now()};
  return last_message_;
}

void Ledger::excuse_order(const std::string& name) {
  for (auto& [message, open] : open_)
    if (open.name == name) open.sender.reset();
}

void Ledger::check_order(Message message, Life life) {
  const auto open = open_.find(message);
  if (open == open_.end() || !open->second.sender) return;
  Message& latest = latest_[{life, *open->second.sender}];
  if (message < latest && world_.now() - open->second.sent_at < goakt::cluster::kMaxTravelTime)
    report("order kept",
           "a message to " + open->second.name + " has been overtaken at " + world_.time_text());
  latest = std::max(latest, message);
}

void Ledger::on_transmit(Message message, MachineId to) {
  OpenMessage& sent = open_.at(message);
  sent.node = to;
  if (!sent.accepted_by) return;
  // The clocks of the nodes drift.
  const TimePoint earliest = world_.now() - std::chrono::milliseconds(5010);
  const auto stay = stays_.find({sent.name, to});
  if (stay == stays_.end() || stay->second.end.value_or(earliest) < earliest)
    report("node confirmed", "a message to " + sent.name + " is sent to " + std::to_string(to));
}

void Ledger::on_accept(Message message, Life life) {
  if (auto& accepted_by = open_.at(message).accepted_by; !accepted_by) accepted_by = life;
}

void Ledger::on_handle(Message message, Life life, std::uint64_t count) {
  History& history = lives_[life];
  check_order(message, life);
  if (open_.erase(message) == 0) report("no message lost", history.name + " has got one twice");
  if (count != history.count &&
      !(may_double.contains(history.name) && !is_singleton(history.name))) {
    history.was_outdated = true;
    if (!uses_map) report("state travels", history.name + " continues with an outdated state");
  }
  history.count = count + 1;
}

void Ledger::on_refuse(Message message) {
  const OpenMessage& refused = open_.at(message);
  const auto stay = stays_.find({refused.name, refused.node});
  const bool has_failed = stay != stays_.end() && stay->second.has_failed;
  if (refused.accepted_by && !has_failed) report("no message lost", describe(refused));
  open_.erase(message);
}

void Ledger::on_give_up(Message message) {
  const OpenMessage lost = open_.extract(message).mapped();
  for (auto& [place, stay] : stays_)
    if (!stay.end && stay.life == lost.accepted_by) stay.loss = describe(lost);
}

std::string Ledger::describe(const OpenMessage& refused) const {
  return "a message to " + refused.name + " was refused on node " + std::to_string(refused.node) +
         " at " + world_.time_text();
}

// -- Nodes

void Ledger::on_failure(MachineId node) {
  for (History& life : lives_)
    if (life.target == node) life.is_excused = true;
}

void Ledger::on_suspended(MachineId node) {
  for (History& life : lives_)
    if (life.target == node) life.is_suspended = true;
  for (const auto& [place, stay] : stays_)
    if (place.second == node && !stay.end) lives_[stay.life].is_suspended = true;
}

void Ledger::on_name_regained(Life life) {
  History& history = lives_[life];
  if (!history.is_name_taken) history.is_suspended = false;
}

void Ledger::on_exit(MachineId node) {
  for (auto& [place, stay] : stays_)
    if (place.second == node) stay.has_failed = true;
  std::erase_if(open_, [&](const auto& message) { return message.second.node == node; });
}

void Ledger::on_connections_lost(MachineId node) {
  for (auto& [place, stay] : stays_)
    if (place.second == node) stay.end = TimePoint::min();
}

// -- Invariants

std::string Ledger::open_message() const {
  return open_.empty() ? ""
                       : open_.begin()->second.name + " on node " +
                             std::to_string(open_.begin()->second.node);
}

void Ledger::check(const std::set<Life>& running) {
  for (const auto& [place, stay] : stays_)
    if (!stay.end && !stay.loss.empty()) throw Violation("no message lost", stay.loss);
  for (Life life = 0; life < lives_.size(); ++life) {
    History& history = lives_[life];
    if (std::exchange(history.has_rival, false) && may_double.contains(history.name))
      history.is_excused = true;
    if (history.is_suspended && history.is_name_taken) history.is_excused = true;
    history.is_suspended = history.is_name_taken = false;
    if (!history.is_excused && (history.was_outdated || !running.contains(life)))
      throw Violation("state travels", history.name + " has lost its state, or a part of it");
    if (running.contains(life)) history.is_excused = history.was_outdated = false;
  }
}

void Ledger::report(const std::string& invariant, const std::string& what) {
  world_.after({}, [=] { throw Violation(invariant, what); });
}

}  // namespace sim::moves
