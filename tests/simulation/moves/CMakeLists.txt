# The tests run short sweeps. To run a longer one:
#   build/release/tests/test_sim_moves --sweep 5000
file(GLOB sources CONFIGURE_DEPENDS *.cc)
list(APPEND sources ../names/store.cc)
goakt_simulation(moves 60)

goakt_planted_fault(record-not-given-back cluster/names/claims.cc
  "claim.release == Reason::start_failed" "false")
goakt_planted_fault(resumed-without-the-name cluster/placement/mover.cc
  "taken.has_value()" "true")
goakt_planted_fault(failed-start-ignored cluster/placement/mover.cc
  "has_started.value_or(false)" "true")
goakt_planted_fault(settling-given-up cluster/placement/mover.cc
  "taken.error().is(ErrorCode::system_shutting_down)" "true")
goakt_planted_fault(record-trusted cluster/names/actor_locator.cc
  "actor == last_confirmed() && is_confirmed()" "true")
goakt_planted_fault(confirmation-never-expires cluster/names/actor_locator.cc
  "environment_->clock.now() < last_.valid_until" "last_.valid_until != TimePoint::min()")
goakt_planted_fault(lost-connection-ignored cluster/names/actor_locator.cc
  "environment_->lost_connections(last_.actor) == last_.lost_connections" "true")

goakt_fault_tests(moves)
