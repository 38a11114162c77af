#include "goakt/testkit/testkit.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/inspection/virtual_time.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/random.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/testkit/internal/text.h"
#include "goakt/testkit/memory_engine.h"
#include "goakt/testkit/test_run.h"

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <exception>

namespace goakt {

using internal::quoted_ref;
using internal::TestRun;
using internal::text_of;

namespace {

// More messages than this without the time advancing mean that actors send them in a circle.
constexpr std::size_t kMaxTurnsAtOnce = 1'000'000;

constexpr const char* kSeedVariable = "GOAKT_TEST_SEED";

// Returns the actor that has handled the most messages.
Pid busiest_actor(const ActorSystem& system) {
  const std::vector<Pid> actors = system.actors();
  const auto busiest = std::max_element(
      actors.begin(), actors.end(),
      [](const Pid& a, const Pid& b) { return a.processed_count() < b.processed_count(); });
  return busiest == actors.end() ? Pid() : *busiest;
}

std::optional<std::uint64_t> seed_to_repeat() {
  const char* const text = std::getenv(kSeedVariable);
  if (text == nullptr || *text == '\0') return {};
  std::uint64_t seed = 0;
  const char* const end = text + std::strlen(text);
  if (const auto parsed = std::from_chars(text, end, seed);
      parsed.ec != std::errc() || parsed.ptr != end)
    throw TestFailure(std::string(kSeedVariable) + ": " + text + " is not a number");
  return seed;
}

}  // namespace

bool internal::OpenAsk::is_done() const {
  return reply->is_done();
}

TestRun::TestRun(std::uint64_t chosen_seed) : seed(chosen_seed) {
  Rng::local() = Rng(seed);
}

std::string TestRun::describe(std::string text, TestLine at) const {
  if (at.file != nullptr)
    text.append("\n  at ").append(at.file).append(":").append(std::to_string(at.number));
  return text + "\n  seed " + std::to_string(seed);
}

bool TestRun::Failure::is_of(const Ref& subject) const {
  if (subject.grain() != nullptr) return grain == *subject.grain();
  if (subject.name() != nullptr) return *subject.name() == exact_name(address);
  const Pid& pid = *subject.handle();
  // Other nodes have handles of their own.
  return actor == pid || (pid && !pid.is_local() && exact_name(pid.path()) == exact_name(address));
}

TestKit::TestKit(std::uint64_t seed, SystemOptions options)
    : TestKit(std::make_shared<TestRun>(seed), std::move(options),
              [](SystemOptions chosen) { return ActorSystem::create("test", std::move(chosen)); }) {
}

TestKit::TestKit(std::shared_ptr<TestRun> run, SystemOptions options, const MakeSystem& make)
    : run_(std::move(run)),
      seed_(run_->seed),
      exceptions_(std::uncaught_exceptions()),
      clock_(run_->clock) {
  options.clock = clock_;
  options.seed = seed_;
  if (!options.state.engine) options.state.engine = storage::open_memory(clock_);
  options.workers = 1;
  options.throughput_budget = 1;  // one message per turn, for as many orders as possible
  options.on_failure = [this, also = std::move(options.on_failure)](const Pid& actor,
                                                                    const Error& error) {
    if (also) also(actor, error);
    if (run_->allows_failures) return;
    // Now, because the handle of a grain that has ended may no longer have its address.
    const std::string address = actor.path();
    run_->failures.push_back({actor, address, GrainId::from_text(address), error.clone()});
  };
  auto system = make(std::move(options));
  if (!system) fail("cannot create the actor system: " + system.error().message(), {});
  system_ = std::move(*system);
  if (Status started = system_->start(); !started)
    fail("cannot start the actor system: " + started.error().message(), {});
  auto subscriber = system_->subscribe({.filter = only_events<DeadLetter>()});
  if (!subscriber) fail("cannot subscribe to dead letters: " + subscriber.error().message(), {});
  subscriber_ = std::move(*subscriber);
}

TestKit::~TestKit() {
  if (std::uncaught_exceptions() > exceptions_) return;  // the test has already failed
  internal::finish_or_abort([this] { finish({}); });
}

void internal::finish_or_abort(const std::function<void()>& finish) noexcept {
  try {
    finish();
  } catch (const std::exception& failure) {
    std::fprintf(stderr, "goakt: a failure at the end of a test: %s\n", failure.what());
    std::abort();
  }
}

void TestKit::fail(const std::string& text, TestLine at) const {
  constexpr std::size_t kShown = 5;
  std::string all = run_->describe(text, at);
  const std::size_t first = dead_letters_.size() - std::min(dead_letters_.size(), kShown);
  for (std::size_t i = first; i < dead_letters_.size(); ++i) {
    const DeadLetter& letter = dead_letters_[i];
    all += "\n  dead letter: " + letter.type + " to " +
           internal::quoted(text_form(letter.receiver)) + ": " + letter.reason;
  }
  throw TestFailure(all);
}

void TestKit::collect_dead_letters() {
  for (Event& event : subscriber_->drain())
    if (auto* letter = std::get_if<DeadLetter>(&event)) dead_letters_.push_back(std::move(*letter));
}

void TestKit::check_failures(const Ref& may_fail, TestLine at) {
  const auto unexpected = std::find_if(run_->failures.begin(), run_->failures.end(),
                                       [&](const auto& f) { return !f.is_of(may_fail); });
  if (unexpected == run_->failures.end()) return;
  const TestRun::Failure failure = std::move(*unexpected);
  run_->failures.erase(unexpected);
  fail("actor " + internal::quoted(text_form(failure.address)) +
           " has failed: " + failure.error.message(),
       at);
}

bool TestKit::run_system(const std::function<bool()>& done, Duration limit, TestLine at,
                         const Ref& may_fail) {
  TimePoint now = clock_->now();
  std::size_t turns = 0;
  const auto is_done = [&] {
    collect_dead_letters();
    check_failures(may_fail, at);
    if (done()) return true;
    if (std::exchange(now, clock_->now()) != now) turns = 0;
    if (++turns > kMaxTurnsAtOnce)
      fail(
          "the actors never become idle: do they send messages in a loop? Most messages were "
          "handled by " +
              quoted_ref(busiest_actor(*system_)),
          at);
    return false;
  };
  return run_->run_cluster ? run_->run_cluster(is_done, limit)
                           : goakt::run_until(*system_, is_done, limit);
}

void TestKit::allow_failures() {
  run_->allows_failures = true;
}

Pid TestKit::spawn_on(std::string_view name, std::string_view kind, const SpawnOnOptions& options,
                      TestLine at) {
  const Result<Pid> pid = system_->spawn_on(name, kind, options);
  if (!pid) fail("cannot spawn " + internal::quoted(name) + ": " + pid.error().message(), at);
  return *pid;
}

void TestKit::crash(const GrainId& grain, TestLine at) {
  if (!discard_activation(GrainAccess(*system_).find(grain)))
    fail(quoted_ref(grain) + " is not an active durable grain", at);
}

void TestKit::add_stub(internal::ActivityFactory factory, TestLine at) {
  if (const Status added = internal::register_activity_stub(*system_, std::move(factory)); !added)
    fail("cannot add a stub: " + added.error().message(), at);
}

bool TestKit::is_active(const GrainId& grain) const {
  return static_cast<bool>(GrainAccess(*system_).find(grain));
}

void TestKit::deactivate(const GrainId& grain, TestLine at) {
  run(at);  // Otherwise an earlier tell would activate the grain afterwards.
  const GrainAccess grains(*system_);
  const Pid actor = grains.find(grain);
  if (!actor) return;
  grains.deactivate(grain, kTestTimeout);
  const Duration limit = 2 * kTestTimeout;
  if (!run_system([&] { return grains.find(grain) != actor; }, limit, at))
    fail(quoted_ref(grain) + " has not been deactivated within " + text_of(limit), at);
}

void TestKit::advance(Duration time, TestLine at) {
  run_system([] { return false; }, time, at);
}

void TestKit::run_until(const std::function<bool()>& condition, Duration within, TestLine at) {
  if (!run_system(condition, within, at))
    fail("the condition is not true within " + text_of(within), at);
}

void TestKit::send(RefView to, Message message, const Pid& from, TestLine at) {
  if (!message) fail("cannot send an empty message", at);
  if (message.attributes().is_access_unchecked)
    fail("a call through the API is always an ask: use ask() with sent_by()", at);
  const Status sent = to.handle() != nullptr
                          ? to.handle()->tell_from(from, std::move(message))
                          : RemoteAccess(*system_).tell(to, std::move(message), from);
  if (!sent)
    fail("cannot send a message to " + quoted_ref(Ref(to)) + ": " + sent.error().message(), at);
}

internal::OpenAsk TestKit::open_ask(RefView to, Message message, Duration timeout) {
  const std::string type(message.type_name());
  const auto begin = [&](Callback<Message> done) {
    // As the API does, so that a refusal activates nothing.
    if (to.grain() != nullptr && message.attributes().is_access_unchecked)
      if (Status allowed = GrainAccess(*system_).check_call(*to.grain(), message); !allowed)
        return done(unexpected(std::move(allowed).error()));
    RemoteAccess(*system_).ask_async(to, std::move(message), {}, timeout, std::move(done));
  };
  return {Ref(to),
          type + " from " + quoted_ref(Ref(to)),
          type,
          timeout,
          deadline_of(timeout),
          Completion<Message>::of(begin)};
}

Result<Message> TestKit::fetch(internal::OpenAsk& ask, TestLine at, const Ref& may_fail) {
  if (std::exchange(ask.is_fetched, true))
    return goakt::fail(ErrorCode::invalid_argument, "the reply has already been fetched");
  // The timer of the ask fires at the next whole millisecond.
  const Duration left = std::max(ask.deadline - clock_->now(), Duration::zero());
  run_system([&] { return ask.is_done(); }, saturated_sum(left, std::chrono::milliseconds(1)), at,
             may_fail);
  std::erase_if(run_->failures, [&](const auto& f) { return f.is_of(may_fail); });
  Result<Message> reply = ask.reply->wait(Duration::zero());
  if (reply || !reply.error().is(ErrorCode::request_timeout) || clock_->now() < ask.deadline)
    return reply;
  return unexpected(RemoteAccess(*system_).report_timeout(ask.to, ask.type, ask.timeout));
}

Error TestKit::expect_failure(const Ref& actor, Duration within, TestLine at) {
  const auto find = [&] {
    return std::find_if(run_->failures.begin(), run_->failures.end(),
                        [&](const auto& f) { return f.is_of(actor); });
  };
  if (!run_system([&] { return find() != run_->failures.end(); }, within, at, actor))
    fail("expected a failure of " + quoted_ref(actor) + ", but it has not failed within " +
             text_of(within),
         at);
  const auto found = find();
  Error error = std::move(found->error);
  run_->failures.erase(found);
  return error;
}

DeadLetter TestKit::expect_dead_letter(const MessageType& type, Duration within, TestLine at) {
  const auto find = [&] {
    return std::find_if(dead_letters_.begin(), dead_letters_.end(),
                        [&](const DeadLetter& letter) { return letter.type == type.name; });
  };
  if (!run_system([&] { return find() != dead_letters_.end(); }, within, at))
    fail("expected a dead letter " + type.name + ", got none within " + text_of(within), at);
  const auto found = find();
  DeadLetter letter = std::move(*found);
  dead_letters_.erase(found);
  return letter;
}

std::vector<DeadLetter> TestKit::dead_letters() {
  collect_dead_letters();
  return std::exchange(dead_letters_, {});
}

TimePoint TestKit::deadline_of(Duration within) const {
  return time_after(clock_->now(), within);
}

void TestKit::finish(TestLine at) {
  if (system_->is_running()) {
    run(at);
    const Status stopped = system_->stop();
    check_failures(Pid(), at);  // those of post_stop
    if (!stopped) fail("the actor system has not stopped: " + stopped.error().message(), at);
  }
  check_failures(Pid(), at);
}

void with_seeds(std::uint64_t count, const std::function<void(TestKit&)>& test,
                const SystemOptions& options) {
  internal::for_each_seed(count, [&](std::uint64_t seed) {
    TestKit kit(seed, options);
    test(kit);
    kit.finish({});
  });
}

void internal::for_each_seed(std::uint64_t count, const std::function<void(std::uint64_t)>& test) {
  const auto run = [&](std::uint64_t seed) {
    try {
      test(seed);
    } catch (const TestFailure&) {
      throw;
    } catch (...) {
      std::fprintf(stderr, "goakt: the test failed with %s=%llu\n", kSeedVariable,
                   static_cast<unsigned long long>(seed));
      throw;
    }
  };
  if (const auto seed = seed_to_repeat()) return run(*seed);
  for (std::uint64_t seed = 1; seed <= count; ++seed) run(seed);
}

}  // namespace goakt
