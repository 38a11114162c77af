#pragma once

#include "goakt/actor/internal/cell/inbox.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/base/thread_role.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {
class Actor;
struct Behaviour;
}  // namespace goakt

// The control block of an actor. This folder has data structures only, and runs no code of actors.
//
// Invariants:
// - The thread that has activated the inbox of a cell is its runner, until it makes the inbox idle.
//   Only the runner uses the members that are neither atomic nor guarded by a lock.
// - The generation increases when a cell is allocated and when it is released. A handle is valid
//   while its generation is that of the cell. A cell that has used up its generations is retired.
namespace goakt::internal {

class ActorFactory;
struct Cell;
struct CellExtension;
struct KindInfo;
class System;

// Bits of Cell::flags. The first ten have the meanings and positions of GoAkt's actor/pid_state.go.
enum Flag : std::uint32_t {
  kRunning = 1u << 0,
  kStopping = 1u << 1,
  kSuspended = 1u << 2,
  kPassivating = 1u << 3,
  kPassivationPaused = 1u << 4,
  kPassivationSkipNext = 1u << 5,
  kSingleton = 1u << 6,
  kRelocatable = 1u << 7,
  kSystemActor = 1u << 8,
  kRemote = 1u << 9,
  // Not in GoAkt:
  kDirectTell = 1u << 10,         // tells bypass lanes (shared queues, actors of other pools)
  kSystemPool = 1u << 11,         // runs on the runtime's own threads
  kBlockingPool = 1u << 12,       // runs in Cell::pool, or with kMoved in ThreadPool::delivery
  kAdmission = 1u << 13,          // bounded: sends reserve room first
  kInternal = 1u << 14,           // not a system actor, but not counted as a user actor either
  kInlineAsk = 1u << 15,          // a thread outside the runtime that asks may run the turn
  kRestarting = 1u << 16,         // stops to start again; messages wait in the mailbox
  kLongLived = 1u << 17,          // never passivated
  kCountPassivation = 1u << 18,   // passivated after a number of messages
  kStarting = 1u << 19,           // has its name, pre_start has not returned
  kPassivationParked = 1u << 20,  // its deadline has passed while passivation was paused
  kSharedQueue = 1u << 21,        // senders change its queue, too (Overflow::drop_old)
  kAwaitsRestart = 1u << 22,      // has failed and will be restarted, or see kMaskHeld
  kDeparting = 1u << 23,          // moves to another node, or has moved (departure.h)
  kStoppedForMove = 1u << 24,     // as kRestarting, but counts as running
  kMoved = 1u << 25,              // runs on another node; this cell forwards (forwarders.h)
  kArrived = 1u << 26,            // is new on this node; earlier messages may be on their way
  kDurable = 1u << 27,            // its state is kept in a database (hooks.h)
  kStartsAsync = 1u << 28,        // its start may have to wait (start.h)
  kGrain = 1u << 29,              // is activated by its messages (grain_lifecycle.h)
  kDisplaced = 1u << 30,          // a grain that ends only because it must leave this node
  kFromOutside = 1u << 31,        // a child that a request has spawned, not its parent (move.h)
};

// An actor accepts messages if of these flags only kRunning is set.
inline constexpr std::uint32_t kAcceptMask =
    kRunning | kStopping | kSuspended | kPassivating | kRemote;

// A function that an envelope of the control queue runs in the actor's turn (control.h).
using ControlFn = void (*)(Cell&, Envelope&);

inline constexpr std::size_t kInlineNameSize = 23;

// Reasons to hold back user messages (bits of Cell::masked).
enum MaskReason : std::uint8_t {
  kMaskSuspended = 1,
  kMaskStopping = 2,      // a stop or a restart is in progress
  kMaskAwaiting = 4,      // a coroutine or a request that holds back messages is open
  kMaskRestarting = 8,    // the actor has failed and waits for its restart
  kMaskPaused = 16,       // the node may have lost the actor's name (pause.h)
  kMaskDeparting = 32,    // the messages wait for the node to which the actor moves
  kMaskUnconfirmed = 64,  // too much of a durable actor's work waits for the database
  kMaskHeld = 128,        // an operator has suspended the actor; it has kAwaitsRestart, too
};

// The runtime's control block of one actor. A handle (Pid) is a pointer to a cell plus a generation
// number. The memory of a cell is not freed while the system exists, and the generation changes
// when the cell is reused. A stale handle therefore always reads a valid cell, and notices that the
// generation differs.
//
// A cell occupies three cache lines. The first is read by every sender, and rarely changes. The
// second is written all the time: senders update the inbox in it, and its other members belong to
// the runner, which is the thread that is running the actor. The third holds the actor's name, its
// start time, and the links to its children and siblings.
struct alignas(64) Cell {
  // -- Line 1: read-mostly
  std::atomic<std::uint32_t> flags{0};
  std::atomic<std::uint32_t> generation{0};
  System* system = nullptr;
  const Behaviour* behaviour = nullptr;            // runner only, after the spawn
  Actor* actor = nullptr;                          // owned; runner only, after the spawn
  std::atomic<CellExtension*> extension{nullptr};  // owned; null for an actor with nothing special
  Cell* parent = nullptr;
  KindInfo* kind = nullptr;
  std::uint64_t spawn_sequence = 0;  // number of the spawn; makes the incarnation unique

