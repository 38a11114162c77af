// When a reminder runs, and in which trace.
#include "clerk.h"
#include "goakt/actor/span.h"

#include <google/protobuf/timestamp.pb.h>

#include <cstdint>
#include <set>
#include <string>

namespace reminder_runs_test {

using namespace durable_test;

struct Appointments : ClerkFixture {
  Appointments() { start<Clerk>(); }

  void remind_at(std::int64_t seconds, std::int32_t nanos = 0) {
    google::protobuf::Timestamp time;
    time.set_seconds(seconds);
    time.set_nanos(nanos);
    run([&](Clerk& self) { self.remind_at(&self, text_of("x"), time, "end"); });
  }

  const WallTime began = kit.clock().wall();
};

TEST_CASE_FIXTURE(Appointments, "a reminder at a time replaces its namesake, and is not early") {
  remind_at(began.time_since_epoch() / 1s + 5);
  remind_at(began.time_since_epoch() / 1s + 10, 1);
  kit.advance(10s);
  CHECK(text() == "");
  kit.advance(1s);
  CHECK(text() == "x");
}

TEST_CASE_FIXTURE(Appointments, "a reminder at any time in the past is due at once") {
  remind_at(0);
  kit.advance(1s);
  remind_at(INT64_MIN, -1);
  kit.advance(1s);
  CHECK(text() == "xx");
}

TEST_CASE_FIXTURE(Appointments, "a reminder beyond the range of the clock is not early") {
  SUBCASE("the year 2400") {
    remind_at(13'569'465'600);
  }
  SUBCASE("the largest timestamp") {
    remind_at(INT64_MAX, INT32_MAX);
  }
  SUBCASE("a delay") {
    run([](Clerk& self) { self.remind(&self, text_of("x"), std::chrono::years(377), "end"); });
  }
  kit.deactivate(clerk);
  kit.advance(10s);
  REQUIRE(text() == "");
  CHECK(messages().at(0).due == WallTime::max());
}

// Collects the traces in which a Clerk has handled a text.
struct Traces final : Tracer {
  bool should_sample() noexcept override { return samples; }

  void record(SpanRecord span) noexcept override {
    if (span.name == "handle google.protobuf.StringValue") ids.insert(span.id.trace_id_text());
  }

  bool samples = true;
  std::set<std::string> ids;
};

TEST_CASE("each run of a reminder begins a trace, and is sampled by itself") {
  const auto traces = std::make_shared<Traces>();
  TestKit kit(1, {.tracer = traces});
  kit.register_grain<Clerk>();
  Job set;
  SUBCASE("it sets itself again") {
    set = [](Clerk& self) { return self.remind(&self, text_of("x"), 10s, "tick"), Status(); };
    Clerk::on_text = set;
  }
  SUBCASE("it recurs") {
    set = [](Clerk& self) { return self.remind_every(&self, text_of("x"), 10s, "tick"), Status(); };
    Clerk::on_text = nullptr;
  }
  const Span request = Span::of_request(kit.system(), "test", {});
  kit.tell(GrainId("clerk/a"), Message::of(Do{set}).with_context(request.context()));
  kit.advance(35s);
  CHECK(traces->ids.size() == 3);
  CHECK(!traces->ids.contains(TraceParent::of(request.context().get())->trace_id_text()));

  traces->ids.clear();
  traces->samples = false;
  kit.advance(10s);
  CHECK(kit.ask(GrainOf<Clerk>("a"), Read{}).text == "xxxx");
  CHECK(traces->ids.empty());
  Clerk::on_text = nullptr;
}

}  // namespace reminder_runs_test
