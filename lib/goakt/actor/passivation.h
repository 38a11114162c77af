#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace goakt {

// The strategy that decides when an actor is stopped to free its memory (GoAkt's passivation
// strategies).
class GOAKT_API Passivation {
 public:
  // The strategies, named after the functions that create them.
  enum class Kind : std::uint8_t { time_based, messages_count_based, long_lived };

  // Stops the actor when it has been idle for `timeout`.
  static Passivation time_based(CoarseTimespan timeout) {
    return Passivation(Kind::time_based, timeout, 0);
  }

  // Stops the actor after that many user messages, without PostStart.
  static Passivation messages_count_based(std::uint64_t messages) {
    return Passivation(Kind::messages_count_based, {}, messages);
  }

  // Keeps the actor until it is stopped explicitly.
  static Passivation long_lived() { return Passivation(Kind::long_lived, {}, 0); }

  // Returns which of the three strategies this is.
  Kind kind() const { return kind_; }

  // Returns the idle time of a time-based strategy, and zero for the others.
  std::chrono::milliseconds timeout() const { return timeout_; }

  // Returns the limit of a count-based strategy, and zero for the others.
  std::uint64_t messages() const { return messages_; }

  // Same text as in GoAkt, for example "Timed-Based of Duration=[2m]".
  std::string describe() const;

  friend bool operator==(const Passivation&, const Passivation&) = default;

 private:
  Passivation(Kind kind, std::chrono::milliseconds timeout, std::uint64_t messages)
      : kind_(kind), timeout_(timeout), messages_(messages) {}

  Kind kind_;
  std::chrono::milliseconds timeout_;
  std::uint64_t messages_;
};

// Which actors are stopped first when there are too many. Same values as in GoAkt.
enum class EvictionPolicy : std::uint8_t {
  lru = 0,  // those idle for the longest time, then those with the fewest messages
  lfu = 1,  // those with the fewest messages, then those idle for the longest time
  mru = 2,  // those idle for the shortest time, then those with the most messages
};

// Limits the number of actors of a system by stopping some of them (GoAkt's eviction strategy). The
// limit is checked every SystemOptions::eviction_interval. Even actors that are marked as
// long-lived can be evicted.
class GOAKT_API EvictionStrategy {
 public:
  // If there are more than `limit` actors, `percentage` of all actors are stopped, but at least
  // those above the limit. The percentage is clamped to 0 to 100. Errors: invalid_argument (limit
  // 0), invalid_eviction_policy.
  [[nodiscard]] static Result<EvictionStrategy> create(std::size_t limit, EvictionPolicy policy,
                                                       int percentage);

  // Returns the number of actors above which eviction begins.
  std::size_t limit() const { return limit_; }

  // Returns the order in which actors are stopped.
  EvictionPolicy policy() const { return policy_; }

  // Returns the share of all actors that one round stops, from 0 to 100.
  int percentage() const { return percentage_; }

  // Returns how many of `actors` actors have to be stopped.
  std::size_t count_to_evict(std::size_t actors) const;

  // Returns a text for logs, for example "limit=1000, policy=LRU, percentage=10".
  std::string describe() const;

 private:
  EvictionStrategy(std::size_t limit, EvictionPolicy policy, int percentage)
      : limit_(limit), policy_(policy), percentage_(percentage) {}

  std::size_t limit_;
  EvictionPolicy policy_;
  int percentage_;
};

// The options that limit the memory of an actor system, and determine what it does when memory runs
// short. Memory use is measured as the resident set size of the process. File-backed pages do not
// count, nor does free memory that the allocators keep for reuse.
struct MemoryLimits {
  // The bytes that the process may use. If zero, the limit of its cgroup, or else the RAM.
  std::uint64_t limit = 0;
  // At this percentage of the limit and above, idle grains are deactivated, the least recently used
  // first. If zero, they never are.
  int evict_percent = 80;
  // At this percentage and above, activations go to other members, or fail with `overloaded`. Once
  // half of the limit is in use, an unbounded mailbox or a stash may take only as much as is free
  // below this percentage, and is then full. If zero, nothing is refused.
  int refuse_percent = 90;
  // If set, spawned actors are also stopped at evict_percent and above, in the order of this
  // policy.
  std::optional<EvictionPolicy> actor_policy = {};
  // The percentage of the spawned actors that is stopped in each SystemOptions::eviction_interval;
  // at least one.
  int actor_percent = 10;
};

}  // namespace goakt
