#pragma once

#include "goakt/base/clock.h"

#include <chrono>
#include <cstddef>

// The durations of sessions, claims and lookups, and the relations on which they depend.
namespace goakt::cluster {

// The durations that follow from the ttl of a session. Those of the lease count from the moment at
// which the last successful renewal was sent.
struct SessionTimes {
  Duration ttl;

  // The interval of Registry::tick(), and the delay before a failed request is repeated.
  constexpr Duration tick() const { return ttl / 20; }

  constexpr Duration renew_after() const { return ttl / 3; }

  // The node pauses its actors then.
  constexpr Duration pause_after() const { return ttl * 4 / 5; }

  // The session cannot have expired before, even if the clock of this node is slow.
  constexpr Duration safe_for() const { return ttl * 19 / 20; }

  // A node waits for so long for its first session.
  constexpr Duration start_timeout() const { return 3 * ttl; }

  // Within this time after the store has lost or changed data, every other node has either
  // corrected its records or lost its session.
  constexpr Duration repair_time() const { return ttl; }
};

inline constexpr SessionTimes kExampleTimes{std::chrono::seconds(10)};
// A renewal may fail once without a pause.
static_assert(2 * kExampleTimes.renew_after() + kExampleTimes.tick() < kExampleTimes.pause_after());
// The tick that pauses the actors comes before another node can take their names.
static_assert(kExampleTimes.pause_after() + kExampleTimes.tick() < kExampleTimes.safe_for());
static_assert(kExampleTimes.safe_for() < kExampleTimes.repair_time());
// The session of a crashed process at the same address expires while its successor waits.
static_assert(kExampleTimes.ttl < kExampleTimes.start_timeout());

// A write that has timed out may still be applied, so its key is read this often afterwards.
inline constexpr int kInDoubtReads = 6;
inline constexpr Duration kInDoubtInterval = std::chrono::seconds(5);

// The source of a move overwrites a record that no member uses only if it has not changed for so
// long. An owner that is moving the actor on does not use the name either, but changes the record.
inline constexpr Duration kUnusedRecordAge = std::chrono::seconds(30);
static_assert(kUnusedRecordAge >= kInDoubtReads * kInDoubtInterval);

// If the store has no watch, a node reads its records in rounds, which begin at most this often.
inline constexpr Duration kAuditInterval = std::chrono::seconds(5);
// The map loses records when its members change. For kUnsettledTime afterwards, a round takes
// kAuditTicks; otherwise a tick reads at most kSettledReads records, however many there are.
inline constexpr Duration kUnsettledTime = std::chrono::seconds(60);
inline constexpr std::size_t kAuditTicks = 10;
inline constexpr std::size_t kSettledReads = 32;
// A comparison of all records yields after so many, so that it does not delay the lease.
inline constexpr std::size_t kComparisonsPerTick = 100'000;

// The lifetime of a cached name if the store has no watch, and if it has one. Moves are announced
// by their source and not by the store, and an announcement can be lost.
inline constexpr Duration kCacheTime = std::chrono::seconds(5);
inline constexpr Duration kWatchedCacheTime = std::chrono::minutes(10);

}  // namespace goakt::cluster
