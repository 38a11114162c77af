#pragma once

#include "goakt/actor/ask_future.h"
#include "goakt/actor/grain.h"
#include "goakt/actor/system.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/testkit/failure.h"
#include "goakt/testkit/probe.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

// Tests of actors, with any test framework. docs/testing-actors.md is an introduction.

namespace goakt {

namespace testkit {
class Process;
}

namespace internal {

struct TestRun;

// The actor or grain that a step of a test is about.
using TestSubject = std::variant<Pid, GrainId>;

// Returns the name or the id in quotes.
GOAKT_API std::string quoted_subject(const TestSubject& subject);

}  // namespace internal

// An ask of a test whose reply is fetched later, so that the test can act in between. Created by
// TestKit::begin_ask().
template <class R>
class TestAsk {
 public:
  // Returns true if the reply or an error has arrived.
  bool is_done() const { return !ask_ || ask_->ready(); }

  // Runs the system until the reply arrives and returns it. Throws TestFailure if the ask fails or
  // the reply has another type. Call it or error() once only.
  R get(TestLine at = TestLine::current());
  // Expects that the ask fails, and returns its error. The actor may fail, too.
  Error error(TestLine at = TestLine::current());

 private:
  friend class TestKit;

  TestAsk(TestKit& kit, internal::TestSubject to, std::string message, Result<AskFuture> ask,
          TimePoint deadline)
      : kit_(&kit),
        to_(std::move(to)),
        message_(std::move(message)),
        ask_(std::move(ask)),
        deadline_(deadline) {}

  TestKit* kit_;
  internal::TestSubject to_;
  std::string message_;  // its type
  Result<AskFuture> ask_;
  TimePoint deadline_;
};

// An actor system for one test. Everything runs on the test's thread, in an order that depends only
// on the seed, and on a fake clock. The system only runs while a method of the kit or of its probes
// waits; then the clock advances to the next timer whenever there is nothing to do. So no test
// sleeps, and a failure can be repeated with its seed.
//
// If an actor fails, the next method that runs the system throws TestFailure, unless the test
// expects the failure. All methods throw TestFailure if they cannot do what they say.
//
// Use a kit on one thread. It must outlive its probes and asks.
class GOAKT_API TestKit {
 public:
  // Sets the clock and the seed of the options. Without an engine, durable state is kept in memory.
  explicit TestKit(std::uint64_t seed = 1, SystemOptions options = {});
  // Calls finish(), unless an exception is being thrown. A destructor must not throw: if a failure
  // is left, it prints the failure and ends the process.
  ~TestKit();
  TestKit(const TestKit&) = delete;
  TestKit& operator=(const TestKit&) = delete;

  // Returns the actor system, which the kit has already started.
  ActorSystem& system() { return *system_; }

  // Returns the fake clock. To let time pass and run the timers, call advance() instead.
  FakeClock& clock() { return *clock_; }

  // Returns the seed that determines the order of turns.
  std::uint64_t seed() const { return seed_; }

  // -- Actors

  // Creates a top-level actor as ActorSystem::spawn does. Throws TestFailure if that fails.
  template <class A, class... Args>
  PidOf<A> spawn(std::string_view name, SpawnOptions options = {}, Args&&... args) {
    auto pid = system_->spawn<A>(name, std::move(options), std::forward<Args>(args)...);
    if (!pid) fail("cannot spawn \"" + std::string(name) + "\": " + pid.error().message(), {});
    return *pid;
  }

  // Creates an actor of a registered kind as ActorSystem::spawn_on does, and runs the system until
  // it has started. Only the nodes of a TestCluster have kinds.
  Pid spawn_on(std::string_view name, std::string_view kind, const SpawnOnOptions& options = {},
               TestLine at = TestLine::current());

  // Returns a handle for the top-level actor of that name. In a TestCluster, the name is resolved
  // for each message, as with ctx.ask, so the handle follows an actor that is relocated.
  Pid named(std::string_view name, TestLine at = TestLine::current());

  // Creates a probe. With the name of another actor, it takes the place of that one. By default,
  // the names are probe-1, probe-2, ...
  TestProbe probe(std::string_view name = {});

  // Restarts a durable actor as if its process had crashed: it loses all that is not committed,
  // and its open asks fail. Does not run the system.
  void crash(const Pid& actor, TestLine at = TestLine::current());

  // -- Messages

  // Sends a message without running the system. Throws TestFailure if it is refused.
  template <class M>
  void tell(const Pid& to, M&& message, TestLine at = TestLine::current()) {
    check_sent(to.tell(std::forward<M>(message)), to, at);
  }

  // With a typed handle, the actor must list the message.
  template <class A, class M>
  void tell(const PidOf<A>& to, M&& message, TestLine at = TestLine::current()) {
    internal::check_listed<A, M>();
    tell(static_cast<const Pid&>(to), std::forward<M>(message), at);
  }

