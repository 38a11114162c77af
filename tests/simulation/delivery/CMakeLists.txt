file(GLOB sources CONFIGURE_DEPENDS *.cc)
goakt_simulation(delivery 200)
goakt_command_test(NAME sim.delivery.long LONG COMMAND test_sim_delivery --sweep 5000)

set(producer remote/reliable/core/producer.cc)
set(consumer remote/reliable/core/consumer.cc)
goakt_planted_fault(any-nonce ${producer} "from->nonce == worker.nonce" "true")
goakt_planted_fault(workers-share-session ${producer} "++sessions_" "sessions_")
goakt_planted_fault(silent-worker-stays ${producer} "silence >= options_.max_silence" "false")
goakt_planted_fault(busy-worker-not-probed ${producer}
  "silence >= std::min(options_.max_silence, deadline) / 3" "false")
goakt_planted_fault(idle-consumer-is-quiet ${consumer} "std::exchange(has_traffic_, false)" "true")
goakt_planted_fault(confirmed-in-new-session ${consumer} "taken_ == Taken::current" "false")

goakt_fault_tests(delivery)
