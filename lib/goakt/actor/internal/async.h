#pragma once

#include "goakt/actor/internal/dispatch/timers.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/reply_slot.h"

#include <coroutine>
#include <functional>
#include <memory>

namespace goakt::internal {

// A running coroutine handler. Only the thread that runs its actor's turn may use it.
struct AsyncReceive {
  explicit AsyncReceive(ReceiveContext&& kept) : ctx(std::move(kept)) {}

  static void* operator new(std::size_t size) { return pool::allocate_block(size); }

  static void operator delete(void* memory, std::size_t size) noexcept {
    pool::free_block(memory, size);
  }

  ReceiveContext ctx;  // owns the message
  void* task = nullptr;
  std::coroutine_handle<> root;
  void (*complete)(void* task, ReceiveContext&) = nullptr;
  void (*destroy)(void* task) = nullptr;
  PendingReply::State* waiting_for = nullptr;  // the reply that it is suspended on
  bool holds_messages = false;                 // user messages wait until it ends
  bool canceled = false;                       // the actor is stopping: co_await no longer suspends
  // Set if the coroutine starts the actor (start.h). Called last, because it may end the actor.
  std::unique_ptr<std::function<void()>> after_start;
  AsyncReceive* previous = nullptr;  // list of the actor's handlers
  AsyncReceive* next = nullptr;
};

// One reply that a coroutine awaits.
struct PendingReply::State {
  static void* operator new(std::size_t size) { return pool::allocate_block(size); }

  static void operator delete(void* memory, std::size_t size) noexcept {
    pool::free_block(memory, size);
  }

  Pid self;
  AsyncReceive* receive = nullptr;
  ReplySlot* slot = nullptr;  // null when the reply has been taken
  Timers::Id timer = 0;
  Cell* target = nullptr;        // for cycle detection
  std::unique_ptr<Error> error;  // set if the ask failed before it was sent
  std::coroutine_handle<> waiting;
  std::unique_ptr<Span> span;  // of an ask, if it is recorded
};

// Ends all coroutine handlers and requests of an actor that stops or restarts: what they await
// fails with request_canceled. Only for the thread that runs the actor's turn.
void cancel_async(Cell& cell);

// Continues the coroutine of an actor that is being spawned until it has ended. Such an actor gets
// no turns, so the spawning thread waits for each reply itself.
void run_async_here(Cell& cell);

}  // namespace goakt::internal
