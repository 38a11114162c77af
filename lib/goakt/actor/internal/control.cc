#include "goakt/actor/internal/control.h"

#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"

namespace goakt::internal {

namespace {

// The head of a queue that takes no more envelopes.
Envelope* const kControlClosed = reinterpret_cast<Envelope*>(1);

}  // namespace

void drop_control(Envelope* message) {
  if (message->origin == kTaskOrigin)
    message->context = nullptr;  // holds the function
  else
    fail_ask(*message, Error(ErrorCode::dead));
  delete_envelope(message);
}

bool post_control(Cell& cell, std::uint32_t generation, Envelope* envelope, ControlFn run) {
  if (GOAKT_UNLIKELY(cell.has(kRemote)) && run == nullptr)
    return cell.system->hooks.remote
        ->deliver(PidAccess::make(&cell, generation), envelope, Refused::destroyed)
        .has_value();
  if (run != nullptr) {
    envelope->origin = kTaskOrigin;
    envelope->context = reinterpret_cast<const MessageContext*>(run);
  }
  // A task that is refused may own objects that the actor has used until it closed the queue.
  Envelope* head = cell.control.load(std::memory_order_acquire);
  do {
    if (head == kControlClosed || !cell.is(generation)) {
      drop_control(envelope);
      return false;
    }
    envelope->next = head;
  } while (!cell.control.compare_exchange_weak(head, envelope, std::memory_order_seq_cst,
                                               std::memory_order_acquire));
  if (cell.inbox.try_activate(generation)) cell.system->dispatcher.schedule(cell);
  return true;
}

void close_control(Cell& cell) {
  Envelope* list = cell.control.exchange(kControlClosed, std::memory_order_acq_rel);
  while (list != nullptr) {
    Envelope* next = list->next;
    drop_control(list);
    list = next;
  }
}

}  // namespace goakt::internal
