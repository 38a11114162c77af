#pragma once

#include "goakt/actor/detail/factories.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/system.h"
#include "goakt/actor/task.h"
#include "goakt/base/backoff.h"
#include "goakt/base/circuit_breaker.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/durable/activities/activity_context.h"

#include <chrono>
#include <concepts>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

// The options with which an activity is registered.
namespace goakt {

// The timeout, retry policy and concurrency limit of one kind of activity:
//
//   plugin.activity<Charge>({.timeout = 8s, .attempts = 5});
struct ActivityOptions {
  // The timeout of one attempt. After a crash of its node, the attempt is retried within ten
  // seconds.
  Timespan timeout = std::chrono::seconds(30);
  // The maximum number of failed attempts, after which the grain gets ActivityFailed. Zero means no
  // limit.
  int attempts = 10;
  // The maximum number of concurrent attempts on one node. Further activities are queued; waiting
  // counts neither as an attempt nor towards the timeout.
  std::size_t concurrency = 100;
  // The exponential backoff between retries.
  Backoff backoff = {std::chrono::milliseconds(250), std::chrono::minutes(1)};
  // An optional circuit breaker on each node. While it is open, activities of this kind wait.
  std::optional<CircuitBreaker::Options> breaker = {};
  // The servers that ActivityContext::http() may call, such as {"pay.example:443", "*.example",
  // "10.1.0.0/16"}. The words "public" and "private" stand for all addresses of the internet, and
  // of private networks and this machine. Empty means both; use {"public"} if a user chooses the
  // URL. A port of this node must be listed with its number, and a link-local address by itself.
  std::vector<std::string> destinations = {};
};

namespace internal {

template <class Run>
struct RunTraits {
  static_assert(
      sizeof(Run) == 0,
      "an activity must have exactly one function `run(const Request&, goakt::ActivityContext&)`");
};

template <class R, class M>
struct RunTraits<R (*)(const M&, ActivityContext&)> {
  using Request = M;
  using Reply = typename ReplyOf<R>::type;  // void for a Status
  static constexpr bool is_blocking = !IsTask<R>::value;

  static_assert(std::same_as<R, Result<Reply>> || std::same_as<R, Task<Result<Reply>>>,
                "`run` of an activity must return a Result or a Status, or a Task of one");
  static_assert(ProtobufMessage<Request> && (std::is_void_v<Reply> || ProtobufMessage<Reply>),
                "the request and the result of an activity must be protobuf messages");
};

template <class A, class R, class M>
struct RunTraits<R (A::*)(const M&, ActivityContext&)>
    : RunTraits<R (*)(const M&, ActivityContext&)> {};

template <class A, class R, class M>
struct RunTraits<R (A::*)(const M&, ActivityContext&) const>
    : RunTraits<R (*)(const M&, ActivityContext&)> {};

template <class A>
struct ActivityTraits : RunTraits<decltype(&A::run)> {};

// The type-erased description of one kind of activity: its name, its options, and a function that
// runs one attempt.
struct ActivityFactory {
  std::string kind;
  ActivityOptions options;
  const MessageType* request;
  bool is_blocking;  // The task of `run` never suspends.
  // Constructs the class, and returns the task of one attempt. Its result is empty for a Status.
  // Both may throw.
  std::function<Task<Result<Message>>(const Message& request, ActivityContext&)> run;
};

template <class R>
Result<Message> as_outcome(Result<R> result) {
  if (!result) return unexpected(std::move(result).error());
  if constexpr (std::is_void_v<R>)
    return Message();
  else
    return Message::of(*std::move(result));
}

template <class A>
Task<Result<Message>> run_activity(std::unique_ptr<A> activity, const Message& message,
                                   ActivityContext& ctx) {
  using Traits = ActivityTraits<A>;
  const auto& request = *message.as<typename Traits::Request>();
  if constexpr (Traits::is_blocking) {
    co_return as_outcome(activity->run(request, ctx));
  } else {
    const auto task = activity->run(request, ctx);
    Result<typename Traits::Reply> result = co_await task;
    co_return as_outcome(std::move(result));
  }
}

template <class A, class... Args>
ActivityFactory activity_factory_of(const ActivityOptions& options, const Args&... args) {
  using Traits = ActivityTraits<A>;
  static_assert(
      requires { std::string_view(A::kind); },
      "an activity must declare a public member `static constexpr std::string_view kind`");
  return {std::string(A::kind), options, &message_type<typename Traits::Request>(),
          Traits::is_blocking,
          [... kept = KeptArgument<std::decay_t<const Args&>>(args)](const Message& request,
                                                                     ActivityContext& ctx) {
            return run_activity(std::unique_ptr<A>(new A{kept...}), request, ctx);
          }};
}

// Error: invalid_argument for a name or an option that is not valid.
Status check_activity_factory(const ActivityFactory& factory);
// ActorSystem::register_activity without the static type.
GOAKT_API Status register_activity_factory(ActorSystem& system, ActivityFactory factory);
// The same for a stub. If the kind is registered, the stub takes its place and keeps its options.
GOAKT_API Status register_activity_stub(ActorSystem& system, ActivityFactory factory);

}  // namespace internal

template <class A, class... Args>
Status ActorSystem::register_activity(const ActivityOptions& options, const Args&... args) {
  return internal::register_activity_factory(*this,
                                             internal::activity_factory_of<A>(options, args...));
}

}  // namespace goakt
