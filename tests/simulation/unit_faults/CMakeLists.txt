# Faults that no scenario of ../goaktd finds. Each test passes if the fault lets a unit test of its protocol core fail.

# The next exchange removes the winner anyway, so its ticket is valid for a millisecond at most.
goakt_planted_fault(undone-winner-kept cluster/lease/lease_policy.cc
  "remove_absent(change)" "void()")
# It takes a response that the network has held for the whole of a split.
goakt_planted_fault(old-response-counts cluster/members/split_brain/failure_detector.cc
  "message.request_sent < voter.known_since" "false")
# It takes a third datacenter, which reads from a former primary that lists no member.
goakt_planted_fault(promoted-at-once cluster/lease/lease_policy.cc
  "first_response_at_ > now_ - times().lease" "false")
# It takes a former owner that goes on changing the lease on its own primary. The marks already keep the promoted datacenter off that server.
goakt_planted_fault(promotion-without-step cluster/lease/lease_policy.cc
  "std::max(record_.epoch.number, claim.epoch) + kPromotionStep" "record_.epoch.number + 1")
# The nodes also avoid a superseded server if their URL has another one.
goakt_planted_fault(tombstone-ignored cluster/lease/lease_policy.cc
  "!node_.datacenter.empty() && record_.is_tombstone()" "false")
# Each takes a member of a large cluster that loses only the database.
goakt_planted_fault(sample-hides-silent-member cluster/lease/lease_policy.cc
  "std::ranges::all_of(stored_.rows, is_well)" "true")
goakt_planted_fault(sample-never-rotates cluster/lease/table_sample.cc "turn % (size - 2)" "std::size_t{0}")

# Each takes a failure at one particular step of a move.
set(locator cluster/names/actor_locator.cc)
goakt_planted_fault(failed-move-removes-record cluster/names/claims_repair.cc "!fallback.empty()" "false")
goakt_planted_fault(missing-record-ends-search ${locator} "is_missing && was_denied" "is_missing")
goakt_planted_fault(confirmation-never-expires ${locator}
  "environment_->clock.now() < last_.valid_until" "last_.valid_until != TimePoint::min()")
goakt_planted_fault(lost-connection-ignored ${locator}
  "environment_->lost_connections(last_.actor) == last_.lost_connections" "true")

set(tests ${PROJECT_SOURCE_DIR}/tests/unit/cluster/core)
goakt_test_program(NAME test_unit_faults OWN_MAIN LINK faulty_components testkit
  SOURCES main.cc ${tests}/memory_store.cc ${tests}/store_lease_test.cc ${tests}/store_transfer_test.cc
          ${tests}/actor_locator_test.cc ${tests}/registry_test.cc)
set_target_properties(test_unit_faults PROPERTIES EXCLUDE_FROM_ALL ON)
set_source_files_properties(main.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)
add_dependencies(planted_faults test_unit_faults)
foreach(fault IN LISTS faults)
  goakt_command_test(NAME sim.unit.fault.${fault} LONG COMMAND test_unit_faults ${fault})
endforeach()
