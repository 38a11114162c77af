#include "goakt/actor/inspection/tap.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "seeded_system.h"

#include <doctest/doctest.h>

#include <stdexcept>
#include <string>

namespace tap_test {

using namespace goakt;
using namespace std::chrono_literals;
using goakt::testing::eventually;

namespace {

struct Word {
  std::string text;
};

struct Question {};

class Listener final : public Actor {
  Word hear(const Word& word) {
    if (word.text == "boom") throw std::runtime_error("boom");
    return word;
  }

 public:
  static constexpr auto handles = handlers(&Listener::hear);
};

class Critic final : public Actor {
  Status judge(const Word&) { return fail("tap.Refused", "refused"); }

  Task<Status> ponder(const Question&) { co_return fail("tap.Refused", "refused"); }

 public:
  static constexpr auto handles = handlers(&Critic::judge, &Critic::ponder);
};

class Untyped final : public Actor {
 public:
  void receive(ReceiveContext& ctx) override {
    if (const auto* word = ctx.message<Word>()) ctx.response(*word);
  }
};

std::unique_ptr<ActorSystem> started() {
  auto system = *ActorSystem::create("taps");
  REQUIRE(system->start());
  return system;
}

// A reply may arrive before its message has been recorded, so this waits for the expected number.
std::vector<TappedMessage> take_all(Tap& tap, std::size_t due) {
  std::vector<TappedMessage> notes;
  CHECK(eventually([&] {
    for (auto& note : tap.take().entries) notes.push_back(std::move(note.value));
    return notes.size() >= due;
  }));
  return notes;
}

}  // namespace

TEST_CASE("a tap records what its actor handles, and nothing after it is closed") {
  auto system = started();
  const auto pid = *system->spawn<Listener>("a");
  {
    auto tap = Tap::open(pid, {.bodies = true});
    REQUIRE(tap);
    REQUIRE(pid.ask(Word{"one"}, 5s));
    REQUIRE(pid.ask(Word{"two"}, 5s));
    const auto notes = take_all(**tap, 2);
    REQUIRE(notes.size() == 2);
    CHECK(notes[0].type == message_type<Word>().name);
    REQUIRE(notes[1].body.as<Word>());
    CHECK(notes[1].body.as<Word>()->text == "two");
    CHECK((notes[1].failed == false));
    CHECK((*tap)->take().entries.empty());
  }
  const auto reply = pid.ask(Word{"three"}, 5s);
  REQUIRE(reply);
  CHECK(reply->text == "three");
}

TEST_CASE("an actor can have one tap at a time") {
  auto system = started();
  const auto pid = *system->spawn<Listener>("a");
  auto first = *Tap::open(pid, {});
  const auto second = Tap::open(pid, {});
  REQUIRE(!second);
  CHECK(second.error().is(ErrorCode::actor_already_exists));
  first.reset();
  auto third = *Tap::open(pid, {});
  REQUIRE(pid.ask(Word{"three"}, 5s));
  CHECK(take_all(*third, 1).size() == 1);
}

TEST_CASE("a full tap drops the oldest messages and counts them") {
  auto system = started();
  const auto pid = *system->spawn<Listener>("a");
  auto tap = *Tap::open(pid, {.kept = 2});
  for (int i = 0; i < 5; ++i) REQUIRE(pid.ask(Word{"x"}, 5s));
  REQUIRE(pid.stop_blocking());  // The last message is recorded after its reply.
  const auto page = tap->take();
  REQUIRE(page.entries.size() == 2);
  CHECK(page.entries.front().id == 4);
  CHECK(page.last == 5);
}

TEST_CASE("a handler that throws is recorded as such, and the actor may stop while it is tapped") {
  auto system = started();
  const auto pid = *system->spawn<Listener>("a");
  auto tap = *Tap::open(pid, {});
  CHECK(!pid.ask(Word{"boom"}, 5s));
  const auto notes = take_all(*tap, 1);
  REQUIRE(notes.size() == 1);
  CHECK((notes[0].failed == true));
  static_cast<void>(pid.stop_blocking());
  tap.reset();
  CHECK(!Tap::open(pid, {}));
}

TEST_CASE("a rejected message is recorded as failed, and that of a coroutine has no outcome") {
  auto system = started();
  const auto pid = *system->spawn<Critic>("a");
  auto tap = *Tap::open(pid, {});
  REQUIRE(pid.tell(Word{"told"}));
  CHECK(!pid.ask(Word{"asked"}, 1min));
  CHECK(!pid.ask(Question{}, 1min));
  const auto notes = take_all(*tap, 3);
  REQUIRE(notes.size() == 3);
  CHECK((notes[0].failed == true));
  CHECK((notes[1].failed == true));
  CHECK(!notes[2].failed.has_value());
}

TEST_CASE("an actor without a list of handlers can be tapped once, but not the runtime's own") {
  auto system = started();
  const auto pid = *system->spawn<Untyped>("a");
  REQUIRE(pid.ask(Word{"before"}, 5s));
  const auto tap = Tap::open(pid, {.bodies = true});
  REQUIRE(tap);
  CHECK(!Tap::open(pid, {}));
  REQUIRE(pid.ask(Word{"one"}, 5s));
  CHECK(take_all(**tap, 1).at(0).body.as<Word>()->text == "one");
  CHECK(!Tap::open(LocalActors(*system).user_guardian(), {}));
}

}  // namespace tap_test
