#include "clerk.h"
#include "goakt/base/limits.h"
#include "goakt/base/logging/stack_frame.h"
#include "goakt/durable/activities/activity.h"
#include "goakt/durable/activities/error_marks.h"
#include "goakt/durable/storage/failures/failure_recorder.h"
#include "goakt/durable/storage/storage_client.h"

#include <cstddef>
#include <dlfcn.h>
#include <link.h>
#include <stdexcept>
#include <string>
#include <vector>

namespace failures_test {

using namespace durable_test;
using storage::Failure;
using storage::FailureRecorder;
using storage::FailureRow;

const std::string kTrace = "4bf92f3577b34da6a3ce929d0e0e4736";

// Returns the message as an HTTP port sends it.
template <class M>
Message as_request(M message) {
  return Message::of(std::move(message))
      .with_context(make_context({{"traceparent", "00-" + kTrace + "-00f067aa0ba902b7-00"}}))
      .with_attributes({.http_request_id = HttpRequestId("request-1")});
}

Status throw_in_library(Clerk&) {
  return fail("test.Unreached", std::string().substr(1));
}

struct Pay {
  static constexpr std::string_view kind = "pay";

  Task<Status> run(const StringValue&, ActivityContext&) const {
    co_return unexpected(goakt::internal::with_http_details(
        Error::user("http.503", "no"), {"POST https://chat:443/orders/7", 503, "closed\xff"}));
  }
};

class Payer : public Durable<StringValue> {
  Status pay(const StringValue&) {
    start<Pay>(this, "card", StringValue());
    return {};
  }

  Status failed(const ActivityFailed&) { return fail("test.Refused", "not this outcome"); }

  void accepted(const ActivityAccepted&) {}

  Task<> throw_after_wait(const Read&, ReceiveContext& ctx) {
    const Status woken = co_await ctx.sleep(1ms);
    if (woken) throw std::runtime_error("late");
  }

 public:
  Status pre_start(Context&) override {
    if (throws_at_start) throw std::runtime_error("not today");
    return {};
  }

  static inline bool throws_at_start = false;
  static constexpr std::string_view kind = "payer";
  static constexpr auto handles =
      handlers(&Payer::pay, &Payer::failed, &Payer::accepted, &Payer::throw_after_wait);
};

struct Failing : ClerkFixture {
  Failing() {
    Payer::throws_at_start = false;
    start<Clerk>();
  }

  std::vector<FailureRow> failures(const std::string& id) {
    kit.advance(FailureRecorder::kPause * 2);
    return *database->connection->list_failures(id);
  }

  Failure only_failure(const std::string& id) {
    const auto rows = failures(id);
    REQUIRE(rows.size() == 1);
    return rows.front().failure;
  }

  void check_ids(const Failure& failure) const {
    CHECK(failure.request_id == "request-1");
    CHECK(failure.trace_id == kTrace);
  }

