#pragma once

#include "goakt/actor/message/state_in_move.h"
#include "goakt/base/problem/problem.h"
#include "goakt/cluster/members/member_status.h"
#include "goakt/cluster/placement/loss_report.h"
#include "goakt/remote/wire/member_requests.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// Why a Plan leaves an actor where it is. Programs decide by this, never by PlannedMove::reason.
enum class StayReason : std::uint8_t {
  // It moves or starts.
  none,
  // No other member is in service and responds. This may pass without an operator.
  no_target,
  // The members that respond cannot run it, or a placement rule forbids the move.
  no_suitable_target,
  not_relocatable,
  // It is a singleton in a mixed cluster, and moves when its node leaves.
  moves_at_leave,
  // It is a singleton, and the target is another datacenter.
  bound_to_cluster,
  // The other datacenter has an actor with its name.
  name_taken,
  // A rebalance spares it, for example because it is young or busy.
  exempt,
  // An earlier plan has named it, but the latest one does not.
  no_longer_needed,
};

// Returns the `reasonCode` of the admin API. Scripts depend on these words.
constexpr std::string_view to_string(StayReason reason) {
  constexpr std::string_view kWords[] = {"",
                                         "no-target",
                                         "no-suitable-target",
                                         "not-relocatable",
                                         "moves-at-leave",
                                         "bound-to-cluster",
                                         "name-taken",
                                         "exempt",
                                         "no-longer-needed"};
  return kWords[static_cast<std::uint8_t>(reason)];
}

// What a change may lose.
enum class AcceptedLosses : std::uint8_t {
  // The operator has said --require-lossless.
  none,
  // All except those of Plan::needing_consent.
  minor,
  // The operator has said --accept-losses, or the process ends.
  all,
};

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
  // The problem of a request that depends on the move, if it does not move.
  Problem problem = Problem::wrong_state;
  StayReason stay = StayReason::none;
  // The target was chosen despite its cordon. One that is cordoned later refuses the move.
  bool overrides_cordon = false;
  // The losses of a grain, whose MoveResult does not name them.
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
  StateInMove state = StateInMove::saved;
};

// A step of a Plan that deactivates all grains of one kind on this node. It has no target member,
// because the next message to each grain causes a new placement.
struct Deactivation {
  std::string kind;
  std::uint64_t count = 0;
  std::string reason = {};
  StateInMove state = StateInMove::saved;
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
  // Those of them that need the consent of an operator.
  LossReport needing_consent = {};
  // The number of those that move with the actors of `moves`.
  std::uint64_t descendants = 0;
};

inline std::uint64_t count_grains(const std::vector<GrainTransfer>& transfers) {
  std::uint64_t count = 0;
  for (const GrainTransfer& transfer : transfers) count += transfer.request.count;
  return count;
}

}  // namespace goakt::cluster
