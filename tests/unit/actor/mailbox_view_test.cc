#include "goakt/actor/inspection/mailbox_view.h"

#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/system.h"
#include "seeded_system.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace mailbox_view_test {

using namespace goakt;
using namespace std::chrono_literals;
using goakt::testing::SeededSystem;

namespace {

struct Number {
  int value;
};

struct Poison {};

struct Unique {
  std::unique_ptr<int> value;
};

// A suspended actor that notes the numbers that it handles.
struct Fixture {
  explicit Fixture(SystemOptions options = {}, const SpawnOptions& spawn = {})
      : seeded(std::move(options)) {
    const auto note = [this](ReceiveContext& ctx) -> Status {
      CHECK_FALSE(ctx.context());  // The marks for the ages are invisible.
      if (const auto* const number = ctx.message<Number>()) handled.push_back(number->value);
      return {};
    };
    actor = *seeded->spawn_function("a", note, spawn);
    seeded.run();
    REQUIRE(hold_messages(actor, "held", 1s));
  }

  void tell(int first, int last) {
    for (int value = first; value <= last; ++value) REQUIRE(actor.tell(Number{value}));
    seeded.run();
  }

  void reinstate() {
    REQUIRE(actor.reinstate());
    seeded.run();
  }

  MailboxView view(std::size_t most = 100) const {
    auto viewed = view_mailbox(actor, most, true, 1s);
    REQUIRE(viewed);
    return std::move(*viewed);
  }

  Purge purge(const PurgeOptions& options = {}) const { return *purge_mailbox(actor, options, 1s); }

  std::vector<int> handled;
  SeededSystem seeded;
  Pid actor;
};

std::vector<int> values_in(const MailboxView& view) {
  std::vector<int> values;
  values.reserve(view.first.size());
  for (const WaitingMessage& message : view.first)
    values.push_back(message.body.as<Number>()->value);
  return values;
}

}  // namespace

TEST_CASE("mailbox view: an actor that an operator has suspended keeps its messages, in order") {
  Fixture f;
  CHECK(f.actor.is_suspended());
  CHECK(f.actor.failure_count() == 0);
  f.tell(1, 3);
  CHECK(f.handled.empty());
  CHECK(values_in(f.view(2)) == std::vector{1, 2});
  SUBCASE("reinstated") {
    f.reinstate();
  }
  SUBCASE("restarted") {
    REQUIRE(f.actor.restart_blocking());
    f.seeded.run();
  }
  CHECK(f.actor.is_running());
  CHECK(f.handled == std::vector{1, 2, 3});
}

TEST_CASE("mailbox view: a suspended actor is not passivated") {
  Fixture f({}, {.passivation = Passivation::time_based(1s)});
  f.seeded.advance(1min);
  CHECK(f.actor.is_suspended());
}

TEST_CASE("mailbox view: it has the ages of the messages that wait for a suspended actor") {
  Fixture f;
  f.tell(1, 2);
  f.seeded.advance(10s);
  f.tell(3, 4);
  f.seeded.advance(5s);
  std::vector<std::int64_t> ages;
  for (const WaitingMessage& message : f.view().first) ages.push_back(*message.age / 1s);
  CHECK(ages == std::vector<std::int64_t>{15, 15, 5, 5});
}

TEST_CASE("mailbox view: it has the ages of the messages that wait for a slow actor") {
  SeededSystem seeded({.throughput_budget = 1});
  int handled = 0;
  const auto slow = [&](ReceiveContext& ctx) -> Status {
    if (ctx.message<Number>() == nullptr) return {};
    seeded.clock->advance(1s);
    if (++handled == 5) REQUIRE(ctx.self().tell(Number{100}));
    // Does what an operator does, without waiting for this very turn.
    if (handled == 8) static_cast<void>(hold_messages(ctx.self(), "held", 0s));
    return {};
  };
  const Pid actor = *seeded->spawn_function("slow", slow);
  seeded.run();
  for (int value = 1; value <= 10; ++value) REQUIRE(actor.tell(Number{value}));
  seeded.run();
  const auto view = view_mailbox(actor, 10, true, 1s);
  REQUIRE(values_in(*view) == std::vector{9, 10, 100});
  // The first were noticed at the end of the first turn.
  CHECK(*view->first[1].age == 7s);
  CHECK(*view->first[2].age == 3s);
}

