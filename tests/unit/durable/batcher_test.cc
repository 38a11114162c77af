#include "goakt/durable/storage/batcher.h"

#include "goakt/durable/storage/pacing.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace batcher_test {

using namespace std::chrono_literals;
using namespace goakt;
using namespace goakt::storage;

struct Fixture {
  CallPtr add(Request request) {
    auto call = std::make_shared<Call>(std::move(request), Call::Done());
    batcher.add(call, now += 1ms);
    return call;
  }

  CallPtr save(std::string id) { return add(Save{std::move(id), {}}); }

  CallPtr save(std::string id, std::size_t effects) {
    return add(
        Save{std::move(id), {}, 1, {}, std::vector<Effect>(effects, Effect{Effect::Op::send})});
  }

  // Takes a batch when all retries are due.
  std::optional<Batch> take() { return batcher.take(now += Batcher::kRetryDelay); }

  // Takes a batch, of which the first call finds its row locked. Returns the calls with a result.
  std::vector<Batcher::Finished> lock_next() {
    Batch batch = *take();
    batch.results = std::vector<Verdict>(batch.calls.size());
    batch.results->front() = Verdict(tl::unexpect, Refusal::locked);
    return batcher.finish(std::move(batch), now);
  }

  // Takes a batch and lets it fail.
  std::vector<Batcher::Finished> fail_next(ErrorCode code) {
    Batch batch = *take();
    batch.results = fail(code);
    return batcher.finish(std::move(batch), now);
  }

  // Takes a batch of one call, which the database refuses. Returns the error of that call.
  ErrorCode refuse_next() {
    Batch batch = *take();
    batch.results = std::vector{Verdict(tl::unexpect, Refusal::fenced)};
    return batcher.finish(std::move(batch), now).at(0).result.error().code();
  }

  void succeed(Batch batch) {
    batch.results = std::vector<Verdict>(batch.calls.size());
    batcher.finish(std::move(batch), now);
  }

  TimePoint now{};
  Batcher batcher{5s, 4};
};

TEST_CASE_FIXTURE(Fixture, "a batch has all types, and distinct ids in ascending order") {
  const CallPtr c = save("c"), load = add(Load{"b"}), a = save("a"), again = add(Verify{"a", {}});
  save("b")->is_abandoned = true;
  CHECK(take()->calls == std::vector{a, load, c});
  CHECK(take()->calls == std::vector{again});
  CHECK_FALSE(take());
}

TEST_CASE_FIXTURE(Fixture, "a write that the database refuses fails a read only once") {
  const CallPtr saved = save("a"), read = add(Verify{"b", {}});
  fail_next(ErrorCode::state_unavailable);
  CHECK(batcher.last_error(read) != nullptr);
  CHECK(take()->calls == std::vector{read});
  add(Verify{"c", {}});
  CHECK(take()->calls == std::vector{saved});
}

TEST_CASE_FIXTURE(Fixture, "the parts of a batch that has failed are not mixed") {
  for (std::size_t i = 0; i < Batcher::kMaxParts; ++i) {
    save(std::to_string(i) + "a");
    add(Verify{std::to_string(i) + "b", {}});
  }
  fail_next(ErrorCode::internal);
  CHECK(take()->count<Verify>() == 2);
}

TEST_CASE_FIXTURE(Fixture, "a batch is limited in calls, in bytes and in effects") {
  SUBCASE("calls") {
    for (std::size_t i = 0; i <= Batcher::kMaxCalls; ++i) save(std::to_string(i));
    CHECK(take()->calls.size() == Batcher::kMaxCalls);
  }
  SUBCASE("bytes") {
    for (const char* id : {"a", "b", "c"})
      add(Save{id, {}, 1, Value{"t", std::string(TransactionSize::kMaxBytes / 2 - 1, 'x')}});
    CHECK(take()->calls.size() == 2);
  }
  SUBCASE("effects") {
    for (const char* id : {"a", "b", "c"}) save(id, TransactionSize::kMaxEffects / 2 - 1);
    CHECK(take()->calls.size() == 2);
  }
  CHECK(take()->calls.size() == 1);
}

