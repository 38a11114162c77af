# The tests run short sweeps. To run a longer one:
#   build/release/tests/test_sim_map --sweep 5000
file(GLOB sources CONFIGURE_DEPENDS *.cc)
goakt_simulation(map 100)
# A member becomes the coordinator for the second time, and computes the table of its first time.
goakt_command_test(NAME sim.map.coordinator-again COMMAND test_sim_map --seed 107292632)

goakt_planted_fault(backups-not-written cluster/dmap/internal/key_service.cc
  "core_.is_self(backup)" "true")
goakt_planted_fault(former-owners-ignored cluster/dmap/internal/collector.cc
  "informed_.contains(owner.id)" "true")
goakt_planted_fault(complete-too-early cluster/dmap/internal/core.cc
  "had_all || !has_others(next.backups)" "true")
goakt_planted_fault(version-ignored cluster/dmap/internal/key_command.cc
  "(current != nullptr ? current->timestamp : 0) == command.version" "true")
goakt_planted_fault(version-goes-back cluster/dmap/internal/key_command.cc
  "std::max(now, current->timestamp + 1)" "now")
goakt_planted_fault(leftovers-forgotten cluster/dmap/table_plan.cc
  "contains(holders, member)" "true")

# These need the orders of events in races.cc.
goakt_planted_fault(missing-copies-ignored cluster/dmap/internal/collector.cc
  "!has_failed || core_.partitions[index].is_complete" "true")
goakt_planted_fault(changed-entry-removed cluster/dmap/internal/balancer.cc
  "stored->timestamp != sent->timestamp" "false")
goakt_planted_fault(own-entries-removed cluster/dmap/internal/balancer.cc
  "core_.owns(transfer.partition)" "false")
goakt_planted_fault(removals-not-repeated cluster/dmap/internal/balancer.cc
  "static_cast<std::size_t>(length->integer) <= count_entries(own)" "true")
goakt_planted_fault(earlier-table-accepted cluster/dmap/member.cc
  "update != updates_" "false")

goakt_planted_fault(backup-not-promoted cluster/dmap/internal/core.cc
  "std::move(backup)" "Fragment()")
goakt_planted_fault(differences-ignored cluster/dmap/internal/member_commands.cc
  "arguments[6] == std::to_string(own.checksum())" "!arguments[6].empty()")

goakt_fault_tests(map)
