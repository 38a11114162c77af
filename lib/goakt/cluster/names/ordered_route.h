#pragma once

#include "goakt/base/address.h"
#include "goakt/base/assert.h"
#include "goakt/base/async/executor.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/names/actor_locator.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace goakt::cluster {

// Says what becomes of a message that its receiver, or the queue to its node, refuses.
enum class IfRefused : std::uint8_t {
  returned,     // The sender gets the error.
  dead_letter,  // The sender does not look at errors.
  // This node has accepted the message earlier, so the limits of queues do not apply to it.
  was_held,
};

// Sends messages to whichever actor currently has a given name, and keeps them in order even if
// that actor moves to another node (docs/internals/moves.md#live-moves). A route alternates between
// two modes:
//
//   direct ──> holding ──> direct
//
// In direct mode, each message is passed on by the thread that sends it. The route switches to
// holding mode if the actor's address is not cached, or if new messages could overtake those that
// were sent to the actor's former node. It then queues the messages while one coroutine looks for
// the actor, and returns to direct mode once it has sent or rejected all of them.
//
// When an actor has left this node, a route also forwards the messages that still arrive here for
// it. This node has already accepted those messages and should not lose them. Such a route
// therefore searches with an ActorLocator, which keeps trying where an ordinary lookup gives up.
//
// A subclass connects the route to actors and the network: NamedRoute does so in a node, and
// another subclass in the simulator. The type Receiver is a possibly empty reference to an actor on
// any node; it must convert to bool, be comparable, and have is_local(). Thread-safe.
template <class Message, class Receiver>
class OrderedRoute : public std::enable_shared_from_this<OrderedRoute<Message, Receiver>> {
 public:
  virtual ~OrderedRoute() = default;

  // Holds up to kMaxHeldMessages. Error: mailbox_full; `message` is then unchanged. With
  // IfRefused::returned, also the errors of the receiver, which leave no message.
  Status send(Message& message, IfRefused refusal) {
    MutexLock lock(mutex_);
    if (const Receiver actor = direct_receiver()) {
      begin_sending(actor);
      lock.unlock();
      return finish_sending(actor, std::move(message), refusal);
    }
    if (refusal != IfRefused::was_held &&
        at_limit(Limit::name_messages, waiting_.size() >= kMaxHeldMessages))
      return fail(ErrorCode::mailbox_full);
    if (auto hold = hold_sender_of(message)) holds_.insert(std::move(hold));
    waiting_.push_back(std::move(message));
    on_held(1);
    if (state_ == State::holding) return {};
    state_ = State::holding;
    lock.unlock();
    search();
    return {};
  }

  // See Directory::tell_as_before.
  std::optional<Status> send_as_before(Message& message) {
    MutexLock lock(mutex_);
    const Receiver actor = direct_receiver();
    if (!actor || actor != last_receiver_) return std::nullopt;
    begin_sending(actor);
    lock.unlock();
    return finish_sending(actor, std::move(message), IfRefused::returned);
  }

  // Calls `done` when the earlier messages have arrived.
  void flush(Duration timeout, Callback<void> done) {
    MutexLock lock(mutex_);
    if (state_ == State::holding)
      return flushes_.push_back([this, timeout, done] { flush(timeout, done); });
    const Receiver receiver = last_receiver_;
    lock.unlock();
    if (!receiver) return done({});
    send_flush(receiver, timeout, [locator = locator_, done = std::move(done)](Status flushed) {
      if (locator && !flushed) locator->forget_confirmation();
      done(std::move(flushed));
    });
  }

  // Senders have used this local actor instead of the route. Later messages must follow theirs.
  void follow(const Receiver& actor) {
    MutexLock lock(mutex_);
    // Otherwise the flush through the earlier node reaches this actor, too.
    if (!could_overtake(actor)) note_receiver(actor);
  }

  // A sender has come from the node of that actor, where its last messages may still wait.
  void follow_former(const Receiver& actor) {
    MutexLock lock(mutex_);
    note_receiver(actor);
  }

  // Returns true if no message waits or travels, so that a new route would behave like this one.
  bool is_idle() {
    MutexLock lock(mutex_);
    return state_ == State::direct && !has_messages_in_transit();
  }

 protected:
  using Hold = std::shared_ptr<const void>;

  // `locator` is null unless this is the route of a forwarder.
  OrderedRoute(Clock& clock, std::shared_ptr<ActorLocator> locator)
      : clock_(clock), locator_(std::move(locator)) {}

  bool is_of_forwarder() const { return locator_ != nullptr; }

  bool forwards_to_other_cluster() const { return locator_ && locator_->is_foreign(); }

  std::vector<Message> take_waiting() {
    MutexLock lock(mutex_);
    return std::exchange(waiting_, {});
  }

