#pragma once

#include "goakt/actor/handlers.h"
#include "goakt/actor/held_message.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/receive_context.h"
#include "goakt/actor/ref.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/testkit/failure.h"

#include <chrono>
#include <concepts>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt {

class TestKit;

// How long expectations wait by default. This is time of the fake clock: waiting takes no real
// time.
inline constexpr Duration kTestTimeout = std::chrono::seconds(10);

// A message that a TestProbe has received. If the message is an ask, the test can reply through
// this object. If the object is destroyed without a reply, the ask fails with `no_reply`.
template <class M>
class Received {
 public:
  // The expectations of TestProbe create this object. `held` must contain an M.
  Received(const TestKit& kit, HeldMessage held) : kit_(&kit), held_(std::move(held)) {}

  // Returns the message, which lives as long as this object.
  const M& operator*() const { return *held_.message().template as<M>(); }

  // Gives access to the fields of the message.
  const M* operator->() const { return held_.message().template as<M>(); }

  // Empty if no actor has sent the message.
  const Pid& sender() const { return held_.sender(); }

  // Returns true if the sender waits for a reply.
  bool is_ask() const { return held_.is_open(); }

  // Sends the reply. Throws TestFailure if the sender does not wait for one.
  template <class R>
  void reply(R&& value, TestLine at = TestLine::current()) {
    check(held_.reply(std::forward<R>(value)), at);
  }

  // Makes the ask fail with the error. Throws TestFailure if the sender does not wait for a reply.
  void reject(Error error, TestLine at = TestLine::current()) {
    check(held_.reject(std::move(error)), at);
  }

 private:
  void check(bool sent, TestLine at) const;

  const TestKit* kit_;
  HeldMessage held_;
};

// An expected message in an assertion of a TestProbe. Any message value converts to it implicitly,
// as in expect_in_any_order({Ping{1}, Pong{}}).
class ExpectedMessage {
 public:
  // Keeps the value. M needs an operator==, unless it is a protobuf message.
  template <MessageValue M>
  ExpectedMessage(M value) requires(!std::same_as<M, ExpectedMessage>)  // NOLINT: converts
      : text_(internal::describe_value(value)),
        equals_([value = std::move(value)](const Message& message) {
          const M* const other = message.as<M>();
          return other != nullptr && internal::equal_values(*other, value);
        }) {}

  // Returns the description of the value that failures show.
  const std::string& text() const { return text_; }

  // Returns true if the message has the same type and an equal value.
  bool equals(const Message& message) const { return equals_(message); }

 private:
  std::string text_;
  std::function<bool(const Message&)> equals_;
};

namespace internal {

// The state that a TestProbe shares with its actor: the messages that the actor has received, and
// the handlers that the test has installed.
struct ProbeState {
  struct Handler {
    const MessageType* type;
    std::function<void(ReceiveContext&)> call;
  };

  std::deque<HeldMessage> inbox;
  // The latest first. None is removed, because its coroutines may still run.
  std::deque<Handler> handlers;
};

}  // namespace internal

// A mock actor that records the messages it receives, so that a test can check them in order and
// reply:
//
//   goakt::TestProbe prices = kit.probe("prices");
//   kit.tell(shop, Quote{});
//   prices.expect<Quote>().reply(Price{3});
//
// Methods such as expect() run the actor system until the next message arrives or their timeout
// `within` has elapsed. They throw TestFailure if no message arrives, or not the expected one.
//
// Copies refer to the same actor. Not thread-safe.
class GOAKT_API TestProbe {
 public:
  // Returns the probe's handle, to pass to the actor under test.
  const Pid& pid() const { return pid_; }

  // Expects a message of type M.
  template <class M>
  Received<M> expect(Duration within = kTestTimeout, TestLine at = TestLine::current()) {
    return take<M>([](const M&) { return true; }, message_type<M>().name, within, at);
  }

  // Expects a message of type M for which `condition` returns true.
  template <class M, std::predicate<const M&> F>
  Received<M> expect(F&& condition, Duration within = kTestTimeout,
                     TestLine at = TestLine::current()) {
    return take<M>(condition, message_type<M>().name + " that meets the condition", within, at);
  }

