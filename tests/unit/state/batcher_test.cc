#include "goakt/state/batcher.h"

#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace batcher_test {

using namespace std::chrono_literals;
using namespace goakt;
using namespace goakt::state;

struct Fixture {
  CallPtr add(Request request) {
    auto call = std::make_shared<Call>(std::move(request), Call::Done());
    batcher.add(call, now += 1ms);
    return call;
  }

  CallPtr save(std::string id) { return add(Save{std::move(id), {}}); }

  // Takes a batch and lets it fail.
  std::vector<Batcher::Finished> fail_next(ErrorCode code) {
    Batch batch = *batcher.take();
    batch.results = fail(code);
    return batcher.finish(std::move(batch), now);
  }

  // Takes a batch of one call, which the database refuses. Returns the error of that call.
  ErrorCode refuse_next() {
    Batch batch = *batcher.take();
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

TEST_CASE_FIXTURE(Fixture, "a batch has one type, and distinct ids in ascending order") {
  const CallPtr c = save("c"), load = add(Load{"b"}), a = save("a"), again = save("a");
  save("b")->is_abandoned = true;
  CHECK(batcher.take()->calls == std::vector{a, c});
  CHECK(batcher.take()->calls == std::vector{load});
  CHECK(batcher.take()->calls == std::vector{again});
  CHECK_FALSE(batcher.take());
}

TEST_CASE_FIXTURE(Fixture, "a batch is limited in calls and in bytes") {
  for (std::size_t i = 0; i < Batcher::kMaxCalls; ++i) save(std::to_string(i));
  for (const char* id : {"a", "b", "c"})
    add(Save{id, {}, 1, Value{"t", std::string(Batcher::kMaxBytes / 2, 'x')}});
  CHECK(batcher.take()->calls.size() == Batcher::kMaxCalls);
  CHECK(batcher.take()->calls.size() == 2);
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
  now += 1h;
  CHECK(batcher.waiting_since() == load->submitted);
  CHECK(fail_next(ErrorCode::state_outcome_unknown)
            .at(0)
            .result.error()
            .is(ErrorCode::state_unavailable));
  CHECK(fail_next(ErrorCode::state_unavailable).empty());
  CHECK(batcher.take()->calls == std::vector{saved});
  CHECK(batcher.waiting_since() == saved->submitted);
}

TEST_CASE_FIXTURE(Fixture, "a load also expires while it waits behind an older request") {
  save("a");
  const CallPtr load = add(Load{"b"});
  now += 1h;
  const auto finished = fail_next(ErrorCode::state_unavailable);
  REQUIRE(finished.size() == 1);
  CHECK(finished[0].call == load);
}

TEST_CASE_FIXTURE(Fixture, "a request that the database rejects does not stop the others") {
  const CallPtr bad = save("a"), good = save("b");
  CHECK(fail_next(ErrorCode::internal).empty());
  const auto finished = fail_next(ErrorCode::internal);
  REQUIRE(finished.size() == 1);
  CHECK(finished[0].call == bad);
  CHECK(batcher.take()->calls == std::vector{good});
}

TEST_CASE_FIXTURE(Fixture, "a batch that has no response is halved") {
  for (const char* id : {"a", "b", "c", "d"}) save(id);
  CHECK(fail_next(ErrorCode::state_unavailable).empty());
  CHECK(fail_next(ErrorCode::state_outcome_unknown).empty());
  CHECK(batcher.take()->calls.size() == 2);
  CHECK(batcher.take()->calls.size() == 2);
}

TEST_CASE_FIXTURE(Fixture, "a request is retried after a lock timeout") {
  for (const Request& request : {Request(Load{"a"}), Request(Save{"a", {}}),
                                 Request(Verify{"a", {}}), Request(Lookup{"a", "key"})}) {
    const CallPtr call = add(request);
    for (int attempt = 0; attempt < 3; ++attempt)
      REQUIRE(fail_next(ErrorCode::request_timeout).empty());
    Batch retry = *batcher.take();
    CHECK(retry.calls == std::vector{call});
    succeed(std::move(retry));
  }
}

TEST_CASE_FIXTURE(Fixture, "a locked row delays the others by one lock timeout") {
  const CallPtr locked = save("a");
  const std::vector<CallPtr> others{save("b"), save("c"), save("d")};
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  const CallPtr later = save("e");
  now += 2s;
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  for (const CallPtr& next : {later, others[0], others[1], others[2], locked}) {
    Batch batch = *batcher.take();
    CHECK(batch.calls == std::vector{next});
    succeed(std::move(batch));
  }
}

TEST_CASE_FIXTURE(Fixture, "blocked calls leave half of the connections to the others") {
  for (int i = 0; i < 20; ++i) save(std::to_string(i));
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  CHECK(batcher.take()->calls.size() == 1);
  CHECK(batcher.take()->calls.size() == 1);
  CHECK_FALSE(batcher.take());
  now += 1h;
  CHECK_FALSE(batcher.waiting_since());
  const CallPtr other = save("other");
  CHECK(batcher.take()->calls == std::vector{other});
  CHECK(batcher.waiting_since() == other->submitted);
}

TEST_CASE_FIXTURE(Fixture, "on one connection, blocked calls and the others take turns") {
  for (int i = 0; i < 20; ++i) save(std::to_string(i));
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  for (int round = 0; round < 30; ++round) {
    const CallPtr other = save("other");
    now += 2s;
    CHECK(fail_next(ErrorCode::request_timeout).empty());
    Batch batch = *batcher.take();
    REQUIRE(batch.calls == std::vector{other});
    succeed(std::move(batch));
  }
}

TEST_CASE_FIXTURE(Fixture,
                  "a call is reported from the timeout on, until it is no longer blocked") {
  save("a");
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  now += 4s;
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  CHECK(batcher.blockage(now).calls == 0);
  Batch retry = *batcher.take();
  const CallPtr later = save("b");
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  now += 5s;
  const Blockage blockage = batcher.blockage(now);
  CHECK(blockage.calls == 2);
  CHECK(blockage.id == "a");
  CHECK(blockage.error == Error(ErrorCode::request_timeout).message());
  succeed(std::move(retry));
  CHECK(batcher.blockage(now).id == "b");
  later->is_abandoned = true;
  CHECK(batcher.blockage(now).calls == 0);
}

TEST_CASE_FIXTURE(Fixture,
                  "a lock looks like an outage only if the save's own commit may hold it") {
  save("a");
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  CHECK_FALSE(batcher.waiting_since());
  now += 1h;
  CHECK(fail_next(ErrorCode::state_outcome_unknown).empty());
  const TimePoint no_response = now;
  now += 1h;
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  CHECK(batcher.waiting_since() == no_response);
  CHECK(batcher.blockage(now).calls == 0);
}

TEST_CASE_FIXTURE(Fixture, "the load of a locked row expires as in an outage") {
  add(Load{"a"});
  now += 3s;
  CHECK(fail_next(ErrorCode::request_timeout).empty());
  now += 3s;
  CHECK(fail_next(ErrorCode::request_timeout).size() == 1);
}

}  // namespace batcher_test
