#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/grains/grain_directory.h"
#include "goakt/actor/message/flush_grain.h"
#include "goakt/actor/messages.h"
#include "seeded_system.h"

#include <doctest/doctest.h>

#include <atomic>
#include <functional>
#include <map>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

namespace grains_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

template <class T>
T must(Result<T> result) {
  if (!result) FAIL(result.error().message());
  return *std::move(result);
}

struct Say {
  std::string text;
};

struct Run {
  std::function<void(ReceiveContext&)> code;
};

struct Doze {};

struct AskOther {
  std::string name;
};

// Writes "+NAME" when it starts, "-NAME" when it stops, and what it is told.
class Speaker : public Actor {
  Say say(const Say& m, ReceiveContext& ctx) {
    journal_->write(m.text);
    if (m.text == "throw") throw std::runtime_error("thrown");
    if (m.text == "stop") ctx.shutdown();
    return {ctx.grain().name() + ":" + std::to_string(++said_)};
  }

  void run(const Run& m, ReceiveContext& ctx) { m.code(ctx); }

  Task<> doze(const Doze&, ReceiveContext& ctx) {
    const Status woken = co_await ctx.sleep(1s);
    journal_->write(woken ? "woken" : "canceled");
  }

  Task<Result<Say>> ask_other(const AskOther& m, ReceiveContext& ctx);

  Journal* journal_;
  int said_ = 0;

 public:
  explicit Speaker(Journal* journal) : journal_(journal) {}

  Status pre_start(Context& context) override {
    const std::string name = context.grain().name();
    if (name == "broken") return fail("test.Broken", "broken");
    journal_->write("+" + name);
    return {};
  }

  Status post_stop(Context& context) override {
    journal_->write("-" + context.grain().name());
    return {};
  }

  static constexpr std::string_view kind = "speaker";
  static constexpr auto handles =
      handlers(&Speaker::say, &Speaker::run, &Speaker::doze, &Speaker::ask_other);
};

using SpeakerId = GrainOf<Speaker>;

Task<Result<Say>> Speaker::ask_other(const AskOther& m, ReceiveContext& ctx) {
  const Say hello{"hello"};
  co_return co_await ctx.ask(SpeakerId(m.name), hello, 1s);
}

struct Stage {
  explicit Stage(GrainOptions options = {}, SystemOptions of_system = {}, ClusterPorts ports = {})
      : system(std::move(of_system), std::move(ports)) {
    REQUIRE(system->register_grain<Speaker>(std::move(options), &journal));
  }

  void tell(const std::string& name, const std::string& text) {
    REQUIRE(system->tell(SpeakerId(name), Say{text}));
  }

  std::string ask(const std::string& name, const std::string& text = "?") {
    const auto reply = system->ask(SpeakerId(name), Say{text}, 1min);
    return reply ? reply->text : std::string(error_name(reply.error().code()));
  }

  void run_in(const std::string& name, std::function<void(ReceiveContext&)> code) {
    REQUIRE(system->tell(SpeakerId(name), Run{std::move(code)}));
    system.run();
  }

  // Lets the time pass in steps, so that timers that set others take effect.
  void pass(std::chrono::milliseconds time) {
    for (; time > 0ms; time -= 100ms) system.advance(100ms);
  }

  GrainAccess grains() { return GrainAccess(*system); }

  Journal journal;
  SeededSystem system;
};

TEST_CASE("the first message activates a grain, and later ones find it") {
  Stage stage;
  CHECK(stage.ask("ann@example.com") == "ann@example.com:1");
  CHECK(stage.ask("ann@example.com") == "ann@example.com:2");
  CHECK(stage.ask("bob") == "bob:1");
  CHECK(stage.journal.read() == "+ann@example.com ? ? +bob ?");
  CHECK(stage.grains().count() == 2);
  CHECK(stage.grains().scan(0, 10).grains.size() == 2);
  // Grains have no names among the actors.
  CHECK(stage.system->num_actors() == 0);
  CHECK(stage.system->actors().empty());
  CHECK_FALSE(stage.system->actor_of("bob"));
  CHECK(stage.grains().find(SpeakerId("bob")).path().ends_with("/GoAktGrain.speaker/bob"));
}

TEST_CASE("a grain asks another one, and an ask to itself is a cycle") {
  Stage stage;
  CHECK(must(stage.system->ask(SpeakerId("a"), AskOther{"b"}, 1min)).text == "b:1");
  CHECK(stage.system->ask(SpeakerId("a"), AskOther{"a"}, 1min).error().is(ErrorCode::ask_cycle));
  CHECK(stage.system->ask(SpeakerId("a"), AskOther{""}, 1min)
            .error()
            .is(ErrorCode::invalid_grain_identity));
}

