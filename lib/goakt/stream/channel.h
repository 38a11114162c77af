#pragma once

#include "goakt/actor/detail/await_checks.h"
#include "goakt/actor/mailbox.h"
#include "goakt/actor/message/type.h"
#include "goakt/actor/task.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/stream/runtime/stream_metrics.h"
#include "goakt/stream/runtime/wakeup.h"
#include "goakt/stream/stream.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <exception>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace goakt {

namespace internal {

// The internal state of a Channel, a bounded queue between streams or threads. All copies of the
// Channel share it. A subclass for each element type stores the elements.
struct GOAKT_API ChannelState {
  enum class Admission : std::uint8_t { append, drop_new, drop_old, wait };

  ChannelState(std::size_t most, Overflow policy);
  virtual ~ChannelState();

  virtual std::size_t size() const GOAKT_REQUIRES(mutex) = 0;

  bool is_readable() const GOAKT_REQUIRES(mutex) { return is_closed || size() > 0; }

  bool is_writable() const GOAKT_REQUIRES(mutex) { return is_closed || size() < capacity; }

  // Decides what the caller must do with a new element, and wakes the readers.
  Result<Admission> admit() GOAKT_REQUIRES(mutex);
  void wake(WaitList& coroutines) GOAKT_REQUIRES(mutex);

  const std::size_t capacity;
  const Overflow overflow;
  Mutex mutex;
  CondVar changed;  // for threads, whereas coroutines wait in the lists
  WaitList readers GOAKT_GUARDED_BY(mutex);
  WaitList writers GOAKT_GUARDED_BY(mutex);
  WaitList idle_writers GOAKT_GUARDED_BY(mutex);  // only close() wakes them
  std::uint64_t dropped GOAKT_GUARDED_BY(mutex) = 0;
  bool is_closed GOAKT_GUARDED_BY(mutex) = false;
  std::optional<Error> error GOAKT_GUARDED_BY(mutex);
  std::exception_ptr exception GOAKT_GUARDED_BY(mutex);
};

}  // namespace internal

// The non-template base class of Channel, a bounded queue between streams or threads. It has the
// operations that do not depend on the element type, such as close().
class GOAKT_API ChannelBase {
 public:
  // Refuses further elements. Readers get those that wait, and then the status. Only the first call
  // counts. A reader may close the channel to end its writers.
  void close(Status status = {}) const;
  // As above, and the streams of read() throw the exception at their end.
  void close(std::exception_ptr exception) const;

  // Returns true after close().
  bool is_closed() const;
  // Returns true if the channel is closed and empty.
  bool has_ended() const;
  // Returns the error that the channel was closed with.
  Status status() const;
  // Returns the number of elements that wait.
  std::size_t size() const;
  // Returns the number of elements that the overflow policy has dropped.
  std::uint64_t dropped() const;

  // Wakes a Wakeup as soon as the channel has an element or is closed.
  void notify_readable(Waker waker) const;
  // Wakes a Wakeup as soon as the channel is closed.
  void notify_closed(Waker waker) const;
  // Waits until the channel has room or is closed. The handle must outlast the wait. Error:
  // request_canceled if the actor stops.
  Task<Status> wait_for_room(ReceiveContext& ctx) const;

 protected:
  // Takes the state, which Channel extends by the elements.
  explicit ChannelBase(std::shared_ptr<internal::ChannelState> state) : state_(std::move(state)) {}

  // Blocks until there is an element. Returns false if the channel has ended instead.
  bool block_until_readable() const;
  // Blocks until there is room or the channel is closed. Error: mailbox_full in a handler.
  Status block_until_writable() const;
  // As status(), but throws the exception that the channel was closed with.
  Status outcome() const;

  // Never null, unless the handle has been moved from.
  std::shared_ptr<internal::ChannelState> state_;
};

// A bounded queue that connects streams and threads, with back-pressure. It has any number of
// writers and readers, which may be actors or other threads. Each element reaches one reader.
// Copies refer to the same channel. Thread-safe.
//
// A channel does not take part in the transactions of durable grains. Readers can see an element as
// soon as a durable grain has written it, even though the grain has not committed yet.
template <class T>
class Channel : public ChannelBase {
 public:
  // Makes an empty channel. A capacity of 0 counts as 1. The policy applies when it is full, as for
  // a mailbox.
  explicit Channel(std::size_t capacity = kStreamCapacity, Overflow overflow = Overflow::block)
      : ChannelBase(std::make_shared<State>(capacity, overflow)) {}

  // -- For coroutine handlers

