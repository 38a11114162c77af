#include "goakt/node/operations/own_state.h"

#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/placement/io/current_rules.h"
#include "goakt/cluster/placement/io/placement_service.h"

#include <string>

namespace goakt::operations {

using cluster::NodeState;

// A node starts cordoned only because of a rule.
OwnState::OwnState(const Dependencies& deps)
    : deps_(deps), has_cordon_rule_(get() == NodeState::cordoned) {}

std::string OwnState::name() const {
  return deps_.view.name_of(deps_.view.self_id());
}

NodeState OwnState::get() const {
  return deps_.placement.states()->own().state;
}

void OwnState::set(NodeState state, const Cause& cause) {
  if (get() == state) return;
  const WallTime now = deps_.clock.wall();
  deps_.placement.states()->change_own([&](cluster::MemberStatus& status) {
    if (status.state == NodeState::active || !cause.reason.empty()) {
      status.reason = cause.reason;
      status.by = cause.by;
      status.since = now.time_since_epoch().count();
    }
    status.state = state;
  });
  report(state, cause);
}

void OwnState::report(NodeState state, const Cause& cause) const {
  const std::string word(to_string(state));
  deps_.on_state(word);
  deps_.log.info("node state changed",
                 {{"state", word}, {"by", cause.by}, {"reason", cause.reason}});
}

coro::Task<> OwnState::enter(NodeState state, const Cause& cause) {
  set(state, cause);
  co_await deps_.placement.announce();
}

void OwnState::adopt_rules() {
  const auto rules = deps_.rules.cached();
  const cluster::Cordon* const rule = deps_.rules.own().find(rules->cordons);
  has_cordon_rule_ = rule != nullptr;
  const NodeState before = get();
  const WallTime now = deps_.clock.wall();
  deps_.placement.states()->change_own(
      [&](cluster::MemberStatus& status) { deps_.rules.own().adopt(*rules, status, now); });
  if (rule != nullptr && before == NodeState::active)
    report(NodeState::cordoned, {rule->by, rule->reason});
}

}  // namespace goakt::operations
