#include "tests/unit/stream/script.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <numeric>
#include <optional>
#include <ranges>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

// What the models of model_test.cc leave open: time, priorities, actors and threads.
namespace operators_test {

using namespace stream_script;
using namespace std::chrono_literals;

using Map = std::function<Result<int>(int)>;
using Test = std::function<bool(int)>;
using Key = std::function<int(int)>;

Ints first_numbers(int count) {
  Ints all(static_cast<std::size_t>(count));
  std::iota(all.begin(), all.end(), 0);
  return all;
}

Stream<int> joined(Stream<Stream<int>> streams, std::optional<std::size_t> breadth = {}) {
  return std::move(streams).flat_map([](Stream<int> one) { return one; }, breadth);
}

Stream<int> recording(Stream<int> input, Ints& seen) {
  return std::move(input).map(Map([&seen](int x) { return seen.emplace_back(x); }));
}

struct Fixture {
  Ints read(Stream<int> input) {
    Ints all;
    kit.ask(host, reading(std::move(input), all), 1h);
    return all;
  }

  Error read_error(Stream<int> input) {
    return kit.ask_error(host, reading(std::move(input), seen), 1h);
  }

  // Begins to read into `seen`.
  void begin(Stream<int> input) {
    kit.tell(host, reading(std::move(input), seen));
    kit.run();
  }

  StreamHandle run(std::string_view name, Stream<int> input) {
    Result<StreamHandle> handle = kit.system().run(name, std::move(input));
    REQUIRE(handle);
    kit.run();
    return *handle;
  }

  Duration elapsed() { return kit.clock().now() - start; }

  Trace trace;
  Ints seen;
  Ints others;
  TestKit kit;
  PidOf<Host> host = kit.spawn<Host>("host");
  TimePoint start = kit.clock().now();
};

TEST_CASE_FIXTURE(Fixture, "inputs of a merge that have elements take turns by their weights") {
  auto inputs = stream::vector_of(stream::from({1, 2, 3, 4}), stream::from({10, 20, 30}));
  CHECK(read(stream::merge(std::move(inputs), {3, 1})) == Ints{1, 2, 3, 10, 4, 20, 30});
  CHECK(read_error(stream::merge(stream::vector_of(stream::from({1})), {1, 1}))
            .is(ErrorCode::invalid_argument));
}

TEST_CASE_FIXTURE(Fixture, "an input of weight 0 is read while the others wait, and only then") {
  const auto with_spare = [](Stream<int> preferred) {
    return stream::merge(stream::vector_of(stream::from({-1}), std::move(preferred)), {0, 1});
  };
  CHECK(read(with_spare(numbers(trace, 2, 1ms))) == Ints{-1, 0, 1});
  // These need several turns.
  const Ints all = read(with_spare(numbers(trace, 5000)));
  CHECK(std::ranges::find(all, -1) - all.begin() == 5000);
}

TEST_CASE_FIXTURE(Fixture, "a join learns of a failure while its other input is silent") {
  const auto silent = [&] { return numbers(trace, kEndless, 24h); };
  const auto broken = [&] { return numbers(trace, 0, 0ms, Ending::error); };
  const auto first = [](std::tuple<int, int> pair) { return std::get<0>(pair); };
  for (Stream<int>& join : stream::vector_of(
           stream::merge(silent(), broken()),
           stream::merge_sorted(stream::vector_of(silent(), broken()), std::identity()),
           stream::zip(silent(), broken()).map(first),
           stream::latest(silent(), broken()).map(first)))
    CHECK(read_error(std::move(join)).type_name() == "test.Broken");
  CHECK(trace.frames == 0);
  CHECK(read(stream::latest(silent(), Stream<int>()).map(first)).empty());
}

TEST_CASE_FIXTURE(Fixture, "a batch is yielded when it is full, or its first element has waited") {
  const Channel<int> channel;
  begin(
      channel.read().batch(3, 10s).map([](Ints batch) { return static_cast<int>(batch.size()); }));
  kit.advance(1min);
  for (const int x : {1, 2, 3, 4}) REQUIRE(channel.push(x));
  kit.advance(6s);
  REQUIRE(channel.push(5));
  kit.advance(3s);
  CHECK(seen == Ints{3});
  kit.advance(2s);
  CHECK(seen == Ints{3, 2});
}

TEST_CASE_FIXTURE(Fixture, "a buffer that overflows follows its policy") {
  CHECK(read(numbers(trace, 5).buffer(2, Overflow::drop_new)) == Ints{0, 1});
  CHECK(read(numbers(trace, 5).buffer(2, Overflow::drop_old)) == Ints{3, 4});
  CHECK(kit.dead_letters().size() == 6);
  const Error passed_on = read_error(numbers(trace, 5).buffer(2, Overflow::fail));
  CHECK(passed_on.is(ErrorCode::handler_interrupted));
  CHECK(passed_on.message().find("channel is full") != std::string::npos);
  CHECK(seen == Ints{0, 1});
}

TEST_CASE_FIXTURE(Fixture,
                  "the calls of map_async overlap, and their results come in the chosen order") {
  const auto after_seconds = [](const int& x, ReceiveContext& ctx) -> Task<int> {
    co_await ctx.sleep(x * 1s);
    co_return x;
  };
  CHECK(read(stream::from({30, 20, 10}).map_async(3, after_seconds)) == Ints{30, 20, 10});
  CHECK(elapsed() < 31s);
  CHECK(read(stream::from({30, 20, 5}).map_async(2, after_seconds, Ordering::unordered)) ==
        Ints{20, 5, 30});
}

TEST_CASE_FIXTURE(Fixture, "retries back off, and a skipped element becomes a dead letter") {
  const Map refuse_two = [&](int x) -> Result<int> {
    if (x != 2) return x;
    others.push_back(static_cast<int>(elapsed() / 1s));
    return fail("test.Two", "not two");
  };
  const OnError retry = OnError::retry(3, 10s, 25s);
  CHECK(read(stream::from({1, 2, 3}).map(refuse_two, retry.then_skip())) == Ints{1, 3});
  CHECK(others == Ints{0, 10, 30, 55});
  const DeadLetter letter = kit.expect_dead_letter<int>();
  CHECK(*letter.message->as<int>() == 2);
  CHECK(letter.reason == "not two");
  CHECK(read_error(stream::from({1, 2, 3}).map(refuse_two, retry)).type_name() == "test.Two");
  CHECK(seen == Ints{1});
}

struct Line {
  std::string text;
};

class Printer final : public Actor {
 public:
  explicit Printer(std::string* paper) : paper_(paper) {}

