# The sanitizers replace the same functions of the C library as os/ does, and os/ knows only x86-64.
if(GOAKT_SANITIZE OR NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  return()
endif()

file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
set_source_files_properties(os/heap.cc os/libc.cc os/libc_files.cc PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS "-fvisibility=default;-U_FORTIFY_SOURCE")
goakt_simulation(goaktd)

# Consecutive seeds take the scenarios in turn, so the first test runs each of them once.
goakt_command_test(NAME sim.goaktd SLOW TIMEOUT 900 COMMAND test_sim_goaktd --sweep 30)
goakt_command_test(NAME sim.goaktd.fresh LONG TIMEOUT 3600 COMMAND test_sim_goaktd --sweep 120 --fresh)

# The members of a cluster commit to one server.
set(agreement cluster/lease/server_agreement.cc)
goakt_planted_fault(servers-never-compared ${agreement}
  "(own.is_current || !obstacle().empty())" "false" --restore-drill)
goakt_planted_fault(members-not-compared-again ${agreement}
  "silence_of(now, member.key()) >= kDoubtAfter" "false" --copy-in-url)
goakt_planted_fault(later-timeline-always-wins ${agreement}
  "theirs.epoch == lease_.record.epoch.token" "false" --later-timeline-in-url)
goakt_planted_fault(earlier-timeline-accepted ${agreement}
  "!lease.server.timeline.precedes(latest_timeline_)" "false" --outage-beside-former-primary)
goakt_planted_fault(promotion-forgotten ${agreement}
  "kPromotionStep / 2" "kPromotionStep * 2" --outage-after-promotion-without-timelines)
goakt_planted_fault(copy-forgotten ${agreement} "!shows_copy(item.second)" "true" --restore-drill)
goakt_planted_fault(new-server-used-at-once ${agreement}
  "moved_at_ > lease_.read_at - kComparisonTime" "false" --copy-in-url)

# Datacenters and splits.
goakt_planted_fault(silent-datacenter-forgotten cluster/lease/lease_policy.cc
  "stored_.rows.size() < kMaxKeptRows" "false" --return-with-empty-control-plane)
goakt_planted_fault(paused-datacenter-serves cluster/lease/lease_policy.cc
  "cluster_.role == LeaseSurvey::Role::waiting" "false" --owner-loses-majority)
goakt_planted_fault(arbiter-isolates-itself cluster/members/split_brain_arbitration.cc
  "clock_.now() < end_of_lease()" "false" --broken-link)

goakt_fault_tests(goaktd)

foreach(program test_sim_goaktd test_sim_goaktd_faults)
  goakt_link(${program} adapters server ${CMAKE_DL_LIBS})
  # The first definition of open_postgres() wins, which is that of servers/postgres_client.cc. Constants must
  # have the same addresses in each run.
  target_link_options(${program} PRIVATE LINKER:--allow-multiple-definition -no-pie)
endforeach()
