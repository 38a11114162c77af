#include "goakt/actor/ports/remote.h"

#include "goakt/actor/inspection/mailbox_view.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/ask_group.h"
#include "goakt/actor/ports/handle_table.h"
#include "goakt/actor/ports/watch_losses.h"
#include "tests/unit/actor/seeded_system.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

namespace remote_test {

using namespace goakt;
using goakt::testing::SeededSystem;

namespace {

struct Text {
  std::string text;
};

// Records what is sent through it.
class Kept final : public RemoteRoute {
 public:
  Status deliver(const Address& to, Envelope* message) override {
    const Message owned(message);
    if (const auto* text = owned.as<Text>()) lines.push_back(to.text() + " " + text->text);
    if (const auto* end = owned.as<Terminated>()) lines.push_back(to.text() + " end " + end->path);
    if (is_down) return fail(ErrorCode::unreachable);
    return {};
  }

  void watch(const Address& actor, const Pid& watcher, std::function<void(Status)> done) override {
    lines.push_back("watch " + actor.text() + " " + watcher.path());
    if (missing.contains(actor.text())) return done(fail(ErrorCode::actor_not_found));
    done(is_down || refuses_watches ? Status(fail(ErrorCode::unreachable)) : Status());
  }

  void unwatch(const Address& actor, const Pid& watcher) override {
    lines.push_back("unwatch " + actor.text() + " " + watcher.path());
  }

  void command(const Address& actor, RemoteCommand command, Duration,
               std::function<void(Status)> done) override {
    if (command == RemoteCommand::probe) ++probes;
    if (command == RemoteCommand::probe && !is_down)
      return done(ended.contains(actor.text()) || starting.erase(actor.text()) != 0
                      ? Status(fail(denial))
                      : Status());
    constexpr const char* kWords[] = {"stop ", "restart ", "reinstate ", "flush ", "probe "};
    lines.push_back(kWords[static_cast<std::size_t>(command)] + actor.text() +
                    (done ? " and tell" : ""));
    if (done) done(is_down ? Status(fail(ErrorCode::unreachable)) : Status());
  }

  std::vector<std::string> lines;
  std::set<std::string> ended;     // by their addresses
  std::set<std::string> starting;  // denied once
  std::set<std::string> missing;   // cannot be watched
  int probes = 0;
  bool refuses_watches = false;
  ErrorCode denial = ErrorCode::address_not_found;
  bool is_down = false;
};

constexpr const char* kFar = "goakt://far@10.0.0.1:9/kid/actor";

struct Fixture {
  explicit Fixture(SystemOptions options = {.port = 1}) : seeded(std::move(options)) {
    auto made = access.handles().make_pid(*Address::parse(kFar), route);
    REQUIRE(made);
    pid = *made;
  }

  Pid add(HandleTable& table, const std::string& name) {
    const auto make = [&] { return RemoteActor{*Address::parse(kFar + name), route}; };
    return table.find_or_add(name, make).value_or(Pid());
  }

  // Gives the table the time and the new keys to evict all handles that it may evict.
  void flood(
      HandleTable& table, const std::function<void()>& meanwhile = [] {}) {
    for (int i = 0; i < 20; ++i) {
      seeded.advance(HandleTable::kMinIdleTime);
      meanwhile();
      REQUIRE(add(table, std::to_string(floods++)));
      // The first key has begun a visit of the mailboxes, for which evictions wait.
      seeded.run();
      REQUIRE(add(table, std::to_string(floods++)));
    }
  }

  int floods = 0;
  SeededSystem seeded;
  RemoteAccess access{*seeded.system};
  std::shared_ptr<Kept> route = std::make_shared<Kept>();
  Pid pid;
};

// An actor that watches two actors on a node outside the cluster.
struct OutsiderFixture : Fixture {
  OutsiderFixture() {
    const auto spawned =
        seeded.system->spawn_function("watcher", [this](ReceiveContext& ctx) -> Status {
          if (const auto* end = ctx.message<Terminated>()) ended.push_back(end->path);
          if (ctx.message<Text>() == nullptr) return {};
          ctx.watch(pid);
          ctx.watch(other);
          return {};
        });
    REQUIRE(spawned);
    REQUIRE(spawned->tell(Text{"watch"}));
    seeded.run();
    respond(7, 0);
  }

