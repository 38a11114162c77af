#include "goakt/actor/ref.h"

#include "goakt/actor/messages.h"
#include "tests/unit/actor/seeded_system.h"

#include <doctest/doctest.h>

#include <functional>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

namespace ref_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

struct Run {
  std::function<void(ReceiveContext&)> code;
};

// Asks the first address, which continues with the others.
struct Chain {
  std::vector<Ref> next;
};

struct Tick {};

class Member final : public Actor {
  void run(const Run& m, ReceiveContext& ctx) { m.code(ctx); }

  void tick(const Tick&, ReceiveContext& ctx) { journal_->write(Ref(ctx.self()).to_string()); }

  Task<Status> chain(const Chain& m, ReceiveContext& ctx) {
    if (m.next.empty()) co_return Status();
    const Chain rest{std::vector<Ref>(m.next.begin() + 1, m.next.end())};
    auto reply = co_await ctx.ask<Ack>(m.next.front(), rest, 1s);
    co_return std::move(reply).map([](Ack) {});
  }

  void ended(const Terminated& m) {
    journal_->write((m.actor.handle() != nullptr ? "handle:" : "") + m.actor.to_string());
  }

  Journal* journal_;

 public:
  explicit Member(Journal* journal) : journal_(journal) {}

  Task<Status> pre_start_async(ReceiveContext& ctx) override {
    if (ctx.self().name() == "slow") co_return co_await ctx.sleep(20s);
    if (ctx.self().name() == "broken") co_return fail(ErrorCode::invalid_argument);
    if (ctx.self().name() != "curious") co_return Status();
    const Chain nothing;
    auto reply = co_await ctx.ask<Ack>("a", nothing, 1s);
    if (!reply) journal_->write(reply.error().message());
    co_return Status();
  }

  static constexpr std::string_view kind = "member";
  static constexpr auto handles =
      handlers(&Member::run, &Member::tick, &Member::chain, &Member::ended);
};

using MemberId = GrainOf<Member>;

struct Club {
  explicit Club(SystemOptions options = {}) : system(std::move(options)) {
    REQUIRE(system->register_grain<Member>({}, &journal));
    a = spawn("a");
  }

  Pid spawn(std::string_view name) {
    const auto actor = system->spawn<Member>(name, {}, &journal);
    REQUIRE(actor);
    return *actor;
  }

  // These return the new entries of the journal.
  std::string in_a(std::function<void(ReceiveContext&)> code) {
    REQUIRE(a.tell(Run{std::move(code)}));
    system.run();
    return journal.read();
  }

  std::string stop(const Ref& actor) {
    REQUIRE(system->tell(actor, PoisonPill()));
    system.run();
    return journal.read();
  }

  std::string pass(Duration time) {
    system.advance(time);
    return journal.read();
  }

  Journal journal;
  SeededSystem system;
  Pid a;
};

TEST_CASE("names and grains have a text form from which they can be parsed") {
  const std::vector<std::pair<Ref, std::string>> forms{
      {"till", "till"},
      {"cart/4711", "cart/4711"},
      {"grain/silo", "grain/silo"},
      {GrainId("Cart", "4711"), "grain/cart/4711"},
      {GrainId("page", "/docs/a b"), "grain/page//docs/a b"}};
  std::unordered_set<Ref> distinct;
  for (const auto& [ref, text] : forms) {
    CHECK(ref.to_string() == text);
    CHECK(Ref::parse(text) == ref);
    CHECK(distinct.insert(ref).second);
    CHECK(distinct.contains(Ref::parse(text)));
  }
  CHECK(Ref::parse(Ref("grain/silo/door").to_string()).name() != nullptr);
  CHECK(Ref::parse("goakt://shop@10.0.0.1:1/GoAktGrain.cart/4711") == GrainId("cart/4711"));
  CHECK_FALSE(Ref());
  CHECK(Ref().to_string() == "");
}

TEST_CASE("the text of a handle is that of its actor's name or grain") {
  Club club;
  REQUIRE(club.system->tell(MemberId("ann@example.com"), Tick()));
  CHECK(club.pass(0s) == "grain/member/ann@example.com");
  CHECK(club.in_a([&](ReceiveContext& ctx) {
    ctx.tell(*ctx.spawn<Member>("child", {}, &club.journal), Tick());
  }) == "a/child");
}

