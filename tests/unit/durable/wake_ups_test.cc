#include "goakt/durable/storage/activation.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/storage/wake_ups/due_message_poller.h"
#include "goakt/durable/storage/wake_ups/wake_up_rules.h"
#include "goakt/durable/storage/wake_ups/wake_window.h"
#include "goakt/durable/transactions/time_slicer.h"
#include "tests/unit/durable/durable_fixture.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace wake_ups_test {

using namespace durable_test;
using storage::DueMessagePoller;
using storage::WakeWindow;

// Takes 200 ms for the text "s" without giving up its thread, and throws for "t".
class Worker final : public Durable<StringValue> {
  void work(const StringValue& m) {
    change().mutable_value()->append(m.value());
    if (m.value() == "s") clock_.advance(200ms);
    if (m.value() == "t") throw std::runtime_error("as ordered");
  }

  Note read(const Read&) const { return {state().value()}; }

  FakeClock& clock_;

 public:
  explicit Worker(FakeClock* clock) : clock_(*clock) {}

  static constexpr std::string_view kind = "worker";
  static constexpr auto handles = handlers(&Worker::work, &Worker::read);
};

struct Workers : Fixture {
  // Sends the worker one durable message for each character.
  void send(const std::string& texts, const std::string& sender = "a") {
    kit.ask(start(sender), script([&](Journal& self, ReceiveContext&) {
              for (const char text : texts) self.send<Worker>("w", text_of({text}));
            }));
  }

  std::string done() const {
    const std::string text = stored("w", "worker");
    return text == "(none)" ? "" : text;
  }

  std::set<std::string> missing_kinds() {
    return state_client(kit.system())->poller().metrics().missing_kinds;
  }

  const GrainOf<Worker> worker{"w"};
};

TEST_CASE_FIXTURE(Workers, "an ask waits for one slow durable message at most") {
  kit.register_grain<Worker>({}, &kit.clock());
  send(std::string(150, 's'));
  kit.run_until([&] { return !done().empty(); }, 1min);
  for (int i = 0; i < 5; ++i) {
    const TimePoint began = kit.clock().now();
    kit.ask(worker, Read{}, 1min);
    CHECK(kit.clock().now() - began <= 400ms);
  }
  CHECK(done().size() < 150);
  kit.advance(1min);
  CHECK(done().size() == 150);
}

TEST_CASE_FIXTURE(Workers, "a poll knows that the wake-up after a commit was the first attempt") {
  kit.register_grain<Worker>({}, &kit.clock());
  storage::Save save;
  for (std::size_t i = 0; i <= DueMessagePoller::kMaxPerCommit; ++i)
    save.effects.push_back({storage::Effect::Op::send, "worker/" + std::to_string(i)});
  DueMessagePoller& poller = state_client(kit.system())->poller();
  poller.take_receivers(save);
  const auto is_taken = [&](std::size_t i) {
    return storage::wake_up_of_send(save.effects.at(i), {}).was_taken;
  };
  CHECK(is_taken(DueMessagePoller::kMaxPerCommit - 1));
  CHECK_FALSE(is_taken(DueMessagePoller::kMaxPerCommit));
}

TEST_CASE("a mailbox that is never empty leaves durable messages their share") {
  using internal::TimeSlicer;
  storage::Activation activation("k/a", {}, true);
  TimeSlicer time_slicer;
  TimePoint now = FakeClock().now();
  int due = 0;
  for (int i = 0; i < 1'100; ++i, now += 1ms) {
    if (time_slicer.is_due_message_next(activation, true, now))
      ++due;
    else
      time_slicer.on_mail();
    activation.add_step({});
    if (activation.next_request()) activation.on_success({});
  }
  CHECK(due == 100);
}

