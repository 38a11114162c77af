# The tests run short sweeps. To run a longer one:
#   build/release/tests/test_sim_names --sweep 5000
file(GLOB sources CONFIGURE_DEPENDS *.cc)
goakt_simulation(names 100)
goakt_sweep(sim.names.relocation names 60 --relocation)

goakt_planted_fault(never-paused cluster/names/lease.cc
  "strand_->now() >= deadline()" "false")
goakt_planted_fault(session-without-deadline cluster/names/lease.cc
  "std::bind_front(events_.on_deadline, deadline())"
  "std::bind_front(events_.on_deadline, TimePoint::max())")
goakt_planted_fault(session-comes-back cluster/names/lease.cc
  "++session_.number" "session_.number += 0")
goakt_planted_fault(live-owner-replaced cluster/names/registry_session.cc
  "other.number == NodeSession::kNone" "true")
goakt_planted_fault(resumed-too-early cluster/names/registry_session.cc
  "registrations_ != 0" "false")
goakt_planted_fault(new-store-opened-too-early cluster/names/registry_session.cc
  "strand_.now() < founding_since_ + times_.repair_time()" "false")
goakt_planted_fault(claim-without-session cluster/store/io/etcd_store.cc
  "transaction.conditions.push_back({prefix_ + guard, etcd::Condition::kAnyRevision})"
  "void()")
goakt_planted_fault(late-claims-kept cluster/names/claims_repair.cc
  "++state.reads == kInDoubtReads" "true")
goakt_planted_fault(restore-ignored cluster/names/claims_repair.cc
  "std::exchange(is_all_suspect_, false)" "false")
goakt_planted_fault(deleted-record-ignored cluster/names/registry.cc
  "claims_.suspect(*name)" "void()")
goakt_planted_fault(removal-ignored cluster/names/registry.cc
  "name_in_key(key)" "std::optional<std::string>()")
goakt_planted_fault(cached-for-ever cluster/names/address_cache.cc
  "now < entry->confirmed_until" "true")
goakt_planted_fault(missing-in-new-store cluster/names/lookup.cc
  "was_open && held == session" "true")
goakt_planted_fault(renewal-ignores-key cluster/store/io/etcd_store.cc
  "renewal->lease_of_key == lease" "true")
goakt_planted_fault(watch-continues-after-restore net/etcd/watch_cursor.cc
  "next_ > response.revision + 1" "false")
goakt_planted_fault(actors-not-relocated cluster/placement/relocation.cc
  "!needs_successor(state)" "true" --relocation)

goakt_fault_tests(names)
