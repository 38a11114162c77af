#pragma once

#include "goakt/base/async/timer_queue.h"
#include "goakt/base/clock.h"
#include "goakt/base/random.h"
#include "goakt/cluster/gossip/awareness.h"
#include "goakt/cluster/gossip/config.h"
#include "goakt/cluster/gossip/delegate.h"
#include "goakt/cluster/gossip/outputs.h"

#include <array>
#include <cstdint>

namespace goakt::gossip {

// The gossip statistics of one member, as totals since gossip was started.
struct Counters {
  std::uint64_t packets_in = 0;
  std::uint64_t packets_out = 0;
  // Indexed by DropReason.
  std::array<std::uint64_t, 10> drops{};
  std::uint64_t refused_streams = 0;
  std::uint64_t refused_relayed_pings = 0;
  std::uint64_t refused_members = 0;
  std::uint64_t probes = 0;
  std::uint64_t probes_failed = 0;
  // Suspicions about other members, including those raised by other members.
  std::uint64_t suspicions = 0;

  void drop(DropReason why) { ++drops[static_cast<std::size_t>(why)]; }
};

// The state that all components of one member's gossip implementation (Memberlist) share, such as
// the configuration and the random number generator.
struct Context {
  Context(Config c, Delegate& d, std::uint64_t seed)
      : config(std::move(c)), delegate(d), random(seed), health(config.awareness_max_multiplier) {}

  std::uint64_t next_id() { return ++last_id; }

  std::uint32_t next_seq() { return ++last_seq; }

  void emit(Output output) { outputs.push_back(std::move(output)); }

  Config config;
  Delegate& delegate;
  Rng random;
  Awareness health;
  TimerQueue<> timers;
  Outputs outputs;
  Counters counters;
  // The time of the current input.
  TimePoint now{};
  // See Memberlist::mute.
  bool is_muted = false;
  std::uint64_t last_id = 0;
  std::uint32_t last_seq = 0;
};

}  // namespace goakt::gossip
