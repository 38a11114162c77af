#pragma once

#include "goakt/actor/actor.h"
#include "goakt/actor/detail/await_checks.h"
#include "goakt/actor/grain.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/message/context.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/pipe.h"
#include "goakt/actor/query.h"
#include "goakt/actor/ref.h"
#include "goakt/actor/request.h"
#include "goakt/actor/span.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/actor/topic.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/formats/cron.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"

#include <chrono>
#include <coroutine>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt {

namespace internal {

class Pacer;
struct AsyncReceive;
struct ReceiveAccess;

// The base class of the results that a coroutine handler can await, such as the reply to an ask. It
// must not be moved once co_await has begun.
class GOAKT_API PendingReply {
 public:
  PendingReply(ReceiveContext& ctx, RefView to, Envelope* message,
               std::chrono::nanoseconds timeout);
  PendingReply(PendingReply&& other) noexcept;
  PendingReply& operator=(PendingReply&&) = delete;
  ~PendingReply();

  struct State;

 protected:
  PendingReply();
  bool ready() const noexcept;
  void suspend(std::coroutine_handle<> waiting);
  Result<Message> take();
  void offload(ReceiveContext& ctx, PipeTask task);
  // Returns the origin to which the reply must be sent, or 0 if the wait has already failed.
  std::uint64_t open(ReceiveContext& ctx, std::string_view what);

  std::unique_ptr<State> state_;

 private:
  // Makes the message an ask of `target`, which may be empty. Returns false if the ask has failed.
  bool begin_ask(ReceiveContext& ctx, const Pid& target, Envelope& message,
                 std::chrono::nanoseconds timeout);
};

// An awaitable for the reply to an ask. The reply is returned as a value of type R.
template <class R>
class [[nodiscard]] PendingAsk : public PendingReply {
 public:
  using PendingReply::PendingReply;

  bool await_ready() const noexcept { return ready(); }

  void await_suspend(std::coroutine_handle<> waiting) { suspend(waiting); }

  Result<R> await_resume() { return reply_as<R>(take()); }
};

// An awaitable that suspends a coroutine handler for a given time. Error: request_canceled if the
// actor stops meanwhile.
class GOAKT_API PendingSleep : public PendingReply {
 public:
  PendingSleep(ReceiveContext& ctx, std::chrono::nanoseconds duration);

  bool await_ready() const noexcept { return ready(); }

  void await_suspend(std::coroutine_handle<> waiting) { suspend(waiting); }

  Status await_resume();
};

// An awaitable for the result of a task that has been offloaded to a thread that may block.
template <class R>
class [[nodiscard]] PendingOffload : public PendingReply {
 public:
  PendingOffload(ReceiveContext& ctx, PipeTask task) { offload(ctx, std::move(task)); }

  bool await_ready() const noexcept { return ready(); }

  void await_suspend(std::coroutine_handle<> waiting) { suspend(waiting); }

  Result<R> await_resume() { return reply_as<R>(take()); }
};

// The non-template base class of PendingPageOf, the awaitable for one page of the results of a
// query. The string `kind` that is passed to the constructor must outlive this object.
class GOAKT_API PendingPage : public PendingReply {
 public:
  PendingPage(ReceiveContext& ctx, std::string_view kind, const Query& query);

  bool await_ready() const noexcept { return ready(); }

  void await_suspend(std::coroutine_handle<> waiting) { suspend(waiting); }

 protected:
  Result<Page<Message>> take_page();

 private:
  const ActorSystem& system_;
  std::string_view kind_;
};

// An awaitable for one page of the results of a query for durable grains. It returns the grains'
// states as values of type S.
template <class S>
class [[nodiscard]] PendingPageOf : public PendingPage {
 public:
  using PendingPage::PendingPage;

  Result<Page<S>> await_resume() { return page_as<S>(take_page()); }
};

// An awaitable for the number of grains that match a query.
class GOAKT_API PendingCount : public PendingReply {
 public:
  PendingCount(ReceiveContext& ctx, std::string_view kind, const Query& query);

  bool await_ready() const noexcept { return ready(); }

  void await_suspend(std::coroutine_handle<> waiting) { suspend(waiting); }

