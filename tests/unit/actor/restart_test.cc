#include "goakt/actor/extension.h"
#include "tests/unit/actor/scripted.h"

#include <algorithm>
#include <atomic>
#include <sstream>

namespace restart_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

namespace {

std::shared_ptr<Supervisor> any(Directive directive) {
  auto supervisor = std::make_shared<Supervisor>();
  supervisor->any_error(directive);
  return supervisor;
}

Status no() {
  return fail("test.NotYet", "not yet");
}

// Counts its messages, to distinguish the same object from a new one.
class Counting final : public Actor {
  void note(const Note&) { ++notes_; }

  Answer answer(const Question&) { return {notes_}; }

  void act(const Do& m, ReceiveContext& ctx) { m.run(ctx); }

  Answer twice(const Question&) { return {2 * notes_}; }

  int notes_ = 0;

 public:
  static constexpr auto handles = handlers(&Counting::note, &Counting::answer, &Counting::act);
  static constexpr auto doubled = handlers(&Counting::note, &Counting::twice, &Counting::act);
};

class Owner final : public Actor {
 public:
  explicit Owner(std::unique_ptr<int> value) : value_(std::move(value)) {}

 private:
  Answer answer(const Question&) { return {*value_}; }

  std::unique_ptr<int> value_;

 public:
  static constexpr auto handles = handlers(&Owner::answer);
};

class Teller final : public Actor {
 public:
  Teller(std::string a, std::string_view b) : a_(std::move(a)), b_(b) {}

 private:
  Answer answer(const Question&) {
    return {a_ == b_ && a_.starts_with("a text") ? static_cast<int>(a_.size() + b_.size()) : -1};
  }

  std::string a_;
  std::string b_;

 public:
  static constexpr auto handles = handlers(&Teller::answer);
};

struct Number {
  int value;
};

// Fails with every hundredth message.
class Fragile final : public Actor {
 public:
  explicit Fragile(std::atomic<int>* handled) : handled_(handled) {}

 private:
  void number(const Number& m) {
    if (m.value % 100 == 0) throw std::runtime_error("a hundred");
    ++*handled_;
  }

  std::atomic<int>* const handled_;

 public:
  static constexpr auto handles = handlers(&Fragile::number);
};

// Reports why its sleep ended.
class Sleeper final : public Actor {
 public:
  explicit Sleeper(Journal* journal) : journal_(journal) {}

 private:
  Task<void> sleep(const Note&, ReceiveContext& ctx) {
    const Status slept = co_await ctx.sleep(30s);
    journal_->write(slept ? "slept" : slept.error().message());
  }

  Journal* const journal_;

 public:
  static constexpr auto handles = handlers(&Sleeper::sleep);
};

int count(const Pid& pid) {
  auto answer = pid.ask<Answer>(Question{}, 1s);
  return answer ? answer->value : -1;
}

}  // namespace

TEST_CASE("a restart makes a new object, then handles stash and mailbox in order") {
  for (const bool by_supervision : {true, false}) {
    Stage stage;
    const Pid pid = stage.spawn("a", {.supervisor = any(Directive::restart), .stashing = true});
    CHECK(pid.ask<Answer>(Question{}, 1s)->value == 1);
    for (const char* text : {"one", "two"})
      CHECK(pid.tell(Do{[&stage, text, first = true](ReceiveContext& ctx) mutable {
        if (std::exchange(first, false)) return ctx.stash();
        stage.journal.write(text);
      }}));
    stage.system.run();
    CHECK(pid.metric()->stash_size == 2);
    stage.journal.read();
    if (by_supervision) CHECK(pid.tell(throws("boom")));
    CHECK(pid.tell(Note{"three"}));
    if (!by_supervision) CHECK(pid.restart());
    CHECK(pid.tell(Note{"four"}));
    stage.system.run();
    CHECK(stage.journal.read() == "post:a pre:a started:a one two three four");
    CHECK(pid.metric()->stash_size == 0);
    CHECK(pid.ask<Answer>(Question{}, 1s)->value == 1);  // a new object
    CHECK(stage.system.dead_letters().empty());
  }
}

