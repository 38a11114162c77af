#include "goakt/base/async/strand.h"

#include "goakt/base/async/block_on.h"
#include "goakt/base/async/task_thread.h"

#include <doctest/doctest.h>

#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

namespace strand_test {

using namespace goakt;

namespace {

// A strand with one coroutine, which notes the thread on which its call has ended.
struct Caller {
  explicit Caller(bool is_inlined) {
    const Executor executor = [this](Duration, std::function<void()> task) {
      posted.push_back(std::move(task));
    };
    strand = std::make_shared<coro::Strand>(clock, is_inlined ? executor.inlined() : executor);
    strand->run([this] { strand->start(call()); });
  }

  ~Caller() { strand->close(); }

  coro::Task<> call() {
    auto response = strand->call<void>([this](auto done) { respond = std::move(done); });
    static_cast<void>(co_await response);
    continued_on = std::this_thread::get_id();
  }

  void check_posted() {
    CHECK(continued_on == std::thread::id());
    REQUIRE(posted.size() == 1);
    posted.front()();
    CHECK(continued_on == std::this_thread::get_id());
  }

  FakeClock clock;
  std::vector<std::function<void()>> posted;
  std::shared_ptr<coro::Strand> strand;
  std::function<void(Status)> respond;
  std::thread::id continued_on;
};

}  // namespace

TEST_CASE("the executor of a strand runs the result of a call") {
  Caller caller(false);
  caller.respond({});
  caller.check_posted();
}

TEST_CASE("an inlined executor borrows the thread of a result") {
  Caller caller(true);
  caller.respond({});
  CHECK(caller.continued_on == std::this_thread::get_id());
  CHECK(caller.posted.empty());
}

TEST_CASE("the thread of a result does not wait for a strand that is busy") {
  Caller caller(true);
  caller.strand->run([&] { std::thread([&] { caller.respond({}); }).join(); });
  caller.check_posted();
}

TEST_CASE("a cancelled timer of a strand does not fire, although its executor runs the task") {
  Caller caller(false);
  std::vector<int> fired;
  caller.strand->run([&] {
    const TimerId first = caller.strand->set_timer({}, [&] { fired.push_back(1); });
    caller.strand->set_timer({}, [&] { fired.push_back(2); });
    caller.strand->cancel(first);
  });
  for (const auto& task : caller.posted) task();
  CHECK(fired == std::vector{2});
}

TEST_CASE("no strand borrows the control thread") {
  Caller caller(true);
  TaskThread control("control", ThreadRole::control);
  std::promise<void> responded;
  control.executor()(Duration::zero(), [&] {
    caller.respond({});
    responded.set_value();
  });
  responded.get_future().wait();
  control.stop();
  caller.check_posted();
}

TEST_CASE("a thread that blocks on a call gives up at its timeout") {
  const auto never_answered = [] { return coro::Strand::current().call<int>([](const auto&) {}); };
  const Result<int> result = coro::block_on(never_answered, std::chrono::milliseconds(1));
  REQUIRE_FALSE(result);
  CHECK(result.error().is(ErrorCode::request_timeout));
}

TEST_CASE("a thread that blocks on a call runs its response, unless it may not wait for it") {
  std::function<void(Result<int>)> respond;
  const auto call = [&] {
    return coro::Strand::current().call<int>([&](auto done) { respond = std::move(done); });
  };
  FakeClock clock;
  const Result<int> answered = coro::block_on(call, {}, clock, [&](const auto& is_over) {
    CHECK_FALSE(is_over());
    respond(7);
    return is_over();
  });
  CHECK(answered.value_or(0) == 7);
  const Result<int> refused = coro::block_on(call, {}, clock, [](const auto&) { return false; });
  REQUIRE_FALSE(refused);
  CHECK(refused.error().is(ErrorCode::system_shutting_down));
}

}  // namespace strand_test