  Result<std::int64_t> await_resume() { return reply_as<std::int64_t>(take()); }
};

template <class R>
struct OffloadedReplyOf {
  using type = std::conditional_t<std::is_void_v<R>, Ack, R>;
};

template <class T>
struct OffloadedReplyOf<tl::expected<T, Error>> : OffloadedReplyOf<T> {};

template <class R>
using OffloadedReply = typename OffloadedReplyOf<R>::type;

}  // namespace internal

// The context of the message that an actor is handling. A handler uses it to send messages, wait
// for replies, set timers and spawn children. It is the optional second parameter of a handler:
//
//   goakt::Task<goakt::Result<Price>> quote(const Quote& m, goakt::ReceiveContext& ctx) {
//     ctx.tell("audit", m);
//     co_return co_await ctx.ask<Price>("prices", m, 2s);
//   }
//
// The methods that send take the receiver as the parameter `to`, which is a Pid, a name, a GrainId
// or a Ref. With a typed address such as GrainOf, sending a message that the receiver does not
// handle is a compile-time error.
//
// Sending never makes the sender fail: a message that cannot be delivered becomes a dead letter.
// The other methods that return void report an error by making the actor fail, as if the handler
// had called err().
//
// The context is valid until the handler returns or, for a coroutine, ends. Not thread-safe: do not
// pass it to another thread or to an offloaded function.
class GOAKT_API ReceiveContext {
 public:
  ReceiveContext(const ReceiveContext&) = delete;
  ReceiveContext& operator=(const ReceiveContext&) = delete;

  // -- The message

  // Returns the type of the message that is being handled.
  const MessageType& message_type() const { return *envelope_->type; }

  // Returns the message, or null if it is not of type M.
  template <class M>
  const M* message() const {
    return envelope_->as<M>();
  }

  // Returns the address of the message's value, whose type is message_type().
  const void* message_value() const { return envelope_->value(); }

  // Moves the value out of the message, which must be of type M.
  template <class M>
  M take() {
    return std::move(*static_cast<M*>(envelope_->value()));
  }

  // Returns the sender, or an empty handle if the message was not sent by an actor. It is also
  // empty for a new remote sender while the node is at its limit `kept_handles`.
  Pid sender() const;

  // Returns the handle of the actor that handles the message.
  Pid self() const { return self_; }

  // Returns the id of this actor if it is a grain, and otherwise an invalid one.
  GrainId grain() const { return Context(self_).grain(); }

  // Returns the actor system that runs this actor.
  ActorSystem& system() const { return *self_.system(); }

  // Returns the id of the request if another actor sent this message with ctx.request or ctx.ask.
  // Otherwise returns an empty string.
  std::string correlation_id() const;

  // Returns an id of 32 hexadecimal digits that stays the same when this message is retried. Derive
  // the idempotency keys of the handler's own asks from it. The id is stable for a durable message,
  // a reminder, and a message with an idempotency key. For any other message, each call returns a
  // new id.
  std::string request_id() const;

  // Returns the metadata of the message, such as its trace id, if any. Messages that this handler
  // sends inherit it.
  ContextRef context() const { return ContextRef::share(envelope_->context); }

  // Returns the authenticated caller if the message came in over HTTP, through any node. The caller
  // is empty if an actor sent the message. forward() keeps the caller; to pass it on with a new
  // message, use with_caller().
  const Caller& caller() const;

  // Returns true if the sender expects a reply.
  bool is_ask() const;

  // Returns the time at which the ask times out. It is in the past if the ask has already ended.
  // Returns nullopt for tells and for requests without a timeout.
  std::optional<TimePoint> deadline() const;

  // For receive(): calls the first function that takes the message's type. Returns false if there
  // is none.
  template <class... F>
  bool match(F&&... functions) {
    return (match_one(functions) || ...);
  }

  // -- Replies

  // Sends the reply to an ask. Only the first reply counts. Has no effect for a tell.
  template <class M>
  void response(M&& reply) {
    internal::answer(*this, internal::to_reply(std::forward<M>(reply)).release());
  }

