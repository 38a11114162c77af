#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/internal/dispatch/wait_estimate.h"
#include "tests/unit/actor/scripted.h"

#include <deque>
#include <functional>
#include <string>
#include <vector>

namespace call_guard_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;
using goakt::internal::WaitEstimate;

namespace {

// Calls from outside the process, and their outcomes.
class Calls {
 public:
  void send(SeededSystem& system, const Pid& to, Message message, Duration timeout = 5s) {
    RemoteAccess(*system).ask(to, std::move(message), {}, system.clock->now() + timeout,
                              open_.emplace_back(*this));
  }

  int answered = 0;
  int refused = 0;
  int timed_out = 0;

 private:
  struct Handler final : RemoteAskHandler {
    explicit Handler(Calls& all) : calls(all) {}

    void on_reply(Result<Message> reply) override {
      ++(reply                                       ? calls.answered
         : reply.error().is(ErrorCode::mailbox_full) ? calls.refused
                                                     : calls.timed_out);
    }

    Calls& calls;
  };

  std::deque<Handler> open_;
};

// An actor that answers 50 calls a second, and one that takes no time.
struct Service {
  explicit Service(SpawnOptions options = {}) : slow(stage.spawn("slow", std::move(options))) {}

  Message work() {
    return Message::of(Do{[this](ReceiveContext& ctx) {
      for (Duration time{}; time < cost; time += 2ms) tick();
      ++handled;
      ctx.response(Answer{0});
    }});
  }

  void call() { calls.send(stage.system, slow, work()); }

  void tick() {
    stage.system.clock->advance(2ms);
    if (stage.system.clock->now() < end) arrivals();
  }

  // Calls the function every 2 ms for that time, and then lets the actors finish.
  void offer(Duration time, std::function<void()> function) {
    arrivals = std::move(function);
    end = stage.system.clock->now() + time;
    while (stage.system.clock->now() < end)
      if (stage.system->run_until_idle(1)) tick();
    stage.system.run();
  }

  Calls calls;
  Calls others;
  Duration cost = 20ms;
  int handled = 0;
  TimePoint end{};
  std::function<void()> arrivals;
  Stage stage;
  const Pid slow;
  const Pid quick = stage.spawn("quick");
};

}  // namespace

TEST_CASE("at ten times its capacity, an actor answers in time, and the other calls are refused") {
  Service s;
  const auto flood = [&] {
    s.call();
    s.others.send(s.stage.system, s.quick, Message::of(Question{}));
  };
  s.offer(30s, flood);
  CHECK(s.calls.answered >= 30 * 50 * 95 / 100);
  // Only those of the first second, when the backlog could still have been a burst.
  CHECK(s.calls.timed_out <= 300);
  CHECK(s.calls.answered + s.calls.timed_out + s.calls.refused == s.others.answered);
  CHECK(s.others.refused + s.others.timed_out == 0);
  CHECK(refused_calls(*s.stage.system).actors == std::vector<std::string>{"slow"});
  CHECK_FALSE(refused_calls(*s.stage.system).lack_threads);

  s.stage.system.advance(10s);
  CHECK(refused_calls(*s.stage.system).actors.empty());
  const int refused = s.calls.refused;
  s.offer(400ms, flood);
  CHECK(s.calls.refused == refused);
}

TEST_CASE("a burst that can be worked off within its timeouts is not refused") {
  Service s;
  // The last of 400 calls arrives after 3.2 seconds, and waits for 4.8.
  int ticks = 0;
  s.offer(3'200ms, [&] {
    if (ticks++ % 4 == 0) s.call();
  });
  CHECK(s.calls.answered == 400);
  CHECK(s.calls.refused + s.calls.timed_out == 0);
}

TEST_CASE("one slow handler is no reason to refuse the quick calls behind it") {
  Service s;
  s.cost = 3s;
  s.call();
  s.offer(4s, [&] { s.others.send(s.stage.system, s.slow, Message::of(Question{})); });
  CHECK(s.others.answered > 1'900);
  CHECK(s.others.refused + s.others.timed_out == 0);
}

TEST_CASE("an impatient caller causes no refusals for patient ones") {
  Service s;
  for (int i = 0; i < 200; ++i) s.call();
  int ticks = 0;
  s.offer(2s, [&] {
    if (++ticks % 50 == 0) s.others.send(s.stage.system, s.slow, Message::of(Question{}), 1ms);
    if (ticks == 550) s.call();
  });
  CHECK(s.others.refused > 0);
  CHECK(s.calls.answered == 201);
}

TEST_CASE("an overloaded actor gets all tells, and the calls of activities and flows") {
  Service s;
  int ticks = 0;
  int tells = 0;
  s.offer(3s, [&] {
    s.call();
    if (++ticks % 100 != 0) return;
    CHECK(RemoteAccess(*s.stage.system)
              .tell(s.slow, Message::of(Do{[&](ReceiveContext&) { ++tells; }}), {}));
    s.others.send(s.stage.system, s.slow,
                  Message::of(Question{}).with_attributes({.always_stores_key = true}), 6s);
  });
  CHECK(s.calls.refused > 0);
  CHECK(tells == ticks / 100);
  CHECK(s.others.answered == ticks / 100);
}

TEST_CASE("a call that may overtake a backlog is not refused for it") {
  const auto is_urgent = [](const Envelope& a, const Envelope& b) {
    return a.as<Question>() != nullptr && b.as<Question>() == nullptr;
  };
  Service s({.mailbox = Mailbox::unbounded_priority(is_urgent)});
  for (int i = 0; i < 500; ++i) CHECK(s.slow.tell(s.work()));
  s.offer(3s, [&] { s.others.send(s.stage.system, s.slow, Message::of(Question{})); });
  CHECK(s.others.answered > 1'400);
  CHECK(s.others.refused + s.others.timed_out == 0);
}

TEST_CASE("a queue that may have been empty between two observations has no pace") {
  WaitEstimate queue;
  TimePoint now{1h};
  for (std::uint64_t taken = 0; taken < 20; taken += 2) queue.observe(2, taken, now += 1s);
  CHECK_FALSE(queue.would_time_out(1'000, 1ms, now));
  for (std::uint64_t taken = 20; taken < 28; taken += 2) queue.observe(3, taken, now += 1s);
  CHECK(queue.would_time_out(11, 5s, now));
  CHECK_FALSE(queue.would_time_out(10, 5s, now));
}

TEST_CASE("an overload ends if refusing all calls does not shorten the queue") {
  WaitEstimate queue;
  const TimePoint start{1h};
  for (Duration time{}; time < 10s; time += 1s) queue.note_refusal(5s, start + time);
  CHECK(queue.is_overloaded_for(5s, start + 9s));
  CHECK_FALSE(queue.is_overloaded_for(30s, start + 9s));
  CHECK_FALSE(queue.is_overloaded_for(5s, start + 10s));
}

}  // namespace call_guard_test