  // Asks, runs the system and returns the reply.
  template <class R = Message, class M>
  R ask(const Pid& to, M&& message, Duration timeout = kTestTimeout,
        TestLine at = TestLine::current()) {
    return begin_ask<R>(to, std::forward<M>(message), timeout).get(at);
  }

  // With a typed handle, the type of the reply is that of the actor's handler list.
  template <class A, class M>
  auto ask(const PidOf<A>& to, M&& message, Duration timeout = kTestTimeout,
           TestLine at = TestLine::current()) {
    return begin_ask(to, std::forward<M>(message), timeout).get(at);
  }

  // Asks, expects an error and returns it. The actor may fail, too.
  template <class M>
  Error ask_error(const Pid& to, M&& message, Duration timeout = kTestTimeout,
                  TestLine at = TestLine::current()) {
    return begin_ask(to, std::forward<M>(message), timeout).error(at);
  }

  // Asks without running the system. The message arrives at the latest when the test waits.
  template <class R = Message, class M>
  TestAsk<R> begin_ask(const Pid& to, M&& message, Duration timeout = kTestTimeout) {
    Message sent = internal::to_message(std::forward<M>(message));
    std::string type(sent.type_name());
    const TimePoint deadline = deadline_of(timeout);
    return TestAsk<R>(*this, to, std::move(type), AskFuture::ask(to, std::move(sent), timeout),
                      deadline);
  }

  // With a typed handle, the type of the reply is that of the actor's handler list.
  template <class A, class M>
  auto begin_ask(const PidOf<A>& to, M&& message, Duration timeout = kTestTimeout) {
    internal::check_listed<A, M>();
    return begin_ask<internal::TypedReply<A, M>>(static_cast<const Pid&>(to),
                                                 std::forward<M>(message), timeout);
  }

  // -- Grains

  // Registers a kind as ActorSystem::register_grain does. Throws TestFailure if that fails.
  template <class A, class... Args>
  void register_grain(GrainOptions options = {}, const Args&... args) {
    register_grain<A>(A::kind, std::move(options), args...);
  }

  // As above, under another kind.
  template <class A, class... Args>
  void register_grain(std::string_view kind, GrainOptions options, const Args&... args) {
    if (const Status added = system_->register_grain<A>(kind, std::move(options), args...); !added)
      fail("cannot register \"" + std::string(kind) + "\": " + added.error().message(), {});
  }

  // Returns true from the beginning of an activation to the end of its deactivation.
  bool is_active(const GrainId& grain) const;
  // Lets the system handle what it has, deactivates the grain if it is active, and runs until that
  // activation has ended.
  void deactivate(const GrainId& grain, TestLine at = TestLine::current());
  // As for an actor. The grain must be active and durable.
  void crash(const GrainId& grain, TestLine at = TestLine::current());

  // As for an actor. The message activates the grain if necessary.
  template <class M>
  void tell(const GrainId& to, M&& message, TestLine at = TestLine::current()) {
    check_sent(system_->tell(to, std::forward<M>(message)), to, at);
  }

  // With a typed id, the grain must list the message.
  template <class A, class M>
  void tell(const GrainOf<A>& to, M&& message, TestLine at = TestLine::current()) {
    check_sent(system_->tell(to, std::forward<M>(message)), to, at);
  }

  // As for an actor.
  template <class R = Message, class M>
  R ask(const GrainId& to, M&& message, Duration timeout = kTestTimeout,
        TestLine at = TestLine::current()) {
    return begin_ask<R>(to, std::forward<M>(message), timeout).get(at);
  }

  // With a typed id, the type of the reply is that of the grain's handler list.
  template <class A, class M>
  auto ask(const GrainOf<A>& to, M&& message, Duration timeout = kTestTimeout,
           TestLine at = TestLine::current()) {
    return begin_ask(to, std::forward<M>(message), timeout).get(at);
  }

  // As for an actor. The grain or its activation may fail, too.
  template <class M>
  Error ask_error(const GrainId& to, M&& message, Duration timeout = kTestTimeout,
                  TestLine at = TestLine::current()) {
    return begin_ask(to, std::forward<M>(message), timeout).error(at);
  }

  // As for an actor.
  template <class R = Message, class M>
  TestAsk<R> begin_ask(const GrainId& to, M&& message, Duration timeout = kTestTimeout) {
    Message sent = internal::to_message(std::forward<M>(message));
    std::string type(sent.type_name());
    const TimePoint deadline = deadline_of(timeout);
    return TestAsk<R>(*this, to, std::move(type),
                      AskFuture::ask(*system_, to, std::move(sent), timeout), deadline);
  }

  // With a typed id, the type of the reply is that of the grain's handler list.
  template <class A, class M>
  auto begin_ask(const GrainOf<A>& to, M&& message, Duration timeout = kTestTimeout) {
    internal::check_listed<A, M>();
    return begin_ask<internal::TypedReply<A, M>>(static_cast<const GrainId&>(to),
                                                 std::forward<M>(message), timeout);
  }

