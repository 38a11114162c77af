# The test runs a short sweep. To run a longer one:
#   build/release/tests/test_sim_failover --sweep 5000 [--moves | --lease]
file(GLOB sources CONFIGURE_DEPENDS *.cc lease/*.cc moves/*.cc)
list(APPEND sources ../map/connections.cc ../map/node.cc ../names/store.cc)
goakt_simulation(failover 14)
goakt_sweep(sim.failover.moves failover 12 --moves)
goakt_sweep(sim.failover.lease failover 100 --lease)
# The two members that see a crash know different incarnations of the node.
goakt_command_test(NAME sim.failover.missed-refutation COMMAND test_sim_failover --seed 9366)
# The target of a failed move puts back the record of its source, which has offered the actor since.
goakt_command_test(NAME sim.failover.late-take-over COMMAND test_sim_failover --seed 711 --moves)

goakt_planted_fault(both-halves-win cluster/members/split_brain_strategy.cc
  "2 * side.members > side.total" "2 * side.members >= side.total")
goakt_planted_fault(lease-for-all cluster/members/split_brain_lease.cc
  "written && written->applied" "written.has_value()")
goakt_planted_fault(loser-never-pauses cluster/members/split_brain_resolver.cc
  "state_ == ResolverState::active && !has_support()" "false")
goakt_planted_fault(support-without-deadline cluster/members/split_brain_resolver.cc
  "end == expiries.end()" "true")
goakt_planted_fault(loser-never-stops cluster/members/split_brain_resolver.cc
  "now_ - state_since_ >= options_.stable_after" "false")
goakt_planted_fault(fenced-too-early cluster/members/split_brain_resolver.cc
  "now_ - voter->answered >= options_.timeout + interval_" "true")
goakt_planted_fault(fenced-without-votes cluster/members/split_brain_resolver.cc
  "voters_.wins(options_.strategy, has_lease_, confirms)" "true")
goakt_planted_fault(crash-taken-for-split cluster/members/split_brain_resolver.cc
  "on_refused(key)" "void()")
goakt_planted_fault(members-not-asked cluster/members/name_admissions.cc
  "message.name_use == NameUse::none" "true")
goakt_planted_fault(singleton-on-youngest cluster/placement/choose_node.cc
  "preferred.front()" "preferred.back()")
goakt_planted_fault(running-singleton-refused cluster/placement/spawn.cc
  "result.error().is(ErrorCode::actor_already_exists)" "false")
goakt_planted_fault(role-ignored cluster/placement/host.cc
  "has_role(roles, role)" "true")
goakt_planted_fault(coordinator-never-changes cluster/placement/relocator.cc
  "!has_stalled" "true")
goakt_planted_fault(failed-move-removes-record cluster/names/claims_repair.cc
  "!fallback.empty()" "false" --moves)
goakt_planted_fault(singleton-not-admitted cluster/names/claims.cc
  "ActorRecord::is_of_singleton(claim.value)" "false" --moves)
goakt_planted_fault(missing-record-ends-search cluster/names/actor_locator.cc
  "is_missing && was_denied" "is_missing" --moves)
goakt_planted_fault(confirmation-never-expires cluster/names/actor_locator.cc
  "environment_->clock.now() < last_.valid_until" "last_.valid_until != TimePoint::min()" --moves)
goakt_planted_fault(lost-connection-ignored cluster/names/actor_locator.cc
  "environment_->lost_connections(last_.actor) == last_.lost_connections" "true" --moves)

goakt_fault_tests(failover)
