#include "goakt/stream/channel.h"

#include "tests/unit/stream/script.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <memory>
#include <numeric>
#include <optional>
#include <thread>
#include <vector>

namespace channel_test {

using namespace stream_script;
using namespace std::chrono_literals;

Script writing(Stream<int> input, Channel<int> channel, AtEnd at_end = AtEnd::close) {
  const auto kept = std::make_shared<Stream<int>>(std::move(input));
  return {[=](ReceiveContext& ctx) { return kept->into(ctx, channel, at_end); }};
}

Ints rest_of(const Channel<int>& channel) {
  Ints rest;
  while (const std::optional<int> element = channel.try_pop()) rest.push_back(*element);
  return rest;
}

struct Fixture {
  Trace trace;
  Ints seen;
  TestKit kit;
  PidOf<Host> writer = kit.spawn<Host>("writer");
  PidOf<Host> reader = kit.spawn<Host>("reader");
};

TEST_CASE_FIXTURE(Fixture, "a full channel holds its writer back, and passes its error on") {
  const Channel<int> channel(3);
  auto written = kit.begin_ask(writer, writing(numbers(trace, 6, {}, Ending::error), channel));
  kit.run();
  CHECK(trace.yielded == 4);
  CHECK(kit.ask_error(reader, reading(channel.read(), seen)).type_name() == "test.Broken");
  CHECK(seen == Ints{0, 1, 2, 3, 4, 5});
  CHECK(written.error().type_name() == "test.Broken");
}

TEST_CASE_FIXTURE(Fixture, "the other overflow policies drop an element or fail the writer") {
  for (const Overflow overflow : {Overflow::drop_new, Overflow::drop_old}) {
    const Channel<int> channel(2, overflow);
    kit.ask(writer, writing(numbers(trace, 5), channel));
    CHECK(rest_of(channel) == (overflow == Overflow::drop_new ? Ints{0, 1} : Ints{3, 4}));
    CHECK(channel.dropped() == 3);
    CHECK(kit.dead_letters().size() == 3);
  }
  const Channel<int> channel(2, Overflow::fail);
  const Error passed_on = kit.ask_error(writer, writing(numbers(trace, 5), channel));
  CHECK(passed_on.is(ErrorCode::handler_interrupted));
  CHECK(passed_on.message().find("channel is full") != std::string::npos);
  CHECK(rest_of(channel) == Ints{0, 1});
}

TEST_CASE_FIXTURE(Fixture, "a reader that closes a channel ends a writer that waits") {
  for (const Duration pause : {0h, 1h}) {  // It waits for room, or for its source.
    const Channel<int> channel(1);
    auto written = kit.begin_ask(writer, writing(numbers(trace, kEndless, pause), channel));
    kit.run();
    channel.close();
    CHECK(written.error().is(ErrorCode::channel_closed));
  }
  CHECK(trace.frames == 0);
}

TEST_CASE_FIXTURE(Fixture, "the readers of a channel learn that its writer has stopped or failed") {
  const Channel<int> channel;
  auto read = kit.begin_ask(reader, reading(channel.read(), seen));
  SUBCASE("a stop") {
    kit.tell(writer, writing(numbers(trace, kEndless, 1h), channel));
    kit.run();
    REQUIRE(writer.stop());
    CHECK(read.error().is(ErrorCode::request_canceled));
  }
  SUBCASE("an exception fails only the writer's actor") {
    kit.tell(writer, writing(numbers(trace, 0, {}, Ending::exception), channel));
    kit.expect_failure(writer);
    CHECK(read.error().message().find("thrown by the source") != std::string::npos);
  }
}

TEST_CASE_FIXTURE(Fixture, "a cancelled reader leaves the other elements in the channel") {
  const Channel<int> channel;
  kit.ask(writer, writing(numbers(trace, 4), channel, AtEnd::keep_open));
  kit.ask(reader, reading(channel.read().take(1), seen));
  CHECK(!channel.is_closed());
  CHECK(rest_of(channel) == Ints{1, 2, 3});
}

TEST_CASE_FIXTURE(Fixture, "in a handler, push fails where write waits") {
  const Channel<std::unique_ptr<int>> channel(1);
  auto written = kit.begin_ask(writer, Script{[&](ReceiveContext& ctx) -> Task<Status> {
                                 GOAKT_CO_CHECK(channel.push(nullptr));
                                 CHECK(channel.push(nullptr).error().is(ErrorCode::mailbox_full));
                                 co_return co_await channel.write(ctx, std::make_unique<int>(7));
                               }});
  kit.run();
  CHECK(!written.is_done());
  CHECK(channel.try_pop().has_value());
  written.get();
  CHECK(**channel.pop() == 7);
}

TEST_CASE("each element of threads and actors reaches exactly one reader, in its writer's order") {
  constexpr int kEach = 3000;
  Trace trace;
  std::vector<Ints> seen(2);
  const Channel<int> channel(4);
  const auto system = threaded_system(2);
  const auto writer = *system->spawn<Host>("writer");
  const auto reader = *system->spawn<Host>("reader");
  {
    const std::jthread popping([&] {
      while (const std::optional<int> element = channel.pop()) seen[0].push_back(*element);
    });
    const std::jthread asking([&] { CHECK(reader.ask(reading(channel.read(), seen[1]), 120s)); });
    std::jthread pushing([&] {
      for (int n = kEach; n < 2 * kEach; ++n) CHECK(channel.push(n));
    });
    CHECK(writer.ask(writing(numbers(trace, kEach), channel, AtEnd::keep_open), 120s));
    pushing.join();
    channel.close();
  }
  Ints all;
  for (Ints& one : seen) {
    std::stable_partition(one.begin(), one.end(), [](int n) { return n < kEach; });
    CHECK(std::is_sorted(one.begin(), one.end()));
    all.insert(all.end(), one.begin(), one.end());
  }
  std::sort(all.begin(), all.end());
  Ints expected(2 * kEach);
  std::iota(expected.begin(), expected.end(), 0);
  CHECK(all == expected);
}

}  // namespace channel_test