  // -- Line 2: hot
  [[no_unique_address]] Inbox inbox;        // leaves the end of its second word to the next two
  std::uint8_t masked = 0;                  // runner only: why user messages wait (MaskReason bits)
  ThreadPool pool = ThreadPool::blocking;   // for its tasks and, with kBlockingPool, its turns
  std::atomic<Envelope*> control{nullptr};  // control queue, newest first (control.h)
  Envelope* local_head = nullptr;           // messages taken from the inbox, oldest first
  Envelope* local_tail = nullptr;           // may be null if the end is not known
  // Messages behind the inbox. Written by the runner.
  std::atomic<std::int32_t> local_count{0};
  // Average time per message of the last turn, if SystemOptions::metrics is set. Written by the
  // runner.
  std::atomic<float> last_processing_ns{0};
  // Milliseconds since the system's start, coarse. Written by the runner.
  std::atomic<std::int64_t> last_activity_ms{0};
  // Number of user messages handled, without PostStart. Written by the runner.
  std::atomic<std::uint64_t> processed{0};

  // -- Line 3: start, tree, name
  union {
    Cell* next_free = nullptr;    // of a free cell: the next one in the store's list
    const ActorFactory* factory;  // of an actor: creates its object again; null: a restart keeps it
  };

  std::atomic<std::int64_t> started_ms{0};  // since the system's start
  Cell* first_child = nullptr;              // guarded by System::children_lock of this cell
  Cell* previous_sibling = nullptr;
  Cell* next_sibling = nullptr;
  char name_buffer[kInlineNameSize];  // the name, or a pointer to it when it is longer
  std::uint8_t name_size = 0;

  std::string_view name() const {
    if (name_size <= kInlineNameSize) return {name_buffer, name_size};
    const char* text;
    std::memcpy(&text, name_buffer, sizeof text);
    return {text, name_size};
  }

  bool has(std::uint32_t flag) const { return (flags.load(std::memory_order_relaxed) & flag) != 0; }

  bool is(std::uint32_t expected_generation) const {
    return generation.load(std::memory_order_acquire) == expected_generation;
  }

  // Returns true if the actor of that generation takes user messages now.
  bool accepts(std::uint32_t expected_generation) const {
    return (flags.load(std::memory_order_acquire) & kAcceptMask) == kRunning &&
           is(expected_generation);
  }

  // Number of messages in the mailbox.
  std::int64_t depth() const {
    const std::int64_t depth = inbox.depth() + local_count.load(std::memory_order_relaxed);
    return depth < 0 ? 0 : depth;
  }
};

static_assert(sizeof(Cell) == 192);
// A turn of a plain actor touches the first two lines and the actor's object.
static_assert(offsetof(Cell, inbox) == 64 && offsetof(Cell, last_activity_ms) < 128);

// Returns true if the address of the actor has no parent.
inline bool is_top_level(const Cell& cell) {
  return !cell.has(kGrain) &&
         (cell.parent == nullptr || cell.parent->has(kSystemActor) || cell.has(kSystemActor));
}

}  // namespace goakt::internal