  // Rejects this message: an ask fails with the error; a tell becomes a dead letter with that
  // reason. The actor is not affected, unlike with err().
  void reject(Error error) { internal::reject(*this, std::move(error)); }

  // Rejects this message with the error `unhandled`.
  void unhandled();

  // Fails the actor: when the handler has returned, supervision handles the error (supervisor.h).
  // The last call counts.
  void err(Error error) { error_ = std::make_unique<Error>(std::move(error)); }

  // Withdraws the error of an earlier err(), so that the actor does not fail.
  void clear_err() { error_.reset(); }

  // -- Sending

  // Sends a message with this actor as the sender, without waiting. The message has one of the
  // forms of Pid::tell. If it cannot be delivered, it becomes a dead letter.
  template <class M, Addressable To>
  void tell(const To& to, M&& message) {
    internal::check_receiver<To, M>();
    send_or_dead_letter(to, internal::to_message(std::forward<M>(message)).release());
  }

  // As above, and constructs an M in place from `args`.
  template <MessageValue M, Addressable To, class... Args>
  void tell(const To& to, Args&&... args) requires(sizeof...(Args) != 1) {
    internal::check_receiver<To, M>();
    send_or_dead_letter(to, Message::make<M>(std::forward<Args>(args)...).release());
  }

  // As tell(), but returns the error instead of making a dead letter. If the receiver is a grain, a
  // failure gives both an error and a dead letter. It does not wait for an activation or for the
  // lookup of a name in the cluster. If these fail, the message becomes a dead letter.
  template <class M, Addressable To>
  Status try_tell(const To& to, M&& message) {
    internal::check_receiver<To, M>();
    return send(to, internal::to_message(std::forward<M>(message)).release());
  }

  // For coroutine handlers: Status sent = co_await ctx.tell_when_room(to, message). A try_tell()
  // with back-pressure: if the target has a full mailbox that is unbounded or has Overflow::block,
  // the coroutine waits until there is room. It does not wait in a durable grain, whose tells are
  // held until the commit. Errors: those of try_tell(), and request_canceled if this actor stops.
  template <class M, Addressable To>
  Task<Status> tell_when_room(const To& to, M&& message) {
    internal::check_receiver<To, M>();
    internal::check_await_argument<M>();
    return send_when_room(Ref(RefView(to)), internal::to_message(std::forward<M>(message)));
  }

  // Sends messages in order.
  void batch_tell(RefView to, std::vector<Message> messages);
  // For coroutine handlers: asks one message after the other, each with the same timeout. The first
  // error discards all replies.
  Task<Result<std::vector<Message>>> batch_ask(Ref to, std::vector<Message> messages,
                                               Timespan timeout);

  // For coroutine handlers: Result<Reply> reply = co_await ctx.ask<Reply>(to, message, 2s). With a
  // typed address, <Reply> can be omitted and is the return type of the handler; with other
  // addresses, it defaults to Message. Errors: those of ActorSystem::ask, request_canceled if this
  // actor stops, and ask_cycle (a deadlock) if the target is waiting for this actor.
  template <class R = internal::AsListed, class M, Addressable To>
  internal::PendingAsk<internal::ReplyFrom<To, M, R>> ask(const To& to, M&& message,
                                                          Timespan timeout) {
    internal::check_receiver<To, M>();
    internal::check_await_argument<M>();
    return {*this, to, internal::to_message(std::forward<M>(message)).release(), timeout};
  }

  // As above, and constructs an M in place from `args`.
  template <class R, MessageValue M, Addressable To, class... Args>
  internal::PendingAsk<R> ask(const To& to, Timespan timeout, Args&&... args) {
    internal::check_receiver<To, M>();
    return {*this, to, Message::make<M>(std::forward<Args>(args)...).release(), timeout};
  }

  // For coroutine handlers: co_await ctx.sleep(100ms). Does not block the thread.
  internal::PendingSleep sleep(Timespan duration) {
    return internal::PendingSleep(*this, duration);
  }

  // Sends this message to another actor when the handler has returned. The sender stays the same,
  // and the other actor replies to an ask. If there is no such actor, an ask fails, and a tell
  // becomes a dead letter.
  void forward(RefView to);

