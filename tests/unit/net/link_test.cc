#include "goakt/net/link.h"

#include "goakt/net/link_connection.h"

#include <doctest/doctest.h>

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace net_link_test {

using namespace goakt;
using namespace std::chrono_literals;

namespace {

struct Job {
  std::size_t size() const { return name.size(); }

  std::string name;
  TimePoint deadline = TimePoint::max();
};

// A link to a peer that never accepts. The test ends the dials and advances the time.
class FailingLink final : public net::Link<net::LinkConnection, Job, net::Threads::one> {
 public:
  using Failures = std::vector<std::pair<std::string, ErrorCode>>;

  explicit FailingLink(const net::LinkOptions& options) : Link(options) {}

  TimePoint now() const override { return clock_.now(); }

  void advance_clock(Duration duration) {
    clock_.advance(duration);
    while (task_ && due_ <= now()) std::exchange(task_, {})();
  }

  void refuse() {
    REQUIRE(!dials.empty());
    Dialed done = std::move(dials.front());
    dials.pop_front();
    done(fail(ErrorCode::unreachable));
  }

  // Returns the jobs that have failed since the last call.
  Failures failed() { return std::exchange(failed_, {}); }

  std::deque<Dialed> dials;
  TimePoint dial_deadline;

 private:
  void dial(TimePoint deadline, Dialed done) override {
    dial_deadline = deadline;
    dials.push_back(std::move(done));
  }

  void send(net::LinkConnection*, Job&) override { FAIL("there is no connection"); }

  void reject(Job& job, const Error& why) override { failed_.emplace_back(job.name, why.code()); }

  void wake_at(TimePoint time, std::function<void()> task) override {
    due_ = time;
    task_ = std::move(task);
  }

  FakeClock clock_;
  TimePoint due_;
  std::function<void()> task_;
  Failures failed_;
};

using Failures = FailingLink::Failures;

}  // namespace

TEST_CASE("the work that waits for a connection is limited, and fails at its deadline") {
  const auto link =
      std::make_shared<FailingLink>(net::LinkOptions{.max_queued = 2, .max_queued_bytes = 4});
  link->submit({"large", link->now() + 1s});
  link->submit({"a"});
  CHECK(link->failed() == Failures{{"a", ErrorCode::remote_send_backpressure}});
  link->advance_clock(1s);
  CHECK(link->failed() == Failures{{"large", ErrorCode::request_timeout}});
  for (const char* name : {"b", "c", "d"}) link->submit({name});
  CHECK(link->failed() == Failures{{"d", ErrorCode::remote_send_backpressure}});

  link->refuse();  // has begun before these jobs
  CHECK(link->failed().empty());
  link->refuse();
  CHECK(link->failed() == Failures{{"b", ErrorCode::unreachable}, {"c", ErrorCode::unreachable}});
  CHECK(link->dials.empty());
  CHECK(!link->release_if_idle());
  CHECK(link->release_if_idle());
}

TEST_CASE("a lane whose queue is full does not make the link refuse the work of another lane") {
  const auto link = std::make_shared<FailingLink>(
      net::LinkOptions{.max_connections = 4, .max_queued = 2, .max_queued_bytes = 4});
  constexpr net::LinkLane kLookups{.id = 1}, kWrites{.id = 2}, kRenewals{.id = 3};
  for (const char* name : {"a", "b", "c"}) link->submit({name, link->now() + 1s}, kLookups);
  for (const char* name : {"large", "d"}) link->submit({name}, kWrites);
  link->submit({"e"}, kRenewals);
  CHECK(link->failed() == Failures{{"c", ErrorCode::remote_send_backpressure},
                                   {"d", ErrorCode::remote_send_backpressure}});
  CHECK(link->dials.size() == 3);

  // Work that leaves makes room in its own lane only.
  link->advance_clock(1s);
  CHECK(link->failed() ==
        Failures{{"a", ErrorCode::request_timeout}, {"b", ErrorCode::request_timeout}});
  link->submit({"f"}, kLookups);
  link->submit({"g"}, kWrites);
  CHECK(link->failed() == Failures{{"g", ErrorCode::remote_send_backpressure}});

  link->close(ErrorCode::system_shutting_down);
  while (!link->dials.empty()) link->refuse();
}

TEST_CASE("a dial may last as long as any of the work that waits for it") {
  const auto link = std::make_shared<FailingLink>(net::LinkOptions());
  for (const auto timeout : {1s, 3s, 2s}) link->submit({"a", link->now() + timeout});
  link->refuse();
  CHECK(link->dial_deadline == link->now() + 3s);
  link->refuse();
}

TEST_CASE("the connections of a link share a backoff, which failures during it do not prolong") {
  const auto link = std::make_shared<FailingLink>(
      net::LinkOptions{.max_connections = net::LinkOptions::kOnePerCall, .max_backoff = 20ms});
  for (const char* name : {"a", "b", "c"}) link->submit({name});
  link->refuse();
  CHECK(link->failed() == Failures{{"a", ErrorCode::unreachable}});
  link->advance_clock(10s);
  link->refuse();
  link->submit({"d"});
  link->advance_clock(15ms);
  link->refuse();
  CHECK(link->dials.empty());
  link->advance_clock(5ms);
  CHECK(link->dials.size() == 1);

  link->failed();
  link->close(ErrorCode::system_shutting_down);
  CHECK(link->failed() == Failures{{"d", ErrorCode::system_shutting_down}});
  link->refuse();
}

}  // namespace net_link_test