  Task<Status> print(const Line& line, ReceiveContext& ctx) {
    *paper_ += line.text;
    co_return co_await ctx.sleep(1s);
  }

  static constexpr auto handles = handlers(&Printer::print);

 private:
  std::string* paper_;
};

TEST_CASE_FIXTURE(Fixture, "ask_each sends in order, at the pace of the replies") {
  std::string paper;
  const auto printer = kit.spawn<Printer>("printer", {}, &paper);
  const auto printing = [&](Duration timeout) {
    return numbers(trace, 6)
        .map([](int x) { return Line{std::to_string(x)}; })
        .ask_each<Ack>(printer, 2, timeout)
        .map([](Ack) { return 0; });
  };
  begin(printing(1min));
  kit.advance(1500ms);
  CHECK(trace.yielded == 3);
  kit.advance(1min);
  CHECK(paper == "012345");
  CHECK(read_error(printing(1ms)).is(ErrorCode::request_timeout));
  kit.advance(1min);
}

TEST_CASE_FIXTURE(Fixture, "an operator whose count is zero fails") {
  const auto one = [] { return stream::from({1}); };
  const auto front = [](const Ints& chunk) { return chunk.front(); };
  for (Stream<int>& refused : stream::vector_of(one().buffer(0), one().chunks(0).map(front),
                                                joined(one().group_by(Key(std::identity()), 1), 0),
                                                one().map_async(0, Map([](int x) { return x; }))))
    CHECK(read_error(std::move(refused)).is(ErrorCode::invalid_argument));
}

Stream<int> tied(const Actor*, Stream<int> input) {
  ReceiveContext& ctx = co_await current_context;
  while (int* element = co_await input.next(ctx)) co_yield *element;
  co_return input.status();
}

TEST_CASE_FIXTURE(Fixture, "async runs its input in a child, unless that uses the actor") {
  const auto in_child = [&](int, ReceiveContext& ctx) { return int{ctx.parent() == host}; };
  CHECK(read(numbers(trace, 1).map(in_child).async()) == Ints{1});
  CHECK(read_error(tied(nullptr, numbers(trace, 1)).async()).is(ErrorCode::invalid_argument));
}

TEST_CASE_FIXTURE(Fixture, "a fan-out outlasts its first reader, and ends with its last") {
  auto outputs = numbers(trace, kEndless, 1s).broadcast(3);
  run("first", recording(std::move(outputs[0]).take(1), others));
  const StreamHandle second = run("second", recording(std::move(outputs[1]), seen));
  kit.advance(3500ms);
  CHECK(others == Ints{0});
  CHECK(seen == Ints{0, 1, 2});
  second.cancel();
  kit.run();
  CHECK(trace.frames == 1);
  outputs.clear();  // The last has never started, and the input is waiting.
  kit.run();
  CHECK(trace.frames == 0);
}

TEST_CASE_FIXTURE(Fixture, "the slowest reader sets the pace of a broadcast") {
  auto outputs = numbers(trace, 1000).broadcast(2);
  begin(std::move(outputs[0]));
  CHECK(seen.size() < kStreamCapacity);
  run("late", recording(std::move(outputs[1]), others));
  CHECK(seen == first_numbers(1000));
  CHECK(others == seen);
}

TEST_CASE_FIXTURE(Fixture, "balance gives an element to a reader that is free") {
  auto outputs = numbers(trace, 100, 1ms).balance(2);
  run("slow", recording(std::move(outputs[0]), others).throttle(1, 1h));
  begin(std::move(outputs[1]));
  kit.advance(1s);
  CHECK(others.size() <= 2);
  CHECK(seen.size() + others.size() == 100);
}

TEST_CASE_FIXTURE(Fixture, "the input of a fan-out stays in the handler unless an output leaves") {
  const auto in_host = [&](int, ReceiveContext& ctx) { return int{ctx.self() == host}; };
  CHECK(read(stream::merge(numbers(trace, 1).map(in_host).broadcast(2))) == Ints{1, 1});
  CHECK(!tied(nullptr, numbers(trace, 1)).broadcast(1)[0].check_transferable());

  // The transfer reaches a fan-out through another one.
  auto outputs = numbers(trace, 3, 1s).map(in_host).broadcast(2);
  Result<StreamHandle> rest =
      kit.system().run("rest", recording(stream::merge(std::move(outputs[1]).balance(1)), others));
  CHECK(read(std::move(outputs[0]).take(1)) == Ints{0});
  kit.advance(1min);
  CHECK(rest->wait(0s));
  CHECK(others == Ints{0, 0, 0});
}

TEST_CASE_FIXTURE(Fixture, "an index without an output fails a partition") {
  auto outputs = stream::from({0, 1, 0, -1}).partition(2, Key(std::identity()));
  CHECK(read_error(std::move(outputs[0])).message().find("returned -1") != std::string::npos);
  CHECK(read_error(std::move(outputs[1])).is(ErrorCode::invalid_argument));
  CHECK(seen == Ints{0, 0, 1});
}

TEST_CASE_FIXTURE(Fixture,
                  "a drain reaches the source through buffers and fan-outs, which pass all") {
  Stream<int> diamond = stream::merge(numbers(trace, kEndless).buffer(5).async().broadcast(2));
  const StreamHandle handle = run("all", recording(std::move(diamond).throttle(100, 1s), seen));
  kit.advance(1500ms);
  const int yielded = trace.yielded;
  REQUIRE(std::ssize(seen) < yielded);
  handle.drain();
  kit.advance(1min);
  CHECK(handle.wait(0s));
  CHECK(trace.yielded == yielded);
  CHECK(std::ssize(seen) == 2 * yielded);
}

TEST_CASE_FIXTURE(Fixture, "a drain ends the sources that flat_map and recover have made") {
  using Inner = std::function<Stream<int>(int)>;
  const Inner endless = [&](int) { return numbers(trace, kEndless); };
  const Inner silent = [&](int) { return numbers(trace, kEndless, 24h).async(); };
  const Inner nested = [&](int) { return stream::from({1}).flat_map(endless); };
  const Inner view = [](int) { return stream::from(std::views::iota(0)); };
  const Inner topic = [](int) { return stream::topic<int>("news", 8, Overflow::fail); };
  std::vector<Stream<int>> pipelines;
  for (const Inner& inner : {endless, silent, nested, view, topic})
    pipelines.push_back(stream::from({1, 2, 3}).buffer().flat_map(inner, 2));
  pipelines.push_back(stream::failed<int>(Error(ErrorCode::dead)).recover([&](const Error&) {
    return endless(0);
  }));
  for (Stream<int>& pipeline : pipelines) {
    const StreamHandle handle = run("inner", std::move(pipeline).throttle(1, 1s));
    kit.advance(1500ms);
    handle.drain();
    REQUIRE(handle.wait(1min));
    kit.run();
    CHECK(trace.frames == 0);
  }
}

TEST_CASE_FIXTURE(Fixture, "a drain lets the ranges and groups of flat_map pass whole") {
  const auto with_footer = [](Stream<int> group) {
    return stream::concat(std::move(group), stream::from({-1}));
  };
  Stream<int> regrouped = numbers(trace, kEndless)
                              .buffer(20)
                              .chunks(7)
                              .flat_map([](Ints chunk) { return chunk; })
                              .group_by(Key([](int x) { return x % 2; }), 2)
                              .flat_map(with_footer);
  const StreamHandle handle = run("whole", recording(std::move(regrouped).throttle(1, 1s), seen));
  kit.advance(2500ms);
  handle.drain();
  REQUIRE(handle.wait(1h));
  CHECK(std::erase(seen, -1) == 2);
  std::ranges::sort(seen);
  CHECK(seen == first_numbers(trace.yielded));
}

TEST_CASE_FIXTURE(Fixture, "flat_map reads all groups at once, and refuses a smaller breadth") {
  const auto groups = [&] {
    return numbers(trace, 9).group_by(Key([](int x) { return x % 3; }), 3);
  };
  CHECK(read(joined(groups())) == first_numbers(9));
  CHECK(read(joined(groups().map([](Stream<int> group) { return group; }))) == first_numbers(9));
  CHECK(read_error(joined(groups(), 2)).message().ends_with("omit the breadth"));
  CHECK(seen.empty());

  // Behind the groups, the default is 1 again.
  const auto twice = [](int x) { return Ints{x, x}; };
  CHECK(read(joined(groups()).take(2).flat_map(twice)) == Ints{0, 0, 1, 1});
}

TEST_CASE_FIXTURE(Fixture, "more keys than max_groups fail the stream after the earlier elements") {
  CHECK(read_error(joined(stream::from({1, 2, 1, 3, 1}).group_by(Key(std::identity()), 2), 2))
            .message()
            .find("max_groups of 2") != std::string::npos);
  CHECK(seen == Ints{1, 2, 1});
}

TEST_CASE_FIXTURE(Fixture, "substreams continue when no further ones are wanted") {
  const Key last_digit = [](int x) { return x % 10; };
  CHECK(read(joined(numbers(trace, 22).group_by(last_digit, 3).take(2), 3)) ==
        Ints{0, 1, 10, 11, 20, 21});
  const Test is_fourth = [](int x) { return x % 4 == 3; };
  CHECK(read(joined(numbers(trace, kEndless).split(is_fourth, SplitSide::after).take(1), 1)) ==
        Ints{0, 1, 2, 3});
  CHECK(trace.frames == 0);
}

TEST_CASE_FIXTURE(Fixture, "the elements of a group whose reader has gone are discarded") {
  const auto first_only = [](Stream<int> group) { return std::move(group).take(1); };
  CHECK(read(stream::from({1, 1, 2, 1, 2, 3})
                 .group_by(Key(std::identity()), 3)
                 .flat_map(first_only, 3)) == Ints{1, 2, 3});
}

TEST_CASE_FIXTURE(Fixture, "a group in another actor fails when the handler of its input ends") {
  Stream<int> group;
  kit.ask(host, Script{[&](ReceiveContext& ctx) -> Task<Status> {
            auto groups = numbers(trace, kEndless, 1ms).group_by(Key(std::identity()), 9);
            Stream<int>* const first = co_await groups.next(ctx);
            group = std::move(*first);
            co_return Status();
          }});
  const StreamHandle handle = run("elsewhere", std::move(group));
  CHECK(handle.wait(0s).error().is(ErrorCode::request_canceled));
  CHECK(trace.frames == 0);
}

TEST_CASE_FIXTURE(Fixture, "a stream of a topic has its messages of one type while it is read") {
  const auto publish = [&](const Ints& values) {
    for (const int x : values) REQUIRE(kit.system().publish("news", x));
    kit.run();
  };
  publish({0});
  begin(stream::topic<int>("news", 8, Overflow::fail).take(2));
  REQUIRE(kit.system().publish("news", Ping{}));
  publish({1, 2, 3});
  CHECK(seen == Ints{1, 2});
  CHECK(kit.system().topics().empty());

  const auto slowly = [&](Overflow overflow) {
    others.clear();
    const StreamHandle handle =
        run("slow", recording(stream::topic<int>("news", 2, overflow).throttle(1, 1s), others));
    for (const int x : {1, 2, 3, 4, 5}) publish({x});
    handle.drain();
    kit.advance(1min);
    return handle.wait(0s);
  };
  CHECK(slowly(Overflow::drop_old));
  CHECK(others == Ints{1, 2, 4, 5});
  CHECK(stream_metrics(kit.system()).at(0).dropped == 1);
  CHECK(slowly(Overflow::block).error().is(ErrorCode::mailbox_full));
  CHECK(others == Ints{1, 2, 3, 4});
}

TEST_CASE_FIXTURE(Fixture, "elements need not be copyable") {
  using Box = std::unique_ptr<int>;
  auto boxes = numbers(trace, 3).map([](int x) { return std::make_unique<int>(x); }).buffer();
  auto pairs = stream::zip(stream::merge(std::move(boxes).balance(1)), numbers(trace, 3));
  const auto sum = [](const std::tuple<Box, int>& pair) {
    return *std::get<0>(pair) + std::get<1>(pair);
  };
  CHECK(read(std::move(pairs).map(sum, OnError::skip())) == Ints{0, 2, 4});
}

TEST_CASE("on several threads, groups, fan-outs and boundaries lose nothing and can be cancelled") {
  constexpr int kCount = 2000;
  Trace trace;
  const auto system = threaded_system(3);
  const auto pipeline = [&](int count) {
    auto outputs = numbers(trace, count).async().balance(2);
    return stream::merge(std::move(outputs[0]).async(), std::move(outputs[1]))
        .group_by(Key([](int x) { return x % 3; }), 3)
        .flat_map([](Stream<int> group) { return std::move(group).async(); }, 3);
  };
  Ints seen;
  REQUIRE(system->run("all", recording(pipeline(kCount), seen))->wait(60s));
  std::ranges::sort(seen);
  CHECK(seen == first_numbers(kCount));
  for (std::size_t count = 1; count < 20; ++count)
    REQUIRE(
        system->run("some-" + std::to_string(count), pipeline(kEndless).take(count))->wait(60s));
  REQUIRE(system->stop());
  CHECK(trace.frames == 0);
}

TEST_CASE("on several threads, both kinds of reference lose nothing and can be cancelled") {
  constexpr int kCount = 3000;
  Trace trace;
  const auto system = threaded_system(3);
  const auto pass = [&](const std::string& name, int count, std::size_t limit) {
    Result<SourceRef<int>> source = numbers(trace, count).offer(*system);
    Result<stream::Accepted<int>> sink = stream::accept<int>(*system);
    REQUIRE((source && sink));
    const auto relayed = std::make_shared<Stream<int>>(source->read());
    REQUIRE(system->spawn<Host>(name)->tell(
        Script{[relayed, to = sink->ref](ReceiveContext& ctx) -> Task<Status> {
          static_cast<void>(co_await relayed->into(ctx, to));
          co_return Status();
        }}));
    const auto seen = std::make_shared<Ints>();
    const Map record = [seen](int x) { return seen->emplace_back(x); };
    REQUIRE(system->run(name, std::move(sink->elements).take(limit).map(record))->wait(60s));
    return *seen;
  };
  CHECK(pass("all", kCount, SIZE_MAX) == first_numbers(kCount));
  for (int count = 1; count < 10; ++count)
    CHECK(pass("some-" + std::to_string(count), kEndless, static_cast<std::size_t>(count)) ==
          first_numbers(count));
  REQUIRE(system->stop());
  CHECK(trace.frames == 0);
}

}  // namespace operators_test
