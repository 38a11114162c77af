# The test runs a short sweep. To run a longer one:
#   build/release/tests/test_sim_failover --sweep 5000 --lease
file(GLOB sources CONFIGURE_DEPENDS *.cc lease/*.cc)
goakt_simulation(failover)
goakt_sweep(sim.failover.lease failover 100 --lease)

goakt_planted_fault(store-taken-at-once cluster/lease/lease_policy.cc
  "std::ranges::all_of(record.members, has_expired)" "true" --lease)
goakt_planted_fault(lease-never-expires cluster/lease/lease_policy.cc
  "renewals_.silence_of(process) < silence" "true" --lease)
goakt_planted_fault(renewal-overtaken cluster/lease/lease_policy.cc
  "change.unrenewed.push_back(renewals_.counter_of(process))" "void()" --lease)
goakt_planted_fault(no-grace-period cluster/lease/lease_policy.cc
  "renewals_.restart(times().lease)" "void()" --lease)
goakt_planted_fault(stranger-enters cluster/lease/lease_policy.cc
  "cluster_.companions.contains(member.process)" "true" --lease)
goakt_planted_fault(datacenter-ignored cluster/lease/lease_policy.cc
  "node_.datacenter != record_.datacenter" "false" --lease)
goakt_planted_fault(stop-keeps-lease cluster/lease/lease_policy.cc
  "unlist(change.record, self_)" "void()" --lease)
goakt_planted_fault(predecessor-kept cluster/lease/lease_policy.cc
  "unlist(change.record, predecessor_)" "void()" --lease)
goakt_planted_fault(member-expires cluster/lease/lease_policy.cc
  "process == self_ || cluster_.members.contains(process)" "process == self_" --lease)
goakt_planted_fault(ended-member-kept cluster/lease/lease_policy.cc
  "cluster_.ended.contains(process)" "false" --lease)
goakt_planted_fault(undone-winner-kept cluster/lease/lease_policy.cc
  "remove_absent(change)" "void()" --lease)
goakt_planted_fault(rival-kept cluster/lease/lease_policy.cc
  "now_ - strangers_.at(process) >= patience" "false" --lease)
goakt_planted_fault(loser-renews cluster/lease/lease_policy.cc
  "cluster_.role != LeaseSurvey::Role::retired" "true" --lease)
goakt_planted_fault(rewind-accepted cluster/lease/lease_policy.cc
  "can_follow(view.record.epoch, record_.epoch)" "true" --lease)
goakt_planted_fault(new-server-trusted cluster/lease/lease_policy.cc
  "new_server_at_ = now" "new_server_at_" --lease)
goakt_planted_fault(two-arbiters cluster/lease/lease_policy.cc
  "arbiter == self_ && now_ >= facts_.arbiter_until" "now_ >= facts_.arbiter_until" --lease)
goakt_planted_fault(mandate-never-ends cluster/lease/lease_policy.cc
  "own_times_.mandate()" "100 * own_times_.lease" --lease)
goakt_planted_fault(arbiter-never-resigns cluster/lease/lease_policy.cc
  "facts_.arbiter_until <= now_ - times().last_vote()" "false" --lease)
goakt_planted_fault(lost-arbiter-kept cluster/lease/lease_policy.cc
  "rely_on_expiry(change, arbiter, times().succession())" "false" --lease)
goakt_planted_fault(no-head-start-after-outage cluster/lease/lease_policy.cc
  "std::max(smaller_side_from_, now_ + delay)" "smaller_side_from_" --lease)
goakt_planted_fault(renewed-too-often cluster/lease/store_lease.cc
  "LeaseTimes::of(options_.timeout).interval()" "options_.timeout / 8" --lease)
goakt_planted_fault(no-head-start cluster/members/split_brain_arbitration.cc
  "voters_.wins({}, false, is_punctual)" "true" --lease)
goakt_planted_fault(deposed-cluster-accepted cluster/members/split_brain_arbitration.cc
  "store_.deposed.contains(stranger.key)" "false" --lease)
goakt_planted_fault(successor-ignored cluster/members/split_brain_arbitration.cc
  "give_way()" "void()" --lease)
goakt_planted_fault(arbiter-not-asked cluster/members/split_brain_resolver.cc
  "ask_arbiter()" "void()" --lease)
goakt_planted_fault(arbiter-waits-for-gossip cluster/members/split_brain_resolver.cc
  "declare_lost_members()" "void()" --lease)
goakt_planted_fault(founded-without-store cluster/members/split_brain_resolver.cc
  "may_found_cluster()" "true" --lease)
goakt_planted_fault(fenced-before-removal cluster/members/split_brain_resolver.cc
  "is_unlisted(absent.key)" "true" --lease)
goakt_planted_fault(removed-node-continues cluster/members/split_brain_resolver.cc
  "has_actors(state_) && is_excluded()" "false" --lease)
goakt_planted_fault(down-without-database cluster/members/split_brain_resolver.cc
  "awaits_arbiter()" "false" --lease)
goakt_planted_fault(arbiter-stays-paused cluster/members/split_brain_resolver.cc
  "is_with_arbiter()" "false" --lease)
goakt_planted_fault(old-response-counts cluster/members/split_brain_resolver.cc
  "message.request_sent < voter.known_since" "false" --lease)

goakt_fault_tests(failover)

# Unit tests find these.
goakt_planted_fault(failed-move-removes-record cluster/names/claims_repair.cc
  "!fallback.empty()" "false")
goakt_planted_fault(missing-record-ends-search cluster/names/actor_locator.cc
  "is_missing && was_denied" "is_missing")
goakt_planted_fault(confirmation-never-expires cluster/names/actor_locator.cc
  "environment_->clock.now() < last_.valid_until" "last_.valid_until != TimePoint::min()")
goakt_planted_fault(lost-connection-ignored cluster/names/actor_locator.cc
  "environment_->lost_connections(last_.actor) == last_.lost_connections" "true")