TEST_CASE_FIXTURE(Fixture, "large saves are sent alone, on at most half of the connections") {
  for (const char* id : {"a", "b", "c"}) save(id, TransactionSize::kMaxEffects);
  const CallPtr small = save("d");
  CHECK(take()->calls == std::vector{small});
  CHECK(fail_next(ErrorCode::state_unavailable).empty());
  Batch first = *take();
  CHECK(first.calls.size() == 1);
  CHECK(take()->calls.size() == 1);
  CHECK_FALSE(take());
  succeed(std::move(first));
  CHECK(take()->calls.size() == 1);
}

TEST_CASE_FIXTURE(Fixture,
                  "a refused save is a conflict only if no attempt may have been applied") {
  save("a");
  CHECK(fail_next(ErrorCode::state_unavailable).empty());
  CHECK(refuse_next() == ErrorCode::state_conflict);
  save("a");
  CHECK(fail_next(ErrorCode::state_outcome_unknown).empty());
  CHECK(refuse_next() == ErrorCode::state_outcome_unknown);
}

TEST_CASE_FIXTURE(Fixture, "a save is repeated for any time, and a load until its timeout") {
  const CallPtr load = add(Load{"a"}), saved = save("b");
  CHECK(fail_next(ErrorCode::state_unavailable).empty());
  CHECK(fail_next(ErrorCode::state_unavailable).empty());
  now += 1h;
  CHECK(fail_next(ErrorCode::state_outcome_unknown)
            .at(0)
            .result.error()
            .is(ErrorCode::state_unavailable));
  CHECK(fail_next(ErrorCode::state_unavailable).empty());
  CHECK(take()->calls == std::vector{saved});
}

TEST_CASE_FIXTURE(Fixture, "a load also expires while it waits for a connection") {
  save("a");
  Batch batch = *take();
  const CallPtr load = add(Load{"b"});
  batch.results = fail(ErrorCode::state_unavailable);
  const auto finished = batcher.finish(std::move(batch), now + 1h);
  REQUIRE(finished.size() == 1);
  CHECK(finished[0].call == load);
}

TEST_CASE_FIXTURE(Fixture, "a request that the database rejects does not stop the others") {
  const CallPtr good = save("a"), bad = save("b");
  CHECK(fail_next(ErrorCode::internal).empty());
  const auto finished = fail_next(ErrorCode::internal);
  REQUIRE(finished.size() == 1);
  CHECK(finished[0].call == bad);
  CHECK(take()->calls == std::vector{good});
}

TEST_CASE_FIXTURE(Fixture, "a batch stays whole during an outage, but not if others succeed") {
  for (const char* id : {"a", "b", "c", "d"}) save(id);
  for (int attempt = 0; attempt < 3; ++attempt) fail_next(ErrorCode::state_unavailable);
  SUBCASE("nothing succeeds") {
    CHECK(take()->calls.size() == 4);
  }
  SUBCASE("another request succeeds") {
    batcher.on_success(now);
    fail_next(ErrorCode::state_unavailable);
    CHECK(take()->calls.size() == 1);
  }
}

TEST_CASE_FIXTURE(Fixture, "a call that fails its batch delays the others by two more attempts") {
  ErrorCode code = ErrorCode::request_timeout;
  SUBCASE("a lock timeout") {}
  SUBCASE("no response") {
    code = ErrorCode::state_outcome_unknown;
  }
  const CallPtr culprit = save("500");
  for (std::size_t i = 1; i < Batcher::kMaxCalls; ++i) save("5" + std::to_string(i) + "x");
  std::size_t saved = 0;
  int failures = 0;
  while (saved + 1 < Batcher::kMaxCalls && failures <= 3) {
    Batch batch = *take();
    if (std::ranges::count(batch.calls, culprit) == 0) {
      saved += batch.calls.size();
      succeed(std::move(batch));
    } else {
      ++failures;
      batch.results = fail(code);
      CHECK(batcher.finish(std::move(batch), now).empty());
    }
  }
  CHECK(failures <= 3);
  CHECK(take()->calls == std::vector{culprit});
}

