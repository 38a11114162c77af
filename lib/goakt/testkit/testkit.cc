#include "goakt/testkit/testkit.h"

#include "goakt/actor/grain_access.h"
#include "goakt/actor/state_access.h"
#include "goakt/actor/virtual_time.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/random.h"
#include "goakt/state/memory.h"
#include "goakt/testkit/internal/text.h"

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <exception>

namespace goakt {

using internal::quoted;
using internal::quoted_subject;
using internal::TestSubject;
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

std::string internal::quoted_subject(const TestSubject& subject) {
  const auto* const grain = std::get_if<GrainId>(&subject);
  return grain != nullptr ? internal::quoted(grain->to_string())
                          : internal::quoted(std::get<Pid>(subject));
}

bool TestKit::Failure::is_of(const TestSubject& subject) const {
  const auto* const id = std::get_if<GrainId>(&subject);
  return id != nullptr ? grain == *id : actor == std::get<Pid>(subject);
}

TestKit::TestKit(std::uint64_t seed, SystemOptions options)
    : seed_(seed), exceptions_(std::uncaught_exceptions()), clock_(std::make_shared<FakeClock>()) {
  // For what the runtime draws on this thread, such as the delays between tries.
  Rng::local() = Rng(seed);
  options.clock = clock_;
  options.seed = seed;
  if (!options.state.engine) options.state.engine = state::open_memory(clock_);
  options.workers = 1;
  options.throughput_budget = 1;  // one message per turn, for as many orders as possible
  options.on_failure = [this, also = std::move(options.on_failure)](const Pid& actor,
                                                                    const Error& error) {
    if (also) also(actor, error);
    if (allows_failures_) return;
    // Now, because the handle of a grain that has ended may no longer have its address.
    const std::string address = actor.path();
    failures_.push_back({actor, GrainId::from_path(exact_name(address)), error.clone()});
  };
  auto system = ActorSystem::create("test", std::move(options));
  if (!system) fail("cannot create the actor system: " + system.error().message(), {});
  system_ = std::move(*system);
  if (Status started = system_->start(); !started)
    fail("cannot start the actor system: " + started.error().message(), {});
  auto subscriber = system_->subscribe({.filter = only_events<Deadletter>()});
  if (!subscriber) fail("cannot subscribe to dead letters: " + subscriber.error().message(), {});
  subscriber_ = std::move(*subscriber);
}

TestKit::~TestKit() {
  if (std::uncaught_exceptions() > exceptions_) return;  // the test has already failed
  try {
    finish({});
  } catch (const std::exception& failure) {
    std::fprintf(stderr, "goakt: a failure at the end of a test: %s\n", failure.what());
    std::abort();
  }
}

void TestKit::fail(const std::string& text, TestLine at) const {
  constexpr std::size_t kShown = 5;
  std::string all = text;
  if (at.file != nullptr)
    all.append("\n  at ").append(at.file).append(":").append(std::to_string(at.number));
  all += "\n  seed " + std::to_string(seed_);
  const std::size_t first = dead_letters_.size() - std::min(dead_letters_.size(), kShown);
  for (std::size_t i = first; i < dead_letters_.size(); ++i) {
    const Deadletter& letter = dead_letters_[i];
    all += "\n  dead letter: " + letter.type + " to " + quoted(exact_name(letter.receiver)) + ": " +
           letter.reason;
  }
  throw TestFailure(all);
}

void TestKit::collect_dead_letters() {
  for (Event& event : subscriber_->drain())
    if (auto* letter = std::get_if<Deadletter>(&event)) dead_letters_.push_back(std::move(*letter));
}

void TestKit::check_failures(const TestSubject& may_fail, TestLine at) {
  const auto unexpected = std::find_if(failures_.begin(), failures_.end(),
                                       [&](const Failure& f) { return !f.is_of(may_fail); });
  if (unexpected == failures_.end()) return;
  const Failure failure = std::move(*unexpected);
  failures_.erase(unexpected);
  const std::string who =
      failure.grain ? "grain " + quoted_subject(*failure.grain) : "actor " + quoted(failure.actor);
  fail(who + " has failed: " + failure.error.message(), at);
}

bool TestKit::run_system(const std::function<bool()>& done, Duration limit, TestLine at,
                         const TestSubject& may_fail) {
  TimePoint now = clock_->now();
  std::size_t turns = 0;
  return goakt::run_until(
      *system_,
      [&] {
        collect_dead_letters();
        check_failures(may_fail, at);
        if (done()) return true;
        if (std::exchange(now, clock_->now()) != now) turns = 0;
        if (++turns > kMaxTurnsAtOnce)
          fail(
              "the actors do not come to rest: do they send messages in a circle? Most have been "
              "handled by " +
                  quoted(busiest_actor(*system_)),
              at);
        return false;
      },
      limit);
}

void TestKit::crash(const Pid& actor, TestLine at) {
  if (!discard_activation(actor)) fail(quoted(actor) + " is not a running durable actor", at);
}

void TestKit::crash(const GrainId& grain, TestLine at) {
  if (!discard_activation(GrainAccess(*system_).find(grain)))
    fail(quoted_subject(grain) + " is not an active durable grain", at);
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
    fail(quoted_subject(grain) + " has not been deactivated within " + text_of(limit), at);
}

void TestKit::advance(Duration time, TestLine at) {
  run_system([] { return false; }, time, at);
}

void TestKit::run_until(const std::function<bool()>& condition, Duration within, TestLine at) {
  if (!run_system(condition, within, at))
    fail("the condition is not true within " + text_of(within), at);
}

void TestKit::check_sent(const Status& sent, const TestSubject& to, TestLine at) const {
  if (!sent)
    fail("cannot send a message to " + quoted_subject(to) + ": " + sent.error().message(), at);
}

Result<Message> TestKit::fetch(Result<AskFuture>& ask, TimePoint deadline, TestLine at,
                               const TestSubject& may_fail) {
  if (!ask) return unexpected(ask.error().clone());
  const Duration left = std::max(deadline - clock_->now(), Duration::zero());
  run_system([&] { return ask->ready(); }, left, at, may_fail);
  std::erase_if(failures_, [&](const Failure& f) { return f.is_of(may_fail); });
  return ask->get();  // the reply, or the error of the timeout, which has passed
}

Error TestKit::expect_failure(const TestSubject& actor, Duration within, TestLine at) {
  const auto find = [&] {
    return std::find_if(failures_.begin(), failures_.end(),
                        [&](const Failure& f) { return f.is_of(actor); });
  };
  if (!run_system([&] { return find() != failures_.end(); }, within, at, actor))
    fail("expected a failure of " + quoted_subject(actor) + ", but it has not failed within " +
             text_of(within),
         at);
  const auto found = find();
  Error error = std::move(found->error);
  failures_.erase(found);
  return error;
}

Deadletter TestKit::expect_dead_letter(const MessageType& type, Duration within, TestLine at) {
  const auto find = [&] {
    return std::find_if(dead_letters_.begin(), dead_letters_.end(),
                        [&](const Deadletter& letter) { return letter.type == type.name; });
  };
  if (!run_system([&] { return find() != dead_letters_.end(); }, within, at))
    fail("expected a dead letter " + type.name + ", got none within " + text_of(within), at);
  const auto found = find();
  Deadletter letter = std::move(*found);
  dead_letters_.erase(found);
  return letter;
}

std::vector<Deadletter> TestKit::dead_letters() {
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
  const auto run = [&](std::uint64_t seed) {
    try {
      TestKit kit(seed, options);
      test(kit);
      kit.finish({});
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
