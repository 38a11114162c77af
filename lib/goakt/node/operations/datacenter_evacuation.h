#pragma once

#include "goakt/base/export.h"
#include "goakt/base/problem/problem_details.h"
#include "goakt/cluster/datacenter/controlplane/record.h"
#include "goakt/cluster/placement/plan.h"
#include "goakt/node/operations/operations.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

// Moves the work of this node's datacenter to another one
// (docs/internals/membership.md#standby-datacenters). Each step follows from the current state, so
// an evacuation that was interrupted is completed by another one, on any member.
namespace goakt::operations {

class LocalNode;

struct EvacuationPlan {
  controlplane::Record successor;
  // The id of the store that the successor will serve. It is empty if there is no store, or if a
  // third datacenter owns it.
  std::string store = {};
  // This datacenter still owns that store.
  bool hands_over = false;
  // The active grains of all members. They are deactivated, and calls activate them there.
  std::uint64_t grains = 0;
  // Its losses include `lost_grains`.
  cluster::Plan actors = {};
  // Those of the grains that are not durable.
  cluster::LossReport lost_grains = {};
  std::vector<std::string> warnings = {};
  // For the moves. The caller checks the losses of the plan.
  cluster::AcceptedLosses accepted = cluster::AcceptedLosses::minor;
};

// Asks the members of both datacenters, and changes nothing. Refuses a successor that could not do
// the work of this datacenter. Requires datacenters and a registry. Blocks for a few seconds.
[[nodiscard]] GOAKT_INTERNAL_API OrProblem<EvacuationPlan> plan_datacenter_evacuation(
    const LocalNode& node, std::string_view successor);

// The work of the operation dc.evacuate. After a failure or a cancellation, the steps that it has
// taken remain in effect.
[[nodiscard]] GOAKT_INTERNAL_API Status evacuate_datacenter(Operation& operation,
                                                            const LocalNode& node,
                                                            const EvacuationPlan& plan,
                                                            const std::string& reason);

}  // namespace goakt::operations