  // -- Reliable delivery (SpawnOptions::delivery)

  // For coroutine handlers of a producer: Status sent = co_await ctx.produce(message, id). Waits
  // until a consumer has demand. The flow then keeps the message until it is confirmed, also across
  // restarts and moves of this actor. A consumer detects duplicates by `id`, which is generated if
  // it is empty. Errors: invalid_argument unless this actor is a producer, invalid_message if the
  // message cannot be serialized or is too large, request_canceled if this actor stops, and
  // reliable_accept if the flow has failed.
  template <class M>
  Task<Status> produce(M&& message, std::string_view id = {}) {
    internal::check_await_argument<M>();
    return produce_message(internal::to_message(std::forward<M>(message)), std::string(id));
  }

  // -- Queries (actor/query.h)

  // For coroutine handlers: auto page = co_await ctx.query<Booking>(goakt::where("status", s)).
  // Errors: those of ActorSystem::query, and request_canceled if this actor stops.
  template <class A>
  internal::PendingPageOf<typename A::DurableState> query(const Query& selection) {
    return {*this, A::kind, selection};
  }

  // For coroutine handlers: as query(), but returns the number of all grains that match.
  template <class A>
  internal::PendingCount count(const Query& selection) {
    return {*this, A::kind, selection};
  }

  // -- Topics (topic.h)

  // Subscribes this actor to the messages that are published to the topic on any node of the
  // cluster. Subscriptions end when the actor stops; a restart keeps them. Has no effect if the
  // actor has subscribed already.
  void subscribe(std::string_view topic) { Context(self_).subscribe(topic); }

  // Ends a subscription. Messages that are already in the mailbox are still handled.
  void unsubscribe(std::string_view topic);

  // Sends a message to all subscribers of the topic. It must be copyable; to reach other nodes, it
  // must be serializable. Otherwise it becomes a dead letter.
  template <class M>
  void publish(std::string_view topic, M&& message, const PublishOptions& options = {}) {
    publish_message(topic, internal::to_message(std::forward<M>(message)), options);
  }

  // -- Timers of this actor

  // Sends a message to this actor after `delay`. `reference` names the timer within this actor, and
  // a timer with the same name is replaced. A restart or a stop cancels all timers of the actor. A
  // cancelled or replaced timer has no effect, even if its message is already in the mailbox.
  // Schedules that others may list, pause and cancel are set with ActorSystem::schedule.
  template <class M>
  void schedule_once(M&& message, Timespan delay, std::string_view reference) {
    set_timer(reference, internal::to_message(std::forward<M>(message)), delay, false);
  }

  // Sends a message to this actor repeatedly, first after one interval. The next message is
  // scheduled when the previous one is handled, so messages do not pile up. Fails the actor with
  // invalid_timer_interval if the interval is not positive, and with invalid_message if the message
  // cannot be copied.
  template <class M>
  void schedule(M&& message, Timespan interval, std::string_view reference) {
    set_timer(reference, internal::to_message(std::forward<M>(message)), interval, true);
  }

  // As schedule(), at the times of a cron expression (base/formats/cron.h). Errors: invalid_cron,
  // trigger_expired, invalid_message.
  template <class M>
  Status schedule_cron(M&& message, std::string_view expression, std::string_view reference,
                       Zone zone = Zone::local) {
    return set_cron(reference, internal::to_message(std::forward<M>(message)), expression, zone);
  }

  // Cancels a timer of this actor. Has no effect if there is no such timer.
  void cancel_schedule(std::string_view reference);

  // -- Reentrant requests (request.h)

  // Sends an ask whose reply is passed to the call's then() in a later turn. Requires reentrancy,
  // in the spawn options or through enable_reentrancy(). Errors of the delivery, such as `dead`,
  // are passed to then(), too. On other errors, calls err() and returns an empty call:
  // reentrancy_disabled, invalid_reentrancy_mode, reentrancy_in_flight_limit, invalid_message.
  template <class M, Addressable To>
  RequestCall request(const To& to, M&& message, const RequestOptions& options = {}) {
    internal::check_receiver<To, M>();
    return send_request(to, internal::to_message(std::forward<M>(message)).release(), options);
  }

