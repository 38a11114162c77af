# The tests run short sweeps. To run a longer one:
#   build/release/tests/test_sim_membership --sweep 10000 --large
file(GLOB sources CONFIGURE_DEPENDS *.cc)
list(FILTER sources EXCLUDE REGEX /member_machine.cc)  # in goakt_simulation
goakt_simulation(membership LINK gossip cluster/members base SWEEP 42 --from 9)

# These choose their seeds by the date.
function(goakt_rotating_sweep name)
  goakt_command_test(NAME ${name} LONG TIMEOUT 900 COMMAND test_sim_membership --today ${ARGN})
endfunction()
goakt_rotating_sweep(sim.membership.today --sweep 180)
goakt_rotating_sweep(sim.membership.large --sweep 18 --large)

# So many members leave at once that their messages do not fit into one packet.
goakt_command_test(NAME sim.membership.mass-leave COMMAND test_sim_membership --seed 5288 --large)

goakt_planted_fault(confirmations-ignored gossip/membership.cc 24
  "!member->suspicion->confirm(message.from)" "true")
goakt_planted_fault(refuted-with-same-incarnation gossip/membership.cc 1
  "std::max(own_incarnation_, incarnation) + 1" "incarnation")
goakt_planted_fault(index-not-updated gossip/table.cc 1
  "by_name_.erase(member.name)" "by_name_.count(member.name)")
goakt_planted_fault(nack-taken-for-ack gossip/memberlist.cc 36
  "prober_.on_nack(m)" "prober_.on_ack(Ack{m.seq, {}})")
goakt_planted_fault(transmitted-too-often gossip/timing.cc 1
  "multiplier * digits" "3 * multiplier * digits")
goakt_planted_fault(transmitted-too-rarely gossip/timing.cc 29
  "multiplier * digits" "multiplier > 0 ? digits : 0")
goakt_planted_fault(wrong-sequence-relayed gossip/prober.cc 2
  "encode(Ack{relayed.seq, {}})" "encode(Ack{message.seq, {}})")
goakt_planted_fault(outdated-message-accepted gossip/membership.cc 1
  "message.incarnation <= member->incarnation" "message.incarnation < member->incarnation")
goakt_planted_fault(remote-death-accepted gossip/membership.cc 1
  "suspect(Suspect{node.incarnation, node.name, context_.config.name})"
  "dead(Dead{node.incarnation, node.name, context_.config.name})")
goakt_planted_fault(dead-member-probed gossip/prober.cc 1
  "candidate.is_present()" "true")
goakt_planted_fault(dead-member-kept gossip/prober.cc 3
  "config.gossip_to_the_dead" "99 * config.gossip_to_the_dead")
goakt_planted_fault(relayed-ping-kept gossip/prober.cc 1
  "relayed_pings_.erase(found)" "relayed_pings_.find(message.seq)")
goakt_planted_fault(stream-kept gossip/stream_sessions.cc 11
  "context_.now + context_.config.tcp_timeout" "context_.now + 99 * context_.config.tcp_timeout")
goakt_planted_fault(absent-seed-given-up cluster/members/join_policy.cc 8
  "now + delay_after(target.attempts)" "now + 9999 * delay_after(target.attempts)")
goakt_planted_fault(timeout-taken-for-crash gossip/crash_detector.cc 13
  "error == kConnectionRefused" "!error.empty()")
goakt_planted_fault(crash-never-confirmed gossip/crash_detector.cc 12
  "check(message.node, message.incarnation)" "void()")
goakt_planted_fault(last-member-needs-witness gossip/crash_detector.cc 40
  "others.empty()" "false")
goakt_planted_fault(lost-connection-taken-for-crash gossip/crash_detector.cc 13
  "check(member, std::nullopt)"
  "on_refused(std::string(member), membership_.table().find(member)->incarnation, true)")

find_package(OpenSSL REQUIRED)
goakt_fault_tests(membership LINK faulty_gossip faulty_cluster)
