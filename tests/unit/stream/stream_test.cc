#include "goakt/stream/stream.h"

#include "goakt/base/log.h"
#include "goakt/durable/durable.h"
#include "tests/unit/stream/script.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stream_test {

using namespace stream_script;
using namespace std::chrono_literals;

struct Fixture {
  Ints read(Stream<int> input) {
    Ints all;
    kit.ask(host, reading(std::move(input), all));
    return all;
  }

  Error read_error(Stream<int> input) {
    return kit.ask_error(host, reading(std::move(input), seen));
  }

  Trace trace;
  Ints seen;
  TestKit kit;
  PidOf<Host> host = kit.spawn<Host>("host");
};

TEST_CASE_FIXTURE(Fixture, "a stream computes only the elements that are demanded") {
  Stream<int> first_three = numbers(trace, kEndless).take(3);
  CHECK(trace.yielded == 0);
  CHECK(read(std::move(first_three)) == Ints{0, 1, 2});
  CHECK(trace.yielded == 3);
  CHECK(read(numbers(trace, kEndless).take(0)).empty());
  CHECK(read(Stream<int>()).empty());
  CHECK(trace.frames == 0);
}

TEST_CASE_FIXTURE(Fixture, "operators give the same elements whether or not their source waits") {
  for (const Duration pause : {0ms, 1ms}) {
    Stream<int> sums = numbers(trace, 6, pause)
                           .filter([](int n) { return n % 2 == 1; })
                           .map([](int n) { return 10 * n; })
                           .scan(1, [](int sum, int n) { return sum + n; });
    CHECK(read(stream::concat(std::move(sums), stream::from({7, 8}))) == Ints{11, 41, 91, 7, 8});
  }
}

TEST_CASE_FIXTURE(Fixture, "an error ends a stream after its elements, unless it is recovered") {
  const auto broken = [&] { return numbers(trace, 2, 1ms, Ending::error); };
  CHECK(read_error(stream::concat(broken(), numbers(trace, 5))).type_name() == "test.Broken");
  CHECK(seen == Ints{0, 1});
  CHECK(read(broken().recover([](const Error&) { return stream::from({9}); })) == Ints{0, 1, 9});
  const auto refuse_one = [](int n) -> Result<int> {
    if (n == 1) return fail("test.One", "not one");
    return n;
  };
  CHECK(read_error(numbers(trace, kEndless).map(refuse_one)).type_name() == "test.One");
  CHECK(trace.frames == 0);
}

TEST_CASE_FIXTURE(Fixture, "an exception of a source fails the actor that reads it") {
  kit.tell(host, reading(numbers(trace, 2, 1ms, Ending::exception).take(5), seen));
  CHECK(kit.expect_failure(host).message().find("thrown by the source") != std::string::npos);
  CHECK(seen == Ints{0, 1});
  CHECK(trace.frames == 0);
}

TEST_CASE_FIXTURE(Fixture, "the sinks return a result and cancel what they have not read") {
  kit.ask(host, Script{[&](ReceiveContext& ctx) -> Task<Status> {
            Stream<int> input = numbers(trace, 5, 1ms);
            GOAKT_CO_TRY(const int sum, co_await input.fold(ctx, 100, std::plus<>()));
            CHECK(sum == 110);
            input = numbers(trace, 2);
            GOAKT_CO_TRY(const Ints two, co_await input.collect(ctx, 2));
            CHECK(two.size() == 2);
            input = numbers(trace, kEndless);
            const Result<Ints> too_many = co_await input.collect(ctx, 2);
            CHECK(!too_many);
            input = numbers(trace, kEndless);
            GOAKT_CO_TRY(const std::optional<int> first, co_await input.first(ctx));
            CHECK(first == 0);
            input = numbers(trace, kEndless);
            const auto refuse = [](int, ReceiveContext& own) -> Task<Status> {
              GOAKT_CO_CHECK(co_await own.sleep(1ms));
              co_return fail("test.No", "no");
            };
            const Status refused = co_await input.for_each(ctx, refuse);
            CHECK(!refused);
            CHECK(trace.frames == 0);
            co_return Status();
          }});
}

Stream<std::string> lent_and_copied(std::string* after) {
  std::string text(100, 'x');
  co_yield std::as_const(text);
  *after = text;
  co_yield text;
  co_yield std::string(50, 'y');
  co_return Status();
}

