#pragma once

#include "goakt/actor/receive_context.h"
#include "goakt/actor/system.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/message/context.h"

#include <coroutine>
#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>
#include <utility>

namespace goakt {

class HttpClient;

// Marks the error of an activity as one that another attempt would get again, such as a declined
// card. The actor then gets ActivityFailed at once.
GOAKT_API Error final_error(Error error);
// Returns true if the error has that mark.
GOAKT_API bool is_final_error(const Error& error);

namespace internal {

class Attempt;

// What an attempt knows of its activity.
struct AttemptInfo {
  std::string id;
  std::string name;
  GrainId grain;
  int attempt = 0;
  ContextRef context = {};
  TimePoint deadline{};
};

// Ends the wait of that origin, unless it is over. Thread-safe.
GOAKT_API void finish_call(std::uint64_t origin, Result<Message> result);

// The result that a callback gets.
template <class T>
class [[nodiscard]] PendingCall : public PendingReply {
 public:
  template <class Begin>
  PendingCall(ReceiveContext& ctx, Begin& begin) {
    const std::uint64_t origin = open(ctx, "call");
    if (origin == 0) return;
    begin(std::function<void(Result<T>)>([origin](Result<T> result) {
      if (!result) return finish_call(origin, unexpected(std::move(result).error()));
      finish_call(origin, Message::of(*std::move(result)));
    }));
  }

  bool await_ready() const noexcept { return ready(); }

  void await_suspend(std::coroutine_handle<> waiting) { suspend(waiting); }

  Result<T> await_resume() { return reply_as<T>(take()); }
};

}  // namespace internal

// What the function `run` of an activity gets beside its request. Valid until `run` has ended.
class GOAKT_API ActivityContext {
 public:
  ActivityContext(const ActivityContext&) = delete;
  ActivityContext& operator=(const ActivityContext&) = delete;

  // -- The attempt

  // Returns a UUID that is the same in all attempts of this activity. Pass it to the service as an
  // idempotency key.
  const std::string& id() const { return info_.id; }

  // Returns the name under which the actor has started the activity.
  const std::string& name() const { return info_.name; }

  // Returns the actor that has started it.
  const GrainId& grain() const { return info_.grain; }

  // Returns the number of this attempt, from 1.
  int attempt() const { return info_.attempt; }

  // Returns the time of clock() at which the attempt fails with request_timeout.
  TimePoint deadline() const { return info_.deadline; }

  // Returns a token whose stop is requested when the result of `run` no longer counts: after the
  // deadline, a cancellation, or the end of the grain. Its callbacks may run on any thread, and
  // must not block.
  std::stop_token stop_token() const { return stop_token_; }

  // Returns the metadata of the message whose handler has started the activity, or null. Its
  // `traceparent` names the span of this attempt.
  const MessageContext* context() const { return info_.context.get(); }

  // -- Waiting. These are for a coroutine, and throw an Error in a blocking `run`. After a stop has
  // been requested, what they return fails with request_canceled.

  // Returns the client for HTTP calls, which holds no thread while it waits.
  template <class Client = HttpClient>
  Client http() {
    return Client(*this);
  }

  // As ReceiveContext::sleep.
  internal::PendingSleep sleep(Duration duration) { return handler().sleep(duration); }

  // As ReceiveContext::offload, whose threads all actors share.
  template <class F>
  auto offload(F&& task) {
    return handler().offload(std::forward<F>(task));
  }

  // As ReceiveContext::ask.
  template <class R = internal::AsListed, class M, Addressable To>
  auto ask(const To& to, M&& message, Duration timeout) {
    return handler().template ask<R>(to, std::forward<M>(message), timeout);
  }

  // Waits for a library with callbacks: Result<T> result = co_await ctx.call<T>(begin). Calls
  // begin(done) at once. Call done(Result<T>) on any thread; after the end of the attempt, it has
  // no effect.
  template <class T, class Begin>
  internal::PendingCall<T> call(Begin& begin) {
    return internal::PendingCall<T>(handler(), begin);
  }

  // -- Environment

  // Returns the actor system that runs the attempt.
  ActorSystem& system() const { return system_; }

  // Returns the clock of the system, which is a FakeClock in tests.
  const Clock& clock() const;

  // Returns the logger of the system, with the name "activity" and the fields `actor`, `activity`
  // and, in a trace, `traceId`. Each call allocates.
  Logger log() const;

  // As ActorSystem::extension for a class.
  template <class E>
  E& extension() const {
    return system_.extension<E>();
  }

 private:
  friend class internal::Attempt;

  ActivityContext(ActorSystem& system, const internal::AttemptInfo& info,
                  std::stop_token stop_token, ReceiveContext* handler)
      : system_(system), info_(info), stop_token_(std::move(stop_token)), handler_(handler) {}

  ReceiveContext& handler() const;

  ActorSystem& system_;
  const internal::AttemptInfo& info_;
  const std::stop_token stop_token_;
  ReceiveContext* const handler_;  // null in a blocking `run`
};

}  // namespace goakt
