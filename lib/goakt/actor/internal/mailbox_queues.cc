#include "goakt/actor/internal/mailbox_queues.h"

#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/origin.h"

#include <algorithm>

namespace goakt::internal {

void FifoQueue::push(Envelope* envelope) {
  messages_.push_back(envelope);
}

Envelope* FifoQueue::pop() {
  return messages_.pop_front();
}

// -- FairQueue

FairQueue::~FairQueue() {
  while (Envelope* envelope = pop()) delete_envelope(envelope);
}

void FairQueue::push(Envelope* envelope) {
  const Pid sender = sender_of(envelope->origin);
  SenderQueue& queue = senders_[sender];
  if (queue.messages.empty()) {
    queue.sender = sender;
    if (last_ == nullptr) {
      queue.next = &queue;
    } else {
      queue.next = last_->next;
      last_->next = &queue;
    }
    last_ = &queue;
  }
  queue.messages.push_back(envelope);
  ++size_;
}

Envelope* FairQueue::pop() {
  if (last_ == nullptr) return nullptr;
  SenderQueue* queue = last_->next;
  Envelope* envelope = queue->messages.pop_front();
  --size_;
  if (!queue->messages.empty()) {
    last_ = queue;  // to the end of the round
    return envelope;
  }
  if (last_ == queue)
    last_ = nullptr;
  else
    last_->next = queue->next;
  senders_.erase(Pid(queue->sender));
  return envelope;
}

// -- HeapQueue

namespace {

constexpr std::size_t kChildren = 4;

}  // namespace

// The message of a timer has the priority that it would have without the timer.
const Envelope& message_of(const Envelope& envelope) {
  const auto* fired = envelope.as<TimerFired>();
  return fired != nullptr && fired->message ? *fired->message.get() : envelope;
}

HeapQueue::~HeapQueue() {
  while (Envelope* envelope = pop()) delete_envelope(envelope);
}

// Returns a negative value if `a` goes first, and 0 if the order of arrival decides.
int HeapQueue::compare(const Envelope& x, const Envelope& y) const noexcept {
  const Envelope& a = message_of(x);
  const Envelope& b = message_of(y);
  try {
    if (before_(a, b)) return -1;
    if (before_(b, a)) return 1;
  } catch (...) {  // an exception of the user's function must not end the worker: equal priority
  }
  return 0;
}

bool HeapQueue::goes_before(const Entry& a, const Entry& b) const noexcept {
  const int order = compare(*a.first, *b.first);
  return order != 0 ? order < 0 : a.sequence < b.sequence;
}

void HeapQueue::push(Envelope* envelope) {
  envelope->next = nullptr;
  ++size_;
  if (newest_ != nullptr && compare(*newest_, *envelope) == 0) {
    newest_->next = envelope;
    newest_ = envelope;
    return;
  }
  newest_ = envelope;
  const Entry added{envelope, arrivals_++};
  heap_.push_back(added);
  std::size_t hole = heap_.size() - 1;
  while (hole != 0) {
    const std::size_t parent = (hole - 1) / kChildren;
    if (!goes_before(added, heap_[parent])) break;
    heap_[hole] = heap_[parent];
    hole = parent;
  }
  heap_[hole] = added;
}

Envelope* HeapQueue::pop() {
  if (size_ == 0) return nullptr;
  --size_;
  Envelope* const envelope = heap_.front().first;
  if (envelope->next != nullptr) {
    heap_.front().first = envelope->next;
  } else {
    if (envelope == newest_) newest_ = nullptr;
    remove_top();
  }
  return envelope;
}

void HeapQueue::remove_top() {
  const Entry moved = heap_.back();
  heap_.pop_back();
  if (heap_.empty()) return;
  std::size_t hole = 0;
  for (;;) {
    const std::size_t begin = hole * kChildren + 1;
    if (begin >= heap_.size()) break;
    const std::size_t end = std::min(begin + kChildren, heap_.size());
    std::size_t best = begin;
    for (std::size_t child = begin + 1; child < end; ++child)
      if (goes_before(heap_[child], heap_[best])) best = child;
    if (!goes_before(heap_[best], moved)) break;
    heap_[hole] = heap_[best];
    hole = best;
  }
  heap_[hole] = moved;
}

}  // namespace goakt::internal