TEST_CASE_FIXTURE(Fixture, "a reader may move from elements, but not from constants or a view") {
  std::string after;
  std::vector<std::string> viewed{std::string(100, 'v')};
  kit.ask(host, Script{[&](ReceiveContext& ctx) -> Task<Status> {
            auto texts = stream::concat(lent_and_copied(&after), stream::from(std::span(viewed)));
            GOAKT_CO_TRY(const auto all, co_await texts.collect(ctx, 4));
            CHECK(all.at(0) == all.at(1));
            CHECK(all.at(2).size() == 50);
            CHECK(all.at(3) == viewed.at(0));
            co_return Status();
          }});
  CHECK(after.size() == 100);
}

Stream<std::string> growing_text() {
  std::string text;
  for (int i = 0; i < 3; ++i) {
    text += "ab";
    co_yield text;
  }
  co_return Status();
}

TEST_CASE_FIXTURE(Fixture, "a source keeps the variable that it has yielded") {
  const auto length = [](std::string text) { return static_cast<int>(text.size()); };
  CHECK(read(growing_text().map(length)) == Ints{2, 4, 6});
}

// It claims to be copyable, but a copy does not compile.
using Boxes = std::vector<std::unique_ptr<int>>;

Stream<Boxes> lent_boxes() {
  Boxes boxes(2);
  co_yield stream::lend(boxes);
  co_return Status();
}

TEST_CASE_FIXTURE(Fixture, "a variable that is lent is not copied") {
  const auto count = [](Boxes boxes) { return static_cast<int>(boxes.size()); };
  CHECK(read(lent_boxes().take(1).map(count)) == Ints{2});
}

TEST_CASE_FIXTURE(Fixture, "tick and throttle follow the clock of the actor") {
  const TimePoint began = kit.clock().now();
  const auto elapsed = [&](auto) { return static_cast<int>((kit.clock().now() - began) / 1ms); };
  SUBCASE("tick") {
    CHECK(read(stream::tick(100ms).map(elapsed).take(3)) == Ints{100, 200, 300});
    CHECK(read_error(stream::tick(0ms).map(elapsed)).is(ErrorCode::invalid_timer_interval));
  }
  SUBCASE("ticks that a slow reader has missed are merged") {
    CHECK(read(stream::tick(100ms).map(elapsed).throttle(1, 350ms).take(5)) ==
          Ints{100, 200, 450, 800, 1150});
  }
  SUBCASE("throttle") {
    CHECK(read(numbers(trace, 5).throttle(2, 100ms).map(elapsed)) == Ints{0, 0, 100, 100, 200});
  }
}

TEST_CASE_FIXTURE(Fixture, "a chunk never waits for further elements") {
  const auto size = [](const Ints& chunk) { return static_cast<int>(chunk.size()); };
  auto input = stream::concat(numbers(trace, 5), numbers(trace, 2, 1ms, Ending::error));
  CHECK(read_error(std::move(input).chunks(3).map(size)).type_name() == "test.Broken");
  CHECK(seen == Ints{3, 2, 1, 1});
}

Task<Status> sleep_for(ReceiveContext& ctx, Duration time, Counted) {
  co_return co_await ctx.sleep(time);
}

TEST_CASE_FIXTURE(Fixture, "one handler waits for several streams and tasks at once") {
  const TimePoint began = kit.clock().now();
  kit.ask(host, Script{[&](ReceiveContext& ctx) -> Task<Status> {
            Stream<Status> endless = stream::start(ctx, sleep_for(ctx, 1h, trace));
            Stream<int> slow = numbers(trace, 1, 30ms);
            Stream<int> fast = numbers(trace, 1, 20ms);
            while (!slow.poll(ctx) && !fast.poll(ctx)) {
              Wakeup either(ctx);
              slow.notify(either.waker());
              fast.notify(either.waker());
              GOAKT_CO_CHECK(co_await either);
            }
            CHECK(fast.has_element());
            CHECK(!slow.has_element());
            const int* const late = co_await slow.next(ctx);
            CHECK(late != nullptr);
            co_return Status();
          }});
  CHECK(kit.clock().now() - began == 30ms);
  CHECK(trace.frames == 0);
}

