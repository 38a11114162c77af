#pragma once

#include "goakt/base/problem/problem.h"
#include "goakt/cluster/members/member_status.h"
#include "goakt/cluster/placement/loss_report.h"
#include "goakt/remote/wire/member_requests.h"

#include <cstdint>
#include <string>
#include <vector>

namespace goakt::cluster {

// One step of a Plan that concerns a single named actor or grain, with its current member and its
// target member.
struct PlannedMove {
  std::string name;
  // Empty if the actor does not run.
  MemberId from;
  // Empty if the actor does not move.
  MemberId to;
  // Why it moves, or why not; for people.
  std::string reason;
  // The same for programs, if it does not move.
  Problem problem = Problem::wrong_state;
  // The target was chosen despite its cordon. One that is cordoned later refuses the move.
  bool overrides_cordon = false;
  // The losses of the move that its MoveResult will not name.
  std::vector<LossReport::Item> unreported = {};
};

// A step of a Plan that moves a number of grains of one kind from one member to another. The source
// member chooses which grains move, unless the request names a single grain.
struct GrainTransfer {
  MemberStatus from;
  // Its `keep` is the source's share, so a request that is outdated or sent twice does no harm.
  wire::HandOverGrains request;
  // Why they move, or why not; for people.
  std::string reason = {};
};

// A step of a Plan that deactivates all grains of one kind on this node. It has no target member,
// because the next message to each grain causes a new placement.
struct Deactivation {
  std::string kind;
  std::uint64_t count = 0;
  std::string reason = {};
  bool is_durable = true;
};

// A list of steps that change where actors and grains run, as in a drain or a rebalance. It says
// which of them to start, to deactivate and to move. The function plan() computes it. Plain value.
struct Plan {
  // -- The steps, in the order in which they are taken.
  std::vector<PlannedMove> starts = {};
  std::vector<Deactivation> deactivations = {};
  std::vector<PlannedMove> moves = {};
  std::vector<GrainTransfer> transfers = {};

  // Actors that should move or start, but cannot.
  std::vector<PlannedMove> blocked = {};
  // Actors that are not meant to move, such as those that are not relocatable.
  std::vector<PlannedMove> staying = {};
  // What an even spread would need, but the options of the kind forbid.
  std::vector<GrainTransfer> staying_grains = {};
  // Why a Shed that an operator has asked for moves nothing; for people.
  std::vector<std::string> warnings = {};

  // -- Set by forecast_losses().
  LossReport losses = {};
  // The number of those that move with the actors of `moves`.
  std::uint64_t descendants = 0;
};

inline std::uint64_t count_grains(const std::vector<GrainTransfer>& transfers) {
  std::uint64_t count = 0;
  for (const GrainTransfer& transfer : transfers) count += transfer.request.count;
  return count;
}

}  // namespace goakt::cluster
