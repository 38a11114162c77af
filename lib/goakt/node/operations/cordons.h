#pragma once

#include "goakt/base/export.h"
#include "goakt/base/problem/problem_details.h"
#include "goakt/node/operations/dependencies.h"
#include "goakt/node/operations/drainer.h"
#include "goakt/node/operations/operation_runner.h"
#include "goakt/node/operations/own_state.h"

namespace goakt::operations {

// Cordons and uncordons this node. Unlike the state after a drain, a cordon is a placement rule,
// and so survives restarts. Thread-safe, except for follow_rules().
class GOAKT_INTERNAL_API Cordons {
 public:
  // The arguments must outlive it, and the runner must be closed before it is destroyed.
  Cordons(const Dependencies& deps, OperationRunner& runner, OwnState& state, Drainer& drainer)
      : deps_(deps), runner_(runner), state_(state), drainer_(drainer) {}

  // Both block until the other members know the new state, for a second at most, and succeed if
  // there is nothing to change. A drained node counts as cordoned. Errors: those of
  // Drainer::check_idle and CurrentRules::update.
  [[nodiscard]] OrProblem<void> cordon(const Cause& cause);
  [[nodiscard]] OrProblem<void> uncordon(const Cause& cause);
  // Ends a drain, whether it is running or has finished, but keeps a cordon. Errors: those of
  // Drainer::check_idle.
  [[nodiscard]] OrProblem<void> undrain(const Cause& cause);
  // Gives this node the weight and the cordon that the rules have for it. On the strand.
  void follow_rules();

 private:
  coro::Task<OrProblem<void>> set_cordoned(bool is_cordoned, const Cause& cause);
  coro::Task<OrProblem<void>> end_drain(const Cause& cause);

  const Dependencies& deps_;
  OperationRunner& runner_;
  OwnState& state_;
  Drainer& drainer_;
};

}  // namespace goakt::operations