  // For the result of take_waiting().
  void reject_all(std::vector<Message> messages, const Error& why) {
    for (Message& message : messages) reject(std::move(message), why);
    on_held(-std::ssize(messages));
  }

 private:
  enum class State : std::uint8_t { direct, holding };

  // Returns the actor if it is known without asking the store, else none. `likely` saves work if it
  // is the result.
  virtual Receiver cached(const Receiver& likely) const = 0;
  virtual coro::Task<Result<Receiver>> find() const = 0;
  // The address is that of the top-level actor. Errors if it is one of this node: actor_not_found,
  // and relocation_in_progress if the top-level actor may have left.
  virtual Result<Receiver> receiver_at(const Address& address) const = 0;
  virtual bool is_starting_here() const = 0;
  // Returns true for an actor of this node that has stopped, and has left no forwarder.
  virtual bool has_stopped(const Receiver& actor) const = 0;

  // Fails only with IfRefused::returned.
  virtual Status forward(const Receiver& actor, Message message, IfRefused refusal) = 0;
  virtual void reject(Message message, const Error& why) = 0;
  // A flush follows the messages to that receiver, also through its forwarder.
  virtual void send_flush(const Receiver& actor, Duration timeout, Callback<void> done) = 0;
  // Returns false if the node of that actor has left, or runs GoAkt (Go), whose actors do not move.
  virtual bool can_forward(const Receiver& former) const = 0;

  virtual Executor timers() const = 0;
  // Runs a task on a thread on which messages may be serialized, delivered and rejected.
  virtual void post(std::function<void()> task) = 0;

  // Returns what keeps the sender of a waiting message on this node, or null.
  virtual Hold hold_sender_of(const Message& /*message*/) { return nullptr; }

  // Call it before take_waiting(), and keep the result until those messages have left.
  std::set<Hold> take_holds() {
    MutexLock lock(mutex_);
    return std::exchange(holds_, {});
  }

  // The number of messages that the route holds has changed.
  virtual void on_held(std::int64_t /*change*/) {}

  void begin_sending(const Receiver& actor) GOAKT_REQUIRES(mutex_) {
    note_receiver(actor);
    ++sending_;
  }

  // Call it without the lock, because a full mailbox may block.
  Status finish_sending(const Receiver& actor, Message message, IfRefused refusal) {
    Status sent = forward(actor, std::move(message), refusal);
    --sending_;
    return sent;
  }

  // Each search has a strand of its own, which runs on the threads that bring its inputs.
  void search() {
    const Executor executor = timers();
    const auto strand = std::make_shared<coro::Strand>(clock_, executor.inlined());
    strand->serve<Receiver>(std::bind_front(&OrderedRoute::on_found, this->shared_from_this()),
                            [&] { return find_receiver(*strand); });
  }

  // Returns the actor to which the messages may go without overtaking earlier ones.
  coro::Task<Result<Receiver>> find_receiver(coro::Strand& strand) {
    for (;;) {
      auto attempt = is_of_forwarder() ? locate(strand) : look_up(strand);
      Result<Receiver> actor = co_await attempt;
      // A flush must follow the messages that other threads are sending.
      if (sending_ != 0) {
        co_await strand.sleep(kMinLookupInterval);
        continue;
      }
      const Receiver former = actor ? take_former_receiver(*actor) : Receiver();
      if (!former || !can_forward(former)) co_return std::move(actor);
      // The name is resolved again afterwards, because the move may have failed.
      auto flushed = flush_former(strand, former);
      static_cast<void>(co_await flushed);
    }
  }

  // Waits while the former node reports that it still has earlier messages. Any other error ends
  // the wait, and so does kMaxTravelTime, because that node may be unable to pass them on.
  coro::Task<Status> flush_former(coro::Strand& strand, Receiver former) {
    const TimePoint began = strand.now();
    for (Duration waited{};;) {
      // Each flush queues up anew, and other senders can keep that queue long.
      const Duration timeout = std::max(kRelocationWait, std::min(waited, kMaxTravelTime - waited));
      auto attempt =
          strand.call<void>(std::bind_front(&OrderedRoute::send_flush, this, former, timeout));
      Status flushed = co_await attempt;
      waited = strand.now() - began;
      if (flushed || !flushed.error().is(ErrorCode::remote_send_backpressure) ||
          waited >= kMaxTravelTime || !can_forward(former))
        co_return std::move(flushed);
      co_await strand.sleep(kMaxLookupInterval);
    }
  }

  // Waits for an actor that is starting on this node as long as that takes.
  coro::Task<Result<Receiver>> look_up(coro::Strand& strand) {
    for (;;) {
      // The start may fail just before the lookup gives up.
      const bool was_starting = is_starting_here();
      Result<Receiver> actor = co_await find();
      if (actor || !(was_starting || is_starting_here())) co_return std::move(actor);
      co_await strand.sleep(kStartingActorInterval);
    }
  }

