#include "goakt/actor/internal/dispatch/arrival_marks.h"

#include "goakt/actor/internal/extension.h"
#include "goakt/actor/message/context.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace goakt::internal {

namespace {

Envelope* last_taken_message(Cell& cell) {
  if (cell.local_head == nullptr) return nullptr;
  if (cell.local_tail == nullptr) cell.local_tail = cell.local_head;
  while (cell.local_tail->next != nullptr) cell.local_tail = cell.local_tail->next;
  return cell.local_tail;
}

// Other messages may share the context, so the marked one gets a copy.
void set_arrival_mark(const Cell& cell, Envelope* message, std::int64_t time_ms) {
  if (message == nullptr || mark_of(cell, *message)) return;
  const ContextRef former(message->context);
  auto marked = std::make_unique<MessageContext>();
  if (former) {
    static_cast<MessageAttributes&>(*marked) = *former.get();
    marked->values = former->values;
  }
  marked->arrival = {&cell, message, time_ms};
  message->context = marked.release();
}

}  // namespace

void mark_backlog(Cell& cell, std::int64_t now_ms) {
  // Only the runner takes messages out of the inbox, so it may change the newest one there.
  Envelope* const newest = cell.inbox.newest();
  set_arrival_mark(cell, newest != nullptr ? newest : last_taken_message(cell), now_ms);
}

void note_held_arrivals(Cell& cell, std::int64_t now_ms) {
  CellExtension* const x = extension_or_null(cell);
  if (x == nullptr) return;
  if (is_mark_due(x->last_held_arrival_ms, now_ms)) mark_taken(cell);
  x->last_held_arrival_ms = now_ms;
}

// They have left the inbox either while the actor worked, or while it held them back.
void mark_taken(Cell& cell) {
  const CellExtension* const x = extension_or_null(cell);
  set_arrival_mark(cell, last_taken_message(cell),
                   std::max(cell.last_activity_ms.load(std::memory_order_relaxed),
                            x != nullptr ? x->last_held_arrival_ms : 0));
}

bool remove_bare_mark(Envelope& message) {
  if (!message.context->values.empty() || message.context->has_attributes()) return false;
  std::exchange(message.context, nullptr)->release();
  return true;
}

std::optional<std::int64_t> mark_of(const Cell& cell, const Envelope& message) {
  if (message.context == nullptr) return std::nullopt;
  // The context stays with a message that is forwarded, and copies share it.
  const MessageContext::Arrival& mark = message.context->arrival;
  if (mark.mailbox != &cell || mark.envelope != &message) return std::nullopt;
  return mark.time_ms;
}

}  // namespace goakt::internal
