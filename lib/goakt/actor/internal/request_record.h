#pragma once

#include "goakt/actor/internal/dispatch/timers.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/request.h"
#include "goakt/actor/span.h"

#include <atomic>
#include <memory>
#include <string>

namespace goakt::internal {

// One reentrant request (request.h). Reference-counted: the actor owns it while it is open, as do
// the handles of the user. Only the actor's turn may use the members other than the count.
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
