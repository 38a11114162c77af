#include "goakt/cluster/records/roll.h"

#include "goakt/cluster/records/codec.h"

#include <array>
#include <cstddef>

namespace goakt {

static void record_fields(records::Is<OutcomeCounts> auto& counts, auto field) {
  field(1, counts.handled);
  field(2, counts.failed_messages);
  field(3, counts.failed_starts);
  field(4, counts.failed_restores);
  field(5, counts.restarts);
}

}  // namespace goakt

namespace goakt::records {

static void record_fields(Is<RolledNode> auto& node, auto field) {
  field(1, node.name);
  field(2, node.host);
  field(3, node.progress);
  field(4, node.birthdate);
  field(5, node.is_held);
  field(6, node.is_taken_back);
}

static void record_fields(Is<RollFailure> auto& failure, auto field) {
  field(1, failure.code);
  field(2, failure.detail);
  field(3, failure.hint);
}

static void record_fields(Is<OldStore> auto& store, auto field) {
  field(1, store.digests);
  field(2, store.last_event);
}

static void record_fields(Is<KindTrial> auto& trial, auto field) {
  field(1, trial.old_mark);
  field(2, trial.new_mark);
  field(3, trial.has_passed);
  field(4, trial.is_slow);
}

static void record_fields(Is<Roll> auto& roll, auto field) {
  field(1, roll.state);
  field(2, roll.nodes);
  field(3, roll.node);
  field(4, roll.run);
  field(5, roll.command_hash);
  field(6, roll.members);
  field(7, roll.command_deadline);
  field(8, roll.id);
  field(9, roll.by);
  field(10, roll.started);
  field(11, roll.turn);
  field(12, roll.since);
  field(13, roll.watched_since);
  field(14, roll.has_shared);
  field(15, roll.kinds);
  field(16, roll.rejection);
  field(17, roll.rest);
  field(18, roll.failure);
  field(19, roll.passed);
  field(20, roll.old_store);
}

const Kind<Roll> kRolls = kind_of<Roll>("roll");

std::uint64_t probation_in(const Roll& roll, const RolledNode& node) {
  if (!roll.is_unfinished() || node.progress == NodeProgress::pending ||
      node.progress == NodeProgress::undone)
    return 0;
  // The nodes that are done get the work of each drain, which the next verdict judges.
  const bool awaits_verdict = roll.state < RollState::paused || !roll.rejection.empty() ||
                              node.progress == NodeProgress::commanded ||
                              node.progress == NodeProgress::restarted;
  if (!awaits_verdict) return 0;
  return roll.passed + 1;
}

std::vector<std::string> unproven_nodes(const Roll& roll) {
  std::vector<std::string> names;
  if (roll.rejection.empty() && roll.passed != 0) return names;
  for (const RolledNode& node : roll.nodes)
    if (probation_in(roll, node) != 0) names.push_back(node.name);
  return names;
}

std::string_view to_string(RollState state) {
  constexpr std::array<std::string_view, 18> kNames{
      "none",      "checking", "draining",  "drained",   "running",     "restarting",
      "settling",  "watching", "verifying", "rejecting", "taking-back", "undoing",
      "returning", "paused",   "stopped",   "finished",  "undone",      "cancelled"};
  const auto number = static_cast<std::size_t>(state);
  return number < kNames.size() ? kNames[number] : "unknown";
}

}  // namespace goakt::records
