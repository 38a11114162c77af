#include "goakt/node/operations/cordons.h"

#include "goakt/cluster/placement/io/current_rules.h"
#include "goakt/cluster/placement/io/placement_service.h"

namespace goakt::operations {

using cluster::NodeState;

void Cordons::follow_rules() {
  const bool had_rule = state_.has_cordon_rule();
  state_.adopt_rules();
  if (had_rule && !state_.has_cordon_rule() && state_.get() == NodeState::cordoned &&
      drainer_.check_no_drain())
    state_.set(NodeState::active, {});
}

coro::Task<OrProblem<void>> Cordons::set_cordoned(bool is_cordoned, const Cause& cause) {
  if (const auto idle = drainer_.check_no_drain(); !idle) co_return idle;
  const cluster::CurrentRules::Change change = [&](cluster::PlacementRules& rules) {
    if (!is_cordoned) return deps_.rules.own().erase(rules.cordons);
    if (deps_.rules.own().find(rules.cordons) != nullptr) return false;
    rules.cordons[state_.name()] = {cause.reason, cause.by};
    return true;
  };
  const Result<bool> stored = co_await deps_.rules.apply(change);
  // Ending the state after a drain does not need the store.
  if (!stored && (is_cordoned || state_.has_cordon_rule())) co_return problem(stored.error());
  if (!is_cordoned) {
    // A drain may have begun meanwhile.
    if (const auto idle = drainer_.check_no_drain(); !idle) co_return idle;
    state_.set(NodeState::active, cause);
  }
  follow_rules();
  co_await deps_.placement.announce();
  co_return OrProblem<void>();
}

coro::Task<OrProblem<void>> Cordons::end_drain(const Cause& cause) {
  co_await drainer_.end();
  if (const auto idle = drainer_.check_no_drain(); !idle) co_return idle;
  const NodeState after = state_.has_cordon_rule() ? NodeState::cordoned : NodeState::active;
  co_await state_.enter(after, cause);
  co_return OrProblem<void>();
}

OrProblem<void> Cordons::undrain(const Cause& cause) {
  return runner_.block_on(end_drain(cause));
}

OrProblem<void> Cordons::cordon(const Cause& cause) {
  return runner_.block_on(set_cordoned(true, cause));
}

OrProblem<void> Cordons::uncordon(const Cause& cause) {
  return runner_.block_on(set_cordoned(false, cause));
}

}  // namespace goakt::operations