  // Adds an element, and with Overflow::block waits until there is room. Errors: those of
  // try_push(), and request_canceled if the actor stops.
  template <class U>
  Task<Status> write(ReceiveContext& ctx, U&& element) const {
    internal::check_await_argument<U>();
    return write_when_room(*this, ctx, T(std::forward<U>(element)));
  }

  // Returns a stream that takes one element for each that is demanded, and ends with the status of
  // close(). Destroying it leaves the channel open.
  Stream<T> read() const { return elements_of(*this); }

  // -- For threads outside actors

  // Adds an element, and with Overflow::block waits until there is room. In a handler, it fails
  // with mailbox_full instead. Other errors: those of try_push().
  Status push(T element) const {
    for (;;) {
      GOAKT_TRY(const bool is_taken, try_push(element));
      if (is_taken) return {};
      GOAKT_CHECK(block_until_writable());
    }
  }

  // Waits for an element and removes it. Returns nothing at the end; see status(). In a handler,
  // use read() instead.
  std::optional<T> pop() const {
    do {
      if (std::optional<T> element = try_pop()) return element;
    } while (block_until_readable());
    return std::nullopt;
  }

  // -- Without waiting

  // Moves an element into the channel, or drops one if the policy says so. Returns false, and
  // leaves the element, if the caller has to wait for room. With a context, a dropped element is
  // recorded as a dead letter. Errors: channel_closed, and mailbox_full with Overflow::fail.
  Result<bool> try_push(T& element, ReceiveContext* ctx = nullptr) const {
    using Admission = internal::ChannelState::Admission;
    State& state = static_cast<State&>(*state_);
    std::optional<T> lost;  // It is destroyed without the mutex.
    {
      MutexLock lock(state.mutex);
      GOAKT_TRY(const Admission admission, state.admit());
      if (admission == Admission::wait) return false;
      if (admission == Admission::drop_old) state.move_first_to(lost);
      if (admission == Admission::drop_new)
        lost.emplace(std::move(element));
      else
        state.elements.push_back(std::move(element));
    }
    if (lost && ctx != nullptr)
      internal::report_dropped(*ctx, internal::pretty_name<T>(), Error(ErrorCode::mailbox_full));
    return true;
  }

  // Removes the oldest element. Returns nothing if there is none; see has_ended().
  std::optional<T> try_pop() const {
    State& state = static_cast<State&>(*state_);
    std::optional<T> element;
    MutexLock lock(state.mutex);
    if (state.elements.empty()) return element;
    state.move_first_to(element);
    state.wake(state.writers);
    return element;
  }

 private:
  struct State final : internal::ChannelState {
    using ChannelState::ChannelState;

    std::size_t size() const override GOAKT_REQUIRES(mutex) { return elements.size(); }

    void move_first_to(std::optional<T>& place) GOAKT_REQUIRES(mutex) {
      place.emplace(std::move(elements.front()));
      elements.pop_front();
    }

    std::deque<T> elements GOAKT_GUARDED_BY(mutex);
  };

  static Task<Status> write_when_room(Channel channel, ReceiveContext& ctx, T element) {
    for (;;) {
      GOAKT_CO_TRY(const bool is_taken, channel.try_push(element, &ctx));
      if (is_taken) co_return Status();
      GOAKT_CO_CHECK(co_await channel.wait_for_room(ctx));
    }
  }

  static Stream<T> elements_of(Channel channel) {
    ReceiveContext& ctx = co_await current_context;
    for (;;) {
      if (std::optional<T> element = channel.try_pop()) {
        co_yield stream::lend(*element);
        continue;
      }
      if (channel.has_ended()) co_return channel.outcome();
      Wakeup arrival(ctx);
      channel.notify_readable(arrival.waker());
      GOAKT_CO_CHECK(co_await arrival);
    }
  }
};

namespace internal {

// A guard for the channels into which one coroutine writes. Destroying the guard closes the
// channels with request_canceled, so that their readers do not wait for ever if the coroutine is
// cancelled or never starts.
struct GOAKT_API Inlets {
  Inlets() = default;
  Inlets(const Inlets&) = delete;
  Inlets& operator=(const Inlets&) = delete;
  ~Inlets();

  void close(const Status& status) const;

  std::vector<ChannelBase> channels;
};

GOAKT_API std::shared_ptr<Inlets> inlets_of(ChannelBase channel);

enum class ThrowTo : bool { readers, caller };

// Closes the channels with the status or the exception of the task, and returns that status.
GOAKT_API Task<Status> close_after(std::shared_ptr<Inlets> inlets, Task<Status> writing,
                                   ThrowTo to = ThrowTo::readers);

}  // namespace internal

}  // namespace goakt