  // Enables requests, or changes their mode and limit. Open requests keep theirs.
  // Error: invalid_reentrancy_mode.
  Status enable_reentrancy(const Reentrancy& reentrancy);
  // Makes new requests fail. Open ones are not affected.
  void disable_reentrancy();

  // -- Work that may block (pipe.h)

  // Runs `task` on a thread that may block and sends its result to `to`, with this actor as the
  // sender. If the task fails, or if there is no such actor, a dead letter has the reason.
  template <class F>
  void pipe_to(RefView to, F&& task, PipeOptions options = {}) {
    check_pipe(goakt::pipe_to(system(), self_, to, std::forward<F>(task), std::move(options)));
  }

  // For coroutine handlers: auto result = co_await ctx.offload(task). Runs `task` on a thread that
  // may block and returns a Result of what the task returns, or of Ack if it returns nothing.
  // Errors: those that the task returns or throws, and request_canceled if this actor stops. The
  // task keeps running in that case, so it must own the data that it uses: store a lambda that
  // captures by value in a variable, and pass the variable.
  template <class F>
  auto offload(F&& task) {
    internal::check_await_task<F>();
    using R = internal::OffloadedReply<std::remove_cvref_t<decltype(task())>>;
    return internal::PendingOffload<R>(*this, internal::pipe_task(std::remove_cvref_t<F>(task)));
  }

  // -- Other actors

  // Creates a child of this actor. Errors: as ActorSystem::spawn.
  template <class A, class... Args>
  Result<PidOf<A>> spawn(std::string_view name, SpawnOptions options = {}, Args&&... args);

  // As ActorSystem::spawn_on, for coroutine handlers: Result<Pid> pid = co_await ctx.spawn_on(name,
  // kind, options). Pass the options as a variable, not as a temporary (see
  // docs/develop/actors.md#waiting-inside-an-actor).
  internal::PendingOffload<Pid> spawn_on(std::string_view name, std::string_view kind,
                                         internal::Named<SpawnOnOptions> options = {});

  // Returns the direct child of that name. Error: actor_not_found.
  Result<Pid> child(std::string_view name) const { return self_.child(name); }

  // Returns the direct children, except those that are stopping.
  std::vector<Pid> children() const { return self_.children(); }

  // Returns the parent, which is the user guardian for a top-level actor.
  Pid parent() const { return self_.parent(); }

  // Tells an actor to stop and returns at once. Watch the actor to be notified when it has stopped.
  void stop(const Pid& pid);
  // Stops this actor when the handler has returned.
  void shutdown();
  // Watches another actor (death watch): this actor gets one Terminated when the other stops. A
  // name is resolved now; if no actor has it, Terminated is sent immediately. A grain is activated
  // if necessary, and Terminated reports the end of that activation, or that the grain was not
  // reached within its activation_timeout plus SystemOptions::ask_timeout.
  void watch(const Ref& actor);
  // Ends a watch. Has no effect if this actor does not watch that address.
  void unwatch(const Ref& actor);
  // Lets a suspended actor handle messages again.
  void reinstate(const Pid& pid);
  // As above, by the exact name of an actor of this node. Calls err() if there is none.
  void reinstate(std::string_view name);

  // -- Behaviour and stash

  // Replaces the handlers of this actor from the next message on.
  template <class... F>
  void become(const HandlerList<F...>& list) {
    become(list.behaviour());
  }

  // As become(), but unbecome_stacked() restores the previous handlers.
  template <class... F>
  void become_stacked(const HandlerList<F...>& list) {
    become_stacked(list.behaviour());
  }

  // As become() with a handler list, for the result of HandlerList::behaviour.
  void become(const Behaviour& behaviour);
  // As become_stacked() with a handler list, for the result of HandlerList::behaviour.
  void become_stacked(const Behaviour& behaviour);
  // Restores the original handlers.
  void unbecome();
  // Restores the handlers before the last become_stacked(). Calls err() if there are none.
  void unbecome_stacked();
  // Moves this message to the stash, to be handled after unstash(). Requires
  // SpawnOptions::stashing. If the stash takes too much memory (MemoryLimits::refuse_percent), it
  // rejects the message instead, and a caller gets handler_interrupted.
  void stash();
  // Appends the oldest stashed message to the mailbox. Calls err() if the stash is empty.
  void unstash();
  // Appends all stashed messages to the mailbox, in their order. The stash may be empty.
  void unstash_all();
  // Returns the number of stashed messages.
  std::size_t stash_size() const;

