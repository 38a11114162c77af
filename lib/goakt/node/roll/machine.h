#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/metrics/outcomes.h"
#include "goakt/cluster/records/roll.h"
#include "goakt/node/roll/judgement.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

// The rolling restart as a state machine without any I/O; see
// docs/internals/moves.md#rolling-restarts-and-schedules.
namespace goakt::roll {

using records::NodeProgress;
using records::Roll;
using records::RolledNode;
using records::RollFailure;
using records::RollState;

struct SeenMember {
  std::string name = {};
  std::string host = {};
  std::string birthdate = {};
  // As in the admin API, or "partly drained" for what an operator's unfinished drain has left.
  std::string state = "active";
  bool runs_goaktd = true;
  bool responds = true;
  bool is_ready = true;
  Outcomes outcomes = {};
};

struct CriticalFinding {
  std::string check;
  std::string detail;
  // The name of the member whose failure it reports, or an empty text.
  std::string failed_member = {};
};

struct Observation {
  WallTime now = {};
  // In the order for a new roll. Includes those that have failed.
  std::vector<SeenMember> members = {};
  // Those that hold a roll up. Needed only if needs_findings().
  std::vector<CriticalFinding> findings = {};
  bool are_partitions_moving = false;
  // Needed only to begin a roll.
  records::OldStore store = {};
  // What the old version cannot read. Needed only if Step::needs_stored_rest.
  std::optional<std::vector<std::string>> stored_rest = {};
};

// What a client says with each step.
struct Input {
  std::string run = {};
  // True until a step of this run has been answered. It begins a roll, or takes one over.
  bool is_first = false;
  // The turn whose command the client has last run, and how that has ended.
  std::uint64_t reported_turn = 0;
  RollFailure report = {};

  // For a new roll.
  std::string id = {};
  std::string by = {};

  std::string command_hash = {};
  Duration exec_timeout = std::chrono::minutes(5);
  Duration stable = kUsualWatch;
  Duration wait_timeout = {};  // zero: none
  std::vector<std::string> ignored = {};
  std::uint32_t members = 0;
  std::uint32_t canaries = 0;
  bool amends = false;
  bool takes_over = false;
  bool is_forced = false;
  bool verifies = false;
  bool undoes = false;
};

// In the states draining, running, verifying, taking_back and undoing, the client runs one command
// for `roll.node`, and reports it with `roll.turn`.
struct Step {
  Roll roll = {};
  // If it has a code, this client cannot continue, and the record is unchanged.
  RollFailure refusal = {};
  // Empty if the next step can follow at once.
  std::string waits_for = {};
  // The members that take the work in the state taking_back. Empty: any.
  std::vector<std::string> targets = {};
  // The step waits for Observation::stored_rest.
  bool needs_stored_rest = false;

  // For the node, after it has stored the record: the members whose drains end, and the one that
  // gets its share of each kind.
  std::vector<std::string> releases = {};
  std::optional<std::string> share = {};
};

GOAKT_INTERNAL_API bool needs_findings(RollState state);

// Makes at most one transition. A step whose response was lost can be repeated.
GOAKT_INTERNAL_API Step advance(Roll roll, const Observation& seen, const Input& input);
// Ends an unfinished roll in any state.
GOAKT_INTERNAL_API Step cancel(Roll roll, const Observation& seen);

}  // namespace goakt::roll
