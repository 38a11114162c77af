// S1 to S4: streams of integers, in nanoseconds of CPU for each integer of the source. The time of
// all threads counts, so a stage does not become cheaper by running in parallel.

#include "bench/local/support.h"
#include "goakt/node/node.h"
#include "goakt/streams.h"

#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstdint>
#include <ctime>
#include <memory>
#include <utility>

namespace goakt::bench {

namespace {

using google::protobuf::Int64Value;
using Integers = Stream<std::int64_t>;

constexpr std::uint64_t kIntegers = 20'000'000;
constexpr std::uint64_t kRemoteIntegers = 2'000'000;
constexpr std::chrono::minutes kTimeout{1};

double cpu_nanoseconds() {
  timespec time{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
  return static_cast<double>(time.tv_sec) * 1e9 + static_cast<double>(time.tv_nsec);
}

template <class Pass>
void report_cpu(Run& run, std::uint64_t full, Pass pass) {
  const auto count = static_cast<std::int64_t>(run.count(full));
  pass(count / 10);
  const double before = cpu_nanoseconds();
  pass(count);
  run.report("", (cpu_nanoseconds() - before) / static_cast<double>(count), "ns");
}

Integers integers(std::int64_t count) {
  for (std::int64_t i = 0; i < count; ++i) {
    std::int64_t element = i;
    co_yield element;
  }
  co_return Status();
}

std::int64_t sum_below(std::int64_t count) {
  return count * (count - 1) / 2;
}

// The sink is a stream without elements, so that ActorSystem::run() gives it an actor.
Integers check_sum(Integers input, std::int64_t expected) {
  ReceiveContext& ctx = co_await current_context;
  std::int64_t sum = 0;
  while (const std::int64_t* element = co_await input.next(ctx)) sum += *element;
  GOAKT_CO_CHECK(input.status());
  if (sum != expected) co_return fail(ErrorCode::internal, "the sum is wrong");
  co_return Status();
}

void run_to_sum(ActorSystem& system, Integers input, std::int64_t expected) {
  must(must(system.run("sum", check_sum(std::move(input), expected))).wait(kTimeout));
}

Integers write_to(Stream<Int64Value> input, SinkRef<Int64Value> sink) {
  ReceiveContext& ctx = co_await current_context;
  co_return co_await input.into(ctx, sink);
}

std::unique_ptr<node::Node> start_node(const char* name) {
  const config::Settings::KeyValues flags = {{"system.name", name},
                                             {"remoting.enabled", "true"},
                                             {"remoting.port", "0"},
                                             {"remoting.compression", "none"}};
  auto started = must(node::Node::create(must(config::Settings::load(flags, {})), Kinds()));
  must(started->start());
  return started;
}

GOAKT_BENCHMARK("stream-sum", "a source of integers, and a sink that adds them") {
  const auto system = start_system();
  report_cpu(run, kIntegers,
             [&](std::int64_t count) { run_to_sum(*system, integers(count), sum_below(count)); });
}

GOAKT_BENCHMARK("stream-map-filter", "the same with a map, and a filter that passes half") {
  const auto system = start_system();
  report_cpu(run, kIntegers, [&](std::int64_t count) {
    auto even = integers(count)
                    .map([](std::int64_t number) { return 3 * number; })
                    .filter([](std::int64_t number) { return number % 2 == 0; });
    run_to_sum(*system, std::move(even), 6 * sum_below((count + 1) / 2));
  });
}

GOAKT_BENCHMARK("stream-async", "the source and the sink in two actors") {
  const auto system = start_system();
  report_cpu(run, kIntegers, [&](std::int64_t count) {
    run_to_sum(*system, integers(count).async(), sum_below(count));
  });
}

GOAKT_BENCHMARK("stream-sink-ref", "the source and the sink on two nodes of one process") {
  const auto near = start_node("near");
  const auto far = start_node("far");
  report_cpu(run, kRemoteIntegers, [&](std::int64_t count) {
    auto [ref, elements] = must(stream::accept<Int64Value>(far->system()));
    auto messages = integers(count).map([](std::int64_t number) {
      Int64Value message;
      message.set_value(number);
      return message;
    });
    auto writer = must(near->system().run("writer", write_to(std::move(messages), ref)));
    run_to_sum(far->system(),
               std::move(elements).map([](const Int64Value& message) { return message.value(); }),
               sum_below(count));
    must(writer.wait(kTimeout));
  });
}

}  // namespace

}  // namespace goakt::bench
