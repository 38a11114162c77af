#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/clock.h"
#include "goakt/base/error.h"
#include "goakt/base/result.h"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

// The rendezvous of an ask and its reply.
//
// Invariant: each use of a slot is completed at most once, and only the waiting side releases it.
namespace goakt::internal {

struct Cell;

// The slot into which the reply to one ask is delivered. One thread or actor waits for it, any
// thread may reply, and the first reply wins. Slots are reused, and their memory is never freed.
// Each use has a new generation number, so a late reply is dropped and cannot reach a later ask.
//
// The member `word` has this layout: [63] kHasEffect, [62:8] generation, [7:0] state. A waiting
// thread uses its low 32 bits as a futex.
struct alignas(64) ReplySlot {
  enum State : std::uint8_t {
    free,
    waiting,   // there is no reply yet
    sleeping,  // as waiting, and the asking thread sleeps in the kernel
    writing,   // a reply has won and is being stored
    done,
  };

  // See note_effect().
  static constexpr std::uint64_t kHasEffect = 1ull << 63;

  std::atomic<std::uint64_t> word{0};
  std::uint32_t index = 0;                         // position in the table; set once
  std::atomic<std::uint32_t> asker_generation{0};  // of `asker`
  std::atomic<Cell*> asker{nullptr};               // the actor that asks; null for other threads
  // If an actor waits, the replying thread calls this function after it has stored the reply. The
  // slot may serve another ask by then; `word` identifies the one that was answered.
  void (*notify)(ReplySlot& slot, std::uint64_t word, Cell& asker,
                 std::uint32_t asker_generation) = nullptr;
  void* waiter = nullptr;
  Envelope* reply = nullptr;  // if null, `error` is set
  std::unique_ptr<Error> error;
  ReplySlot* next_free = nullptr;

  static constexpr std::uint64_t generation_of(std::uint64_t word) {
    return (word & ~kHasEffect) >> 8;
  }

  static constexpr State state_of(std::uint64_t word) { return static_cast<State>(word & 0xff); }
};

// -- The waiting side

// Returns a slot in state `waiting` with a new generation, or null if the process has no more.
// The ask must then fail with too_many_asks().
[[nodiscard]] ReplySlot* acquire_slot();
[[gnu::cold]] Error too_many_asks();
// For tests: while `is_frozen`, the process has only the slots that it has allocated so far.
void freeze_slots(bool is_frozen);
// Frees a slot and destroys the reply that it holds.
void release_slot(ReplySlot& slot) noexcept;
// The value of Envelope::origin that names this use of the slot (origin.h).
std::uint64_t origin_of(const ReplySlot& slot);
// Blocks the calling thread until there is a reply. Returns false after `timeout`; the slot then
// takes no reply any more.
bool wait_for_reply(ReplySlot& slot, std::chrono::nanoseconds timeout);
// Makes the slot take no reply any more. Returns false if one has already won; then wait for
// `done`.
bool abandon(ReplySlot& slot) noexcept;

// Releases a slot in state `done`, and returns its reply or its error.
inline Result<Message> take_reply(ReplySlot& slot) {
  Envelope* const reply = std::exchange(slot.reply, nullptr);
  const std::unique_ptr<Error> error = std::move(slot.error);
  release_slot(slot);
  if (reply == nullptr) return unexpected(std::move(*error));
  return Message(reply);
}

// Releases a slot in any state. A reply that it has, or that arrives later, is dropped.
void drop_slot(ReplySlot& slot) noexcept;

// -- The replying side

// Complete the ask of that origin. Both take ownership. Return false if the ask is over: it had a
// reply, timed out or was cancelled.
bool complete(std::uint64_t origin, Envelope* reply);
bool complete_with_error(std::uint64_t origin, Error error);
// Records that the message of that origin has had an effect that no rollback undoes. If it is an
// ask, an error that says "not applied" then becomes state_outcome_unknown, whoever reports it.
void note_effect(std::uint64_t origin);
// Returns true while the ask is open.
bool is_waiting(std::uint64_t origin);
ReplySlot& slot_of(std::uint64_t origin);

// The deadlines of open asks, for ReceiveContext::deadline(). They are kept beside the reply slots,
// one word each, so that an ask pays one store for its deadline, and no clock read if the target
// runs at once. Written by the asking thread before it sends; any thread may read.

void set_ask_deadline(const ReplySlot& slot, std::optional<TimePoint> deadline);
// For an ask whose target runs on the asking thread at once: the time counts from the first call of
// ask_deadline().
void set_ask_timeout(const ReplySlot& slot, std::chrono::nanoseconds timeout);

// Returns no value if the ask has no deadline, and the current time if the ask is over.
std::optional<TimePoint> ask_deadline(std::uint64_t origin, const Clock& clock);

// An ask can be marked as the member of a group, which is any address. The waiting side sets the
// mark before the slot takes replies, and clears it as soon as the slot is done.

// Sequentially consistent, as is the search for marks.
void set_ask_group(const ReplySlot& slot, const void* group);
void clear_ask_group(const ReplySlot& slot);
// Completes all asks with that mark. It visits every slot of the process.
void fail_ask_group(const void* group, ErrorCode why);

}  // namespace goakt::internal
