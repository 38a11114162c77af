#pragma once

#include "goakt/actor/internal/cell/cell.h"

#include <atomic>
#include <chrono>
#include <cstdint>

namespace goakt {
struct Envelope;
struct MessageType;
}  // namespace goakt

// The dispatcher decides which thread runs which cell. What a turn does is the business of
// internal/runner.cc, which defines the functions of this file; they are the dispatcher's only
// calls into the rest of the runtime. They are not virtual, because every message passes them.
//
// Invariant: a cell is in at most one run queue or turn, namely that of the thread that has
// activated its inbox.
namespace goakt::internal {

struct Worker;

// A turn ends after SystemOptions::throughput_budget messages, or with the first handler that
// returns after about this time.
inline constexpr std::chrono::milliseconds kTurnSlice{2};

// What a turn left behind.
enum class TurnEnd : std::uint8_t {
  idle,     // Nothing is left to do. Other threads may run or release the cell: do not touch it.
  yielded,  // The turn has used up its budget or time: schedule the actor again.
};

// Runs the turns that the worker's pool has for it, until the pool stops.
void run_turns(Worker& worker);
// Runs one turn of an active actor on the calling thread, possibly within the turn of another
// actor.
TurnEnd run_turn(Cell& cell);
// Handles the message of an ask, which the calling thread has sent to an idle actor and waits for
// until `timeout`, and leaves all others to the workers. Takes ownership.
void run_borrowed_turn(Cell& cell, Envelope* message, std::chrono::nanoseconds timeout);
// Ends a turn: makes the actor idle, or schedules it if something waits.
void release_turn(Cell& cell);

// Appends a chain of `count` messages, linked from the oldest to the newest, to the mailbox of an
// actor that the caller has activated. They bypass its inbox.
void enqueue_received(Cell& cell, Envelope* first, Envelope* last, std::int64_t count);
// Makes a dead letter of a message for an earlier generation of the cell. Takes ownership.
void undeliverable(Cell& cell, Envelope* message);

// Records which actor and which message a worker thread is currently running. Only that worker
// writes the record. The watchdog and diagnostic tools read its atomic fields from other threads.
// They dereference the pointers in those fields, so the worker stores them with release order.
struct TurnState {
  std::atomic<Cell*> running{nullptr};
  std::atomic<const MessageType*> handling{nullptr};
  // System::now_ms() as last read by this thread. Valid for `now_uses` more turns while the
  // watchdog's beat is `now_beat`.
  std::int64_t now_ms = 0;
  std::uint32_t now_beat = 0;
  std::uint32_t now_uses = 0;
};

}  // namespace goakt::internal