  FailureRecorder& recorder() { return state_client(kit.system())->failures(); }
};

TEST_CASE_FIXTURE(Failing, "an exception is stored with its stack and ids until the state goes") {
  run([](Clerk& self) { self.append("x"); });
  kit.ask_error(clerk, Do{refuse});
  CHECK(failures("clerk/a").empty());

  kit.ask_error(clerk, as_request(Do{throw_in_library}));
  const Failure failure = only_failure("clerk/a");
  CHECK(failure.kind == Failure::Kind::handler);
  CHECK(failure.error.find("std::out_of_range") != std::string::npos);
  CHECK(failure.stack.starts_with("libstdc++"));
  CHECK(failure.place.starts_with("test_unit_durable+0x"));
  check_ids(failure);

  kit.ask_error(clerk, Do{throw_in_library});
  kit.ask_error(clerk, Do{throw_in_library});  // This one waits for the end of the pause.
  run([](Clerk& self) { self.erase(); });
  CHECK(failures("clerk/a").empty());
}

TEST_CASE_FIXTURE(Failing, "credentials are masked in exceptions and in stored failures") {
  const Job connect = [](Clerk&) -> Status { throw std::runtime_error("x://u:hunter2@h"); };
  CHECK(kit.ask_error(clerk, Do{connect}).message().find("x://<masked>@h") != std::string::npos);

  recorder().record("clerk/b", {.error = "x://u:hunter2@h"}, {}, kit.clock().wall());
  CHECK(only_failure("clerk/b").error == "x://<masked>@h");
}

TEST_CASE_FIXTURE(Failing, "a failure that is in flight does not outlast the state") {
  for (const bool fails_again : {false, true}) {
    database->hold();
    recorder().record("clerk/a", {.http_body = "private"}, {}, kit.clock().wall());
    recorder().forget("clerk/a");
    if (fails_again) recorder().record("clerk/a", {.name = "later"}, {}, kit.clock().wall());
    database->resume();
    if (fails_again)
      CHECK(only_failure("clerk/a").name == "later");
    else
      CHECK(failures("clerk/a").empty());
    kit.advance(1s);
  }
}

TEST_CASE_FIXTURE(Failing, "exceptions of coroutines and of starts have their place") {
  start<Payer>();
  kit.ask_error(GrainOf<Payer>("a"), Read{});
  CHECK(only_failure("payer/a").place != "");
  Payer::throws_at_start = true;
  kit.ask_error(GrainOf<Payer>("b"), Read{});
  const Failure failure = only_failure("payer/b");
  CHECK(failure.error.find("not today") != std::string::npos);
  CHECK(failure.place != "");
}

TEST_CASE("a failed activation is charged to the end user who waits for it") {
  TestKit kit(1, {.state = {.user_budget = 256}});
  kit.allow_failures();
  kit.register_grain<Payer>();
  const auto call = [&](const char* name, const char* user) {
    return kit.ask_error(GrainOf<Payer>(name), Message::of(Read{}).with_caller(Caller::user(user)));
  };
  Payer::throws_at_start = true;
  CHECK(call("a", "eve").is(ErrorCode::grain_activation_failure));
  Payer::throws_at_start = false;
  CHECK(call("b", "eve").is(ErrorCode::budget_exhausted));
  CHECK(call("b", "bob").is(ErrorCode::panic));
}

TEST_CASE_FIXTURE(Failing, "failed messages, reminders and dead letters name their request") {
  Clerk::on_text = refuse;
  kit.ask<Ack>(clerk, as_request(Do{[](Clerk& self) {
                 self.send<Clerk>("b", text_of("x"), self.max_attempts(&self, 3));
                 self.remind(&self, text_of("x"), 1s, "soon");
                 return Status();
               }}));
  kit.advance(10s);
  const auto rows = failures("clerk/b");
  REQUIRE(rows.size() == 2);
  CHECK(rows[0].failure.kind == Failure::Kind::message);
  CHECK(rows[0].count == 2);
  CHECK(rows[1].failure.kind == Failure::Kind::dead_letter);
  CHECK(rows[1].failure.attempt == 3);
  CHECK(rows[1].failure.message_type == "google.protobuf.StringValue");
  CHECK(rows[1].failure.error_type == "test.Refused");
  check_ids(rows[1].failure);
  const Failure reminder = only_failure("clerk/a");
  CHECK(reminder.kind == Failure::Kind::reminder);
  CHECK(reminder.name == "soon");
  CHECK(reminder.request_id == "request-1");
}

TEST_CASE_FIXTURE(Failing, "the attempts of an activity are one failure") {
  start<Payer>();
  REQUIRE(kit.system().register_activity<Pay>({}));
  kit.ask<Ack>(GrainOf<Payer>("a"), as_request(StringValue()));
  kit.advance(20s);
  const auto rows = failures("payer/a");
  REQUIRE(rows.size() == 1);
  const Failure& failure = rows[0].failure;
  CHECK(rows[0].count > 1);
  CHECK(failure.attempt == rows[0].count);
  CHECK(failure.name == "card");
  CHECK(failure.http_request == "POST https://chat:443/orders/7");
  CHECK(failure.http_status == 503);
  CHECK(failure.http_body == "closed?");
  check_ids(failure);
}

TEST_CASE_FIXTURE(Failing, "an outcome that the grain refuses is a failure of its activity") {
  start<Payer>();
  REQUIRE(kit.system().register_activity<Pay>({.attempts = 1}));
  kit.ask<Ack>(GrainOf<Payer>("a"), StringValue());
  kit.advance(10s);
  const auto rows = failures("payer/a");
  REQUIRE(rows.size() == 2);
  const Failure& failure = rows[1].failure;
  CHECK(failure.error_type == "test.Refused");
  CHECK(failure.kind == Failure::Kind::activity);
  CHECK(failure.name == "card");
  CHECK(failure.message_type == "goakt.ActivityFailed");
}

// Once a library is unloaded, only the cache can still give its name to an address in it.
TEST_CASE("the texts of the last 4,096 frames are kept, and no more") {
  constexpr std::size_t kKept = 4'096;
  void* const library = ::dlopen("libBrokenLocale.so.1", RTLD_NOW);  // Nothing else uses it.
  REQUIRE(library != nullptr);
  link_map* loaded = nullptr;
  REQUIRE(::dlinfo(library, RTLD_DI_LINKMAP, &loaded) == 0);
  void* const frame[] = {loaded->l_ld};
  const auto is_named = [&] { return frame_texts(frame).front().starts_with("libBrokenLocale"); };
  REQUIRE(is_named());
  REQUIRE(::dlclose(library) == 0);

  std::vector<char> heap(2 * kKept);
  const auto name_others = [&](std::size_t first, std::size_t count) {
    std::vector<void*> others;
    for (std::size_t i = 0; i < count; ++i) others.push_back(&heap.at(first + i));
    frame_texts(others);
  };
  name_others(0, kKept - 1);
  CHECK(is_named());
  name_others(kKept, kKept);
  CHECK(!is_named());
}

TEST_CASE_FIXTURE(Failing, "a grain that fails 1,000 times a second causes five requests") {
  const auto requests_of_a_second = [&](const Job& job) {
    const int before = database->requests;
    for (int i = 0; i < 100; ++i) {
      // Each call takes a request of its own, to verify the activation.
      for (int call = 0; call < 10; ++call) kit.ask_error(clerk, Do{job});
      kit.advance(10ms);
    }
    kit.advance(1s);
    return database->requests - before;
  };
  const int without_failures = requests_of_a_second(refuse);
  const int added = requests_of_a_second(throw_in_library) - without_failures;
  // The phases of the polls and of the readings of the backlog account for two.
  CHECK(added <= 5 + 2);
  const auto rows = failures("clerk/a");
  REQUIRE(rows.size() == 1);
  CHECK(rows[0].count == 1'000);
}

TEST_CASE_FIXTURE(Failing, "a flood of different failures is cut off, and leaves room for others") {
  const auto record = [&](const std::string& id, std::size_t variant) {
    recorder().record(id, {.name = std::to_string(variant)}, {}, kit.clock().wall());
  };
  database->hold();
  const int before = database->requests;
  const std::uint64_t dropped = times_reached(Limit::waiting_failures);
  for (std::size_t i = 0; i < 2 * FailureRecorder::kMaxWaiting; ++i) record("clerk/noisy", i);
  record("clerk/quiet", 0);
  // The first one is in flight, and the other connections are left to the grains.
  CHECK(database->requests == before + 1);
  CHECK(times_reached(Limit::waiting_failures) > dropped);
  for (std::size_t i = 0; i < FailureRecorder::kMaxWaiting; ++i)
    record("clerk/" + std::to_string(i), 0);
  database->resume();
  CHECK(failures("clerk/noisy").size() == 1 + FailureRecorder::kMaxWaitingOfGrain);
  CHECK(failures("clerk/quiet").size() == 1);
  CHECK(failures("clerk/4000").empty());
  kit.advance(10s);
  CHECK(failures("clerk/4000").size() == 1);
  CHECK(failures("clerk/4095").empty());
}

TEST_CASE_FIXTURE(Failing, "a node removes the failures that have expired") {
  recorder().record("clerk/old", {}, {}, kit.clock().wall() - storage::kFailureRetention);
  recorder().record("clerk/new", {}, {}, kit.clock().wall());
  CHECK(failures("clerk/old").size() == 1);
  kit.advance(11min);
  CHECK(failures("clerk/old").empty());
  CHECK(failures("clerk/new").size() == 1);
}

}  // namespace failures_test
