# The tests run short sweeps. To run a longer one:
#   build/release/tests/test_sim_whole --sweep 2000 [--messages]
set(application ${PROJECT_SOURCE_DIR}/tests/whole/application)
file(GLOB sources CONFIGURE_DEPENDS *.cc messages/*.cc)
list(APPEND sources ${application}/application.cc)
set(is_expensive ON)
goakt_simulation(whole 100)
goakt_protobuf(goakt_simulation_whole ${application}/whole.proto)
goakt_link(test_sim_whole server)  # for its findings
goakt_sweep(sim.whole.messages whole 100 --messages)

# Each rule finds these by itself.
goakt_planted_fault(flow-without-keys remote/reliable/consumer_endpoint.cc
  "key_of(delivery().peer, current_->received.id)" "std::string()" --safety)
goakt_planted_fault(outbox-stays-without-database cluster/placement/io/reconciler.cc
  "flow.needs_database" "false" --recovery)
goakt_planted_fault(flow-stalls-silently remote/reliable/consumer_endpoint.cc
  "now() + delay" "TimePoint::max()" --honesty)
goakt_planted_fault(failed-start-ignored cluster/placement/mover.cc
  "has_started.value_or(false)" "true" --honesty)

# Moves.
goakt_planted_fault(record-not-given-back cluster/names/claims.cc
  "claim.release == Reason::start_failed" "false")
goakt_planted_fault(resumed-without-the-name cluster/placement/mover.cc
  "taken.has_value()" "true")
goakt_planted_fault(settling-given-up cluster/placement/mover.cc
  "taken.error().is(ErrorCode::system_shutting_down)" "true")
goakt_planted_fault(record-trusted cluster/names/actor_locator.cc
  "actor == last_confirmed() && is_confirmed()" "true")

# Leases and names.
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

# Relocation.
goakt_planted_fault(actors-not-relocated cluster/placement/relocation.cc
  "!needs_successor(state)" "true")
goakt_planted_fault(failed-relocation-removes-record cluster/names/claims.cc
  "mode != Mode::take_back" "false")

# Connections that break.
set(receiver remote/internal/handlers/message_requests.cc)
goakt_planted_fault(older-connection-accepted ${receiver}
  "stream.attempt != request.source->attempt" "false" --messages)
goakt_planted_fault(system-message-not-sent-again remote/internal/system_messages.cc
  "read.error().is(ErrorCode::invalid_argument)" "true" --messages)

# Bounded mailboxes.
goakt_planted_fault(full-mailbox-stops-the-stream ${receiver}
  "request.source == nullptr" "tells == Tells::first_sent" --messages)
goakt_planted_fault(tell-passes-the-backlog ${receiver}
  "congested == stream.returned.end()" "true" --messages)
goakt_planted_fault(returned-tell-forgotten ${receiver}
  "returned.push_back(i)" "i % 16 == 15 ? void() : returned.push_back(i)" --messages)

# The pause, and progress while a fault lasts.
goakt_planted_fault(pause-holds-no-actor actor/internal/pause.cc
  "(cell.masked & kMaskPaused) != 0" "true" --messages)
goakt_planted_fault(member-without-session-works cluster/members/io/etcd_authority.cc
  "Standing::no_session" "Standing::working" --messages)

goakt_fault_tests(whole)
goakt_link(test_sim_whole_faults server)