class Preloader final : public Actor {
 public:
  explicit Preloader(Trace* trace) : trace_(trace) {}

  Task<Status> pre_start_async(ReceiveContext& ctx) override {
    Stream<int> later = numbers(*trace_, 1, 1h);
    Stream<int> input = stream::concat(numbers(*trace_, 2, 1ms), numbers(*trace_, 3000));
    CHECK(!input.poll(ctx));
    CHECK(!later.poll(ctx));
    co_return co_await input.for_each(ctx, [](int) {});
  }

  void receive(ReceiveContext&) override {}

 private:
  Trace* const trace_;
};

TEST_CASE_FIXTURE(Fixture, "an actor can read several streams while it starts") {
  kit.spawn<Preloader>("preloader", {}, &trace);
  CHECK(trace.yielded == 3002);
}

TEST_CASE_FIXTURE(Fixture, "a stream that outlives its handler is refused to the next one") {
  Stream<int> kept = numbers(trace, kEndless, 10ms);
  const Script poll{[&](ReceiveContext& ctx) -> Task<Status> {
    kept.poll(ctx);
    co_return Status();
  }};
  kit.ask(host, poll);
  kit.advance(1s);
  CHECK(trace.yielded == 0);
  CHECK(!kept.check_transferable());
  CHECK(kit.ask_error(host, poll).message().find("another handler") != std::string::npos);
}

class Owner final : public Actor {
 public:
  Stream<int> member() const { co_return Status(); }

  Stream<int> no_coroutine() const { return stream::from({1}); }
};

Stream<int> pointing_to(const Owner*) {
  co_return Status();
}

TEST_CASE("a stream that uses an actor cannot be passed to another, also through operators") {
  const Owner owner;
  CHECK(owner.no_coroutine().take(1).check_transferable());
  CHECK(!owner.member().check_transferable());
  CHECK(!pointing_to(&owner).check_transferable());
  CHECK(!stream::concat(owner.no_coroutine(), owner.member().take(1)).take(1).check_transferable());
  TestKit kit;
  CHECK(kit.system().run("owned", owner.member()).error().is(ErrorCode::invalid_argument));
}

class Summing final : public Durable<google::protobuf::Int32Value> {
  Task<Status> add(const google::protobuf::BoolValue& changes_early, ReceiveContext& ctx) {
    Stream<int> input = stream::from({1, 2});
    int sum = 0;
    while (const int* element = co_await input.next(ctx)) {
      sum += *element;
      if (changes_early.value()) change().set_value(sum);
    }
    change().set_value(sum);
    co_return Status();
  }

 public:
  static constexpr std::string_view kind = "summing";
  static constexpr auto handles = handlers(&Summing::add);
};

TEST_CASE_FIXTURE(Fixture, "a durable actor cannot read on after a change, even without a wait") {
  kit.register_grain<Summing>();
  google::protobuf::BoolValue changes_early;
  kit.ask(GrainOf<Summing>("a"), changes_early);
  changes_early.set_value(true);
  CHECK(kit.ask_error(GrainOf<Summing>("a"), changes_early).message() ==
        "a durable grain must not co_await after a change; wait first and then call change(), or "
        "use an activity");
}

struct UnreadFailures final : LogSink {
  void write(const LogRecord& record) noexcept override {
    if (record.message.starts_with("stream failed")) ++count;
  }

  int count = 0;
};

TEST_CASE("a failure whose status is never read is logged, and rejects the message") {
  const auto log = std::make_shared<UnreadFailures>();
  SystemOptions options;
  options.logger = Logger(log);
  TestKit kit(1, options);
  const auto host = kit.spawn<Host>("host");
  for (const bool reads_status : {true, false}) {
    Script script{[&](ReceiveContext& ctx) -> Task<Status> {
      Stream<int> input = stream::failed<int>(Error(ErrorCode::dead)).take(1);
      const int* const element = co_await input.next(ctx);
      CHECK(element == nullptr);
      if (reads_status) CHECK(!input.status());
      co_return Status();
    }};
    if (reads_status)
      kit.ask(host, std::move(script));
    else
      CHECK(kit.ask_error(host, std::move(script)).is(ErrorCode::dead));
    CHECK(log->count == (reads_status ? 0 : 1));
  }
}

}  // namespace stream_test
