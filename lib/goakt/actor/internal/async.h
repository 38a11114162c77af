#pragma once

#include "goakt/actor/internal/ask.h"
#include "goakt/actor/internal/dispatch/timers.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/request.h"
#include "goakt/actor/span.h"
#include "goakt/base/mutex.h"

#include <atomic>
#include <coroutine>
#include <functional>
#include <memory>
#include <optional>
#include <string>

// Coroutine handlers and reentrant requests: what an actor waits for between its turns.
//
// Invariants:
// - They continue only in turns of their actor, and none outlasts a stop or a restart.
// - A handler may have several suspended waits, of which one continues at a time. None outlasts it.
// - The mask kMaskAwaiting is set exactly while CellExtension::awaiting is not zero.
namespace goakt::internal {

struct StreamCounters;

// The error of a stream that a handler has destroyed without reading its status. The handler has
// taken a part of the elements for all of them, so its message is rejected with this error.
struct IgnoredFailure {
  Mutex mutex;  // A stream that has ended can be passed to another thread.
  std::optional<Error> error GOAKT_GUARDED_BY(mutex);
};

// The state of a coroutine handler that has not finished yet. Only the thread that is running its
// actor may use it.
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
  PendingReply::State* waits = nullptr;  // the replies that it is suspended on, the latest first
  bool holds_messages = false;           // user messages wait until it ends
  bool canceled = false;                 // the actor is stopping: co_await no longer suspends
  bool is_counted = false;               // in CellExtension::open_handlers
  std::uint8_t reviews = 0;              // how often LongWaits has found it waiting
  // Set if the coroutine starts the actor (start.h). Called last, because it may end the actor.
  std::unique_ptr<std::function<void()>> after_start;
  AsyncReceive* previous = nullptr;  // list of the actor's handlers
  AsyncReceive* next = nullptr;
  // For the streams that it reads (stream/runtime/).
  std::int64_t slice_end = 0;               // see pacer.cc; 0 if their slice has not begun
  StreamCounters* counters = nullptr;       // set if they belong to a named stream
  std::shared_ptr<IgnoredFailure> ignored;  // set when one of them fails
};

// Tracks one result that a coroutine handler is awaiting, such as the reply to an ask. It is the
// internal state of a PendingReply.
struct PendingReply::State {
  static void* operator new(std::size_t size) { return pool::allocate_block(size); }

  static void operator delete(void* memory, std::size_t size) noexcept {
    pool::free_block(memory, size);
  }

  Pid self;
  AsyncReceive* receive = nullptr;
  ReplySlot* slot = nullptr;  // null when the reply has been taken
  Timers::Id timer = 0;
  Awaited target;                   // for cycle detection
  std::unique_ptr<Error> error;     // set if the ask failed before it was sent
  std::coroutine_handle<> waiting;  // set exactly while it is in AsyncReceive::waits
  State* previous = nullptr;
  State* next = nullptr;
  std::unique_ptr<Span> span;  // of an ask, if it is recorded
};

// Ends all coroutine handlers and requests of an actor that stops or restarts: what they await
// fails with request_canceled. Only for the thread that runs the actor's turn.
void cancel_async(Cell& cell);

// Continues the coroutine of an actor that is being spawned until it has ended. Such an actor gets
// no turns, so the spawning thread waits for each reply itself.
void run_async_here(Cell& cell);

// The state of one ask that an actor has made with ReceiveContext::request. It is
// reference-counted: the actor holds a reference until the ask ends, and so does each RequestCall,
// the application's handle to the ask. Any thread may change the reference count, but only the
// thread that is running the actor may use the other members.
struct RequestRecord {
  static void* operator new(std::size_t size) { return pool::allocate_block(size); }

  static void operator delete(void* memory, std::size_t size) noexcept {
    pool::free_block(memory, size);
  }

  ~RequestRecord() {
    if (reply != nullptr) delete_envelope(reply);
  }

  void retain() noexcept { references.fetch_add(1, std::memory_order_relaxed); }

  void release() noexcept {
    if (references.fetch_sub(1, std::memory_order_acq_rel) == 1) delete this;
  }

  static RequestCall handle(RequestRecord* record) {
    record->retain();
    return RequestCall(record);
  }

  std::atomic<std::uint32_t> references{1};
  bool holds_messages = false;  // user messages wait until it ends
  bool has_callback = false;
  Pid self;
  std::uint64_t origin = 0;   // identifies the request, also after its end
  ReplySlot* slot = nullptr;  // null when it has ended
  Timers::Id timer = 0;
  RequestRecord* previous = nullptr;  // list of the actor's requests
  RequestRecord* next = nullptr;
  RequestCallback callback;
  std::unique_ptr<Span> span;  // if it is recorded
  // The outcome, kept until the user sets a callback.
  Envelope* reply = nullptr;
  std::unique_ptr<Error> error;
};

// Ends all requests of an actor without calling their callbacks. In the actor's turn only.
void cancel_requests(Cell& cell);
// The identifier of an ask or request in logs and on the wire.
std::string correlation_text(std::uint64_t origin);

}  // namespace goakt::internal
