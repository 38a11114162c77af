#pragma once

#include "goakt/base/async/task.h"
#include "goakt/cluster/members/member_status.h"
#include "goakt/node/operations/dependencies.h"

#include <string>

namespace goakt::operations {

// Records who has cordoned or drained a node, and for what reason.
struct Cause {
  std::string by = {};
  std::string reason = {};
  std::string request_id = {};
};

// The state of this node as the other members see it. Cordons, the Drainer and the NodeShutdown
// take the node through these states:
//
//   active <-> cordoned <-> draining -> drained -> leaving
//
// Use it only on the strand of their OperationRunner, except for name().
class OwnState {
 public:
  // `deps` must outlive it.
  explicit OwnState(const Dependencies& deps);

  std::string name() const;
  cluster::NodeState get() const;

  // Returns true if the rules had a cordon for this node at the last call of adopt_rules().
  bool has_cordon_rule() const { return has_cordon_rule_; }

  void set(cluster::NodeState state, const Cause& cause);
  // Sets the state, and waits until the other members know it, for a second at most.
  coro::Task<> enter(cluster::NodeState state, const Cause& cause);
  // Gives this node the weight and the cordon that the cached rules have for it. Never uncordons
  // it.
  void adopt_rules();

 private:
  void report(cluster::NodeState state, const Cause& cause) const;

  const Dependencies& deps_;
  bool has_cordon_rule_;
};

}  // namespace goakt::operations
