# The tests run short sweeps. To run a longer one:
#   build/release/tests/test_sim_whole --sweep 2000 [--messages]
set(application ${PROJECT_SOURCE_DIR}/tests/whole/application)
file(GLOB sources CONFIGURE_DEPENDS *.cc messages/*.cc)
list(APPEND sources ${application}/application.cc)
goakt_simulation(whole 100)
goakt_protobuf(goakt_simulation_whole ${application}/whole.proto)
goakt_link(test_sim_whole server)  # for its findings
goakt_sweep(sim.whole.messages whole 100 --messages)

# Each rule finds these by itself.
goakt_planted_fault(flow-without-keys remote/reliable/consumer_endpoint.cc
  "key_of(delivery().peer, current_->received.id)" "std::string()" --safety)
goakt_planted_fault(outbox-stays-without-database cluster/placement/io/evacuator.cc
  "flow.needs_database" "false" --recovery)
goakt_planted_fault(flow-stalls-silently remote/reliable/consumer_endpoint.cc
  "now() + delay" "TimePoint::max()" --honesty)
# With this fault of ../moves, a move reports a success that has not happened.
list(APPEND faults failed-start-ignored)
set(options_of_failed-start-ignored --honesty)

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
goakt_planted_fault(member-without-session-works cluster/members/member_health.cc
  "MemberHealth::no_session" "MemberHealth::working" --messages)

goakt_fault_tests(whole)
goakt_link(test_sim_whole_faults server)
