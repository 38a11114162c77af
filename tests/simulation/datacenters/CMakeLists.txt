# The test runs a short sweep. To run a longer one:
#   build/release/tests/test_sim_datacenters --sweep 5000
file(GLOB sources CONFIGURE_DEPENDS *.cc)
goakt_simulation(datacenters 100)

set(controller cluster/datacenter/core/controller.cc)
set(view cluster/datacenter/core/view.cc)
goakt_planted_fault(followers-write ${controller}
  "!members_.is_leader || members_.endpoints.empty()" "members_.endpoints.empty()")
goakt_planted_fault(every-leader-deregisters ${controller}
  "members_.endpoints.size() > 1" "false")
goakt_planted_fault(foreign-record-overwritten ${controller}
  "own.record.endpoints.front() != trusted_writer_" "false")
goakt_planted_fault(taken-over-too-early ${controller}
  "options_.heartbeat * 5 / 2" "options_.heartbeat")
goakt_planted_fault(drain-overwritten ${controller}
  "is_drained() ? State::draining : State::active" "State::active")
goakt_planted_fault(endpoints-not-updated ${controller}
  "!describes_cluster(own->record)" "false")
goakt_planted_fault(never-stale ${controller}
  "clock_.now() - *refreshed > options_.max_staleness" "false")
goakt_planted_fault(late-event-applied ${view}
  "event.record.version <= known->second.record.version" "false")
goakt_planted_fault(late-refresh-applied ${view}
  "entry.record.version > record.version" "false")
goakt_planted_fault(refresh-only-adds ${view}
  "listed.contains(id)" "true")
goakt_planted_fault(clocks-compared ${view}
  "refresh_began_ - entry.changed_at >= ttl_" "true")
goakt_planted_fault(lease-ignored ${view}
  "entry.record.lease_expiry <= clock_.wall()" "false")

goakt_fault_tests(datacenters)
