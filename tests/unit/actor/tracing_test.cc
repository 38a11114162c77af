#include "goakt/actor/span.h"
#include "seeded_system.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

namespace tracing_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

const std::string kSampled = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

struct Recorder final : Tracer {
  bool should_sample() noexcept override { return samples; }

  void record(SpanRecord span) noexcept override { spans.push_back(std::move(span)); }

  // "a(b c!)": a has the children b and c, and c has failed.
  std::string tree(std::uint64_t parent) const {
    std::vector<std::string> parts;
    for (const SpanRecord& span : spans) {
      if (span.parent_id != parent) continue;
      const std::string children = tree(span.id.span_id);
      parts.push_back(span.name.substr(0, span.name.find(' ')) + (span.error ? "!" : "") +
                      (children.empty() ? "" : "(" + children + ")"));
    }
    std::ranges::sort(parts);
    std::string text;
    for (const std::string& part : parts) text.append(text.empty() ? "" : " ").append(part);
    return text;
  }

  bool samples = false;
  std::vector<SpanRecord> spans;
};

struct Work {
  bool throws = false;
};

struct Delegate {
  Pid to;
};

class Worker final : public Actor {
  int work(const Work& m, ReceiveContext& ctx) {
    const Span query(ctx.system(), ctx.context(), "query");
    if (m.throws) throw std::runtime_error("as told");
    return 1;
  }

  Task<Result<int>> delegate(const Delegate& m, ReceiveContext& ctx) {
    ctx.tell(m.to, Work{});
    co_return co_await ctx.ask<int, Work>("worker", 1s);
  }

 public:
  static constexpr auto handles = handlers(&Worker::work, &Worker::delegate);
};

TEST_CASE("traceparent is read as the standard prescribes") {
  const auto parent = TraceParent::parse(kSampled);
  REQUIRE(parent);
  CHECK(parent->is_sampled);
  CHECK(parent->span_id == 0x00f067aa0ba902b7);
  CHECK(parent->to_string() == kSampled);
  CHECK(TraceParent::parse("01" + kSampled.substr(2) + "-more"));
  CHECK(!TraceParent::parse(kSampled.substr(0, 53) + "02")->is_sampled);
  for (const std::string& wrong :
       {std::string(), kSampled.substr(1), kSampled + "-more", "ff" + kSampled.substr(2),
        "01" + kSampled.substr(2) + "x", "00-4BF" + kSampled.substr(6),
        "00-" + std::string(32, '0') + kSampled.substr(35),
        kSampled.substr(0, 36) + std::string(16, '0') + "-01"})
    CHECK_MESSAGE(!TraceParent::parse(wrong), wrong);
}

TEST_CASE("asks and handlers form the tree of a sampled trace") {
  const auto tracer = std::make_shared<Recorder>();
  SeededSystem system({.tracer = tracer});
  const Pid front = *system->spawn<Worker>("front");
  const Pid worker = *system->spawn<Worker>("worker");
  const auto call = [&](std::string_view header, auto message) {
    tracer->spans.clear();
    Span request = Span::of_request(*system, "request", header);
    static_cast<void>(front.ask(Message::of(message).with_context(request.context()), 1s));
    request.end();
    system.run();
  };
  const std::uint64_t caller = TraceParent::parse(kSampled)->span_id;
  call(kSampled, Delegate{worker});
  CHECK(tracer->tree(caller) == "request(ask(handle(ask(handle(query)) handle(query))))");
  call(kSampled.substr(0, 53) + "00", Delegate{worker});
  CHECK(tracer->spans.empty());
  call("", Work{});
  CHECK(tracer->spans.empty());
  tracer->samples = true;
  call("", Work{.throws = true});
  CHECK(tracer->tree(0) == "request(ask!(handle!(query)))");
}

TEST_CASE("a system without a tracer passes a trace on") {
  SeededSystem system;
  const Span request = Span::of_request(*system, "request", kSampled, "vendor=1");
  CHECK(!request.is_recording());
  CHECK(*request.context()->find("traceparent") == kSampled);
  CHECK(*request.context()->find("tracestate") == "vendor=1");
  CHECK(!Span::of_request(*system, "request", "").context());
}

}  // namespace tracing_test
