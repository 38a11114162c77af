# The tests run short sweeps. To run a longer one:
#   build/release/tests/test_sim_names --sweep 5000
file(GLOB sources CONFIGURE_DEPENDS *.cc)
goakt_simulation(names 100)

goakt_planted_fault(new-store-opened-too-early cluster/names/registry_session.cc
  "strand_.now() < founding_since_ + times_.repair_time()" "false")
# ../whole notices only a side effect of this one: a claim that meets another record fails.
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

goakt_fault_tests(names)