TEST_CASE_FIXTURE(Fixture, "a batch that has timed out is not formed again") {
  for (const char* id : {"a", "b", "c", "d"}) add(Load{id});
  fail_next(ErrorCode::state_outcome_unknown);
  SUBCASE("when its parts meet an outage") {
    for (int part = 0; part < 4; ++part) fail_next(ErrorCode::state_unavailable);
    CHECK(take()->calls.size() == 1);
  }
  SUBCASE("when its parts are cancelled") {
    for (int part = 0; part < 4; ++part) fail_next(ErrorCode::request_timeout);
    CHECK(take()->calls.size() == 2);
  }
  SUBCASE("when its loads expire and come back, until smaller batches have succeeded") {
    now += 5s;
    REQUIRE(fail_next(ErrorCode::state_outcome_unknown).size() == 4);
    for (const char* id : {"a", "b", "c", "d", "e", "f"}) add(Load{id});
    Batch smaller = *take();
    CHECK(smaller.calls.size() == 2);
    succeed(std::move(smaller));
    CHECK(take()->calls.size() == 3);
  }
}

TEST_CASE_FIXTURE(Fixture, "a request is retried after a lock timeout") {
  for (const Request& request : {Request(Load{"a"}), Request(Save{"a", {}}),
                                 Request(Verify{"a", {}}), Request(Lookups{"a", {"key"}})}) {
    const CallPtr call = add(request);
    for (int attempt = 0; attempt < 3; ++attempt)
      REQUIRE(fail_next(ErrorCode::request_timeout).empty());
    Batch retry = *take();
    CHECK(retry.calls == std::vector{call});
    succeed(std::move(retry));
  }
}

TEST_CASE_FIXTURE(Fixture, "only the call whose row is locked is retried, alone") {
  const CallPtr locked = save("a");
  for (const char* id : {"b", "c", "d"}) save(id);
  CHECK(lock_next().size() == 3);
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  CHECK_FALSE(batcher.take(now));
  const CallPtr later = save("e");
  CHECK(take()->calls == std::vector{later});
  CHECK(take()->calls == std::vector{locked});
}

TEST_CASE_FIXTURE(Fixture, "any number of locked rows are one batch in front of a large save") {
  const auto lock_all = [&](Batch batch) {
    batch.results = std::vector(batch.calls.size(), Verdict(tl::unexpect, Refusal::locked));
    CHECK(batcher.finish(std::move(batch), now).empty());
  };
  std::vector<Batch> batches;
  for (int i = 0; i < 50; ++i) {
    for (const char* prefix : {"b", "a"}) save(prefix + std::to_string(i));
    batches.push_back(*take());
  }
  for (Batch& batch : batches) lock_all(std::move(batch));
  const CallPtr large = save("large", TransactionSize::kMaxEffects);
  Batch retry = *take();
  CHECK(retry.calls.size() == 100);
  CHECK(std::ranges::is_sorted(retry.calls, {}, &Call::id));
  CHECK(take()->calls == std::vector{large});
  lock_all(std::move(retry));
  CHECK_FALSE(batcher.take(now));
  CHECK(batcher.blockage(now + 5s).calls == 100);
}

TEST_CASE_FIXTURE(Fixture, "blocked calls leave half of the connections to the others") {
  for (int i = 0; i < 20; ++i) save(std::to_string(i));
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  CHECK(take()->calls.size() == 1);
  CHECK(take()->calls.size() == 1);
  CHECK_FALSE(take());
  const CallPtr other = save("other");
  CHECK(take()->calls == std::vector{other});
}