TEST_CASE("an actor rests after a slice in which it has occupied its thread") {
  using internal::TimeSlicer;
  const storage::Activation activation("k/a", {}, true);
  TimeSlicer time_slicer;
  const TimePoint began = FakeClock().now();
  REQUIRE(time_slicer.is_due_message_next(activation, false, began));
  CHECK_FALSE(time_slicer.busy_slice(began + 1ms));
  CHECK(time_slicer.busy_slice(began + 200ms) == Duration(200ms));

  time_slicer.rest_until(began + 1s);
  CHECK_FALSE(time_slicer.is_due_message_next(activation, false, began + 200ms));
  CHECK(time_slicer.is_due_message_next(activation, false, began + 1s));
  time_slicer.on_wait();
  CHECK_FALSE(time_slicer.busy_slice(began + 2s));
}

TEST_CASE("an activation without due messages fetches only when it is woken") {
  storage::Activation activation("k/a", {.token = {}, .has_due_messages = false}, true);
  CHECK_FALSE(activation.next_request());
  activation.wake();
  CHECK(std::get<storage::Verify>(activation.next_request().value()).limit > 0);
}

TEST_CASE("a new message overtakes the retries that were fetched before it") {
  storage::Activation activation("k/a", {}, true);
  const storage::DueMessage first{.number = 1, .attempts = 1}, second{.number = 2, .attempts = 1};
  REQUIRE(activation.next_request());
  activation.on_success({first, second});
  activation.wake();
  CHECK_FALSE(std::get<storage::Verify>(activation.next_request().value()).only_reminders);
  activation.on_success({{.number = 3}, first, second});
  for (const int number : {3, 1, 2}) CHECK(activation.take_message().number == number);
  CHECK_FALSE(activation.has_message());
}

TEST_CASE_FIXTURE(Workers, "messages that throw use up no restarts, and cause no back-off") {
  kit.allow_failures();
  const auto supervisor = std::make_shared<Supervisor>();
  supervisor->any_error(Directive::restart).retry(3, 1min).exponential_backoff(1s, 30s);
  kit.register_grain<Worker>({.actor = {.supervisor = supervisor}}, &kit.clock());
  const TimePoint began = kit.clock().now();
  send(std::string(200, 't'));
  send("x", "b");
  kit.run();
  for (int i = 0; i < 5; ++i) kit.ask_error(worker, text_of("t"));
  CHECK(kit.ask(worker, Read{}).text == "x");
  CHECK(kit.clock().now() == began);
  CHECK(GrainAccess(kit.system()).find(worker).restart_count() == 205);
}

TEST_CASE_FIXTURE(Workers, "a grain that is deactivated with a wake-up is woken again at once") {
  const auto actor = start();
  kit.ask(actor, script([](Journal& self, ReceiveContext&) {
            self.remind(&self, text_of("x"), {}, "r");
          }));
  // As the poll of another node does.
  REQUIRE(database->connection->poll({{"journal"}, 1})->size() == 1);
  database->hold();
  wake_durable(kit.system(), "journal/a");
  kit.run();
  GrainAccess(kit.system()).deactivate(grain_a, 1s);
  kit.run();
  REQUIRE_FALSE(actor.is_running());
  database->resume();
  kit.run();
  CHECK(stored() == "x");
}

TEST_CASE_FIXTURE(Workers, "a kind that no member has is reported until one has it") {
  send("x");
  kit.advance(1min);
  CHECK(missing_kinds() == std::set<std::string>{"worker"});
  kit.register_grain<Worker>({}, &kit.clock());
  kit.advance(2 * DueMessagePoller::kPollInterval);
  CHECK(done() == "x");
  CHECK(missing_kinds().empty());
}

