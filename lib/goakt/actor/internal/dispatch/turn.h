#pragma once

#include "goakt/actor/internal/cell/cell.h"

#include <atomic>
#include <chrono>
#include <cstdint>

namespace goakt {
struct Envelope;
struct MessageType;
}  // namespace goakt

namespace goakt::internal {

// What a turn left behind.
enum class TurnEnd : std::uint8_t {
  idle,     // Nothing is left to do. Other threads may run or release the cell: do not touch it.
  yielded,  // The turn has used up its budget: schedule the actor again.
};

// Runs one turn of an active actor on the calling thread, possibly within the turn of another actor
// (runner.cc).
TurnEnd run_turn(Cell& cell);
// Handles the message of an ask, which the calling thread has sent to an idle actor and waits for
// until `timeout`, and leaves all others to the workers. Takes ownership.
void run_borrowed_turn(Cell& cell, Envelope* message, std::chrono::nanoseconds timeout);
// Ends a turn: makes the actor idle, or schedules it if something waits.
void release_turn(Cell& cell);

// The turn that a thread is running. Only that thread writes; the watchdog and tools read the
// atomic members and what they point to, so pointers are stored with release order.
struct TurnState {
  std::atomic<Cell*> running{nullptr};
  std::atomic<const MessageType*> handling{nullptr};
  // System::now_ms() as last read by this thread. Valid for `now_uses` more turns while the
  // watchdog's beat is `now_beat`.
  std::uint32_t now_ms = 0;
  std::uint32_t now_beat = 0;
  std::uint32_t now_uses = 0;
};

}  // namespace goakt::internal
