#include "tests/simulation/moves/ledger.h"

#include "tests/simulation/moves/actor_names.h"

#include <utility>

namespace sim::moves {

// -- Actors

Ledger::Life Ledger::on_spawn(const std::string& name) {
  lives_.push_back({name});
  // The store may have lost the record of an earlier actor. Only one of the two will remain.
  for (History& life : lives_) life.has_rival = life.has_rival || life.name == name;
  return lives_.size() - 1;
}

void Ledger::on_failed_spawn(const std::string& name, MachineId node) {
  for (History& life : lives_)
    if (life.name == name) life.refusing_nodes.insert(node);
}

void Ledger::on_move(Life life, MachineId source, MachineId target) {
  lives_[life].forwarders.insert({source, target});
  lives_[life].target = target;
}

void Ledger::on_return(Life life, std::uint64_t count) {
  History& history = lives_[life];
  if (count == history.count) return history.target.reset();
  history.was_outdated = true;
  history.has_rival = true;
  history.count = count;
}

void Ledger::on_name_lost(Life life) {
  if (!is_singleton(lives_[life].name)) lives_[life].has_rival = true;
}

void Ledger::on_end(Life life, MachineId node) {
  ended_.insert(lives_[life].name);
  // If the source of its move continues with it, some forwarders still know only this node.
  lives_[life].refusing_nodes.insert(node);
}

// -- Messages

Ledger::Message Ledger::on_send(const std::string& name, MachineId node) {
  open_[++last_message_] = {name, node};
  return last_message_;
}

void Ledger::on_transmit(Message message, MachineId to) {
  open_.at(message).node = to;
}

void Ledger::on_accept(Message message, Life life) {
  if (auto& accepted_by = open_.at(message).accepted_by; !accepted_by) accepted_by = life;
}

void Ledger::on_handle(Message message, Life life, std::uint64_t count) {
  History& history = lives_[life];
  if (open_.erase(message) == 0) report("no message lost", history.name + " has got one twice");
  if (count != history.count && !(may_double && !is_singleton(history.name))) {
    history.was_outdated = true;
    if (!uses_map) report("state travels", history.name + " continues with an outdated state");
  }
  history.count = count + 1;
}

void Ledger::on_refuse(Message message) {
  const OpenMessage refused = open_.extract(message).mapped();
  const std::string what = "a message to " + refused.name + " was refused on node " +
                           std::to_string(refused.node) + " at " + world_.time_text();
  if (must_accept) report("no message lost", what);
  if (refused.accepted_by && !lives_[*refused.accepted_by].refusing_nodes.contains(refused.node))
    losses_.emplace(*refused.accepted_by, what);
}

// -- Nodes

void Ledger::on_failure(MachineId node) {
  failed_.insert(node);
  for (History& life : lives_)
    if (life.target == node) life.is_excused = true;
}

void Ledger::on_exit(MachineId node) {
  for (History& life : lives_)
    if (life.forwarders.contains(node)) life.refusing_nodes.insert(node);
  std::erase_if(open_, [&](const auto& message) { return message.second.node == node; });
}

// -- Invariants

std::string Ledger::open_message() const {
  return open_.empty() ? ""
                       : open_.begin()->second.name + " on node " +
                             std::to_string(open_.begin()->second.node);
}

void Ledger::check(const std::set<Life>& running) {
  // Only now is it known which side has lost a split, and whether the map has lost records.
  for (const auto& [name, node] : std::exchange(missing_records_, {}))
    if (may_double || failed_.contains(node)) ended_.insert(name);
  for (const auto& [life, what] : std::exchange(losses_, {}))
    if (running.contains(life) && !ended_.contains(lives_[life].name))
      throw Violation("no message lost", what);
  ended_.clear();
  failed_.clear();
  for (Life life = 0; life < lives_.size(); ++life) {
    History& history = lives_[life];
    if (std::exchange(history.has_rival, false) && may_double) history.is_excused = true;
    if (!history.is_excused && (history.was_outdated || !running.contains(life)))
      throw Violation("state travels", history.name + " has lost its state, or a part of it");
    if (running.contains(life)) history.is_excused = history.was_outdated = false;
  }
}

void Ledger::report(const std::string& invariant, const std::string& what) {
  world_.after({}, [=] { throw Violation(invariant, what); });
}

}  // namespace sim::moves