TEST_CASE_FIXTURE(Fixture, "on one connection, blocked calls and the others take turns") {
  for (int i = 0; i < 20; ++i) save(std::to_string(i));
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  for (int round = 0; round < 30; ++round) {
    const CallPtr other = save("other");
    now += 2s;
    CHECK(fail_next(ErrorCode::request_timeout).empty());
    Batch batch = *take();
    REQUIRE(batch.calls == std::vector{other});
    succeed(std::move(batch));
  }
}

TEST_CASE_FIXTURE(Fixture,
                  "a call is reported from the timeout on, until it is no longer blocked") {
  const CallPtr first = save("a");
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  now += 4s;
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  CHECK(batcher.blockage(now).calls == 0);
  Batch retry = *take();
  const CallPtr later = save("b");
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  now += 5s;
  const Blockage blockage = batcher.blockage(now);
  CHECK(blockage.calls == 2);
  CHECK(blockage.id == "a");
  CHECK(blockage.error == Error(ErrorCode::request_timeout).message());
  succeed(std::move(retry));
  CHECK(batcher.last_error(first) == nullptr);
  CHECK(batcher.blockage(now).id == "b");
  later->is_abandoned = true;
  CHECK(batcher.blockage(now).calls == 0);
}

TEST_CASE_FIXTURE(Fixture, "the load of a locked row expires as in an outage") {
  add(Load{"a"});
  now += 3s;
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  now += 3s;
  CHECK(
      fail_next(ErrorCode::request_timeout).at(0).result.error().is(ErrorCode::state_unavailable));
  CHECK_FALSE(take());
}

TEST_CASE_FIXTURE(Fixture, "a call for which the response had no room is sent again at once") {
  add(Load{"a"});
  const CallPtr deferred = add(Load{"b"});
  Batch batch = *take();
  batch.results = std::vector{Verdict(), Verdict(tl::unexpect, Refusal::deferred)};
  CHECK(batcher.finish(std::move(batch), now).size() == 1);
  CHECK(batcher.last_error(deferred) == nullptr);
  CHECK((batcher.take(now).value().calls == std::vector{deferred}));
}

struct Paced : Fixture {
  void observe(const Request& request, Duration duration, int batches = 50) {
    const Batch batch{{std::make_shared<Call>(request, Call::Done())}, std::vector<Verdict>(1)};
    for (int i = 0; i < batches; ++i) pacing.record(batch, now - duration, now);
  }

  // Sends one save, and queues another. Returns when the first has left.
  TimePoint overlap() {
    save("first");
    const Batch batch = *take();
    const TimePoint departure = now;
    pacing.on_departure(batch, departure);
    save("second");
    return departure;
  }

  bool is_held() const { return pacing.hold_until(batcher, now).has_value(); }

  Pacing pacing;
};

TEST_CASE_FIXTURE(Paced,
                  "calls wait for a batch of a busy database, unless it is slow or they are many") {
  observe(Save(), 1ms, 1);
  observe(Save(), 5ms);
  const TimePoint departure = overlap();
  CHECK(is_held());
  SUBCASE("it returns") {
    pacing.on_return(departure);
  }
  SUBCASE("it is slow") {
    now = departure + Pacing::kPatience;
  }
  SUBCASE("they are many") {
    for (std::size_t i = 1; i < Pacing::kWorthwhileCalls; ++i) save(std::to_string(i));
  }
  SUBCASE("one is large") {
    save("large", 500);
  }
  CHECK_FALSE(is_held());
}

TEST_CASE_FIXTURE(Paced, "batches overlap while they wait for the network or the disk") {
  observe(Save(), 5ms, 1);
  observe(Save(), 10ms);
  overlap();
  CHECK_FALSE(is_held());
  add(Verify{"reader", {}});
  SUBCASE("a read shares a slow round trip") {
    observe(Verify(), 4ms);
    CHECK(batcher.take(now, pacing.mixing())->calls.size() == 2);
  }
  SUBCASE("a read does not wait for a slow commit") {
    observe(Verify(), 1ms);
    CHECK(batcher.take(now, pacing.mixing())->calls.size() == 1);
  }
}

}  // namespace batcher_test