TEST_CASE("no message is lost while a supervisor restarts its actor") {
  SUBCASE("in any order of turns") {
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
      Stage stage({.seed = seed});
      const Pid pid = stage.spawn("a", {.supervisor = any(Directive::restart)});
      stage.journal.read();
      std::string expected;
      for (int i = 0; i < 20; ++i) {
        if (i % 5 == 2) CHECK(pid.tell(throws("boom")));
        CHECK(pid.tell(Note{std::to_string(i)}));
        static_cast<void>(stage.system->run_until_idle(seed % 4));
        expected += std::to_string(i) + " ";
      }
      stage.system.run();
      std::string handled;
      std::istringstream lines(stage.journal.read());
      for (std::string line; lines >> line;)
        if (line.find(':') == std::string::npos) handled += line + " ";
      CHECK(handled == expected);
      CHECK(pid.restart_count() == 4);
      CHECK(stage.system.dead_letters().empty());
    }
  }
  SUBCASE("with threads") {
    std::atomic<int> handled{0};
    auto system = threaded_system();
    auto pid = system->spawn<Fragile>("fragile", {.supervisor = any(Directive::restart)}, &handled);
    REQUIRE(pid);
    constexpr int kMessages = 20'000;
    for (int i = 1; i <= kMessages; ++i) CHECK(pid->tell(Number{i}));
    CHECK(eventually([&] { return handled == kMessages - kMessages / 100; }));
    CHECK(eventually([&] { return pid->restart_count() == kMessages / 100; }));
    CHECK(system->dead_letters_count() == 0);
  }
}

TEST_CASE("messages wait during the delay before a restart") {
  auto supervisor = any(Directive::restart);
  supervisor->exponential_backoff(100ms, 100ms);
  Stage stage;
  const Pid pid = stage.spawn("a", {.supervisor = supervisor});
  stage.after(pid, throws("boom"));
  stage.journal.read();
  CHECK(pid.tell(Note{"waits"}));
  CHECK(stage.system->tell("a", Note{"by name"}));
  stage.system.advance(99ms);
  CHECK(stage.journal.read().empty());
  CHECK(pid.mailbox_depth() == 2);
  CHECK(pid.is_suspended());
  SUBCASE("and are handled after it") {
    stage.system.advance(2ms);
    CHECK(stage.journal.read() == "post:a pre:a started:a waits by name");
  }
  SUBCASE("an explicit restart does not wait, and the other one is dropped") {
    CHECK(pid.restart_blocking());
    stage.system.advance(1s);
    CHECK(stage.journal.read() == "post:a pre:a started:a waits by name");
    CHECK(pid.restart_count() == 1);
  }
  SUBCASE("a stop makes them dead letters") {
    CHECK(pid.stop_blocking());
    stage.system.advance(1s);
    CHECK(stage.journal.read() == "post:a");
    CHECK(stage.system.dead_letters().size() == 2);
  }
}

TEST_CASE("watchers, handle and incarnation stay at a restart, what the actor watches does not") {
  Stage stage;
  const Pid pid = stage.spawn("a");
  const Pid watcher = stage.spawn("watcher");
  const Pid watched = stage.spawn("watched");
  const std::string incarnation = pid.incarnation_id();
  stage.after(watcher, Do{[&](ReceiveContext& ctx) { ctx.watch(pid); }});
  stage.after(pid, Do{[&](ReceiveContext& ctx) { ctx.watch(watched); }});
  stage.journal.read();
  CHECK(stage.system->respawn("a"));
  stage.system.run();
  CHECK(stage.journal.read() == "post:a pre:a started:a");
  CHECK(pid.incarnation_id() == incarnation);
  CHECK(watched.stop_blocking());
  stage.system.run();
  CHECK(stage.journal.read() == "post:watched");
  CHECK(pid.stop_blocking());
  stage.system.run();
  CHECK(stage.journal.read() == "post:a gone:a@watcher");
  CHECK(stage.system->respawn("unknown").error().code() == ErrorCode::actor_not_found);
}

TEST_CASE("a restart cancels what the old object waits for") {
  Stage stage;
  auto pid = stage.system->spawn<Sleeper>("a", {}, &stage.journal);
  REQUIRE(pid);
  CHECK(pid->tell(Note{"x"}));
  stage.system.run();
  CHECK(pid->restart_blocking());
  CHECK(stage.journal.read() == "request canceled");
  stage.system.advance(1min);
  CHECK(stage.journal.read().empty());
}

namespace {

// top has the children middle and other, middle has leaf.
struct Tree {
  explicit Tree(std::uint64_t seed) : stage({.seed = seed}) { stage.journal.read(); }

