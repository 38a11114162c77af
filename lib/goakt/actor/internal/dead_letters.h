#pragma once

#include "goakt/actor/event_stream.h"
#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/base/mutex.h"
#include "goakt/base/sequence_ring.h"

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// Messages that no handler has got or accepted.
//
// Invariants:
// - An ask that becomes a dead letter is completed, so its caller does not wait for the timeout.
// - A failure has one owner. A sender that has got the error may retry, so nobody else may.
namespace goakt::internal {

// Keeps the most recent dead letters and counts all of them. Thread-safe.
class DeadLetters {
 public:
  // Larger messages, in memory or on the wire, are kept without their body.
  static constexpr std::size_t kMaxBody = 64 * 1024;
  // Further receivers have no counter of their own, to bound the memory.
  static constexpr std::size_t kMaxReceivers = 16'384;
  // Number of causes that are counted separately.
  static constexpr std::size_t kCauses = 8;

  explicit DeadLetters(std::size_t capacity) : ring_(capacity) {}

  void add(DeadLetter letter);

  std::uint64_t total() const { return total_.load(std::memory_order_relaxed); }

  std::uint64_t count_for(std::string_view receiver) const;
  std::vector<std::pair<std::string_view, std::uint64_t>> by_cause() const;
  // Returns the matching letters, the newest last.
  std::vector<DeadLetter> kept(const DeadLetterQuery& query = {}) const;
  // See SequenceRing::after(). The number of a letter is the value that it gave to total().
  RingPage<DeadLetter> after(std::uint64_t id, std::size_t most) const;
  // Removes the matching letters and returns them.
  std::vector<Numbered<DeadLetter>> take(const DeadLetterQuery& query);
  std::vector<Numbered<DeadLetter>> take_if(const std::function<bool(const DeadLetter&)>& chosen);
  // Keeps a letter that was taken, without counting it again.
  void put_back(Numbered<DeadLetter> letter);

 private:
  std::atomic<std::uint64_t> total_{0};
  mutable Mutex mutex_;
  std::array<std::uint64_t, kCauses> by_cause_ GOAKT_GUARDED_BY(mutex_){};
  SequenceRing<DeadLetter> ring_ GOAKT_GUARDED_BY(mutex_);
  std::map<std::string, std::uint64_t, std::less<>> by_receiver_ GOAKT_GUARDED_BY(mutex_);
};

class System;

// Returns true for messages that never become dead letters: PostStart, Terminated, PoisonPill,
// WakeUp, the notices and commands of flows, and those of an actor's own timers.
bool is_exempt(const MessageType& type);

// The reason of the dead letter that reports an ask without a reply in time. Its message was
// delivered.
inline Error no_reply_in_time() {
  return {ErrorCode::request_timeout, "request timed out; the actor may still handle the message"};
}

// Makes a dead letter of a message that the actor will not handle, and completes its ask with an
// error. Takes ownership.
void dead_letter(Cell& cell, Envelope* message, const Error& reason);
// As above, for a receiver that may not exist.
void dead_letter(System& system, std::string receiver, Envelope* message, const Error& reason,
                 Refused then = Refused::dead_letter);
// Records a dead letter whose message no longer exists, for example of an ask that timed out.
void dead_letter(System& system, std::string_view sender, std::string_view receiver,
                 std::string_view type, const Error& reason);

// Returns true if the dead letter of this tell would keep it in a form that can be sent again.
bool would_be_replayable(const System& system, const Envelope& tell);

// Returns true if the sender of the letter has got an error. Requires that its message is kept.
bool was_reported(const DeadLetter& letter);

}  // namespace goakt::internal
