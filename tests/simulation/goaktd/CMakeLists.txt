# The sanitizers replace the same functions of the C library as os/ does, and os/ knows only x86-64.
if(GOAKT_SANITIZE OR NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  return()
endif()

file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
set_source_files_properties(os/heap.cc os/libc.cc os/libc_files.cc PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS "-fvisibility=default;-U_FORTIFY_SOURCE")
goakt_simulation(goaktd)

# The first test runs each scenario once, except for the long ones.
goakt_command_test(NAME sim.goaktd SLOW TIMEOUT 900 COMMAND test_sim_goaktd)
# Only some seeds show whether fading work moves idle grains. With too short a wait, 1, 3 and 4 do.
goakt_command_test(NAME sim.goaktd.indivisible-work SLOW TIMEOUT 900
  COMMAND test_sim_goaktd --even-and-indivisible-work --from 1 --sweep 4)
goakt_command_test(NAME sim.goaktd.fresh LONG TIMEOUT 3600 COMMAND test_sim_goaktd --sweep 120 --fresh)
# The order in which nodes start together decides who hears of the loss, and few seeds have a bad one.
goakt_command_test(NAME sim.goaktd.lost-commit LONG TIMEOUT 3600 COMMAND test_sim_goaktd --failover-loses-commit --sweep 150 --fresh)
foreach(load steady random periodic)
  goakt_command_test(NAME sim.goaktd.${load}-load LONG TIMEOUT 3600 COMMAND test_sim_goaktd --${load}-load --sweep 1 --fresh)
endforeach()

# The members of a cluster commit to one server.
set(agreement cluster/lease/server_agreement.cc)
goakt_planted_fault(servers-never-compared ${agreement}
  "(own.is_current || !obstacle().empty())" "false" --restore-drill)
goakt_planted_fault(members-not-compared-again ${agreement}
  "silence_of(now, member.key()) >= kDoubtAfter" "false" --idle-copy-in-url)
goakt_planted_fault(left-server-abandoned ${agreement}
  "theirs.epoch == lease_.record.epoch.token" "false" --idle-copy-in-url)
goakt_planted_fault(new-server-used-at-once ${agreement}
  "moved_at_ > lease_.read_at - kComparisonTime" "false" --idle-copy-in-url)
goakt_planted_fault(copy-never-gives-way ${agreement}
  "!theirs.is_complete || !lease_.server.is_complete" "false" --drill-meets-production)
goakt_planted_fault(clusters-merge-in-outage ${agreement}
  "own.cluster != theirs.cluster" "false" --cluster-left-behind)
goakt_planted_fault(serving-cluster-overwritten cluster/lease/lease_policy.cc
  "view.identity.is_served" "false" --later-cluster-moves)
goakt_planted_fault(copy-forgotten-with-owner cluster/lease/copy_detector.cc
  "is_copy_ && is_unchanged" "is_copy_ && is_unchanged && does_owner_renew" --idle-standby-on-a-copy)
goakt_planted_fault(outage-taken-for-copy cluster/lease/copy_detector.cc
  "!does_owner_renew" "false" --owner-loses-database)

# A node serves all acknowledged commits, or waits.
set(known durable/storage/marks/known_commits.cc)
goakt_planted_fault(marks-not-kept node/marks_keeper.cc
  "!file" "true" --restart-without-successor)
goakt_planted_fault(commits-not-counted ${known}
  "stored->commits < mark.commits" "false" --failover-loses-commit)
goakt_planted_fault(marks-of-peers-ignored node/lease_keeper.cc
  "known_.merge(peer.report.marks, peer.report.server)" "void()" --both-primaries-commit)
goakt_planted_fault(two-members-suffice ${agreement}
  "listed_on_own_server() < members" "listed_on_own_server() < 2" --failover-loses-commit)
goakt_planted_fault(hosts-not-compared durable/storage/lease/server_rule.cc
  "is_starting ? Rank::uncompared : Rank::preferred" "Rank::preferred" --new-machine-between-primaries)
goakt_planted_fault(copy-taken-for-original ${known}
  "!has_memory_ && examined.served_at.empty()" "!has_memory_" --store-moves)
goakt_planted_fault(new-address-taken-for-copy ${known}
  "!kept.marks.counters.empty()" "false" --new-address-then-new-machine)
goakt_planted_fault(loss-never-forgiven ${known}
  "std::ranges::count(history.forgiven, mark.server) != 0" "false" --failover-loses-commit)
goakt_planted_fault(store-created-unasked node/state_engine.cc
  "settings.get(config::kStateCreate)" "true" --empty-database)
goakt_planted_fault(marks-of-owner-ignored node/datacenter_role.cc
  "deps_.lease->known_commits().merge(theirs)" "void()" --standby-on-a-copy)

# Splits and failovers of spawned actors.
goakt_planted_fault(both-halves-win cluster/members/split_brain/split_brain_strategy.cc
  "2 * side.members > side.total" "2 * side.members >= side.total" --even-split)
goakt_planted_fault(loser-never-pauses cluster/members/split_brain/split_brain_resolver.cc
  "node_.is_active() && !node_.has_support()" "false" --even-split)
goakt_planted_fault(loser-never-stops cluster/members/split_brain/split_brain_resolver.cc
  "node_.now - state_since_ >= options_.stable_after" "false" --even-split)
goakt_planted_fault(fenced-too-early cluster/members/split_brain/resolver_node.cc
  "now - voter->answered >= timeout + interval" "true" --split-with-lease-in-etcd)
goakt_planted_fault(fenced-without-votes cluster/members/split_brain/split_brain_resolver.cc
  "node_.wins(confirms)" "true" --even-split)
goakt_planted_fault(majority-waits-for-gossip cluster/members/split_brain/arbitration.cc
  "suspect.counts()" "false" --repeated-cuts-of-zones)
goakt_planted_fault(lease-for-all cluster/members/split_brain/etcd_arbitration.cc
  "written && written->applied" "written.has_value()" --split-with-lease-in-etcd)
goakt_planted_fault(support-without-deadline cluster/members/split_brain/resolver_node.cc
  "end == expiries.end()" "true" --frozen-node)
goakt_planted_fault(crash-taken-for-split cluster/members/split_brain/failure_detector.cc
  "on_ended(key)" "void()" --crashes-on-one-machine)
goakt_planted_fault(refusal-taken-for-crash cluster/members/io/internal/resolver_link.cc
  "has_ended_here(member)" "true" --rejected-node)
goakt_planted_fault(seeds-not-counted cluster/members/start_majority.cc
  "2 * evidence.reached_seeds <= evidence.seeds" "false" --restart-while-cut-off)
goakt_planted_fault(former-members-not-counted cluster/members/start_majority.cc
  "2 * evidence.present <= evidence.former_size" "false" --restart-while-cut-off)
goakt_planted_fault(clock-ends-session cluster/names/claims.cc
  "options_.is_of_peer(record->owner)" "false" --clock-jumps)
goakt_planted_fault(coordinator-never-changes cluster/placement/io/relocator.cc
  "!has_stalled" "true" --coordinator-cut-off)

# Singletons and roles.
goakt_planted_fault(members-not-asked cluster/members/split_brain/name_admissions.cc
  "message.name_use == NameUse::none" "true" --clock-jumps)
goakt_planted_fault(singleton-not-admitted cluster/names/claims.cc
  "ActorRecord::is_of_singleton(claim.value)" "false" --singletons-without-records)
goakt_planted_fault(singleton-on-youngest cluster/placement/choose_node.cc
  "preferred.front()" "preferred.back()" --crashes)
goakt_planted_fault(running-singleton-refused cluster/placement/spawn.cc
  "result.error().is(ErrorCode::actor_already_exists)" "false" --crashes)
goakt_planted_fault(role-ignored cluster/placement/host.cc
  "has_role(node.roles, role)" "true" --crashes)

# Trees that move.
set(arrival actor/ports/arrived_trees.cc)
goakt_planted_fault(grandchildren-not-saved actor/ports/tree_walk.cc
  "visit_children(cell, path, token)" "void()" --drain-with-failing-target)
goakt_planted_fault(descendants-not-sent cluster/placement/mover.cc
  "std::move(stopped.tree.descendants)" "std::vector<Descendant>()" --source-of-tree-dies)
goakt_planted_fault(snapshot-of-child-ignored ${arrival}
  "names::is_same_type(found->second.kind, child.kind->name)" "false" --rebalance-and-drain)
goakt_planted_fault(grandchildren-not-started ${arrival}
  "start_children(child, tree, path)" "void()" --drain-with-failing-target)
goakt_planted_fault(resumed-without-descendants actor/ports/move.cc
  "continue_here(below)" "end_stopped(below)" --target-of-tree-dies)
goakt_planted_fault(unreadable-snapshot-accepted ${arrival}
  "faults.empty()" "true" --drain-with-failing-target)
goakt_planted_fault(timers-left-behind actor/ports/belongings.cc
  "own_timers_of(cell).pack(cell)" "std::vector<MovingTimer>()" --moves-of-busy-tree)
goakt_planted_fault(children-not-forwarded actor/ports/move.cc
  "!destination_.descendants.contains(path)" "true" --moves-of-busy-tree)
goakt_planted_fault(watch-ends-with-move actor/ports/move.cc
  "unpack_handle(*watcher.system, address)" "unpack_handle(*watcher.system, address.substr(0, 0))" --moves-of-busy-tree)
goakt_planted_fault(evacuated-without-descendants cluster/placement/packed_tree.cc
  "!target.abilities.moves_actors" "true" --evacuation-of-tree)

# Stored actors.
set(stored cluster/stored/stored_actors.cc)
goakt_planted_fault(spawn-acknowledged-early node/operations/lasting_changes.cc
  "store_spawn(node, *address, undo)" "Status()" --stored-with-one-url)
goakt_planted_fault(stop-not-stored cluster/stored/stored_start.cc "writer_->end(name)" "writer_->let_go(name)" --stored-with-majority)
goakt_planted_fault(checkpoint-not-renewed ${stored} "activity == saved_activity" "saved_activity != 0" --stored-late-checkpoints)
goakt_planted_fault(snapshot-used-twice cluster/stored/stored_start.cc
  "children_from_outside(saved.descendants)" "tree_.state.reset(), children_from_outside(saved.descendants)" --stored-with-etcd)
goakt_planted_fault(previous-snapshot-not-stored cluster/stored/stored_start.cc
  "snapshots_in(*arrival)" "snapshots_in(Arrival())" --stored-in-rolls)
goakt_planted_fault(crash-in-roll-unnoticed node/roll/machine.cc
  "found.birthdate > one.birthdate" "false" --stored-in-rolls)
goakt_planted_fault(actors-started-from-copy node/internal/record_journals.cc
  "client.fitness() == storage::Fitness::copy" "client.is_standby()" --stored-in-copy)
goakt_planted_fault(actors-not-adopted node/operations/datacenter_promotion.cc
  "adopt_stored_actors(node, plan.former_owner)" "adopt_stored_actors(node, std::string())" --stored-after-promotion)

# Plans and their execution.
goakt_planted_fault(never-planned-again cluster/placement/io/plan_executor.cc
  "!progress_.retry_at()" "true" --drain-with-failing-target)
goakt_planted_fault(failed-target-chosen-again cluster/placement/choose_node.cc
  "!actor_.failed_targets.contains(host.id)" "true" --drain-with-failing-target)
goakt_planted_fault(singleton-not-drained cluster/placement/choose_node.cc
  "std::ranges::any_of(hosts, &Host::is_in_mixed_cluster)" "true" --drain-with-failing-target)
goakt_planted_fault(foreign-grains-kept cluster/placement/io/reconciler.cc
  "cluster_.router != nullptr" "false" --evacuation-of-tree)

# The balancing of work, and node zones.
set(pacer cluster/placement/shed_pacer.cc)
set(balancer cluster/placement/internal/work_balance.cc)
goakt_planted_fault(shed-during-update ${pacer}
  "status.app_version != *version" "false" --balancing-awaits-update)
goakt_planted_fault(moved-grain-not-held ${pacer} "now + kStay" "now" --periodic-load)
goakt_planted_fault(moves-not-limited ${pacer} "earlier->second.last + kMemory" "now" --periodic-load)
goakt_planted_fault(shed-without-gain ${balancer}
  "level(to) <= from.utilization() - candidate.share() / 2" "true" --even-and-indivisible-work)
goakt_planted_fault(shed-moves-not-booked ${balancer}
  "sign * candidate.time" "std::min(sign, 0.0) * candidate.time" --shifting-hot-spots)
goakt_planted_fault(shed-without-balancing cluster/placement/io/reconciler.cc
  "cluster_.balances_work" "true" --balancing-turned-off)
goakt_planted_fault(yields-without-balancing cluster/placement/io/grain_placer.cc
  "!cluster.balances_work" "false" --balancing-turned-off)
goakt_planted_fault(copies-in-one-zone cluster/dmap/ring.cc
  "zones_[holder] == zones_[candidate]" "false" --loss-of-zone)

# The records.
set(replica cluster/records/replica.cc)
goakt_planted_fault(members-not-told-of-change cluster/records/records.cc
  "&link == &database_ && !rows.empty()" "false" --records-in-outage)
goakt_planted_fault(outdated-change-committed cluster/records/snapshot.cc
  "former != present" "false" --records-in-etcd)
goakt_planted_fault(cordon-needs-database cluster/records/records.cc
  "std::ranges::count(writes, InOutage::refused, &Row::in_outage) != 0" "true" --records-in-outage)
goakt_planted_fault(lost-records-not-written ${replica}
  "present.contains({row.kind, key})" "true" --records-only-in-etcd)
goakt_planted_fault(removal-not-merged cluster/records/row.cc
  "is_left_newer != includes_version(right, left)" "false" --records-without-database)
goakt_planted_fault(datacenters-share-records node/internal/record_journals.cc
  "settings.get(config::kDatacenterName)" "std::string()" --records-of-datacenters)

# The order of tells to a grain that moves.
set(order actor/grains/grain_order.cc)
goakt_planted_fault(former-node-not-flushed ${order} "!former" "true" --tells-to-moving-grains)
goakt_planted_fault(passed-on-tells-held remote/internal/remote_endpoint.cc
  "source != GrainSource::this_node" "false" --tells-to-moving-grains)

# Datacenters and splits.
goakt_planted_fault(silent-datacenter-forgotten cluster/lease/lease_policy.cc
  "stored_.rows.size() < kMaxKeptRows" "false" --return-with-empty-control-plane)
goakt_planted_fault(paused-datacenter-serves cluster/lease/lease_policy.cc
  "cluster_.role <= ClusterReport::Role::waiting" "false" --owner-loses-majority)
goakt_planted_fault(arbiter-isolates-itself cluster/members/split_brain/split_brain_resolver.cc
  "clock_.now() < arbitration_->end_of_lease()" "false" --broken-link)

# Entering and leaving the store lease.
set(policy cluster/lease/lease_policy.cc)
set(database cluster/members/split_brain/database_arbitration.cc)
set(resolver cluster/members/split_brain/split_brain_resolver.cc)
goakt_planted_fault(renewed-too-often cluster/lease/store_lease.cc
  "LeaseTimes::of(options_.timeout).interval()" "options_.timeout / 8" --members-come-and-go)
goakt_planted_fault(member-expires ${policy}
  "process == self_ || cluster_.members.contains(process)" "process == self_" --members-come-and-go)
goakt_planted_fault(ended-member-kept ${policy}
  "cluster_.ended.contains(process)" "false" --rejected-by-majority)
goakt_planted_fault(stop-keeps-lease ${policy}
  "unlist(change.record, self_)" "void()" --members-come-and-go)
goakt_planted_fault(predecessor-kept ${policy}
  "unlist(change.record, predecessor_)" "void()" --members-come-and-go)
goakt_planted_fault(store-taken-at-once ${policy}
  "std::ranges::all_of(record.members, has_expired)" "true" --second-cluster)
goakt_planted_fault(no-grace-period ${policy}
  "renewals_.restart(times().lease)" "void()" --second-cluster)
goakt_planted_fault(renewal-overtaken ${policy}
  "change.unrenewed.push_back(renewals_.counter_of(process))" "void()" --second-cluster)
goakt_planted_fault(lease-never-expires ${policy}
  "renewals_.silence_of(process) < silence" "true" --second-cluster)
goakt_planted_fault(stranger-enters ${policy}
  "cluster_.active_peers.contains(member.process)" "true" --second-cluster)
goakt_planted_fault(removed-node-continues ${resolver}
  "has_actors(node_.state) && arbitration_->is_excluded()" "false" --second-cluster)
goakt_planted_fault(deposed-cluster-accepted ${database}
  "facts_.deposed.contains(other.key)" "false" --second-cluster)
goakt_planted_fault(loser-renews ${policy}
  "cluster_.role != ClusterReport::Role::retired" "true" --lost-session)

# The arbiter of a split.
goakt_planted_fault(no-head-start cluster/members/split_brain/arbitration.cc
  "node_.voters.wins({}, false, is_on_side)" "true" --larger-side-wins)
goakt_planted_fault(other-side-counted cluster/members/split_brain/arbitration.cc
  "v.contact > cut" "true" --split-during-heartbeats)
goakt_planted_fault(two-arbiters ${policy}
  "arbiter == self_ && now_ >= facts_.arbiter_until" "now_ >= facts_.arbiter_until" --larger-side-wins)
goakt_planted_fault(founded-without-store ${database}
  "is_listed() && has_won && std::ranges::all_of(facts_.listed, is_member)" "true" --larger-side-wins)
goakt_planted_fault(arbiter-never-resigns ${policy}
  "facts_.arbiter_until <= now_ - times().last_vote()" "false" --larger-side-wins)
goakt_planted_fault(arbiter-not-asked ${resolver}
  "arbitration_->arbiter_to_ask()" "nullptr" --smaller-side-has-database)
goakt_planted_fault(arbiter-waits-for-gossip ${resolver}
  "detector_.declare_dead(lost)" "void()" --lone-survivor)
goakt_planted_fault(mandate-never-ends ${policy}
  "own_times_.arbiter_term()" "100 * own_times_.lease" --lost-arbiter)
goakt_planted_fault(lost-arbiter-kept ${policy}
  "rely_on_expiry(change, arbiter, times().succession())" "false" --lost-arbiter)
goakt_planted_fault(down-without-database ${resolver}
  "arbitration_->awaits_arbiter()" "false" --split-without-database)
goakt_planted_fault(no-head-start-after-outage ${policy}
  "std::max(smaller_side_from_, now_ + delay)" "smaller_side_from_" --split-without-database)
goakt_planted_fault(arbiter-stays-paused ${resolver}
  "arbitration_->is_with_arbiter()" "false" --split-without-database)
goakt_planted_fault(fenced-before-removal ${database}
  "is_unlisted(absent.key)" "true" --split-without-database)
goakt_planted_fault(rewind-accepted ${policy}
  "can_follow(view.record.epoch, record_.epoch)" "true" --failover-forgets-split)
goakt_planted_fault(new-server-trusted ${policy}
  "new_server_at_ = now" "new_server_at_" --failover-forgets-split)
goakt_planted_fault(successor-ignored ${database}
  "!is_deposed && node_.state == ResolverState::paused" "false" --winner-restarts)

# The cluster runs what was declared.
set(declared node/declarations/declared_actors.cc)
goakt_planted_fault(ended-actor-not-started ${declared}
  "address == nullptr" "true" --declared-without-database)
goakt_planted_fault(new-leader-ignores-declarations ${declared}
  "note_change(path, coordinates)" "void()" --declared-with-one-url)
goakt_planted_fault(stop-of-declared-actor-forgotten node/declarations/desired_state.cc
  "hold || actor == nullptr" "actor == nullptr" --declared-with-etcd)
goakt_planted_fault(outdated-actor-not-retired node/declarations/changes.cc
  "is_same_actor(old.declared(), actor->declared())" "true" --declared-with-majority)

# The store lease of datacenters.
goakt_planted_fault(datacenter-ignored ${policy}
  "node_.datacenter != record_.datacenter" "false" --evacuation)
goakt_planted_fault(pass-never-expires ${policy}
  "confirmed_at_ + own_times_.lease" "TimePoint::max()" --isolated-owner)

goakt_fault_tests(goaktd)

foreach(program test_sim_goaktd test_sim_goaktd_faults)
  goakt_link(${program} adapters server ${CMAKE_DL_LIBS})
  # The first definition of open_postgres() wins, which is that of servers/postgres_client.cc. Constants must
  # have the same addresses in each run.
  target_link_options(${program} PRIVATE LINKER:--allow-multiple-definition -no-pie)
endforeach()