TEST_CASE("each watched address of an actor gets its own Terminated, until it is unwatched") {
  Club club;
  const auto watch_both = [&](const Pid& b) {
    return club.in_a([&](ReceiveContext& ctx) {
      ctx.watch(b);
      ctx.watch("b");
      ctx.watch("b");
    });
  };
  Pid b = club.spawn("b");
  CHECK(watch_both(b) == "");
  CHECK(club.stop(b) == "handle:b b");

  watch_both(b = club.spawn("b"));
  club.in_a([&](ReceiveContext& ctx) { ctx.unwatch(b); });
  CHECK(club.stop(b) == "b");

  watch_both(b = club.spawn("b"));
  club.in_a([](ReceiveContext& ctx) { ctx.unwatch("b"); });
  CHECK(club.stop(b) == "handle:b");
  CHECK(club.stop(club.spawn("b")) == "");
}

TEST_CASE("a watch that ends during its lookup, or by a restart, reports nothing") {
  Club club;
  CHECK(club.in_a([](ReceiveContext& ctx) {
    for (const Ref& target : {Ref("nobody"), Ref(MemberId("g"))}) {
      ctx.watch(target);
      ctx.unwatch(target);
    }
  }) == "");
  CHECK(club.stop(MemberId("g")) == "");
  club.in_a([](ReceiveContext& ctx) { ctx.watch(MemberId("g")); });
  REQUIRE(club.a.restart_blocking());
  CHECK(club.stop(MemberId("g")) == "");
  CHECK(club.pass(1min) == "");
}

TEST_CASE("a watch of a grain precedes the message that ends its activation") {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    SystemOptions options;
    options.seed = seed;
    options.notify_watch_of_dead = seed % 2 == 0;
    Club club(options);
    CHECK(club.in_a([](ReceiveContext& ctx) {
      ctx.watch(MemberId("g"));
      ctx.tell(MemberId("g"), PoisonPill());
    }) == "grain/member/g");
    CHECK(club.pass(1min) == "");
  }
}

TEST_CASE("a watch of an unknown name or of a grain that cannot be reached ends in Terminated") {
  Club club;
  CHECK(club.in_a([](ReceiveContext& ctx) {
    ctx.watch("nobody");
    ctx.watch(GrainId("unknown/g"));
    ctx.watch(MemberId("g"));
  }) == "nobody grain/unknown/g");
  CHECK(club.system->dead_letters_count() == 1);
  CHECK(club.pass(1min) == "");

  // A lookup that fails for another reason leaves a dead letter.
  const auto add_twin = [&](ReceiveContext& ctx) {
    CHECK(ctx.spawn<Member>("twin", {}, &club.journal));
  };
  REQUIRE(club.spawn("b").tell(Run{add_twin}));
  club.in_a(add_twin);
  CHECK(club.in_a([](ReceiveContext& ctx) { ctx.watch("twin"); }) == "twin");
  CHECK(club.system->dead_letters_count() == 2);
}

TEST_CASE("a watch outlasts a slow activation, and ends if the activation has failed") {
  Club club;
  CHECK(club.in_a([](ReceiveContext& ctx) {
    ctx.watch(MemberId("slow"));
    ctx.watch(MemberId("broken"));
  }) == "");
  CHECK(club.pass(1min) == "grain/member/broken");
  CHECK(club.stop(MemberId("slow")) == "grain/member/slow");
}

TEST_CASE("a schedule for a name or a grain outlives their actors") {
  Club club;
  REQUIRE(club.system->schedule("b", Tick(), 2s, {.reference = "name"}));
  CHECK(club.pass(1s) == "");
  REQUIRE(club.system->schedule(MemberId("g"), Tick(), 2s, {.reference = "grain"}));
  CHECK(club.system->find_schedule("grain")->target == "grain/member/g");
  CHECK(club.pass(1s) == "");
  CHECK(club.system->dead_letters_count() == 1);
  for (int round = 0; round < 2; ++round) {
    CHECK(club.pass(1s) == "grain/member/g");
    club.spawn("b");
    CHECK(club.pass(1s) == "b");
    club.stop("b");
    club.stop(MemberId("g"));
  }
  const auto invalid = club.system->schedule_once(GrainId("member", ""), Tick(), 1s);
  REQUIRE_FALSE(invalid);
  CHECK(invalid.error().is(ErrorCode::invalid_grain_identity));
}

TEST_CASE("an ask cycle is detected although its asks activate their grains") {
  Club club;
  const auto cycle = club.a.ask(Chain{{MemberId("g"), MemberId("h"), club.a}}, 1min);
  REQUIRE_FALSE(cycle);
  CHECK(cycle.error().message() ==
        "ask cycle: grain/member/h -> a -> grain/member/g -> grain/member/h");

  CHECK(club.a.ask(Chain{{MemberId("curious")}}, 1min));
  CHECK(club.journal.read() == "ask cycle: grain/member/curious -> a -> grain/member/curious");
}

}  // namespace ref_test
