#pragma once

#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/operations.h"
#include "goakt/node/roll/machine.h"
#include "goakt/node/roll/readiness_gate.h"
#include "goakt/server/admin/rest.h"

#include <memory>
#include <string>
#include <vector>

namespace goakt::node {
class Node;
}

namespace goakt::admin {

// The cluster as a roll observes and changes it, on behalf of the caller of one request. All
// functions block. The node must have joined a cluster.
struct RolledCluster {
  const Request& request;
  const Router& here;
  const operations::LocalNode& node;
  operations::Operations& operations;

  // Gathers what the roll needs in that state.
  [[nodiscard]] OrProblem<roll::Observation> observe(roll::RollState state) const;
  // Ends the drain of a member. Returns why that has failed, or an empty text.
  std::string release(const std::string& name) const;
  // Moves a share of each kind to the member, as far as that loses nothing and breaks no rule.
  void give_share(const std::string& name, const std::vector<roll::SeenMember>& members) const;
};

// Returns null unless the node is a pod of Kubernetes, and belongs to a cluster. The arguments must
// outlive the result, and `here` must have all its routes.
std::unique_ptr<roll::ReadinessGate> make_readiness_gate(const Router& here, node::Node& whole);

}  // namespace goakt::admin