TEST_CASE("mailbox view: looking leaves the order of each built-in mailbox as it is") {
  const auto larger_first = [](const Envelope& a, const Envelope& b) {
    return a.as<Number>() != nullptr && b.as<Number>() != nullptr &&
           a.as<Number>()->value / 2 > b.as<Number>()->value / 2;
  };
  const std::pair<Mailbox, std::vector<int>> cases[] = {
      {Mailbox::bounded(4, Overflow::fail), {1, 2, 3, 4}},
      {Mailbox::bounded(4, Overflow::drop_old), {1, 2, 3, 4}},
      {Mailbox::unbounded_fair(), {1, 2, 3, 4}},
      {Mailbox::unbounded_priority(larger_first), {4, 2, 3, 1}}};
  for (const auto& [mailbox, order] : cases) {
    Fixture f({}, {.mailbox = mailbox});
    f.tell(1, 4);
    CHECK(values_in(f.view()) == order);
    CHECK(values_in(f.view()) == order);
    CHECK(f.purge().replayable == 4);
    CHECK(f.actor.mailbox_depth() == 0);
    // The purge has freed the places.
    f.tell(1, 4);
    f.reinstate();
    CHECK(f.handled == order);
  }
}

TEST_CASE("mailbox view: a purge of one type leaves the others, and its letters can be replayed") {
  Fixture f;
  f.tell(1, 2);
  REQUIRE(f.actor.tell(Poison{}));
  f.tell(3, 3);
  const std::string number = message_type<Number>().name;
  CHECK(f.view().types ==
        std::map<std::string, std::uint64_t>{{number, 3}, {message_type<Poison>().name, 1}});
  CHECK_FALSE(f.purge({number, PurgeOptions::Mode::count}).is_done);
  CHECK(f.purge({number}).replayable == 3);
  CHECK(f.actor.mailbox_depth() == 1);
  f.reinstate();
  CHECK(f.handled.empty());
  CHECK(*f.seeded->replay_dead_letters({.type = number}) == 3);
  f.seeded.run();
  CHECK(f.handled == std::vector{1, 2, 3});
}

TEST_CASE("mailbox view: a purge that would lose messages needs consent") {
  Fixture f({.dead_letters_kept = 3});
  SUBCASE("more than the dead letters keep") {
    f.tell(1, 4);
  }
  SUBCASE("they would displace those of an earlier purge") {
    f.tell(1, 2);
    REQUIRE(f.purge().is_done);
    f.tell(3, 4);
  }
  SUBCASE("a message cannot be copied") {
    REQUIRE(f.actor.tell(Unique{}));
  }
  const Purge refused = f.purge();
  CHECK_FALSE(refused.is_done);
  CHECK(refused.lost == 1);
  CHECK(f.actor.mailbox_depth() == refused.replayable + 1);
  CHECK(f.purge({.mode = PurgeOptions::Mode::accept_losses}).is_done);
  CHECK(f.actor.mailbox_depth() == 0);
}

TEST_CASE("mailbox view: a purge that has timed out behind a handler never happens") {
  const auto system = *ActorSystem::create("blocked");
  REQUIRE(system->start());
  std::promise<void> entered;
  std::promise<void> released;
  std::promise<void> finished;
  const Pid actor = *system->spawn_function("a", [&](ReceiveContext& ctx) -> Status {
    if (ctx.message<Number>() != nullptr) finished.set_value();
    if (ctx.message<Poison>() == nullptr) return {};
    entered.set_value();
    released.get_future().wait();
    return {};
  });
  REQUIRE(actor.tell(Poison{}));
  entered.get_future().wait();
  REQUIRE(actor.tell(Number{1}));
  const auto purge = purge_mailbox(actor, {}, 10ms);
  released.set_value();
  CHECK((!purge && purge.error().is(ErrorCode::request_timeout)));
  CHECK(finished.get_future().wait_for(30s) == std::future_status::ready);
  REQUIRE(system->stop());
}

}  // namespace mailbox_view_test