TEST_CASE("unknown kinds, invalid ids and invalid registrations of grains are refused") {
  Stage stage;
  CHECK(stage.system->tell(GrainId("other/1"), Say{}).error().is(ErrorCode::grain_not_registered));
  CHECK(
      stage.system->ask(GrainId("other/1"), Say{}, 1s).error().is(ErrorCode::grain_not_registered));
  CHECK(stage.ask("") == "invalid_grain_identity");
  CHECK(stage.ask(std::string(1'000'000, 'x')) == "invalid_grain_identity");
  Journal* const journal = &stage.journal;
  CHECK(stage.system->register_grain<Speaker>("SPEAKER", {}, journal)
            .error()
            .is(ErrorCode::grain_kind_conflict));
  CHECK_FALSE(stage.system->register_grain<Speaker>("a/b", {}, journal));
  CHECK_FALSE(stage.system->register_grain<Speaker>("none", {.max_active = 0}, journal));
}

TEST_CASE("an idle grain is deactivated after its time, and never if that is zero") {
  Stage stage({.deactivate_after = 10s});
  REQUIRE(
      stage.system->register_grain<Speaker>("lasting", {.deactivate_after = 0s}, &stage.journal));
  REQUIRE(must(stage.system->ask(GrainId("lasting/b"), ActivateGrain(), 1s)).is<Ack>());
  stage.ask("a");
  stage.pass(9s);
  CHECK(stage.ask("a") == "a:2");
  stage.pass(9s);
  CHECK(stage.journal.read() == "+b +a ? ?");
  stage.pass(2s);
  CHECK(stage.journal.read() == "-a");
  CHECK(stage.ask("a") == "a:1");
  stage.system.advance(1h);
  CHECK(stage.journal.read() == "+a ? -a");
}

TEST_CASE("messages that arrive during a deactivation reach the next activation in their order") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    CAPTURE(seed);
    Stage stage({}, {.seed = seed});
    stage.tell("a", "stop");
    for (const char* text : {"1", "2", "3", "4", "5"}) {
      stage.tell("a", text);
      stage.system->run_until_idle(seed % 3);
    }
    stage.system.run();
    CHECK(stage.journal.read() == "+a stop -a +a 1 2 3 4 5");
    CHECK(stage.system.dead_letters().empty());
  }
}

TEST_CASE("a deactivation on request waits for the running handler, and messages wait for it") {
  Stage stage;
  REQUIRE(stage.system->tell(SpeakerId("a"), Doze()));
  stage.system.run();
  REQUIRE(stage.system->tell(GrainId("speaker/a"), PoisonPill()));
  stage.system.run();
  stage.tell("a", "later");
  stage.pass(2s);
  CHECK(stage.journal.read() == "+a woken -a +a later");
}

TEST_CASE("a grain restarts after a failure, and one that would be suspended is deactivated") {
  Stage stage;
  CHECK(stage.ask("a", "throw") == "panic");
  CHECK(stage.ask("a") == "a:1");
  CHECK(stage.grains().metrics().at(0).activations == 1);

  Stage unsupervised({.actor = {.supervisor = std::make_shared<Supervisor>()}});
  unsupervised.run_in("a", [](ReceiveContext& ctx) { ctx.err(Error::user("test.Odd", "odd")); });
  CHECK(unsupervised.ask("a") == "a:1");
  CHECK(unsupervised.journal.read() == "+a -a +a ?");
}

struct Hanging final : Speaker {
  using Speaker::Speaker;

  Task<Status> pre_start_async(ReceiveContext& ctx) override { co_return co_await ctx.sleep(24h); }
};

struct Quitter final : Actor {
  void start(const PostStart&, ReceiveContext& ctx) { ctx.shutdown(); }

  void say(const Say&) {}

  static constexpr auto handles = handlers(&Quitter::start, &Quitter::say);
};

struct Thrower final : Actor {
  void start(const PostStart&) { throw std::runtime_error("thrown"); }

  void say(const Say&) {}

  static constexpr auto handles = handlers(&Thrower::start, &Thrower::say);
};