  void respond(std::uint64_t process, std::uint64_t losses) {
    report_node_response(*seeded.system, "10.0.0.1:9", process, losses);
    seeded.run();
  }

  void pass(int seconds, bool is_down) {
    route->is_down = is_down;
    for (int i = 0; i < seconds; ++i) seeded.advance(std::chrono::seconds(1));
  }

  const std::string other_path = std::string(kFar) + "2";
  const Pid other = access.handles().make_pid(*Address::parse(other_path), route).value_or(Pid());
  std::vector<std::string> ended;
};

struct Answers final : RemoteAskHandler {
  using RemoteAskHandler::RemoteAskHandler;

  void on_reply(Result<Message> reply) override {
    texts.push_back(reply ? reply->as<Text>()->text : reply.error().message());
  }

  std::vector<std::string> texts;
};

// Does not reply within a minute.
class Slow final : public Actor {
  Task<Text> wait(const Text& m, ReceiveContext& ctx) {
    static_cast<void>(co_await ctx.sleep(std::chrono::minutes(1)));
    co_return Text(m);
  }

 public:
  static constexpr auto handles = handlers(&Slow::wait);
};

Status answer_text(ReceiveContext& ctx) {
  const auto* text = ctx.message<Text>();
  if (text == nullptr) return {};
  ctx.response(Text{"re:" + text->text});
  return {};
}

}  // namespace

TEST_CASE("a handle to an actor on another node is a pid with its address") {
  const Fixture f;
  CHECK(f.pid.path() == kFar);
  CHECK(f.pid.name() == "actor");
  CHECK_FALSE(f.pid.is_local());
  CHECK(f.pid.is_running());
}

TEST_CASE("a tell to a remote actor uses its route, whose error the sender gets") {
  const Fixture f;
  CHECK(f.pid.tell(Text{"hi"}));
  CHECK(f.route->lines == std::vector<std::string>{std::string(kFar) + " hi"});
  f.route->is_down = true;
  const Status told = f.pid.tell(Text{"again"});
  REQUIRE(!told);
  CHECK(told.error().code() == ErrorCode::unreachable);
}

TEST_CASE("an ask of a remote handle whose route fails gets that error") {
  const Fixture f;
  f.route->is_down = true;
  const auto answer = f.pid.ask(Text{"hi"}, std::chrono::seconds(1));
  REQUIRE(!answer);
  CHECK(answer.error().code() == ErrorCode::unreachable);
}

TEST_CASE("an actor on another node is stopped, restarted and reinstated by that node") {
  const Fixture f;
  CHECK(f.pid.stop());
  CHECK(f.pid.restart());
  CHECK(f.pid.reinstate());
  CHECK(f.pid.stop_blocking());
  f.route->is_down = true;
  const Status restarted = f.pid.restart_blocking();
  REQUIRE(!restarted);
  CHECK(restarted.error().code() == ErrorCode::unreachable);
  const std::string far = kFar;
  CHECK(f.route->lines == std::vector<std::string>{"stop " + far, "restart " + far,
                                                   "reinstate " + far, "stop " + far + " and tell",
                                                   "restart " + far + " and tell"});
}

TEST_CASE("watch and unwatch of an actor on another node are sent to that node") {
  Fixture f;
  const auto actor =
      f.seeded.system->spawn_function("watcher", [&f](ReceiveContext& ctx) -> Status {
        const auto* text = ctx.message<Text>();
        if (text != nullptr && text->text == "watch") ctx.watch(f.pid);
        if (text != nullptr && text->text == "unwatch") ctx.unwatch(f.pid);
        return {};
      });
  REQUIRE(actor);
  const std::string pair = std::string(kFar) + " " + actor->path();
  for (const char* text : {"watch", "unwatch", "watch"}) CHECK(actor->tell(Text{text}));
  f.seeded.run();
  CHECK(actor->stop_blocking());
  CHECK(f.route->lines == std::vector<std::string>{"watch " + pair, "unwatch " + pair,
                                                   "watch " + pair, "unwatch " + pair});
}

TEST_CASE("a node that leaves ends a watch, also after the watcher has ended another one") {
  Fixture f;
  HandleTable table(f.access, 4);
  const Pid other = f.add(table, "other");
  std::vector<std::string> ended;
  const auto watcher =
      f.seeded.system->spawn_function("watcher", [&](ReceiveContext& ctx) -> Status {
        if (const auto* end = ctx.message<Terminated>()) {
          ended.push_back(end->path);
          return {};
        }
        ctx.watch(f.pid);
        ctx.watch(other);
        ctx.unwatch(other);
        return {};
      });
  REQUIRE(watcher->tell(Text{"watch"}));
  f.seeded.run();
  f.access.handles().node_left("10.0.0.1:9");
  f.seeded.run();
  CHECK(ended == std::vector<std::string>{kFar});
}

TEST_CASE("watches of an outsider end once when it has been unreachable for a minute") {
  OutsiderFixture f;
  f.pass(35, false);
  CHECK(f.route->probes == 3);
  f.pass(60, true);
  f.pass(10, false);
  f.pass(60, true);
  CHECK(f.ended.empty());
  f.pass(20, true);
  CHECK(f.ended == std::vector<std::string>{kFar, f.other_path});
  const int probes = f.route->probes;
  f.pass(100, true);
  CHECK(f.ended.size() == 2);
  CHECK(f.route->probes == probes);
}

TEST_CASE("watches of an outsider end once when another process responds") {
  OutsiderFixture f;
  f.respond(7, 0);
  CHECK(f.ended.empty());
  f.respond(9, 0);
  f.respond(11, 0);
  CHECK(f.ended == std::vector<std::string>{kFar, f.other_path});
}

TEST_CASE("watches of an outsider are renewed once after it has given up a Terminated") {
  OutsiderFixture f;
  f.route->lines.clear();
  f.route->missing.insert(f.other_path);
  f.pass(25, false);
  CHECK(f.route->lines.empty());
  f.respond(7, 1);
  f.pass(30, false);
  CHECK(f.route->lines.size() == 2);
  CHECK(f.ended == std::vector<std::string>{f.other_path});
}

TEST_CASE("a renewal that does not reach an outsider ends no watch, and is repeated") {
  OutsiderFixture f;
  f.route->refuses_watches = true;
  f.respond(7, 1);
  f.pass(15, false);
  CHECK(f.ended.empty());
  f.route->refuses_watches = false;
  f.route->missing.insert(f.other_path);
  f.pass(10, false);
  CHECK(f.ended == std::vector<std::string>{f.other_path});
}

TEST_CASE("an actor whose watch cannot begin gets Terminated") {
  Fixture f;
  f.route->is_down = true;
  std::vector<std::string> ended;
  REQUIRE(f.seeded.system
              ->spawn_function("watcher",
                               [&](ReceiveContext& ctx) -> Status {
                                 if (ctx.message<Text>() != nullptr) ctx.watch(f.pid);
                                 if (const auto* end = ctx.message<Terminated>())
                                   ended.push_back(end->path);
                                 return {};
                               })
              ->tell(Text{"watch"}));
  f.seeded.run();
  CHECK(ended == std::vector<std::string>{kFar});
}

TEST_CASE("a full table evicts unused handles, and gives their keys new ones") {
  Fixture f;
  HandleTable table(f.access, 4);
  const Pid unused = f.add(table, "unused");
  const Pid used = f.add(table, "used");
  CHECK(f.add(table, "unused") == unused);
  f.flood(table, [&] { CHECK(used.tell(Text{"hi"})); });
  CHECK(f.add(table, "used") == used);
  CHECK_FALSE(unused.is_running());
  const Status told = unused.tell(Text{"lost"});
  CHECK((!told && told.error().is(ErrorCode::dead)));
  CHECK(f.add(table, "unused").tell(Text{"again"}));
}

TEST_CASE("a handle that a handler has seen as its sender stays valid however long it is idle") {
  Fixture f;
  HandleTable table(f.access, 4);
  Pid seen;
  const auto actor = f.seeded.system->spawn_function("actor", [&](ReceiveContext& ctx) -> Status {
    if (const auto* text = ctx.message<Text>(); text != nullptr && text->text == "look")
      seen = ctx.sender();
    return {};
  });
  REQUIRE(actor);
  const Pid unseen = f.add(table, "unseen");
  REQUIRE(f.access.tell(*actor, Message::of(Text{"ignore"}), unseen));
  REQUIRE(f.access.tell(*actor, Message::of(Text{"look"}), f.add(table, "seen")));
  f.seeded.run();
  f.flood(table);
  f.flood(table);
  CHECK_FALSE(unseen.is_running());
  CHECK(seen.tell(Text{"hi"}));
  CHECK(f.route->lines == std::vector<std::string>{std::string(kFar) + "seen hi"});
  CHECK(f.add(table, "seen") == seen);
}

TEST_CASE("the sender of a message stays valid however long the message waits") {
  Fixture f;
  HandleTable table(f.access, 4);
  const auto actor = f.seeded.system->spawn_function("actor", [&](ReceiveContext& ctx) -> Status {
    if (ctx.message<Text>() != nullptr) ctx.tell(ctx.sender(), Text{"reply"});
    return {};
  });
  REQUIRE(hold_messages(*actor, "held", std::chrono::seconds(1)));
  const Pid unused = f.add(table, "unused");
  REQUIRE(f.access.tell(*actor, Message::of(Text{"wait"}), f.add(table, "sender")));
  f.flood(table);
  CHECK_FALSE(unused.is_running());
  REQUIRE(actor->reinstate());
  f.seeded.run();
  CHECK(f.route->lines == std::vector<std::string>{std::string(kFar) + "sender reply"});
}

TEST_CASE("handles of the application last as long as their actors, and further ones are refused") {
  SystemOptions options{.port = 1};
  options.memory.limit = 4 * 30 * HandleTable::kBytesPerHandle;
  options.memory_usage_percent = [] { return 0; };
  Fixture f(std::move(options));
  HandleTable table(f.access, 4);
  std::vector<Pid> kept;
  const auto keep = [&] {
    return RemoteHandles::keep(f.add(table, "kept" + std::to_string(kept.size())));
  };
  const auto running_after_flood = [&] {
    for (int round = 0; round < 4; ++round) f.flood(table);
    return std::ranges::count_if(kept, &Pid::is_running);
  };
  while (kept.size() < 34) kept.push_back(keep().value_or(Pid()));
  CHECK(running_after_flood() == 34);
  const Result<Pid> refused = keep();
  REQUIRE_FALSE(refused);
  CHECK(refused.error().is(ErrorCode::overloaded));
  CHECK(RemoteHandles::keep(kept.front()));

  SUBCASE("until some have ended") {
    for (const char* name : {"kept0", "kept7"}) f.route->ended.insert(std::string(kFar) + name);
    CHECK(running_after_flood() == 32);
    CHECK_FALSE(kept[7].is_running());
  }
  SUBCASE("until one has ended, also if only the refused key is used") {
    f.route->ended.insert(std::string(kFar) + "kept0");
    for (int i = 0; i < 100 && !keep(); ++i) {
      f.seeded.run();
      f.seeded.advance(HandleTable::kMinIdleTime);
    }
    CHECK_FALSE(kept[0].is_running());
  }
  SUBCASE("until their node has been unreachable for long") {
    f.route->is_down = true;
    CHECK(running_after_flood() == 34);
    f.seeded.advance(kDeathWatchLifetime);
    CHECK(running_after_flood() < 34);
  }
  CHECK(keep());
}

TEST_CASE("the handle of a starting actor lasts in a flood, but not that of a deactivated grain") {
  SystemOptions options{.port = 1};
  options.memory.limit = 4 * HandleTable::kBytesPerHandle;
  options.memory_usage_percent = [] { return 0; };
  Fixture f(std::move(options));
  HandleTable table(f.access, 4);
  const std::string address = "goakt://far@10.0.0.1:9/GoAktGrain.cart/4711";
  const auto make = [&] { return RemoteActor{*Address::parse(address), f.route}; };
  const Pid grain = table.find_or_add(address, make).value_or(Pid());
  const Pid actor = f.add(table, "starting");
  REQUIRE(RemoteHandles::keep(grain));
  REQUIRE(RemoteHandles::keep(actor));
  f.route->ended.insert(address);
  f.route->starting.insert(std::string(kFar) + "starting");
  for (int round = 0; round < 2; ++round) f.flood(table);
  CHECK(f.route->starting.empty());
  CHECK_FALSE(grain.is_running());
  CHECK(actor.is_running());
  f.route->denial = ErrorCode::remoting_disabled;
  f.route->ended.insert(std::string(kFar) + "starting");
  for (int round = 0; round < 2; ++round) f.flood(table);
  CHECK_FALSE(actor.is_running());
}

TEST_CASE("a handle changes its route unless it is pinned, and keeps its pins") {
  Fixture f;
  HandleTable table(f.access, 4);
  const Pid handle = f.add(table, "a");
  const auto stand_in = std::make_shared<Kept>();
  table.detach({f.route.get()}, stand_in);
  const auto pinned = f.access.handles().pin(handle);
  CHECK(pinned->route.get() == stand_in.get());
  table.attach("a", *stand_in, f.route);
  table.detach({f.route.get()}, stand_in);
  f.flood(table);
  REQUIRE(handle.is_running());
  CHECK(f.access.handles().pin(handle)->route.get() == f.route.get());
}

TEST_CASE("a table evicts no handle that is new, and shrinks after a flood") {
  Fixture f;
  HandleTable table(f.access, 4);
  std::vector<Pid> burst;
  for (int i = 0; i < 40; ++i) burst.push_back(f.add(table, "burst" + std::to_string(i)));
  CHECK(std::ranges::all_of(burst, &Pid::is_running));
  f.flood(table);
  CHECK(std::ranges::none_of(burst, &Pid::is_running));
}

TEST_CASE("handles are not evicted while they belong to a watch or a schedule") {
  Fixture f;
  HandleTable table(f.access, 4);
  const Pid watched = f.add(table, "watched");
  const Pid watcher = f.add(table, "watcher");
  const Pid scheduled = f.add(table, "scheduled");
  const auto actor = f.seeded.system->spawn_function("actor", [&](ReceiveContext& ctx) -> Status {
    ctx.watch(watched);
    return {};
  });
  REQUIRE(actor->tell(Text{"watch"}));
  f.access.handles().watch(*actor, watcher);
  const auto schedule =
      f.seeded.system->schedule_once(scheduled, Message::of(Text{"hi"}), std::chrono::hours(1));
  REQUIRE(schedule);
  f.seeded.run();
  const std::vector<Pid> all{watched, watcher, scheduled};
  f.flood(table);
  CHECK(std::ranges::all_of(all, &Pid::is_running));
  REQUIRE(actor->stop_blocking());
  REQUIRE(f.seeded.system->cancel_schedule(*schedule));
  f.flood(table);
  CHECK(std::ranges::none_of(all, &Pid::is_running));
}

TEST_CASE("a remote watcher is notified once when the actor stops") {
  Fixture f;
  const auto actor = f.seeded.system->spawn_function("watched", answer_text);
  REQUIRE(actor);
  f.access.handles().watch(*actor, f.pid);
  f.access.handles().watch(*actor, f.pid);
  CHECK(actor->stop_blocking());
  CHECK(f.route->lines ==
        std::vector<std::string>{std::string(kFar) + " end " + f.access.prefix() + "watched"});
}

TEST_CASE("a remote watcher that has unwatched is not notified") {
  Fixture f;
  const auto actor = f.seeded.system->spawn_function("watched", answer_text);
  REQUIRE(actor);
  f.access.handles().watch(*actor, f.pid);
  f.access.handles().unwatch(*actor, f.pid);
  CHECK(actor->stop_blocking());
  CHECK(f.route->lines.empty());
}

TEST_CASE("a remote ask handler gets the reply or the timeout, once") {
  Fixture f;
  const auto actor = f.seeded.system->spawn_function("actor", answer_text);
  REQUIRE(actor);
  const auto limit = f.seeded.clock->now() + std::chrono::seconds(1);
  Answers answers;
  f.access.ask(*actor, Message::of(Text{"hi"}), f.pid, limit, answers);
  f.seeded.run();
  CHECK(answers.texts == std::vector<std::string>{"re:hi"});
  Answers none;
  const auto slow = f.seeded.system->spawn<Slow>("slow");
  REQUIRE(slow);
  f.access.ask(*slow, Message::of(Text{"hi"}), f.pid, limit, none);
  f.seeded.run();
  CHECK(none.texts.empty());
  f.seeded.advance(std::chrono::seconds(2));
  CHECK(none.texts == std::vector<std::string>{"request timed out"});
  CHECK(answers.texts.size() == 1);
}

TEST_CASE("a closed group fails its open and its later asks once, and no others") {
  Fixture f;
  const auto slow = f.seeded.system->spawn<Slow>("slow");
  REQUIRE(slow);
  const auto ask = [&](Answers& handler) {
    f.access.ask(*slow, Message::of(Text{"hi"}), {},
                 f.seeded.clock->now() + std::chrono::seconds(1), handler);
  };
  AskGroup group(ErrorCode::remoting_disabled);
  Answers member(&group);
  Answers stranger;
  // The stranger's ask reuses the slot of the group's first one.
  ask(member);
  f.seeded.advance(std::chrono::seconds(2));
  ask(stranger);
  ask(member);
  f.seeded.run();
  group.close();
  group.close();
  ask(member);
  CHECK(member.texts == std::vector<std::string>{"request timed out", "remoting is not enabled",
                                                 "remoting is not enabled"});
  CHECK(stranger.texts.empty());
  f.seeded.advance(std::chrono::seconds(2));
  CHECK(member.texts.size() == 3);
  CHECK(stranger.texts.size() == 1);
}

TEST_CASE("a remote ask whose deadline has passed fails at once") {
  Fixture f;
  const auto actor = f.seeded.system->spawn_function("actor", answer_text);
  REQUIRE(actor);
  Answers answers;
  f.access.ask(*actor, Message::of(Text{"hi"}), {}, f.seeded.clock->now(), answers);
  CHECK(answers.texts == std::vector<std::string>{"request timed out"});
}

TEST_CASE("an actor is found by its own and its parent's name only") {
  Fixture f;
  const auto actor = f.seeded.system->spawn_function("actor", answer_text);
  REQUIRE(actor);
  CHECK(f.access.actors().find("", "actor") == *actor);
  CHECK_FALSE(f.access.actors().find("other", "actor"));
  CHECK_FALSE(f.access.actors().find("", "nobody"));
  CHECK(f.access.actors().find("", "GoAktUserGuardian") ==
        LocalActors(*f.seeded.system).user_guardian());
}

TEST_CASE("the watches of a node end when it has been unreachable for an hour without a break") {
  Fixture f;
  const auto actor = f.seeded.system->spawn_function("watched", answer_text);
  REQUIRE(actor);
  const auto watchers_after = [&](int minutes, bool is_down) {
    f.route->is_down = is_down;
    for (int i = 0; i < minutes; ++i) f.seeded.advance(std::chrono::minutes(1));
    return f.access.handles().remote_watchers();
  };
  f.access.handles().watch(*actor, f.pid);
  f.access.handles().watch(*actor, f.pid);
  f.access.handles().node_left("10.0.0.1:9");
  CHECK(watchers_after(120, false) == 1);
  CHECK(watchers_after(59, true) == 1);
  CHECK(watchers_after(11, false) == 1);
  CHECK(watchers_after(59, true) == 1);
  CHECK(watchers_after(15, true) == 0);
  CHECK(watch_losses(*f.seeded.system) == 1);
  // Nothing is left to probe.
  f.route->lines.clear();
  CHECK(watchers_after(30, true) == 0);
  CHECK(f.route->lines.empty());
}

}  // namespace remote_test
