#pragma once

#include "goakt/actor/message/context.h"
#include "goakt/actor/receive_context.h"
#include "goakt/actor/system.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"

#include <coroutine>
#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace goakt {

class HttpClient;

// Marks the error of an activity as not retryable, such as a declined card. The grain then gets
// ActivityFailed without further attempts:
//
//   return goakt::unexpected(goakt::final_error(goakt::Error::user("pay.Declined", "no funds")));
GOAKT_API Error final_error(Error error);
// Returns true if final_error() has marked the error.
GOAKT_API bool is_final_error(const Error& error);

// Makes the next attempt wait for `delay`, but at most an hour, in addition to its backoff. The
// HTTP client marks the errors of responses that have the header Retry-After.
GOAKT_API Error retry_after(Error error, Timespan delay);

// Marks an error that has occurred after the service accepted the request, such as a response that
// cannot be read. The grain then gets ActivityAccepted with `status` and `body`, without further
// attempts. The HTTP client marks its own errors.
GOAKT_API Error accepted_error(Error error, int status = 0, std::string_view body = {});
// Returns true if accepted_error() has marked the error.
GOAKT_API bool is_accepted_error(const Error& error);

namespace internal {

class ActivityKind;
class Attempt;

// Identifies one attempt of an activity. It also carries the attempt's deadline and its
// MessageContext, which has propagated values such as trace ids.
struct AttemptInfo {
  std::string id;
  std::string name;
  GrainId grain;
  int attempt = 0;
  ContextRef context = {};
  TimePoint deadline{};
  const ActivityKind* kind = nullptr;
};

// Ends the wait of that origin, unless it is over. Thread-safe.
GOAKT_API void finish_call(std::uint64_t origin, Result<Message> result);
// Lets the receiver keep the idempotency key of the message, if it has one, as that of a flow.
GOAKT_API void make_key_lasting(Message& message);

// An awaitable that starts an operation which reports its result through a callback. The awaiting
// coroutine handler resumes with that result.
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

// The context of one attempt of an activity. It provides the activity's idempotency key, the
// attempt's deadline and an HTTP client. An activity class receives it as the second parameter of
// its function `run`:
//
//   goakt::Task<goakt::Result<pay::Receipt>> run(const pay::Request& request,
//                                                goakt::ActivityContext& ctx) {
//     const goakt::HttpHeaders headers{{"Idempotency-Key", ctx.id()}};
//     co_return co_await ctx.http().post<pay::Receipt>(url, request, headers);
//   }
//
// An error, an exception or a timeout fails the attempt, which is then retried as ActivityOptions
// specifies. The context is valid until `run` has ended. Not thread-safe.
class GOAKT_API ActivityContext {
 public:
  ActivityContext(const ActivityContext&) = delete;
  ActivityContext& operator=(const ActivityContext&) = delete;

  // -- The attempt

  // Returns a UUID that is the same in all attempts of this activity. Pass it to the service as an
  // idempotency key.
  const std::string& id() const { return info_.id; }

  // Returns the name that the grain passed to Durable::start.
  const std::string& name() const { return info_.name; }

  // Returns the id of the grain that started the activity.
  const GrainId& grain() const { return info_.grain; }

  // Returns the number of this attempt, from 1.
  int attempt() const { return info_.attempt; }

  // Returns the time at which the attempt times out with request_timeout, as measured by clock().
  TimePoint deadline() const { return info_.deadline; }

  // Returns the cancellation token of the attempt. A stop is requested when the attempt times out,
  // the activity is cancelled, or the grain is deactivated. Its callbacks may run on any thread,
  // and must not block.
  std::stop_token stop_token() const { return stop_token_; }

  // Returns the metadata of the message whose handler has started the activity, if any. Its
  // `traceparent` names the span of this attempt.
  const ContextRef& context() const { return info_.context; }

  // -- Waiting (only if `run` is a coroutine)

  // Returns the HTTP client, which blocks no thread while it waits. Like all functions of this
  // group, it throws an Error in a blocking `run`, and its waits fail with request_canceled after
  // the attempt has timed out or been cancelled.
  template <class Client = HttpClient>
  Client http() {
    return Client(*this);
  }

  // As ReceiveContext::sleep.
  internal::PendingSleep sleep(Timespan duration) { return handler().sleep(duration); }

  // Runs a blocking function on the thread pool that all actors share; see ReceiveContext::offload.
  template <class F>
  auto offload(F&& task) {
    return handler().offload(std::forward<F>(task));
  }

  // As ReceiveContext::ask. An attempt can be repeated after a long outage, so a durable grain
  // keeps an idempotency key for seven days, unless its class declares key_retention.
  template <class R = internal::AsListed, class M, Addressable To>
  auto ask(const To& to, M&& message, Timespan timeout) {
    if constexpr (std::is_base_of_v<Message, M>) internal::make_key_lasting(message);
    return handler().template ask<R>(to, std::forward<M>(message), timeout);
  }

  // Adapts a callback-based library: `Result<T> result = co_await ctx.call<T>(begin)`. Calls
  // `begin(done)` immediately, and resumes when any thread calls `done(Result<T>)`. A call of
  // `done` after the attempt has ended is ignored.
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
  friend class HttpClient;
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
