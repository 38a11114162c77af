#pragma once

#include "goakt/base/export.h"

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

namespace goakt {

// Counters of one actor (GoAkt's pid.Metric()). Reading them does not interrupt the actor.
struct ActorMetric {
  std::uint64_t dead_letters = 0;                   // undelivered messages to this actor's address
  std::uint64_t children = 0;                       // direct children only
  std::chrono::seconds uptime{0};                   // since the spawn or the last restart
  std::chrono::milliseconds since_last_message{0};  // GoAkt: latestProcessedDuration
  std::uint64_t restarts = 0;                       // since the spawn
  std::uint64_t processed = 0;                      // user messages, without PostStart
  std::uint64_t stash_size = 0;                     // messages in the stash now
  std::uint64_t failures = 0;                       // since the spawn, as in Pid::failure_count()
  std::uint64_t reinstated = 0;                     // times that the actor was reinstated
  std::uint64_t mailbox = 0;                        // waiting messages
  // Average time per message of the last turn. Zero unless SystemOptions::metrics is set.
  std::chrono::nanoseconds last_processing{0};
};

// Counters of an actor system (GoAkt's system.Metric()).
struct SystemMetric {
  std::uint64_t dead_letters = 0;      // since the start, for all receivers
  std::uint64_t actors = 0;            // user actors, as in ActorSystem::num_actors()
  std::chrono::seconds uptime{0};      // as in ActorSystem::uptime()
  std::uint64_t memory_used = 0;       // bytes allocated by the process
  std::uint64_t memory_size = 0;       // bytes of RAM
  std::uint64_t memory_available = 0;  // bytes of RAM that are free
};

// A histogram with one bucket per power of two.
struct PowerHistogram {
  // The last bucket also counts all larger values.
  static constexpr std::size_t kBuckets = 48;

  // Bucket i counts the values below 2^i that no earlier bucket counts.
  std::array<std::uint64_t, kBuckets> buckets{};
  std::uint64_t count = 0;  // the number of added values
  std::uint64_t sum = 0;    // the sum of the added values

  // Counts a value. Not thread-safe.
  void add(std::uint64_t value) {
    ++buckets[bucket_of(value)];
    ++count;
    sum += value;
  }

  // Returns the number of values in the buckets that end at or below `end`.
  std::uint64_t at_most(std::uint64_t end) const {
    std::uint64_t values = 0;
    for (std::size_t b = 0; b < kBuckets && upper_end(b) <= end; ++b) values += buckets[b];
    return values;
  }

  // Returns the index of the bucket that counts the value.
  static constexpr std::size_t bucket_of(std::uint64_t value) {
    std::size_t bits = 0;
    while (value != 0 && bits < kBuckets - 1) {
      value >>= 1;
      ++bits;
    }
    return bits;
  }

  // The largest value of a bucket.
  static constexpr std::uint64_t upper_end(std::size_t bucket) {
    return (std::uint64_t{1} << bucket) - 1;
  }
};

// The metrics of one kind of actor, summed over all actors of that kind. The counters include
// actors that have stopped.
struct KindMetric {
  std::string kind;              // the registered name, or that of the C++ class
  std::uint64_t actors = 0;      // actors that exist now
  std::uint64_t processed = 0;   // user messages handled
  std::uint64_t failures = 0;    // sum of ActorMetric::failures
  std::uint64_t restarts = 0;    // sum of ActorMetric::restarts
  std::uint64_t reinstated = 0;  // sum of ActorMetric::reinstated
  std::uint64_t passivated = 0;  // actors that passivation has stopped
  std::uint64_t stashed = 0;     // messages in stashes now
  std::uint64_t mailbox = 0;     // waiting messages
  PowerHistogram depth;          // waiting messages per actor
  PowerHistogram processing;  // nanoseconds per message; empty unless SystemOptions::metrics is set
};

}  // namespace goakt
