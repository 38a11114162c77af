# The tests run short sweeps. To run a longer one:
#   build/release/tests/test_sim_names --sweep 5000
file(GLOB sources CONFIGURE_DEPENDS *.cc)
list(APPEND sources ../../unit/cluster_core/memory_store.cc)
goakt_simulation(names LINK gossip cluster/core base SWEEP 100)
goakt_command_test(NAME sim.names.today LONG COMMAND test_sim_names --today --sweep 100)
goakt_sweep(sim.names.relocation names 60 --relocation)

# A late release reaches a store that has lost its data and has used the same version again.
foreach(seed 2700 4780)
  goakt_command_test(NAME sim.names.reused-version-${seed} COMMAND test_sim_names --relocation --seed ${seed})
endforeach()

goakt_planted_fault(never-suspended cluster/core/node_lease.cc 1
  "now >= held_until_" "false")
goakt_planted_fault(lease-begins-with-response cluster/core/node_lease.cc 231
  "since + options_.ttl * 4 / 5" "clock_.now() + options_.ttl * 4 / 5")
goakt_planted_fault(suspended-too-late cluster/core/node_lease.cc 1
  "options_.ttl * 4 / 5" "options_.ttl * 2")
goakt_planted_fault(session-comes-back cluster/core/node_lease.cc 1
  "++session_.number" "session_.number += 0")
goakt_planted_fault(live-owner-replaced cluster/core/registry.cc 1
  "*owner" "std::optional<StoreEntry>()")
goakt_planted_fault(names-not-transferred cluster/core/registry_recovery.cc 1
  "state.phase != Phase::held" "true")
goakt_planted_fault(resumed-too-early cluster/core/registry_recovery.cc 1
  "unconfirmed_ != 0" "false")
goakt_planted_fault(late-claims-kept cluster/core/registry.cc 1
  "++search->second.reads == kSearches" "true")
goakt_planted_fault(removal-ignored cluster/core/registry_lookups.cc 1
  "found->version < change.entry.version" "false")
goakt_planted_fault(removal-during-lookup-ignored cluster/core/registry_lookups.cc 1335
  "lookup.mapped().changed > found->version" "false")
goakt_planted_fault(cached-for-ever cluster/core/registry_lookups.cc 1
  "clock_.now() - read_at < kMaxCacheAge" "true")
goakt_planted_fault(new-store-opened-too-early cluster/core/registry_recovery.cc 1
  "clock_.now() - *new_since_ >= options_.ttl" "true")
goakt_planted_fault(resumed-in-new-store cluster/core/registry_recovery.cc 642
  "new_since_ && clock_.now() < safe_until_" "new_since_.has_value()")
goakt_planted_fault(missing-in-new-store cluster/core/registry_lookups.cc 1
  "lookup.session != *session" "false")
goakt_planted_fault(actors-not-relocated cluster/core/relocation.cc 1
  "sessions.contains(owner)" "true" --relocation)

goakt_fault_tests(names LINK faulty_cluster)