  // -- Environment

  // Returns the logger of the system, with the name "actor" and the field `actor`, and with
  // `traceId` if the message belongs to a trace. In goaktd, that is the log of the node. Each call
  // allocates.
  Logger log() const;

  // Returns the clock of the system, which is a FakeClock in tests.
  const Clock& clock() const { return Context(self_).clock(); }

  // Returns the extension of the system with that id, or null if there is none.
  std::shared_ptr<Extension> extension(std::string_view id) const {
    return Context(self_).extension(id);
  }

  // As ActorSystem::extension for a class.
  template <class E>
  E& extension() const {
    return Context(self_).extension<E>();
  }

  // Returns the dependency of this actor with that id, or null if there is none.
  std::shared_ptr<Dependency> dependency(std::string_view id) const {
    return Context(self_).dependency(id);
  }

 private:
  friend struct internal::ReceiveAccess;
  friend struct internal::AsyncReceive;
  friend class internal::Pacer;

  explicit ReceiveContext(Pid self) : self_(self) {}

  ReceiveContext(ReceiveContext&&) = default;

  // These take ownership. With the second, a message that cannot be delivered becomes a dead
  // letter.
  Status send(RefView to, Envelope* message);
  void send_or_dead_letter(RefView to, Envelope* message);
  // Spares a tell to a handle the test of the form.
  void send_or_dead_letter(const Pid& to, Envelope* message);
  // Sets the sender and the metadata of a message that this actor sends.
  void address(Envelope& message) const;
  Task<Status> send_when_room(Ref to, Message message);
  Task<Status> produce_message(Message message, std::string id);
  RequestCall send_request(RefView to, Envelope* message, const RequestOptions& options);
  void publish_message(std::string_view topic, Message message, const PublishOptions& options);

  void check_pipe(Status status);
  void set_timer(std::string_view reference, Message message, std::chrono::nanoseconds time,
                 bool is_repeated);
  Status set_cron(std::string_view reference, Message message, std::string_view expression,
                  Zone zone);

  void check(Status status) {
    if (GOAKT_UNLIKELY(!status)) err(std::move(status).error());
  }

  template <class F>
  bool match_one(F& function) {
    return match_call(function, &std::remove_cvref_t<F>::operator());
  }

  template <class F, class C, class R, class M>
  bool match_call(F& function, R (C::*)(const M&) const) {
    const M* value = envelope_->as<M>();
    if (value == nullptr) return false;
    if constexpr (std::is_void_v<R>)
      function(*value);
    else
      internal::answer_with(*this, function(*value));
    return true;
  }

  template <class F, class C, class R, class M>
  bool match_call(F& function, R (C::*)(const M&)) {
    const M* value = envelope_->as<M>();
    if (value == nullptr) return false;
    if constexpr (std::is_void_v<R>)
      function(*value);
    else
      internal::answer_with(*this, function(*value));
    return true;
  }

  Pid self_;
  Envelope* envelope_ = nullptr;  // owned by the runtime
  std::unique_ptr<Error> error_;
  std::unique_ptr<Error> rejection_;         // if set, the message becomes a dead letter
  internal::AsyncReceive* async_ = nullptr;  // set in a coroutine handler
  std::unique_ptr<Span> span_;               // of the handler, if it is recorded
  // Where forward() sends the message. A Ref would cost every turn more to construct and destroy.
  Pid forward_to_;
  std::unique_ptr<GrainId> forward_to_grain_;
  Pid answered_;                 // the sender of an ask that already has its reply
  std::uint8_t outcome_ = 0;     // bits of ReceiveAccess::Outcome
  std::uint32_t reader_id_ = 0;  // of a coroutine handler, once it has read a stream
};

}  // namespace goakt