  Stage stage;
  const Pid top = stage.spawn("top", {.supervisor = any(Directive::restart)});
  const Pid middle = stage.child(top, "middle");
  const Pid leaf = stage.child(middle, "leaf");
  const Pid other = stage.child(top, "other");
  const std::vector<Pid> all = {top, middle, leaf, other};
};

}  // namespace

TEST_CASE("a restart stops the children first, and does not notify the new object of it") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Tree tree(seed);
    if (seed % 2 == 0)
      CHECK(tree.top.restart_blocking());
    else
      CHECK(tree.top.tell(throws("boom")));
    tree.stage.system.run();
    const std::string order = tree.stage.journal.read();
    INFO(order);
    const auto at = [&](const char* step) { return order.find(step); };
    CHECK(at("post:leaf") < at("post:middle"));
    CHECK(std::max(at("post:middle"), at("post:other")) < at("post:top"));
    CHECK(at("post:top") < at("pre:top"));
    CHECK(at("gone:") == std::string::npos);
    CHECK(tree.top.restart_count() == 1);
    CHECK(tree.top.children().empty());
    CHECK(!tree.leaf.is_running());
    CHECK(tree.stage.system->num_actors() == 1);
    // The names of the children are free for the new object.
    CHECK(tree.stage.child(tree.top, "middle").is_running());
  }
}

TEST_CASE("a restart that becomes a stop runs each post_stop once") {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    Tree tree(seed);
    auto& [stage, top, middle, leaf, other, all] = tree;
    CHECK(top.restart());
    if (seed % 3 == 0) CHECK(leaf.restart());
    if (seed % 4 == 0) CHECK(middle.stop());
    for (std::uint64_t turns = seed % 9; turns > 0; --turns)
      static_cast<void>(stage.system->run_until_idle(1));
    CHECK((seed % 2 == 0 ? top : other).stop());
    stage.system.run();
    CHECK(top.stop_blocking());
    const std::string order = stage.journal.read();
    INFO(seed << ": " << order);
    for (const Pid& pid : all) CHECK(!pid.is_running());
    CHECK(stage.system->num_actors() == 0);
    // Every start has one stop.
    const auto occurrences = [&](const std::string& what) {
      int n = 0;
      for (auto at = order.find(what); at != std::string::npos; at = order.find(what, at + 1)) ++n;
      return n;
    };
    for (const char* name : {"top", "middle", "leaf", "other"})
      CHECK(occurrences(std::string("post:") + name) ==
            1 + occurrences(std::string("pre:") + name));
    CHECK(stage.system->stop());
  }
}

TEST_CASE("post_start comes again after a restart") {
  Stage stage;
  const Pid pid = stage.spawn("a");
  CHECK(pid.restart_blocking());
  stage.system.run();
  CHECK(stage.journal.read() == "pre:a started:a post:a pre:a started:a");
}

TEST_CASE("counters survive a restart") {
  Stage stage;
  const Pid pid = stage.spawn("a", {.supervisor = any(Directive::restart)});
  stage.after(pid, Note{"x"});
  stage.after(pid, throws("boom"));
  CHECK(pid.restart_blocking());
  stage.system.run();
  CHECK(pid.restart_count() == 2);
  CHECK(pid.failure_count() == 1);
  CHECK(pid.processed_count() == 2);
}

TEST_CASE("dependencies survive a restart of either kind") {
  struct Database final : Dependency {
    explicit Database(std::string u) : url(std::move(u)) {}

    std::string id() const override { return "database"; }

    Result<std::string> marshal() const override { return url; }

    Status unmarshal(std::string_view bytes) override {
      url = bytes;
      return {};
    }

    std::string url;
  };

  Stage stage;
  const auto first = std::make_shared<Database>("first");
  const auto last = std::make_shared<Database>("last");
  const Pid pid =
      stage.spawn("a", {.supervisor = any(Directive::restart), .dependencies = {first, last}});
  const Pid plain = stage.spawn("plain");
  const auto has_both = [&] {
    return pid.dependencies() == std::vector<std::shared_ptr<Dependency>>{first, last} &&
           pid.dependency("database") == last;
  };
  CHECK(has_both());
  CHECK(pid.dependency("other") == nullptr);
  CHECK(plain.dependencies().empty());
  CHECK(pid.restart_blocking());
  CHECK(has_both());
  stage.after(pid, throws("boom"));
  CHECK(pid.restart_count() == 2);
  CHECK(has_both());
  stage.journal.read();
  CHECK(stage.after(pid, Do{[&](ReceiveContext& ctx) {
                      stage.journal.write(ctx.dependency("database") == last ? "there" : "lost");
                    }}) == "there");
  CHECK(pid.stop_blocking());
  CHECK(pid.dependencies().empty());
  CHECK(last.use_count() == 1);
}