  coro::Task<Result<Receiver>> locate(coro::Strand& strand) {
    for (;;) {
      GOAKT_CO_TRY(const Address address, co_await locator_->locate());
      Result<Receiver> actor = receiver_at(address);
      if (actor || !actor.error().is(ErrorCode::relocation_in_progress)) co_return std::move(actor);
      // The actor was on this node, and is leaving it.
      locator_->forget_confirmation();
      co_await strand.sleep(kMinLookupInterval);
    }
  }

  // The registry may be calling, whose queue must not wait for the messages of a route.
  void on_found(Result<Receiver> actor) {
    const auto self = this->shared_from_this();
    if (actor) return post([self, found = *std::move(actor)] { self->release(found); });
    take_holds();
    // The error does not apply to later messages, because the actor may exist by then.
    post([self, messages = std::make_shared<std::vector<Message>>(take_waiting()),
          why = std::make_shared<Error>(std::move(actor).error())] {
      self->reject_all(std::move(*messages), *why);
      if (!self->end_holding({})) self->search();
    });
  }

  void release(const Receiver& actor) {
    // A sender that is faster than this loop must not keep the thread from other routes.
    constexpr int kRounds = 8;
    for (int round = 0; round < kRounds; ++round) {
      const std::set<Hold> holds = take_holds();
      std::vector<Message> messages = take_waiting();
      for (Message& message : messages)
        static_cast<void>(forward(actor, std::move(message), IfRefused::was_held));
      on_held(-std::ssize(messages));
      if (end_holding(actor)) return;
      // Further messages have arrived, and the receiver may have ended before them.
      if (needs_confirmation(actor) && !locator_->is_confirmed()) return search_after(actor);
    }
    on_found(actor);
  }

  void search_after(const Receiver& former) {
    MutexLock lock(mutex_);
    note_receiver(former);
    lock.unlock();
    search();
  }

  bool needs_confirmation(const Receiver& actor) const {
    return is_of_forwarder() && !actor.is_local();
  }

  // Returns false while messages wait, because later ones must not overtake them.
  bool end_holding(const Receiver& actor) {
    MutexLock lock(mutex_);
    if (!waiting_.empty()) return false;
    if (actor) note_receiver(actor);
    GOAKT_ASSERT(state_ == State::holding);
    state_ = State::direct;
    holds_.clear();
    const auto flushes = std::exchange(flushes_, {});
    lock.unlock();
    for (const auto& next : flushes) next();
    return true;
  }

  // Returns the actor if a message can go to it at once, else none.
  Receiver direct_receiver() const GOAKT_REQUIRES(mutex_) {
    if (state_ == State::holding) return {};
    Receiver actor = cached(last_receiver_);
    if (!actor || could_overtake(actor)) return {};
    if (!needs_confirmation(actor)) return actor;
    return actor == last_receiver_ && locator_->is_confirmed() ? actor : Receiver();
  }

  // Returns the last receiver if it must be flushed before messages go to `actor`, else none.
  Receiver take_former_receiver(const Receiver& actor) {
    MutexLock lock(mutex_);
    return could_overtake(actor) ? std::exchange(last_receiver_, Receiver()) : Receiver();
  }

  bool could_overtake(const Receiver& actor) const GOAKT_REQUIRES(mutex_) {
    return actor != last_receiver_ && has_messages_in_transit();
  }

  bool has_messages_in_transit() const GOAKT_REQUIRES(mutex_) {
    if (!last_receiver_ || has_stopped(last_receiver_)) return false;
    // The former node may hold the messages of a forwarder for much longer.
    return is_of_forwarder() ||
           std::chrono::milliseconds(clock_.coarse_ms() - last_sent_ms_) < kMaxTravelTime;
  }

  void note_receiver(const Receiver& actor) GOAKT_REQUIRES(mutex_) {
    last_receiver_ = actor;
    last_sent_ms_ = clock_.coarse_ms();
  }

  Clock& clock_;
  const std::shared_ptr<ActorLocator> locator_;
  // The number of threads that have chosen a receiver and not sent their message yet.
  std::atomic<int> sending_{0};
  Mutex mutex_;
  State state_ GOAKT_GUARDED_BY(mutex_) = State::direct;
  std::vector<Message> waiting_ GOAKT_GUARDED_BY(mutex_);
  std::set<Hold> holds_ GOAKT_GUARDED_BY(mutex_);
  // Flushes that follow the messages that wait.
  std::vector<std::function<void()>> flushes_ GOAKT_GUARDED_BY(mutex_);
  // Where the last message went, and when (Clock::coarse_ms).
  Receiver last_receiver_ GOAKT_GUARDED_BY(mutex_);
  std::int64_t last_sent_ms_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace goakt::cluster
