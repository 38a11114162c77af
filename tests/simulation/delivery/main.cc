// Simulates a reliable flow. Each seed determines its settings and a series of episodes. Besides
// the invariants of flow.h, every message must be confirmed soon after each episode. The options
// are those of sweep.h.

#include "tests/simulation/delivery/flow.h"
#include "tests/simulation/sweep.h"

#include <iostream>

namespace sim::delivery {

using namespace std::chrono_literals;

namespace {

class Episodes {
 public:
  explicit Episodes(Flow& flow)
      : flow_(flow),
        world_(flow.world),
        consumers_(flow.options.is_work_pulling ? 2 + world_.random().below(3) : 1) {}

  // The first episodes have no crashes, so that any repetition in them is a violation.
  void run() {
    flow_.restart_producer();
    for (std::uint64_t i = 0; i < consumers_; ++i) flow_.start_consumer(name_of(i));
    play(&Episodes::slow_consumers);
    play(&Episodes::bad_network);
    constexpr std::array kEpisodes = {&Episodes::bad_network, &Episodes::partition,
                                      &Episodes::crashes, &Episodes::bad_workers};
    for (int i = 0; i < 3; ++i) play(kEpisodes[world_.random().below(kEpisodes.size())]);
  }

 private:
  void play(void (Episodes::*episode)()) {
    flow_.handling_time = std::array{1ms, 300ms, 8000ms}[world_.random().below(3)];
    (this->*episode)();
    flow_.handling_time = 1ms;
    flow_.set_faults({});
    flow_.offer(0, {});
    wait_until_done(90);
    if (chance(0.2)) world_.run_for(1min);
  }

  void wait_until_done(int seconds) {
    while (seconds-- > 0 && !flow_.is_done()) world_.run_for(1s);
    require(flow_.is_done(), "progress", "messages remain after the faults have ended");
  }

  // Messages keep arriving, so the consumers have no reason to register again.
  void slow_consumers() {
    flow_.handling_time = 4s;
    flow_.offer(40, chance(0.5) ? 0s : 1s);
    wait_until_done(300);
  }

  void bad_network() {
    std::array<Faults, 5> faults;
    for (Faults& kind : faults) kind = {probability(), probability(), probability(), probability()};
    flow_.set_faults(faults);
    offer_some();
    world_.run_for(world_.up_to(30s));
  }

  // Often longer than workers may be silent. The kinds that are lost choose the direction.
  void partition() {
    offer_some();
    world_.run_for(world_.up_to(1s));
    const Faults to_producer{.loss = chance(0.7) ? 1.0 : 0.0};
    const Faults to_consumer{.loss = chance(0.7) ? 1.0 : 0.0};
    flow_.set_faults({to_producer, to_consumer, to_producer, to_producer, to_consumer});
    world_.run_for(world_.up_to(30s));
  }

  void crashes() {
    if (chance(0.5)) bad_network();
    for (int i = 0; i < 6; ++i) {
      offer_some();
      world_.run_for(world_.up_to(chance(0.5) ? 20ms : 3000ms));
      const std::string name = name_of(world_.random().below(consumers_));
      switch (world_.random().below(4)) {
        case 0:
          flow_.restart_producer();
          break;
        case 1:
          flow_.start_consumer(name);
          break;
        case 2:
          flow_.stop_consumer(name, chance(0.5));
          break;
        default:
          flow_.suspect(name);
      }
    }
    // The other workers may stay away.
    flow_.start_consumer(name_of(0));
  }

  void bad_workers() {
    if (!flow_.options.is_work_pulling) return crashes();
    flow_.admit_rogue();
    flow_.start_consumer(name_of(1));
    if (flow_.options.confirm_deadline) flow_.hang(name_of(1));
    world_.run_for(world_.up_to(2s));
    offer_some();
  }

  void offer_some() {
    flow_.offer(1 + static_cast<int>(world_.random().below(40)), chance(0.5) ? 0ms : 200ms);
  }

  static std::string name_of(std::uint64_t index) { return "consumer" + std::to_string(index); }

  bool chance(double probability) { return world_.random().chance(probability); }

  double probability() { return chance(0.5) ? 0 : world_.random().uniform() * 0.4; }

  Flow& flow_;
  World& world_;
  const std::uint64_t consumers_;
};

std::optional<std::uint64_t> run_seed(std::uint64_t seed) {
  Flow flow(seed);
  try {
    Episodes(flow).run();
    return flow.digest();
  } catch (const Violation& violation) {
    std::cout << "invariant \"" << violation.invariant << "\" is violated at "
              << flow.world.time_text() << ": " << violation.what() << "; to repeat: --seed "
              << seed << std::endl;
    return std::nullopt;
  }
}

}  // namespace

}  // namespace sim::delivery

int main(int argc, char** argv) {
  sim::Sweep sweep;
  return sweep.parse(argc, argv) ? sweep.run(sim::delivery::run_seed) : 2;
}