TEST_CASE("options survive a restart") {
  Stage stage;
  const Pid pid =
      stage.spawn("a", {.supervisor = any(Directive::resume), .stashing = true, .role = "api"});
  CHECK(pid.restart_blocking());
  stage.system.run();
  CHECK(pid.is_relocatable());
  stage.after(pid, throws("boom"));
  CHECK(pid.is_running());  // its own supervisor applies
  stage.after(pid, Do{[](ReceiveContext& ctx) { ctx.stash(); }});
  CHECK(pid.metric()->stash_size == 1);
}

TEST_CASE("uptime counts from the restart") {
  Stage stage;
  const Pid pid = stage.spawn("a");
  stage.system.advance(10s);
  CHECK(pid.uptime() == 10s);
  CHECK(pid.restart_blocking());
  CHECK(pid.uptime() == 0s);
  stage.system.advance(3s);
  CHECK(pid.uptime() == 3s);
}

TEST_CASE("a stopped actor cannot be restarted") {
  Stage stage;
  const Pid pid = stage.spawn("a");
  CHECK(pid.stop_blocking());
  CHECK(pid.restart_blocking().error().code() == ErrorCode::dead);
  CHECK(pid.restart().error().code() == ErrorCode::dead);
  CHECK(stage.system->num_actors() == 0);
}

TEST_CASE("a bounded mailbox works after an explicit restart") {
  Stage stage;
  const Pid pid = stage.spawn("a", {.mailbox = Mailbox::bounded(4, Overflow::fail)});
  for (int i = 0; i < 4; ++i) CHECK(pid.tell(Note{"kept"}));
  CHECK(pid.tell(Note{"x"}).error().code() == ErrorCode::mailbox_full);
  stage.journal.read();
  CHECK(pid.restart_blocking());
  stage.system.run();
  CHECK(stage.journal.read() == "post:a pre:a started:a kept kept kept kept");
  for (int round = 0; round < 2; ++round) {
    for (int i = 0; i < 4; ++i) CHECK(pid.tell(Note{"n"}));
    CHECK(pid.tell(Note{"x"}).error().code() == ErrorCode::mailbox_full);
    stage.system.run();
    CHECK(stage.journal.read() == "n n n n");
  }
}

TEST_CASE("a restart that fails all its tries ends in a stop") {
  bool fail_now = false;
  int tries = 0;
  Stage stage;
  const Script script{&stage.journal,
                      [&]() -> Status {
                        if (!fail_now) return {};
                        ++tries;
                        return no();
                      },
                      {}};
  const Pid pid =
      spawn_scripted(*stage.system, "a", script, {.supervisor = any(Directive::restart)});
  stage.child(pid, "child");
  stage.journal.read();
  fail_now = true;
  SUBCASE("by supervision") {
    CHECK(pid.tell(throws("boom")));
    CHECK(pid.tell(Note{"waits"}));
    stage.system.run();
    for (int i = 0; i < 100 && pid.is_suspended(); ++i) stage.system.advance(10ms);
  }
  SUBCASE("explicitly: the error is returned") {
    auto restarted = pid.restart_blocking();
    REQUIRE(!restarted);
    CHECK(restarted.error().code() == ErrorCode::init_failure);
    CHECK(restarted.error().message() == "actor=(a) failed to restart: not yet");
    stage.system.run();
  }
  CHECK(tries == 5);
  CHECK(stage.journal.read() == "post:child post:a");
  CHECK(!stage.system->actor_exists("a"));
  CHECK(stage.system->num_actors() == 0);
  CHECK(stage.system.seen<ActorStopped>().size() == 2);
}

TEST_CASE("an actor that waits for its next try to start can be stopped") {
  bool fail_now = false;
  Stage stage;
  const Pid pid =
      spawn_scripted(*stage.system, "a",
                     {&stage.journal, [&]() -> Status { return fail_now ? no() : Status(); }, {}},
                     {.supervisor = any(Directive::restart)});
  stage.system.run();
  fail_now = true;
  stage.after(pid, throws("boom"));
  CHECK(pid.reinstate());  // has no effect: the actor is not suspended
  CHECK(pid.tell(Note{"waits"}));
  stage.system.run();
  CHECK(stage.journal.read().empty());
  CHECK(pid.stop_blocking());
  stage.system.advance(1s);
  CHECK(stage.journal.read().empty());
  CHECK(stage.system->num_actors() == 0);
  CHECK(stage.system.dead_letters().size() == 1);
}