  // Expects a message that equals `value`.
  template <MessageValue M>
  Received<M> expect(const M& value, Duration within = kTestTimeout,
                     TestLine at = TestLine::current()) {
    return take<M>([&](const M& m) { return internal::equal_values(m, value); },
                   internal::describe_value(value), within, at);
  }

  // Expects a message of type M for which `condition` returns true, and drops all others before it.
  template <class M, std::predicate<const M&> F>
  Received<M> fish_for(F&& condition, Duration within = kTestTimeout,
                       TestLine at = TestLine::current()) {
    const TimePoint deadline = deadline_of(within);
    for (;;) {
      HeldMessage next =
          take_next(message_type<M>().name + " that meets the condition", within, deadline, at);
      const M* value = next.message().template as<M>();
      if (value != nullptr && condition(*value)) return Received<M>(*kit_, std::move(next));
    }
  }

  // Expects messages that equal these values as the next ones, in any order.
  void expect_in_any_order(std::vector<ExpectedMessage> messages, Duration within = kTestTimeout,
                           TestLine at = TestLine::current());

  // Expects that no message arrives for that time. By default, it checks until the actors are idle,
  // without advancing the clock.
  void expect_none(Duration within = Duration::zero(), TestLine at = TestLine::current());

  // From now on, the probe handles messages of one type with this function, and expectations do not
  // see them. The function has the form of an actor's handler and determines the reply:
  //   probe.handle([](const GetPrice& m) { return Price{3}; });
  // A later function for the same type replaces it.
  template <class F>
  void handle(F function) {
    using Handler = decltype(&F::operator());
    static_assert(internal::IsHandler<Handler>,
                  "a handler must have the form R f(const M&) or R f(const M&, ReceiveContext&)");
    state_->handlers.push_front(
        {&message_type<typename internal::HandlerTraits<Handler>::Message>(),
         [function = std::move(function)](ReceiveContext& ctx) mutable {
           internal::call_handler(function, &F::operator(), ctx, ctx.message_value());
         }});
  }

  // After watch(), the probe receives Terminated when the actor stops, at once if it has stopped.
  void watch(const Ref& actor);
  // Expects Terminated for that watched address, or for the actor of that handle, as the next
  // message.
  void expect_terminated(const Ref& actor, Duration within = kTestTimeout,
                         TestLine at = TestLine::current());

  // Sends a message with this probe as its sender. Throws TestFailure if that is impossible.
  template <class M, Addressable To>
  void tell(const To& to, M&& message, TestLine at = TestLine::current()) {
    internal::check_receiver<To, M>();
    send(to, internal::to_message(std::forward<M>(message)), at);
  }

 private:
  friend class TestKit;

  TestProbe(TestKit& kit, Pid pid, std::shared_ptr<internal::ProbeState> state)
      : kit_(&kit), pid_(pid), state_(std::move(state)) {}

  template <class M, class F>
  Received<M> take(F&& condition, const std::string& expected, Duration within, TestLine at) {
    HeldMessage next = take_next(expected, within, deadline_of(within), at);
    const M* value = next.message().template as<M>();
    if (value == nullptr) fail_with(expected, next, at);
    if (!condition(*value)) fail_with(expected, internal::describe_value(*value), at);
    return Received<M>(*kit_, std::move(next));
  }

  // `within` is the whole time until `deadline`, for the text of the failure.
  HeldMessage take_next(const std::string& expected, Duration within, TimePoint deadline,
                        TestLine at);
  [[noreturn]] void fail_with(const std::string& expected, const HeldMessage& got,
                              TestLine at) const;
  [[noreturn]] void fail_with(const std::string& expected, const std::string& got,
                              TestLine at) const;
  void send(RefView to, Message message, TestLine at);
  TimePoint deadline_of(Duration within) const;

  TestKit* kit_;
  Pid pid_;
  std::shared_ptr<internal::ProbeState> state_;
};

}  // namespace goakt