TEST_CASE_FIXTURE(Workers, "all receivers of a large commit are woken without delay") {
  const auto sender = start();
  kit.advance(1s);
  kit.ask(sender, script([](Journal& self, ReceiveContext&) {
            for (int i = 0; i < 1'000; ++i) self.send<Journal>(std::to_string(i), text_of("x"));
          }));
  kit.run();
  CHECK(messages().empty());
}

// A poller whose database always has more wake-ups, and whose wake-ups end when the test says so.
struct EndlessBacklog {
  EndlessBacklog() {
    poller.add_kind("k");
    poller.start_polling();
    pass({});
  }

  void pass(Duration time) {
    const TimePoint end = clock.now() + time;
    while (!tasks.empty() && tasks.begin()->first <= end) {
      const auto task = tasks.extract(tasks.begin());
      clock.advance(task.key() - clock.now());
      task.mapped()();
    }
    clock.advance(end - clock.now());
  }

  void finish(std::size_t count, const Status& result = {}) {
    for (; count > 0 && !open.empty(); --count, open.pop_front())
      open.front().second(result ? Status() : fail(result.error().code()));
  }

  void poll(const storage::Poll& request, const Callback<std::vector<storage::DueActor>>& done) {
    std::vector<storage::DueActor> taken;
    while (has_backlog && taken.size() < request.limit)
      taken.push_back({"k/" + std::to_string(++last_id)});
    done(std::move(taken));
  }

  FakeClock clock;
  std::multimap<TimePoint, std::function<void()>> tasks;
  std::deque<std::pair<std::string, Callback<void>>> open;
  bool has_backlog = true;
  bool can_run = true;
  std::size_t last_id = 0;
  DueMessagePoller poller{{clock, Logger(),
                           [this](Duration delay, std::function<void()> task) {
                             tasks.emplace(clock.now() + delay, std::move(task));
                           },
                           [this](const storage::DueActor& wake_up, Callback<void> done) {
                             open.emplace_back(wake_up.id, std::move(done));
                           },
                           [this] { return can_run; }},
                          std::bind_front(&EndlessBacklog::poll, this)};
};

TEST_CASE_FIXTURE(EndlessBacklog, "polls keep a node busy, with about 100 ms of work") {
  std::size_t per_10ms = 3;
  SUBCASE("a slow node") {}
  SUBCASE("a fast node") {
    per_10ms = 30;
  }
  for (int i = 0; i < 200; ++i) {
    if (i >= 100) REQUIRE(open.size() >= per_10ms);
    REQUIRE(open.size() <= 11 * per_10ms + WakeWindow::kMinSize);
    finish(per_10ms);
    pass(10ms);
  }
}

TEST_CASE_FIXTURE(EndlessBacklog, "wake-ups do not pile up in front of slow handlers") {
  for (int i = 0; i < 100; ++i) {
    pass(100ms);
    finish(1);
    REQUIRE(open.size() <= 2 * WakeWindow::kMinSize);
  }
}

TEST_CASE_FIXTURE(EndlessBacklog, "wake-ups that hang hold their places only for a moment") {
  CHECK(open.size() == WakeWindow::kMinSize);
  pass(2 * DueMessagePoller::kPollInterval);
  CHECK(open.size() == 2 * WakeWindow::kMinSize);
}

TEST_CASE_FIXTURE(EndlessBacklog, "receivers that fail at once do not speed up the polls") {
  for (int i = 0; i < 99; ++i) {
    finish(open.size(), fail(ErrorCode::state_unreadable));
    pass(10ms);
  }
  CHECK(last_id == 4 * WakeWindow::kMinSize);
}

TEST_CASE_FIXTURE(EndlessBacklog, "a kind whose role no member has is missing while that shows") {
  has_backlog = false;
  finish(open.size(), fail(ErrorCode::peer_not_found));
  for (const bool is_missing : {true, true, false}) {
    pass(4s);
    poller.on_backlog({});
    pass({});
    CHECK(poller.metrics().missing_kinds.contains("k") == is_missing);
  }
}

TEST_CASE_FIXTURE(EndlessBacklog, "a node that is paused or leaves takes no wake-ups") {
  SUBCASE("paused") {
    can_run = false;
  }
  SUBCASE("leaves") {
    poller.retire();
  }
  finish(open.size());
  pass(10s);
  CHECK(open.empty());
}

TEST_CASE_FIXTURE(EndlessBacklog, "a wake-up is repeated soon only if it has missed its receiver") {
  has_backlog = false;
  finish(1, fail(ErrorCode::dead));
  finish(open.size(), fail(ErrorCode::state_unreadable));
  pass(100ms);
  REQUIRE(open.size() == 1);
  CHECK(open.front().first == "k/1");
}

}  // namespace wake_ups_test
