# The test runs a short sweep. To run a longer one:
#   build/release/tests/test_sim_values --sweep 5000
file(GLOB sources CONFIGURE_DEPENDS *.cc)
goakt_simulation(values 100)
goakt_command_test(NAME sim.values.long LONG COMMAND test_sim_values --sweep 5000)

set(state cluster/crdt/values/internal/state.cc)
goakt_planted_fault(unseen-dots-removed ${state}
  "dot.number <= their_clock.of(writer)" "true")
goakt_planted_fault(removed-dots-return ${state}
  "dot.number > clock_.of(writer)" "true")
goakt_planted_fault(own-type-kept ${state}
  "mine.type() > theirs.type()" "true")
goakt_planted_fault(delta-skips-dots ${state}
  "number != clock_.of(writer) + 1" "number <= clock_.of(writer)")
goakt_planted_fault(concurrent-values-not-sent cluster/crdt/values/encoding.cc
  "dot.value != merged" "false")

goakt_fault_tests(values)