TEST_CASE("an activation that fails, hangs or ends at once fails its messages and leaves nothing") {
  Stage stage;
  REQUIRE(
      stage.system->register_grain<Hanging>("hanging", {.activation_timeout = 3s}, &stage.journal));
  REQUIRE(stage.system->register_grain<Quitter>("quitter", {}));
  REQUIRE(stage.system->register_grain<Thrower>("thrower", {}));
  stage.tell("broken", "lost");
  const auto broken = stage.system->ask(SpeakerId("broken"), Say{}, 1min);
  CHECK(broken.error().message() == "grain activation failed\nbroken");
  CHECK(stage.system.dead_letters().size() == 2);
  CHECK(stage.system->ask(GrainId("hanging/a"), Say{}, 1min)
            .error()
            .is(ErrorCode::grain_activation_failure));
  CHECK(stage.system->ask(GrainId("quitter/a"), Say{}, 1min).error().is(ErrorCode::dead));
  CHECK(stage.system->ask(GrainId("thrower/a"), Say{}, 1min).error().is(ErrorCode::dead));
  stage.system.run();
  CHECK(stage.grains().count() == 0);
  CHECK(stage.grains().metrics().at(0).failed_activations == 1);
}

TEST_CASE("a message that the kind does not handle activates nothing") {
  Stage stage;
  const GrainId id("speaker/a");
  const auto reply = stage.system->ask(id, std::string("hello"), 1s);
  CHECK(reply.error().code() == ErrorCode::unhandled);
  CHECK(reply.error().message().starts_with("unhandled message\nthe kind speaker has no handler"));
  REQUIRE(stage.system->tell(id, UnknownMessage{"other.Type", ""}));
  stage.system.run();
  CHECK(stage.system.dead_letters().size() == 2);
  CHECK(stage.grains().metrics().at(0).activations == 0);

  // The messages behind it are not affected.
  REQUIRE(stage.system->tell(id, std::string("hello")));
  stage.tell("a", "1");
  stage.system.run();
  CHECK(stage.journal.read() == "+a 1");
}

