#pragma once

#include "goakt/actor/internal/cell/envelope_list.h"
#include "goakt/actor/mailbox.h"
#include "goakt/actor/pid.h"

#include <cstdint>
#include <unordered_map>
#include <vector>

// The queues behind the mailbox types of mailbox.h. An unbounded FIFO mailbox needs none: it uses
// the list in the actor's cell. Not thread-safe.
//
// Invariant: a queue owns its envelopes. It only orders them; capacity and overflow are left to
// admission.h.
namespace goakt::internal {

// Returns the message of a timer that has fired, and any other message itself.
const Envelope& message_of(const Envelope& envelope);

// A queue of the runtime. Its order stays the same if all messages are popped and pushed again.
class OwnQueue : public MailboxQueue {};

// The queue of a mailbox that keeps messages in the order of their arrival.
class FifoQueue final : public OwnQueue {
 public:
  void push(Envelope* envelope) override;
  Envelope* pop() override;

  std::size_t size() const override { return messages_.size(); }

 private:
  EnvelopeList messages_;
};

// The queue of a fair mailbox. It serves the senders round robin, one message each, and keeps the
// order of each sender's messages. A sender uses memory only while it has messages in the queue.
class FairQueue final : public OwnQueue {
 public:
  ~FairQueue() override;
  void push(Envelope* envelope) override;
  Envelope* pop() override;

  std::size_t size() const override { return size_; }

 private:
  struct SenderQueue {
    Pid sender;
    EnvelopeList messages;
    SenderQueue* next = nullptr;  // ring of the senders with messages
  };

  std::unordered_map<Pid, SenderQueue> senders_;
  SenderQueue* last_ = nullptr;  // last_->next is served next
  std::size_t size_ = 0;
};

// The queue of a priority mailbox. It orders messages by the user's comparison function, and
// messages of equal priority by their arrival. It is a heap with four children per node.
// Consecutive messages of equal priority share one entry, so adding them does not touch the heap.
class HeapQueue final : public OwnQueue {
 public:
  explicit HeapQueue(Mailbox::Before before) : before_(std::move(before)) {}

  ~HeapQueue() override;
  void push(Envelope* envelope) override;
  Envelope* pop() override;

  std::size_t size() const override { return size_; }

 private:
  struct Entry {
    Envelope* first;  // linked to the others of the entry
    std::uint64_t sequence;
  };

  int compare(const Envelope& a, const Envelope& b) const noexcept;
  bool goes_before(const Entry& a, const Entry& b) const noexcept;
  void remove_top();

  const Mailbox::Before before_;
  std::vector<Entry> heap_;
  Envelope* newest_ = nullptr;  // last message of the newest entry, or null
  std::size_t size_ = 0;
  std::uint64_t arrivals_ = 0;
};

}  // namespace goakt::internal
