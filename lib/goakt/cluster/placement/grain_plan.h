#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/export.h"
#include "goakt/cluster/placement/host.h"
#include "goakt/cluster/placement/placement_rules.h"
#include "goakt/remote/wire/member_requests.h"

#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>
#include <vector>

// Decides how many active grains change their member (docs/design/040-spreading-grains.md). A plan
// has numbers and no names: the member that has the grains chooses which of them leave.

namespace goakt::cluster {

// Grains of one kind that go from one member to another. Plain value.
struct GrainTransfer {
  MemberStatus from;
  // Its `keep` is the source's share, so a request that is outdated or sent twice does no harm.
  wire::HandOverGrains request;
  // Why they move, or why not; for people.
  std::string reason = {};
};

struct GOAKT_INTERNAL_API GrainPlan {
  std::vector<GrainTransfer> moves = {};
  // What an even spread would need, but the options of the kind forbid.
  std::vector<GrainTransfer> staying = {};

  // Returns the number of grains in `moves`.
  std::uint64_t total() const;
};

// Returns why these grains move only if an operator names each of them, or null.
GOAKT_INTERNAL_API const char* why_grains_stay(const wire::GrainLoad& load, bool is_kind_named);

// Plans the moves after which each member has its share of each kind, according to its weight. A
// kind is left as it is if its loads are within the tolerance, and all are if fewer than
// `min_moves` grains would move and none runs against a preference. Members that are out of service
// or impaired take no part, and no grain moves to an older version. Of `options`, it reads the
// kind, the tolerance and max_moves. Pure.
GOAKT_INTERNAL_API GrainPlan plan_grains(const std::vector<Host>& hosts,
                                         const PlacementRules& rules,
                                         const RebalanceOptions& options,
                                         std::uint64_t min_moves = 1);

// Returns true for a member that is working and active, and has reported its status.
GOAKT_INTERNAL_API bool shares_grains(const Member& member);

// Asks the members that share grains for their Host::grain_loads, and returns those that respond in
// time. Does not fail.
GOAKT_INTERNAL_API coro::Task<Result<std::vector<Host>>> query_grain_loads(wire::RpcClient& peers,
                                                                           ClusterView view);

// How transfer_grains() divides its work.
struct GrainBatches {
  std::uint64_t size = 1;
  // A batch takes at least this time for each of its grains.
  Duration time_per_grain{};
  // The transfer ends when this many batches in a row have found no idle grain.
  int attempts = 1;
  // Gets the size of each batch before it begins. An error ends the transfer.
  std::function<coro::Task<Status>(std::uint64_t count)> may_move;
  // Gets the number of grains that each batch has moved.
  std::function<void(std::uint64_t count)> on_moved;
  std::stop_token stop = {};
};

// Asks the source to hand the grains over, one batch at a time. It also succeeds if busy grains
// remain. Errors: those of remoting and of `may_move`; request_canceled after a stop.
GOAKT_INTERNAL_API coro::Task<Status> transfer_grains(wire::RpcClient& peers,
                                                      const GrainTransfer& transfer,
                                                      const GrainBatches& batches);

}  // namespace goakt::cluster
