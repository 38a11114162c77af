# The test runs a short sweep. To run a longer one:
#   build/release/tests/test_sim_nodes --sweep 5000
file(GLOB sources CONFIGURE_DEPENDS *.cc)
goakt_simulation(nodes 100)

# Connections that break.
set(receiver remote/internal/handlers/message_requests.cc)
goakt_planted_fault(older-connection-accepted ${receiver}
  "stream.attempt != request.source->attempt" "false")
goakt_planted_fault(system-message-not-sent-again remote/internal/system_messages.cc
  "read.error().is(ErrorCode::invalid_argument)" "true")

# Bounded mailboxes.
goakt_planted_fault(full-mailbox-stops-the-stream ${receiver}
  "request.source == nullptr" "tells == Tells::first_sent")
goakt_planted_fault(tell-passes-the-backlog ${receiver}
  "congested == stream.returned.end()" "true")
goakt_planted_fault(returned-tell-forgotten ${receiver}
  "returned.push_back(i)" "i % 16 == 15 ? void() : returned.push_back(i)")

# The pause, and progress while a fault lasts.
goakt_planted_fault(pause-holds-no-actor actor/internal/pause.cc
  "(cell.masked & kMaskPaused) != 0" "true")
goakt_planted_fault(member-without-session-works cluster/members/member_health.cc
  "MemberHealth::no_session" "MemberHealth::working")

goakt_fault_tests(nodes)
