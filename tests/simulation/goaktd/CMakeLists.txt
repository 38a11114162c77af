# The sanitizers replace the same functions of the C library as os/ does, and os/ knows only x86-64.
if(GOAKT_SANITIZE OR NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  return()
endif()

file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
set_source_files_properties(os/heap.cc os/libc.cc os/libc_files.cc PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS "-fvisibility=default;-U_FORTIFY_SOURCE")
goakt_simulation(goaktd)

# Consecutive seeds take the scenarios in turn, so the first test runs each of them once.
goakt_command_test(NAME sim.goaktd SLOW TIMEOUT 900 COMMAND test_sim_goaktd --sweep 37)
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

# Splits and failovers of spawned actors.
goakt_planted_fault(both-halves-win cluster/members/split_brain_strategy.cc
  "2 * side.members > side.total" "2 * side.members >= side.total" --even-split)
goakt_planted_fault(loser-never-pauses cluster/members/split_brain_resolver.cc
  "state_ == ResolverState::active && !has_support()" "false" --even-split)
goakt_planted_fault(loser-never-stops cluster/members/split_brain_resolver.cc
  "now_ - state_since_ >= options_.stable_after" "false" --even-split)
goakt_planted_fault(fenced-too-early cluster/members/split_brain_resolver.cc
  "now_ - voter->answered >= options_.timeout + interval_" "true" --split-with-lease-in-etcd)
goakt_planted_fault(fenced-without-votes cluster/members/split_brain_resolver.cc
  "voters_.wins(options_.strategy, has_lease_, confirms)" "true" --even-split)
goakt_planted_fault(lease-for-all cluster/members/split_brain_lease.cc
  "written && written->applied" "written.has_value()" --split-with-lease-in-etcd)
goakt_planted_fault(support-without-deadline cluster/members/split_brain_resolver.cc
  "end == expiries.end()" "true" --frozen-node)
goakt_planted_fault(crash-taken-for-split cluster/members/split_brain_resolver.cc
  "on_refused(key)" "void()" --crashes)
goakt_planted_fault(coordinator-never-changes cluster/placement/relocator.cc
  "!has_stalled" "true" --coordinator-cut-off)

# Singletons and roles.
goakt_planted_fault(members-not-asked cluster/members/name_admissions.cc
  "message.name_use == NameUse::none" "true" --singletons-without-records)
goakt_planted_fault(singleton-not-admitted cluster/names/claims.cc
  "ActorRecord::is_of_singleton(claim.value)" "false" --singletons-without-records)
goakt_planted_fault(singleton-on-youngest cluster/placement/choose_node.cc
  "preferred.front()" "preferred.back()" --crashes)
goakt_planted_fault(running-singleton-refused cluster/placement/spawn.cc
  "result.error().is(ErrorCode::actor_already_exists)" "false" --crashes)
goakt_planted_fault(role-ignored cluster/placement/host.cc
  "has_role(roles, role)" "true" --crashes)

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
