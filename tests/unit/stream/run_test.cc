#include "goakt/stream/run.h"

#include "tests/unit/stream/script.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace run_test {

using namespace stream_script;
using namespace std::chrono_literals;

struct Fixture {
  StreamHandle run(std::string_view name, Stream<int> input) {
    Result<StreamHandle> handle = kit.system().run(name, std::move(input));
    REQUIRE(handle);
    return *handle;
  }

  Trace trace;
  TestKit kit;
};

TEST_CASE_FIXTURE(Fixture, "a named stream runs to its end, and its name counts for all runs") {
  CHECK(run("import", numbers(trace, 3, 10ms)).wait(1s));
  const Status failed = run("import", numbers(trace, 2, {}, Ending::exception)).wait(1s);
  CHECK(failed.error().message().find("thrown by the source") != std::string::npos);
  const Channel<int> full(1, Overflow::drop_new);
  const auto copy = [full](int n, ReceiveContext& ctx) { return *full.try_push(n, &ctx) ? 1 : 0; };
  CHECK(run("import", numbers(trace, 3).map(copy)).wait(1s));
  const std::vector<StreamMetric> metrics = stream_metrics(kit.system());
  REQUIRE(metrics.size() == 1);
  CHECK(metrics[0].name == "import");
  CHECK(metrics[0].elements == 8);
  CHECK(metrics[0].errors == 1);
  CHECK(metrics[0].dropped == 2);
  CHECK(metrics[0].waited == 30ms);
  CHECK(kit.system().num_actors() == 0);
}

TEST_CASE_FIXTURE(Fixture, "the name of a running stream is taken until it is cancelled") {
  const StreamHandle handle = run("once", numbers(trace, kEndless, 1h));
  CHECK(handle.wait(1s).error().is(ErrorCode::request_timeout));
  CHECK(kit.system().run("once", Stream<int>()).error().is(ErrorCode::actor_already_exists));
  CHECK(!kit.system().run("no name", Stream<int>()));
  auto waiting = kit.begin_ask(kit.spawn<Host>("host"),
                               Script{[&](ReceiveContext& ctx) { return handle.wait(ctx); }});
  kit.run();
  handle.cancel();
  CHECK(waiting.error().is(ErrorCode::request_canceled));
  CHECK(trace.frames == 0);
  CHECK(run("once", Stream<int>()).wait(1s));
}

TEST_CASE_FIXTURE(Fixture, "a drain ends all sources, and what they have yielded arrives") {
  Stream<int> source = numbers(trace, kEndless);
  SUBCASE("a source that has elements") {}
  SUBCASE("a source that waits") {
    source = numbers(trace, 7);
  }
  Stream<int> sources = stream::concat(std::move(source), numbers(trace, kEndless, 1h));
  const StreamHandle handle = run("drained", std::move(sources).throttle(5, 10ms));
  kit.advance(25ms);
  const int yielded = trace.yielded;
  handle.drain();
  CHECK(handle.wait(1s));
  CHECK(trace.yielded == yielded);
  CHECK(stream_metrics(kit.system()).at(0).elements == static_cast<std::uint64_t>(yielded));
  CHECK(trace.frames == 0);
}

TEST_CASE("the stop of the system cancels an endless stream, whose handle remains usable") {
  Trace trace;
  auto system = threaded_system(2);
  const StreamHandle handle = *system->run("endless", numbers(trace, kEndless));
  REQUIRE(begins_to_yield(trace));
  CHECK(system->stop());
  system.reset();
  CHECK(trace.frames == 0);
  handle.cancel();
  CHECK(handle.wait(1s).error().is(ErrorCode::request_canceled));
}

}  // namespace run_test
