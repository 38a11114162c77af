# The test runs a short sweep. To run a longer one:
#   build/release/tests/test_sim_data --sweep 5000
file(GLOB sources CONFIGURE_DEPENDS *.cc)
goakt_simulation(data 30)
goakt_command_test(NAME sim.data.long LONG TIMEOUT 1800 COMMAND test_sim_data --sweep 5000 --jobs 2)

set(replicator cluster/crdt/core/replicator.cc)
goakt_planted_fault(go-delta-taken-as-whole ${replicator}
  "!delta.is_whole() && delta.data().has_or_set()" "false")
goakt_planted_fault(hashes-ignored ${replicator}
  "theirs.state_hash() == content.value->hash()" "false")
goakt_planted_fault(any-reply-confirms cluster/crdt/core/exchanges.cc
  "!theirs->merge(sent)" "true")
goakt_planted_fault(tombstones-timed-by-wall-clock cluster/crdt/core/messages.cc
  "tombstone.has_age_nanos()" "false")

goakt_fault_tests(data)
