#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/sanitizers.h"
#include "tests/unit/stream/script.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <thread>

// Cancellation and fairness: what ends a stream, and what a stream cannot hold up.
namespace cancellation_test {

using namespace stream_script;
using namespace std::chrono_literals;

// Has a frame, a wait or a child in each way in which a stream can.
Stream<int> tangle(Trace& trace, Duration pause) {
  return stream::concat(numbers(trace, 2, pause), numbers(trace, kEndless, pause),
                        numbers(trace, 1))
      .throttle(1000, 1h)
      .chunks(4)
      .map([](const Ints& chunk) { return chunk.front(); })
      .recover([&trace](const Error&) { return numbers(trace, kEndless); });
}

TEST_CASE("cancelling at any element leaves no frame, timer or child") {
  enum class How { take, stop, restart };
  for (const How how : {How::take, How::stop, How::restart})
    for (const Duration pause : {0ms, 1ms})
      for (std::size_t count = 0; count < 6; ++count) {
        Trace trace;
        Ints seen;
        TestKit kit(count + 1);
        const auto host = kit.spawn<Host>("host", {.long_lived = true});
        kit.run();
        const internal::Timers& timers = internal::System::of(kit.system()).timers;
        const std::size_t timers_before = timers.pending();
        const std::size_t limit = how == How::take ? count : SIZE_MAX;
        auto read = kit.begin_ask(host, reading(tangle(trace, pause).take(limit), seen));
        if (how == How::take) {
          read.get();
        } else {
          kit.run_until([&] { return trace.yielded > 0 && seen.size() >= count; });
          REQUIRE((how == How::stop ? host.stop() : host.restart()));
          CHECK(read.error().is(ErrorCode::request_canceled));
        }
        kit.run();
        CHECK(trace.frames == 0);
        CHECK(timers.pending() == timers_before);
        CHECK(host.children().empty());
      }
}

TEST_CASE("a stop fails each of the waits of a handler") {
  Trace trace;
  int canceled = 0;
  TestKit kit;
  const auto host = kit.spawn<Host>("host");
  kit.tell(host, Script{[&](ReceiveContext& ctx) -> Task<Status> {
             std::vector<Stream<int>> inputs;
             for (int i = 0; i < 3; ++i) inputs.push_back(numbers(trace, kEndless, 1h));
             for (Stream<int>& input : inputs) input.poll(ctx);
             for (Stream<int>& input : inputs) {
               const int* const element = co_await input.next(ctx);
               if (element == nullptr && !input.status()) ++canceled;
             }
             co_return Status();
           }});
  kit.run();
  REQUIRE(host.stop());
  kit.run();
  CHECK(canceled == 3);
  CHECK(trace.frames == 0);
}

TEST_CASE("a stream takes no further step while its actor is paused") {
  Trace trace;
  Ints seen;
  TestKit kit;
  kit.tell(kit.spawn<Host>("host"), reading(numbers(trace, kEndless, 10ms), seen));
  kit.advance(25ms);
  LocalActors(kit.system()).pause_actors_at(TimePoint::min());
  kit.advance(1s);
  CHECK(seen.size() == 3);  // The third element was under way.
  LocalActors(kit.system()).pause_actors_at(TimePoint::max());
  kit.advance(1s);
  CHECK(seen.size() > 3);
}

// The test ends this stream, which never waits and never yields to its reader.
Script spinning(Trace& trace, Ints& seen) {
  return reading(numbers(trace, kEndless).filter([](int) { return false; }), seen);
}

TEST_CASE("a stream that never waits leaves its only worker to other actors, and can be stopped") {
  Trace trace;
  Ints seen;
  SystemOptions options;
  options.workers = 1;
  options.inline_ask = false;
  const auto system = std::move(*ActorSystem::create("streams", options));
  REQUIRE(system->start());
  const SpawnOptions reentrant{.reentrancy = Reentrancy{.mode = ReentrancyMode::allow_all}};
  const auto host = *system->spawn<Host>("host", reentrant);
  const auto bystander = *system->spawn<Host>("bystander");
  REQUIRE(host.tell(spinning(trace, seen)));
  REQUIRE(begins_to_yield(trace));
  CHECK(bystander.ask(Ping{}, 60s));
  CHECK(host.ask(Ping{}, 60s));
  CHECK(trace.frames == 1);
  CHECK(host.stop_blocking(60s));
  CHECK(trace.frames == 0);
}

TEST_CASE("the mailbox of a reader that is not reentrant waits for the end of the stream") {
  Trace trace;
  Ints seen;
  TestKit kit;
  const auto host = kit.spawn<Host>("host");
  kit.tell(host, reading(numbers(trace, 5000), seen));
  kit.ask(host, Ping{});
  CHECK(seen.size() == 5000);
}

TEST_CASE("a stop takes effect within a few elements that take a millisecond each") {
  Trace trace;
  Ints seen;
  const auto system = threaded_system(1);
  const auto host = *system->spawn<Host>("host");
  const auto slow = [host](int n) {
    std::this_thread::sleep_for(1ms);
    if (n == 20) static_cast<void>(host.stop());
    return n;
  };
  CHECK(!host.ask(reading(numbers(trace, kEndless).map(slow), seen), 60s));
  CHECK(trace.yielded <= 24);
}

// Notes how far apart the calls are on the stack of one thread.
struct StackRange {
  [[gnu::noinline]] void note() {
    const auto address = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
    lowest = std::min(lowest, address);
    highest = std::max(highest, address);
  }

  std::uintptr_t lowest = UINTPTR_MAX;
  std::uintptr_t highest = 0;
};

Stream<int> count_up(int count) {
  for (int i = 0; i < count; ++i) co_yield i;
  co_return Status();
}

// Tests are compiled without optimisation, so there are no tail calls.
TEST_CASE("ten million elements need a constant stack") {
  constexpr int kCount = GOAKT_ASAN || GOAKT_TSAN ? 200'000 : 10'000'000;
  Trace trace;
  StackRange stack;
  int count = 0;
  TestKit kit;
  const Script read{[&](ReceiveContext& ctx) -> Task<Status> {
    Stream<int> waiting = numbers(trace, 1000, 1ms).filter([](int) { return true; });
    for (Stream<int> input = std::move(waiting); count < kCount; input = count_up(kCount - count)) {
      while (const int* element = co_await input.next(ctx)) {
        if (*element >= 0) ++count;
        stack.note();
      }
      GOAKT_CO_CHECK(input.status());
    }
    co_return Status();
  }};
  kit.ask(kit.spawn<Host>("host"), read, 1h);
  CHECK(count == kCount);
  CHECK(stack.highest - stack.lowest < 64 * 1024);
}

}  // namespace cancellation_test
