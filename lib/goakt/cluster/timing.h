#pragma once

#include "goakt/base/clock.h"

#include <chrono>
#include <cstddef>

// The durations of the cluster's protocols, and the relations on which they depend.
namespace goakt::cluster {

// -- Sessions, claims and lookups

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

// -- Relocation

// How often the relocator reads the sessions, while actors are missing and otherwise.
inline constexpr Duration kBusyRelocatorInterval = std::chrono::milliseconds(250);
inline constexpr Duration kIdleRelocatorInterval = std::chrono::seconds(5);
// How often it asks the split-brain resolver while that holds up the relocation.
inline constexpr Duration kUnsettledRelocatorInterval = std::chrono::milliseconds(50);

// The records are read after each change of the sessions or members, and then at intervals that
// double. This is the back-off of failed starts. It also finds the entries that a distributed map
// was moving during a list, and those that requests of a failed node have written late.
inline constexpr Duration kMinReadInterval = std::chrono::milliseconds(500);
// The longest interval during a grace period, while actors are missing, and otherwise.
inline constexpr Duration kGraceReadInterval = std::chrono::seconds(1);
inline constexpr Duration kRetryReadInterval = std::chrono::seconds(10);
inline constexpr Duration kIdleReadInterval = std::chrono::seconds(60);
static_assert(kBusyRelocatorInterval <= kMinReadInterval &&
              kMinReadInterval <= kGraceReadInterval && kGraceReadInterval <= kRetryReadInterval &&
              kRetryReadInterval <= kIdleReadInterval);

// A member that does not tell its kinds and its load within this time gets no actors.
inline constexpr Duration kRelocationSurveyTimeout = std::chrono::seconds(1);
// For the start of a batch, whose actors may have slow start hooks.
inline constexpr Duration kRelocationStartTimeout = std::chrono::seconds(30);
// A node that stops waits for so long until the store has the record of a singleton that it offers.
inline constexpr Duration kOfferTimeout = std::chrono::seconds(1);

// -- Moves

// For the announcement of a move, and for an actor to report that its grace period has ended.
inline constexpr Duration kMoveQuestionTimeout = std::chrono::seconds(2);
// How long actors that have stopped wait for more, to share a request.
inline constexpr Duration kMoveGatherTime = std::chrono::milliseconds(3);
// How often a move checks whether it has been cancelled.
inline constexpr Duration kMoveCancelInterval = std::chrono::milliseconds(50);
// An uncertain move is tried to settle at this interval. Its caller waits for so long, which is
// longer than the session of a target that has failed lasts by default.
inline constexpr Duration kMoveSettleInterval = std::chrono::milliseconds(100);
inline constexpr Duration kMoveSettleTime = std::chrono::seconds(15);
static_assert(kMoveSettleTime > kExampleTimes.ttl + kMoveSettleInterval);
// A node stops when it has forwarded no message for this time.
inline constexpr Duration kForwardingQuietPeriod = std::chrono::milliseconds(500);

// -- GoAkt (Go) members

// After a spawn, the record of the actor is awaited for so long, at intervals that double.
inline constexpr Duration kGoRecordTimeout = std::chrono::seconds(2);
inline constexpr Duration kGoRecordInterval = std::chrono::milliseconds(3);

}  // namespace goakt::cluster
