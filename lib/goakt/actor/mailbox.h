#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/export.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>

namespace goakt {

class Pid;

// What a bounded mailbox does with a message when it is full.
enum class Overflow : std::uint8_t {
  drop_new,  // the message becomes a dead letter; tell succeeds (GoAkt's NonBlockingBoundedMailbox)
  drop_old,  // the oldest message becomes a dead letter
  fail,      // tell returns mailbox_full
  block,     // tell blocks a thread outside the runtime; in a handler it returns mailbox_full
};

// Determines the order in which an actor handles its messages. Implement it for a custom mailbox.
// The runtime calls it from one thread at a time, so it needs no lock.
class GOAKT_API MailboxQueue {
 public:
  virtual ~MailboxQueue() = default;
  // Takes ownership. The queue may use envelope->next.
  virtual void push(Envelope* envelope) = 0;
  // Returns the next message and its ownership, or null if the queue is empty.
  virtual Envelope* pop() = 0;
  // Returns the number of messages that were pushed and not yet popped.
  virtual std::size_t size() const = 0;
};

// The type of an actor's mailbox: its order, its capacity and its overflow policy. A bounded
// mailbox limits the backlog. An unbounded one is full only if it takes too much memory
// (MemoryLimits::refuse_percent).
//
//   goakt::SpawnOptions options{.mailbox = goakt::Mailbox::bounded(1'024, goakt::Overflow::fail)};
//
// Value type; one object can be used for several spawns.
class GOAKT_API Mailbox {
 public:
  // Returns true if `a` is handled before `b`. Called with all user messages, including PostStart.
  using Before = std::function<bool(const Envelope& a, const Envelope& b)>;
  // Creates the queue of one actor.
  using Factory = std::function<std::unique_ptr<MailboxQueue>()>;

  static Mailbox unbounded();       // FIFO; the default
  static Mailbox unbounded_fair();  // takes one message per sender in turn
  // Orders messages by `before`. Messages of equal priority keep the order of their arrival.
  static Mailbox unbounded_priority(Before before);
  // A FIFO mailbox. The capacity is rounded up to a power of two.
  static Mailbox bounded(std::size_t capacity, Overflow overflow = Overflow::block);
  static Mailbox non_blocking_bounded(std::size_t capacity);  // bounded(…, drop_new)
  // As unbounded_priority(), for at most `capacity` messages.
  static Mailbox bounded_priority(std::size_t capacity, Before before,
                                  Overflow overflow = Overflow::drop_new);
  // Uses a MailboxQueue of your own. The runtime enforces the capacity; 0 means unbounded.
  static Mailbox custom(Factory factory, std::size_t capacity = 0,
                        Overflow overflow = Overflow::drop_new);

  // Returns null for a plain FIFO mailbox, which the runtime implements itself.
  std::unique_ptr<MailboxQueue> make_queue() const;

  // Maximum number of messages; 0 if the mailbox is unbounded.
  std::size_t capacity() const { return capacity_; }

  // Returns what happens to a message if the mailbox is full. Unbounded mailboxes ignore it.
  Overflow overflow() const { return overflow_; }

  // The name of the corresponding type in GoAkt.
  const char* name() const { return name_; }

 private:
  Mailbox(const char* name, Factory factory, std::size_t capacity, Overflow overflow)
      : name_(name), factory_(std::move(factory)), capacity_(capacity), overflow_(overflow) {}

  const char* name_;
  Factory factory_;
  std::size_t capacity_;
  Overflow overflow_;
};

}  // namespace goakt
