#pragma once

#include "goakt/actor/message/envelope.h"

#include <cstddef>
#include <utility>

namespace goakt::internal {

// An intrusive FIFO queue of envelopes: it allocates nothing. Does not own the envelopes in it.
class EnvelopeList {
 public:
  void push_back(Envelope* envelope) {
    envelope->next = nullptr;
    (head_ == nullptr ? head_ : tail_->next) = envelope;
    tail_ = envelope;
    ++size_;
  }

  // Returns null if the list is empty.
  Envelope* pop_front() {
    Envelope* envelope = head_;
    if (envelope == nullptr) return nullptr;
    head_ = envelope->next;
    --size_;
    return envelope;
  }

  // Removes all messages. Returns the first one; `last` is the last one.
  Envelope* take_all(Envelope*& last) {
    last = tail_;
    size_ = 0;
    return std::exchange(head_, nullptr);
  }

  // Returns null if the list is empty.
  const Envelope* front() const { return head_; }

  bool empty() const { return head_ == nullptr; }

  std::size_t size() const { return size_; }

 private:
  Envelope* head_ = nullptr;
  Envelope* tail_ = nullptr;
  std::size_t size_ = 0;
};

}  // namespace goakt::internal