  // -- Time

  // Runs the actors until there is nothing to do without the time advancing.
  void run(TestLine at = TestLine::current()) { advance(Duration::zero(), at); }

  // Lets that time pass: all timers that are due until then take effect in their order.
  void advance(Duration time, TestLine at = TestLine::current());
  // Runs the system until the condition is true, at most for `within`. It is checked before each
  // turn of an actor.
  void run_until(const std::function<bool()>& condition, Duration within = kTestTimeout,
                 TestLine at = TestLine::current());

  // -- Failures and dead letters

  // Expects that the actor or grain fails, or that it has failed since its last expected failure.
  // Returns the error.
  Error expect_failure(const internal::TestSubject& actor, Duration within = kTestTimeout,
                       TestLine at = TestLine::current());

  // From now on, failures of actors do not fail the test.
  void allow_failures();

  // Expects a dead letter with a message of type M, and removes it from the list of dead_letters().
  template <class M>
  Deadletter expect_dead_letter(Duration within = kTestTimeout, TestLine at = TestLine::current()) {
    return expect_dead_letter(message_type<M>(), within, at);
  }

  // Returns the dead letters so far, the newest last, and removes them from the list.
  std::vector<Deadletter> dead_letters();

  // -- The end

  // Lets the actors handle what is left, without the time advancing, and stops the system. Throws
  // TestFailure if an actor fails meanwhile.
  void finish(TestLine at = TestLine::current());

  // Throws TestFailure with that text, the line, the seed, and the latest dead letters.
  [[noreturn]] void fail(const std::string& text, TestLine at = TestLine::current()) const;

 private:
  friend class TestProbe;
  friend class testkit::Process;
  template <class R>
  friend class TestAsk;

  using MakeSystem = std::function<Result<std::unique_ptr<ActorSystem>>(SystemOptions)>;

  TestKit(std::shared_ptr<internal::TestRun> run, SystemOptions options, const MakeSystem& make);

  // Runs the system until `done` returns true. Returns false after `limit`. Throws if an actor
  // other than `may_fail` fails.
  bool run_system(const std::function<bool()>& done, Duration limit, TestLine at,
                  const internal::TestSubject& may_fail = {});
  void check_failures(const internal::TestSubject& may_fail, TestLine at);
  void check_sent(const Status& sent, const internal::TestSubject& to, TestLine at) const;
  // Waits for the reply.
  Result<Message> fetch(Result<AskFuture>& ask, TimePoint deadline, TestLine at,
                        const internal::TestSubject& may_fail);
  Deadletter expect_dead_letter(const MessageType& type, Duration within, TestLine at);
  TimePoint deadline_of(Duration within) const;
  void collect_dead_letters();

  const std::shared_ptr<internal::TestRun> run_;
  const std::uint64_t seed_;
  const int exceptions_;  // that were being thrown when the kit was created
  const std::shared_ptr<FakeClock> clock_;
  int probes_ = 0;
  std::vector<Deadletter> dead_letters_;
  std::shared_ptr<Subscriber> subscriber_;
  std::unique_ptr<ActorSystem> system_;  // last, because its actors use the others until they stop
};

// Runs a test with the seeds 1 to `count`, each time with a new kit, to try different orders of
// events. The text of a TestFailure has the seed; for other exceptions, the seed is written to
// stderr. If the environment variable GOAKT_TEST_SEED is set, runs the test with that seed only.
GOAKT_API void with_seeds(std::uint64_t count, const std::function<void(TestKit&)>& test,
                          const SystemOptions& options = {});

template <class M>
void Received<M>::check(bool sent, TestLine at) const {
  if (!sent)
    kit_->fail("no reply to " + internal::describe_value(**this) +
                   " is expected: it was no ask, or the ask has ended",
               at);
}

template <class R>
R TestAsk<R>::get(TestLine at) {
  Result<Message> reply = kit_->fetch(ask_, deadline_, at, Pid());
  const std::string expected = "a reply to " + message_ + " from " + internal::quoted_subject(to_);
  if (!reply)
    kit_->fail("expected " + expected + ", got the error: " + reply.error().message(), at);
  if constexpr (std::same_as<R, Message>) {
    return std::move(*reply);
  } else {
    R* value = reply->template as<R>();
    if (value == nullptr)
      kit_->fail("expected " + message_type<R>().name + " as " + expected + ", got " +
                     internal::describe_message(reply->type(), reply->value()),
                 at);
    return std::move(*value);
  }
}

template <class R>
Error TestAsk<R>::error(TestLine at) {
  const Result<Message> reply = kit_->fetch(ask_, deadline_, at, to_);
  if (reply)
    kit_->fail("expected an error as the reply to " + message_ + " from " +
                   internal::quoted_subject(to_) + ", got " +
                   internal::describe_message(reply->type(), reply->value()),
               at);
  return reply.error().clone();
}

}  // namespace goakt