TEST_CASE("an actor can keep its object: a restart then only continues") {
  Stage stage;
  for (const bool keeps : {false, true}) {
    const SpawnOptions options{.supervisor = any(Directive::restart), .keep_on_restart = keeps};
    auto pid = stage.system->spawn<Counting>(keeps ? "kept" : "new", options);
    REQUIRE(pid);
    const Pid& untyped = *pid;
    CHECK(pid->tell(Note{"x"}));
    const Pid child = stage.child(untyped, "child");
    CHECK(untyped.tell(Do{[](ReceiveContext& ctx) { ctx.become(Counting::doubled); }}));
    stage.system.run();
    CHECK(count(*pid) == 2);
    CHECK(untyped.tell(throws("boom")));
    stage.system.run();
    CHECK(count(*pid) == (keeps ? 2 : 0));
    CHECK(child.is_running() == keeps);
    CHECK(pid->tell(Note{"x"}));
    CHECK(pid->restart_blocking());
    CHECK(count(*pid) == (keeps ? 4 : 1));  // the note has waited
    CHECK(pid->restart_count() == 2);
    CHECK(pid->stop_blocking());
    stage.journal.read();
  }
}

TEST_CASE("an actor whose arguments cannot be copied must keep its object") {
  Stage stage;
  auto refused = stage.system->spawn<Owner>("a", {}, std::make_unique<int>(7));
  REQUIRE(!refused);
  CHECK(refused.error().code() == ErrorCode::invalid_argument);
  CHECK(refused.error().message().find("keep_on_restart") != std::string::npos);
  auto owner = stage.system->spawn<Owner>("a", {.keep_on_restart = true}, std::make_unique<int>(7));
  REQUIRE(owner);
  CHECK(owner->restart_blocking());
  CHECK(owner->ask(Question{}, 1s)->value == 7);
}

TEST_CASE("a restart does not use texts that the caller of the spawn owned") {
  Stage stage;
  auto pid = [&] {
    std::string text = "a text that is too long to be stored within the string itself";
    auto spawned = stage.system->spawn<Teller>("a", {}, text.c_str(), std::string_view(text));
    text.assign(text.size(), 'x');
    return spawned;
  }();
  REQUIRE(pid);
  CHECK(pid->restart_blocking());
  CHECK(pid->ask(Question{}, 1s)->value == 122);
}

namespace {

// Spawns the singleton "a" as a cluster does.
Pid spawn_singleton(Stage& stage, const Script& script, Directive directive) {
  auto spec = internal::spec_of<Scripted>({}, script);
  spec.singleton.emplace();
  const auto pid = internal::spawn_from_spec(*stage.system, "a", std::move(spec),
                                             {.supervisor = any(directive)});
  REQUIRE(pid);
  stage.system.run();
  return *pid;
}

}  // namespace

TEST_CASE("a singleton restarts where its supervisor would stop it, and ends on request") {
  Stage stage;
  const Pid pid = spawn_singleton(stage, {&stage.journal, {}, {}}, Directive::stop);
  CHECK(pid.is_singleton());
  stage.journal.read();
  for (const Duration delay : {100ms, 200ms, 400ms}) {
    CHECK(stage.after(pid, throws("boom")) == "");
    stage.system.advance(delay - 1ms);
    CHECK(stage.journal.read() == "");
    stage.system.advance(1ms);
    CHECK(stage.journal.read() == "post:a pre:a started:a");
  }
  CHECK(pid.restart_count() == 3);
  CHECK(pid.stop());
  stage.system.run();
  CHECK(stage.journal.read() == "post:a");
  CHECK_FALSE(pid.is_running());
}

TEST_CASE("a singleton that cannot start again tries it until it can") {
  Stage stage;
  bool is_broken = false;
  const Script script{&stage.journal, [&] { return is_broken ? no() : Status(); }, {}};
  const Pid pid = spawn_singleton(stage, script, Directive::restart);
  is_broken = true;
  CHECK(stage.after(pid, throws("boom")) == "pre:a started:a post:a");
  stage.system.advance(5min);
  CHECK(pid.tell(Note{"waits"}));
  is_broken = false;
  stage.system.advance(1min);
  CHECK(stage.journal.read() == "pre:a started:a waits");
}

}  // namespace restart_test