TEST_CASE("above the limit, the grains that have been idle for the longest are deactivated") {
  Stage stage({.max_active = 3});
  for (const char* name : {"a", "b", "c", "a", "d"}) {
    stage.ask(name);
    stage.pass(1s);
  }
  CHECK_FALSE(stage.grains().find(SpeakerId("b")));
  CHECK(stage.grains().count() == 3);
  stage.journal.read();
  for (int i = 0; i < 1'000; ++i) stage.tell(std::to_string(i), "x");
  stage.pass(1s);
  CHECK(stage.grains().count() == 3);
  CHECK(std::ranges::count(stage.journal.read(), 'x') == 1'000);
}

TEST_CASE("the limit spares a grain whose handler is waiting") {
  Stage stage({.max_active = 1});
  REQUIRE(stage.system->tell(SpeakerId("a"), Doze()));
  stage.pass(100ms);
  stage.ask("b");
  stage.pass(2s);
  CHECK(stage.journal.read() == "+a +b ? -b woken");
}

TEST_CASE("while memory is short, the idle grains of all kinds go, the least recently used first") {
  int usage = 79;
  Stage stage({}, {.memory_usage_percent = [&usage] { return usage; }});
  REQUIRE(stage.system->register_grain<Speaker>("other", {}, &stage.journal));
  REQUIRE(stage.system->register_grain<Speaker>("kept", {.deactivate_after = 0s}, &stage.journal));
  for (const char* id : {"kept/k", "speaker/a", "other/b", "speaker/c", "speaker/a"}) {
    REQUIRE(stage.system->ask(GrainId(id), Say{"?"}, 1s));
    stage.pass(1s);
  }
  CHECK(stage.grains().count() == 4);
  stage.journal.read();

  usage = 80;
  stage.pass(100ms);
  CHECK(stage.journal.read() == "-b");
  SUBCASE("until there is enough") {
    usage = 79;
    stage.pass(10s);
    CHECK(stage.journal.read() == "");
  }
  SUBCASE("except for those that are in use or must stay") {
    for (int i = 1; i <= 10; ++i) {
      CHECK(stage.ask("d") == "d:" + std::to_string(i));
      stage.pass(500ms);
    }
    CHECK(stage.grains().count() == 2);
    CHECK(stage.grains().find(GrainId("kept/k")));
  }
}

TEST_CASE("the deactivation of a plain grain leaves nothing but its cell") {
  Stage stage({.deactivate_after = 1s});
  stage.ask("a");
  const internal::Cell* const cell = internal::PidAccess::cell(stage.grains().find(SpeakerId("a")));
  stage.pass(2s);
  REQUIRE(stage.grains().count() == 0);
  CHECK(internal::extension_or_null(*cell) == nullptr);
}

TEST_CASE("while memory is exhausted, active grains work and no others are activated") {
  int usage = 0;
  Stage stage({.deactivate_after = 0s}, {.memory_usage_percent = [&usage] { return usage; }});
  CHECK(stage.ask("a") == "a:1");
  usage = 90;
  stage.pass(2s);
  CHECK(stage.grains().is_overloaded());
  CHECK(stage.ask("b") == "overloaded");
  CHECK(stage.ask("a") == "a:2");
  usage = 89;
  stage.pass(100ms);
  CHECK(stage.ask("b") == "b:1");
}

TEST_CASE("a bounded mailbox takes all messages that have waited for the activation") {
  Stage stage({.actor = {.mailbox = Mailbox::bounded(2, Overflow::fail)}});
  for (const char* text : {"1", "2", "3", "4"}) stage.tell("a", text);
  stage.system.run();
  CHECK(stage.journal.read() == "+a 1 2 3 4");
}

TEST_CASE("the timers of a grain can be replaced and cancelled, and end with its deactivation") {
  Stage stage({.deactivate_after = 4500ms});
  stage.run_in("a", [](ReceiveContext& ctx) {
    ctx.schedule_once(Say{"replaced"}, 100ms, "once");
    ctx.schedule_once(Say{"once"}, 500ms, "once");
    ctx.schedule_once(Say{"cancelled"}, 200ms, "other");
    ctx.cancel_schedule("other");
    ctx.schedule(Say{"tick"}, 2s, "interval");
  });
  stage.pass(1min);
  CHECK(stage.journal.read() == "+a once tick tick -a");

  stage.run_in("b", [](ReceiveContext& ctx) {
    REQUIRE(ctx.schedule_cron(Say{"cron"}, "* * * * * *", "cron"));
  });
  stage.pass(1min);
  CHECK(stage.journal.read().starts_with("+b cron cron cron cron"));
  CHECK(stage.grains().count() == 0);
}

TEST_CASE("a one-shot timer keeps a grain active until it has fired or is cancelled") {
  Stage stage;
  stage.run_in("a", [](ReceiveContext& ctx) {
    ctx.schedule_once(Say{"late"}, 130s, "once");
    ctx.schedule(Say{"tick"}, 100s, "interval");
  });
  SUBCASE("fired") {
    stage.pass(131s);
    CHECK(stage.journal.read() == "+a tick late");
    stage.pass(168s);
    CHECK(stage.journal.read() == "tick -a");
  }
  SUBCASE("cancelled") {
    stage.run_in("a", [](ReceiveContext& ctx) { ctx.cancel_schedule("once"); });
    stage.pass(299s);
    CHECK(stage.journal.read() == "+a tick tick -a");
  }
  CHECK(stage.system.dead_letters().empty());
}

TEST_CASE("neither the limit nor a lack of memory evicts a grain that waits for a one-shot timer") {
  int usage = 0;
  GrainOptions options;
  SUBCASE("limit") {
    options.max_active = 1;
  }
  SUBCASE("memory") {
    usage = 80;
  }
  Stage stage(options, {.memory_usage_percent = [&usage] { return usage; }});
  for (const char* name : {"a", "b"})
    stage.run_in(name, [](ReceiveContext& ctx) { ctx.schedule_once(Say{"late"}, 10s, "once"); });
  stage.ask("c");
  stage.pass(9s);
  CHECK(stage.journal.read() == "+a +b +c ? -c");
  stage.pass(5s);
  const std::string journal = stage.journal.read();
  CHECK(journal.find("late") != journal.rfind("late"));
  CHECK(stage.grains().count() == (usage == 0 ? 1 : 0));
  CHECK(stage.system.dead_letters().empty());
}

TEST_CASE("a one-shot timer becomes a dead letter if its grain is deactivated nevertheless") {
  Stage stage;
  stage.run_in("a", [](ReceiveContext& ctx) {
    ctx.schedule_once(Say{"late"}, 1h, "once");
    ctx.schedule(Say{"tick"}, 1h, "interval");
  });
  SUBCASE("by an operator") {
    stage.grains().deactivate(SpeakerId("a"), 1s);
    stage.system.run();
    const std::vector<DeadLetter> letters = stage.system.seen<DeadLetter>();
    REQUIRE(letters.size() == 1);
    CHECK(letters[0].reason == "the grain was deactivated before its timer \"once\"");
    CHECK(letters[0].message->as<Say>()->text == "late");
  }
  SUBCASE("but not if it stops itself") {
    stage.tell("a", "stop");
    stage.system.run();
    CHECK(stage.system.dead_letters().empty());
  }
  CHECK(stage.grains().count() == 0);
}

TEST_CASE("timers keep a grain alive if its kind says so") {
  Stage stage({.deactivate_after = 1s, .timers_keep_alive = true});
  stage.run_in("a", [](ReceiveContext& ctx) { ctx.schedule(Say{"tick"}, 3s, "interval"); });
  stage.pass(10s);
  CHECK(stage.journal.read() == "+a tick tick tick");
}

TEST_CASE(
    "grains of the same name, and an actor of that name, can have children of the same name") {
  Stage stage;
  REQUIRE(stage.system->register_grain<Speaker>("second", {}, &stage.journal));
  const Pid actor = must(stage.system->spawn<Speaker>("a", {}, &stage.journal));
  std::vector<std::string> paths;
  const Run adopt{[&](ReceiveContext& ctx) {
    const std::string path = must(ctx.spawn<Speaker>("child", {}, &stage.journal)).path();
    paths.push_back(path.substr(path.find(":0/") + 3));
  }};
  for (const char* id : {"speaker/a", "second/a"}) {
    REQUIRE(stage.system->tell(GrainId(id), adopt));
    stage.system.run();
  }
  REQUIRE(actor.tell(adopt));
  stage.system.run();
  CHECK(paths == std::vector<std::string>{"GoAktGrain.speaker/a/child", "GoAktGrain.second/a/child",
                                          "a/child"});
  for (const std::string& path : paths)
    CHECK(must(stage.system->actor_of(path)).path().ends_with(":0/" + path));
}

// Has the grains on another node as soon as the test says so.
struct FakeCluster final : GrainDirectory, RemoteRoute, std::enable_shared_from_this<FakeCluster> {
  CachedActor cached(const GrainId&) override {
    if (!is_cached) return {};
    return {std::make_shared<const RemoteActor>(*elsewhere()), is_confirmed};
  }

  void forget(const GrainId&) override {}

  Pid former_handle(const Address&) override {
    ++flushes;
    return former;
  }

  void locate(const GrainId&, const ActivationCause&,
              std::function<void(Result<Owner>)> done) override {
    lookups.push_back(std::move(done));
  }

  void activate_here(const GrainId&, const ActivationCause&,
                     std::function<void(Result<Pid>)> done) override {
    done(fail(ErrorCode::internal));
  }

  void release(const GrainId& id, goakt::GrainEnd, bool has_leftovers) override {
    seen.write((has_leftovers ? "released-with-leftovers:" : "released:") + id.name());
  }

  Status deliver(const Address&, Envelope* envelope) override {
    const Message message(envelope);
    seen.write(message.is<Say>() ? message.as<Say>()->text : std::string(message.type_name()));
    return {};
  }

  Status deliver_or_return(const Address& to, Message& ask, OnMissing on_missing) override {
    seen.write("returned");
    on_missing(to, std::move(ask));
    return {};
  }

  void watch(const Address&, const Pid&, std::function<void(Status)>) override {}

  void unwatch(const Address&, const Pid&) override {}

  void command(const Address&, RemoteCommand, Duration, std::function<void(Status)>) override {}

  Owner elsewhere() {
    return RemoteActor{must(Address::parse("goakt://test@10.0.0.1:1/GoAktGrain.speaker/a")),
                       shared_from_this()};
  }

  void answer(Result<Owner> owner) {
    REQUIRE(lookups.size() == 1);
    std::exchange(lookups, {}).front()(std::move(owner));
  }

  bool is_cached = false;
  bool is_confirmed = true;
  Pid former;  // gets the flushes
  int flushes = 0;
  std::vector<std::function<void(Result<Owner>)>> lookups;
  Journal seen;
};

TEST_CASE("messages do not overtake those that wait for the lookup of their grain") {
  const auto cluster = std::make_shared<FakeCluster>();
  Stage stage({}, {}, {.grains = cluster});
  stage.tell("a", "1");
  stage.system.run();
  SUBCASE("that finds it on another node") {
    cluster->is_cached = true;
    stage.tell("a", "2");
    cluster->answer(cluster->elsewhere());
    stage.tell("a", "3");
    stage.system.run();
    stage.tell("a", "4");
    CHECK(cluster->seen.read() == "1 2 3 4");
  }
  SUBCASE("while another node has it activated here") {
    REQUIRE(stage.grains().activate(SpeakerId("a")));
    stage.tell("a", "2");
    cluster->answer(GrainDirectory::Owner());
    stage.system.run();
    CHECK(stage.journal.read() == "+a 1 2");
  }
  SUBCASE("that fails") {
    cluster->answer(fail(ErrorCode::cluster_quorum));
    stage.system.run();
    CHECK(stage.system.dead_letters().size() == 1);
  }
  CHECK(cluster->lookups.empty());
}

TEST_CASE("a node that has forwarded tells to a grain takes them back before later ones") {
  const auto cluster = std::make_shared<FakeCluster>();
  cluster->is_cached = true;
  Stage stage({}, {}, {.grains = cluster});
  const auto arrive = [&](const char* text, GrainSource source) {
    RemoteAccess(*stage.system).accept_tell(SpeakerId("a"), Message::of(Say{text}), {}, source);
  };
  arrive("1", GrainSource::other_node);
  CHECK(cluster->seen.read() == "1");
  REQUIRE(stage.grains().activate(SpeakerId("a")));
  arrive("2", GrainSource::other_node);
  arrive("1", GrainSource::passed_on);
  stage.system.run();
  CHECK(stage.journal.read() == "+a 1 2");
}

TEST_CASE("a grain takes the leftovers of its predecessor before the tells of any sender") {
  const auto cluster = std::make_shared<FakeCluster>();
  Stage stage({}, {}, {.grains = cluster});
  const auto arrive = [&](const char* text, GrainSource source) {
    RemoteAccess(*stage.system).accept_tell(SpeakerId("a"), Message::of(Say{text}), {}, source);
  };
  REQUIRE(stage.grains().activate(SpeakerId("a"), {}, cluster->elsewhere()->address));
  stage.tell("a", "3");
  arrive("1", GrainSource::left_over);
  arrive("4", GrainSource::other_node);
  arrive("5", GrainSource::passed_on);
  arrive("2", GrainSource::left_over);
  // The predecessor's node has gone, so the wait ends at once.
  stage.system.run();
  CHECK(stage.journal.read() == "+a 1 2 3 4 5");
  stage.grains().deactivate(SpeakerId("a"), 1s);
  stage.system.run();
  CHECK(cluster->seen.read() == "released:a");
}

TEST_CASE("a grain that moves again keeps its name until its predecessor's leftovers are here") {
  using internal::FlushGrain;
  const auto cluster = std::make_shared<FakeCluster>();
  Stage stage({}, {}, {.grains = cluster});
  // The flush stays open while this grain dozes.
  cluster->former = must(stage.grains().activate(SpeakerId("b")));
  REQUIRE(stage.system->tell(SpeakerId("b"), Doze()));
  REQUIRE(stage.grains().activate(SpeakerId("a"), {}, cluster->elsewhere()->address));
  stage.tell("a", "2");
  stage.system.run();
  stage.grains().deactivate(SpeakerId("a"), 1s);
  stage.pass(500ms);
  CHECK(cluster->seen.size() == 0);

  const RemoteAccess runtime(*stage.system);
  runtime.accept_tell(SpeakerId("a"), Message::of(Say{"1"}), {}, GrainSource::left_over);
  bool is_answered = false;
  runtime.ask_async(
      GrainId("speaker/a"),
      Message::make<FlushGrain>(FlushGrain::Purpose::leftovers, GrainSource::left_over), {}, 5s,
      [&](const Result<Message>& reply) { is_answered = reply.has_value(); });
  stage.system.run();
  CHECK(is_answered);

  stage.grains().deactivate(SpeakerId("b"), 0s);
  stage.pass(500ms);
  cluster->answer(cluster->elsewhere());
  stage.system.run();
  CHECK(cluster->seen.read() == "released:b released-with-leftovers:a 1 2");
}

TEST_CASE("the tells that miss a mailbox during a flush share the next flush") {
  const auto cluster = std::make_shared<FakeCluster>();
  Stage stage({}, {}, {.grains = cluster});
  // The first flush stays open while this grain dozes.
  cluster->former = must(stage.grains().activate(SpeakerId("b")));
  REQUIRE(stage.system->tell(SpeakerId("b"), Doze()));
  const auto miss = [&] {
    RemoteAccess(*stage.system).follow_tells(cluster->elsewhere()->address, {"sender"});
    stage.system.run();
  };
  for (int i = 0; i < 100; ++i) miss();
  CHECK(cluster->flushes == 1);
  CHECK(is_forwarding(*stage.system, 0s));

  stage.pass(1500ms);
  CHECK(cluster->flushes == 2);
  CHECK_FALSE(is_forwarding(*stage.system, 0s));

  miss();
  CHECK(cluster->flushes == 3);
}

TEST_CASE("a flush that only follows tells activates no grain") {
  using internal::FlushGrain;
  const auto cluster = std::make_shared<FakeCluster>();
  Stage stage({}, {}, {.grains = cluster});
  int replies = 0;
  for (const auto purpose : {FlushGrain::Purpose::leftovers, FlushGrain::Purpose::arrival})
    RemoteAccess(*stage.system)
        .ask_async(GrainId("speaker/a"), Message::make<FlushGrain>(purpose), {}, 5s,
                   [&](const Result<Message>& reply) { replies += reply ? 1 : 0; });
  stage.system.run();
  CHECK(replies == 2);
  CHECK(cluster->lookups.empty());
}

TEST_CASE("only an ask goes to an unconfirmed address, and it is located if it is returned") {
  const auto cluster = std::make_shared<FakeCluster>();
  cluster->is_cached = true;
  cluster->is_confirmed = false;
  Stage stage({}, {}, {.grains = cluster});
  std::string expected = "1";
  SUBCASE("a tell") {
    stage.tell("a", "1");
  }
  SUBCASE("an ask") {
    RemoteAccess(*stage.system)
        .ask_async(GrainId("speaker/a"), Message::of(Say{"1"}), {}, std::chrono::seconds(5),
                   [](const Result<Message>&) {});
    expected = "returned 1";
  }
  stage.system.run();
  cluster->answer(cluster->elsewhere());
  stage.system.run();
  CHECK(cluster->seen.read() == expected);
}

TEST_CASE("a message that the kind does not handle reaches a grain that is active elsewhere") {
  const auto cluster = std::make_shared<FakeCluster>();
  Stage stage({}, {}, {.grains = cluster});
  REQUIRE(stage.system->tell(GrainId("speaker/a"), UnknownMessage{"other.Type", ""}));
  stage.system.run();
  cluster->answer(cluster->elsewhere());
  stage.system.run();
  CHECK(cluster->seen.read() == "other.Type");
}

TEST_CASE("one refusal fails all waiting messages of its type") {
  const auto cluster = std::make_shared<FakeCluster>();
  Stage stage({}, {}, {.grains = cluster});
  for (const char* type : {"other.A", "other.B", "other.A", "other.B"})
    REQUIRE(stage.system->tell(GrainId("speaker/a"), UnknownMessage{type, ""}));
  stage.system.run();
  cluster->answer(fail(ErrorCode::unhandled));
  stage.system.run();
  CHECK(stage.system.dead_letters().size() == 2);
  cluster->answer(cluster->elsewhere());
  stage.system.run();
  CHECK(cluster->seen.read() == "other.B other.B");
}

TEST_CASE("a flood of new names does not delay the lookups of another kind") {
  const auto cluster = std::make_shared<FakeCluster>();
  Stage stage({}, {}, {.grains = cluster});
  REQUIRE(stage.system->register_grain<Speaker>("other", {}, &stage.journal));
  constexpr std::size_t kNames = 1'100;
  for (std::size_t i = 0; i < kNames; ++i) stage.tell(std::to_string(i), "flood");
  stage.system.run();
  const std::size_t in_flight = cluster->lookups.size();
  CHECK(in_flight < kNames);
  REQUIRE(stage.system->tell(GrainId("other/a"), Say{"bystander"}));
  stage.system.run();
  CHECK(cluster->lookups.size() == in_flight + 1);

  while (!cluster->lookups.empty()) {
    for (auto& done : std::exchange(cluster->lookups, {})) done(cluster->elsewhere());
    stage.system.run();
  }
  CHECK(cluster->seen.size() == kNames + 1);
}

TEST_CASE("a drain releases the name of a grain, and passes on its mailbox and its eagerness") {
  const auto cluster = std::make_shared<FakeCluster>();
  Stage stage({.eager = true}, {}, {.grains = cluster});
  REQUIRE(stage.grains().activate(SpeakerId("a")));
  REQUIRE(stage.system->tell(SpeakerId("a"), Doze()));
  stage.tell("a", "1");
  stage.system.run();
  stage.grains().evacuate_some({}, 300ms);
  stage.system.run();
  stage.tell("a", "2");
  stage.pass(500ms);
  CHECK(stage.journal.read() == "+a canceled -a");
  cluster->answer(cluster->elsewhere());
  stage.system.run();
  CHECK(cluster->seen.read() == "released-with-leftovers:a 1 goakt::ActivateGrain 2");
}

struct Numbered {
  std::size_t sender;
  int number;
};

// What all activations of one grain have received.
struct Tally {
  std::atomic<int> alive{0};
  std::atomic<int> faults{0};
  std::array<std::atomic<int>, 2> last{};
};

// Deactivates itself all the time.
struct Restless final : Actor {
  explicit Restless(Tally* shared) : tally(shared) { tally->faults += tally->alive++; }

  ~Restless() override { --tally->alive; }

  Ack take(const Numbered& m, ReceiveContext& ctx) {
    if (tally->last[m.sender].exchange(m.number) != m.number - 1) ++tally->faults;
    if (m.number % 97 == 0) ctx.shutdown();
    return {};
  }

  Tally* tally;
  static constexpr auto handles = handlers(&Restless::take);
};

TEST_CASE("with threads, a grain that is deactivated again and again loses and reorders nothing") {
  constexpr int kMessages = 10'000;
  Tally tally;
  const auto system = threaded_system({.workers = 2});
  REQUIRE(system->register_grain<Restless>("restless", {}, &tally));
  const GrainId id("restless/a");
  const auto send = [&](std::size_t sender) {
    for (int number = 1; number <= kMessages; ++number) {
      const Numbered message{sender, number};
      const bool asks = number % 50 == 0;
      if (asks ? !system->ask(id, message, 1min) : !system->tell(id, message)) ++tally.faults;
    }
  };
  std::thread other(send, 1);
  send(0);
  other.join();
  CHECK(tally.last[0] + tally.last[1] == 2 * kMessages);
  CHECK(tally.faults == 0);
  CHECK(system->dead_letters_count() == 0);
}

// The first constructor after `is_open` waits until a second one runs.
struct Meeting {
  std::atomic<bool> is_open{false};
  std::atomic<int> arrived{0};
  std::atomic<int> met{0};
};

class Guest final : public Actor {
  void take(const Doze&) {}

 public:
  explicit Guest(Meeting* meeting) {
    if (!meeting->is_open) return;
    ++meeting->arrived;
    if (eventually([&] { return meeting->arrived >= 2; })) ++meeting->met;
  }

  static constexpr auto handles = handlers(&Guest::take);
};

TEST_CASE("with enough workers, grains of one kind are constructed in parallel") {
  constexpr int kGrains = 32;
  Meeting meeting;
  const auto system = threaded_system({.workers = 4});
  REQUIRE(system->register_grain<Guest>("guest", {}, &meeting));
  meeting.is_open = true;
  for (int i = 0; i < kGrains; ++i)
    REQUIRE(system->tell(GrainId("guest", std::to_string(i)), Doze{}));
  CHECK(eventually([&] { return meeting.met == kGrains; }));
}

void offer_speaker(Stage& stage, const std::string& name) {
  stage.grains().offer(SpeakerId(name),
                       [&stage](const GrainId& id) { stage.journal.write("leaves:" + id.name()); });
}

TEST_CASE("an offered grain leaves between two messages, and the others follow it") {
  Stage stage;
  stage.ask("a");
  stage.journal.read();
  REQUIRE(
      stage.system->tell(SpeakerId("a"), Run{[&](ReceiveContext&) { offer_speaker(stage, "a"); }}));
  for (const char* text : {"1", "2", "3"}) stage.tell("a", text);
  stage.system.run();
  CHECK(stage.journal.read() == "leaves:a -a +a 1 2 3");
}

TEST_CASE("an offered grain finishes the handler that is waiting") {
  Stage stage;
  REQUIRE(stage.system->tell(SpeakerId("a"), Doze{}));
  stage.tell("a", "next");
  stage.system.run();
  offer_speaker(stage, "a");
  stage.pass(1500ms);
  CHECK(stage.journal.read() == "+a woken leaves:a -a +a next");
}

TEST_CASE("an offered grain stays if its kind forbids a move") {
  Stage stage({.rebalancing = Rebalancing::never});
  stage.ask("a");
  offer_speaker(stage, "a");
  CHECK(stage.ask("a") == "a:2");
}

TEST_CASE("an offered grain with a timer leaves only if its kind always may") {
  for (const Rebalancing rebalancing : {Rebalancing::if_durable, Rebalancing::always}) {
    Stage stage({.rebalancing = rebalancing});
    stage.ask("a");
    stage.run_in("a", [](ReceiveContext& ctx) { ctx.schedule(Say{"tick"}, 1h, "tick"); });
    offer_speaker(stage, "a");
    CHECK(stage.ask("a") == (rebalancing == Rebalancing::always ? "a:1" : "a:2"));
  }
}

}  // namespace grains_test
