#include "goakt/cluster/placement/io/actor_mover.h"

#include "goakt/actor/lookup.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/prepared_spawn.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/ports/tree_inventory.h"
#include "goakt/actor/system.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/async/task_thread.h"
#include "goakt/base/mutex.h"
#include "goakt/base/thread_role.h"
#include "goakt/cluster/go/adapter.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/placement/packed_tree.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/placement_handler.h"
#include "goakt/remote/wire/member_requests.h"
#include "tests/unit/cluster/core/memory_store.h"
#include "tests/unit/manual_executor.h"
#include "tests/unit/remote/cable.h"
#include "tests/unit/remote/support.h"
#include "tests/unit/start_ask.h"

#include <doctest/doctest.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstring>
#include <functional>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace actor_mover_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;
using google::protobuf::BoolValue;
using google::protobuf::Empty;
using google::protobuf::Int64Value;
using remote::eventually;

namespace {

constexpr std::int64_t kSenders = 5;
constexpr auto kLong = 60s;
const MoveOptions kLastResort{.grace = kLong, .start_timeout = kLong, .may_lose_children = {"x"}};

Int64Value entry(std::int64_t sender, std::int64_t number) {
  Int64Value message;
  message.set_value(number * kSenders + sender);
  return message;
}

// Holds up the threads that pass it while it is closed.
struct Gate {
  void pass() {
    if (!is_closed) return;
    is_reached = true;
    is_closed.wait(true);
  }

  void await() const {
    REQUIRE(eventually([&] { return is_reached.load(); }));
  }

  void open() {
    is_closed = false;
    is_closed.notify_all();
  }

  std::atomic<bool> is_closed{false};
  std::atomic<bool> is_reached{false};
};

// How the ledgers of one node behave.
struct Script {
  Gate before_claim;
  Gate before_start;
  Gate in_handler;
  std::atomic<bool> has_kind{true};
  std::atomic<bool> fails_to_make{false};
  std::atomic<bool> fails_to_save{false};
  std::atomic<bool> fails_to_restore{false};
  std::atomic<bool> fails_to_start{false};
  std::atomic<int> stops{0};
  std::atomic<int> requests{0};
  std::atomic<std::int64_t> handled{0};
};

// Counts the entries that continue the sequence of their sender. After one that is missing or out
// of order, the count stays behind for ever.
class Ledger final : public Actor {
 public:
  explicit Ledger(Script* script) : script_(*script) {}

  void add(const Int64Value& message, ReceiveContext& ctx) {
    if (is_stashing_) return ctx.stash();
    script_.in_handler.pass();
    std::int64_t& next = next_[static_cast<std::size_t>(message.value() % kSenders)];
    if (message.value() / kSenders == next) ++next;
    ++script_.handled;
  }

  void begin_stashing(const BoolValue&) { is_stashing_ = true; }

  Int64Value count(const Empty&) {
    Int64Value sum;
    for (const std::int64_t next : next_) sum.set_value(sum.value() + next);
    return sum;
  }

  // Asks another ledger, and takes no other message meanwhile.
  struct Consult {
    Pid other;
  };

  Task<> consult(const Consult& request, ReceiveContext& ctx) {
    script_.in_handler.pass();
    const auto sum = co_await ctx.ask<Int64Value>(request.other, Empty(), kLong);
    if (sum) next_[1] = sum->value();
  }

  static constexpr auto handles =
      handlers(&Ledger::add, &Ledger::begin_stashing, &Ledger::count, &Ledger::consult);

  std::optional<std::string> save_snapshot() const override {
    if (script_.fails_to_save) throw std::runtime_error("cannot save");
    return std::string(reinterpret_cast<const char*>(next_.data()), sizeof next_);
  }

  Status restore_snapshot(std::string_view snapshot) override {
    script_.before_start.pass();
    if (script_.fails_to_restore) return fail("test.BadSnapshot", "unknown format");
    std::memcpy(next_.data(), snapshot.data(), sizeof next_);
    return {};
  }

  Status pre_start(Context&) override {
    if (script_.fails_to_start) return fail("test.Down", "the database is down");
    return {};
  }

  Status post_stop(Context&) override {
    ++script_.stops;
    return {};
  }

 private:
  Script& script_;
  std::array<std::int64_t, kSenders> next_{};
  bool is_stashing_ = false;
};

// Does in its turn what a test asks for, and keeps the last address of an actor whose end it has
// learned of.
class Agent final : public Actor {
 public:
  struct Run {
    std::function<void(ReceiveContext&)> function;
  };

  std::string run(const Run& request, ReceiveContext& ctx) {
    request.function(ctx);
    return ended_;
  }

  void ended(const Terminated& notice) { ended_ = notice.path; }

  static constexpr auto handles = handlers(&Agent::run, &Agent::ended);

 private:
  std::string ended_;
};

NodeMeta meta_of(std::uint16_t port) {
  return {"sys", "127.0.0.1", 0, port, port, {}, NodeMeta::Mark{}};
}

struct Member {
  Member(const std::shared_ptr<remote::Cable>& cable, const std::shared_ptr<Store>& store,
         Clock& clock, const std::vector<NodeMeta>& members, std::uint16_t port,
         std::shared_ptr<Clock> system_clock)
      : meta(meta_of(port)) {
    SystemOptions options;
    options.port = port;
    options.workers = 2;
    options.clock = std::move(system_clock);
    options.ask_timeout = kLong;
    system = RemoteAccess::create_system("sys", std::move(options), {.directory = directory})
                 .value_or(nullptr);
    REQUIRE(system->start());
    client = std::make_shared<remote::Client>(*system, cable);
    remote::ServiceOptions serving;
    serving.make_actor = [this](std::string_view,
                                SpawnOptions& defaults) -> Result<internal::ActorSpec> {
      script.before_claim.pass();
      if (script.fails_to_make) return fail(ErrorCode::type_not_registered);
      return make_ledger(defaults);
    };
    serving.kinds = [this] {
      return std::vector<std::string>{script.has_kind ? "ledger" : "other"};
    };
    serving.on_change = [this](const auto&) { ++script.requests; };
    serving.client = client;
    service = std::make_unique<remote::Service>(*system, std::move(serving));
    cable->attach(port, *service);
    const auto present = [&members] {
      std::vector<NodeAddress> addresses;
      for (const NodeMeta& member : members) addresses.push_back(member.remoting_address());
      return addresses;
    };
    RegistryOptions names{.node = meta.remoting_address(), .birthdate = clock.wall()};
    names.members = present;
    const Executor executor = ManualExecutor(clock).executor();
    registry = Registry::create(*store, clock, executor, executor, std::move(names));
    registry->start([](const Status& started) { REQUIRE(started); });
    directory->open(*system, client, registry,
                    {.is_relocatable = [](const auto&) { return true; }, .members = {present}});
    mover = std::make_unique<ActorMover>(
        *system, bulk.executor(),
        PlacementDependencies{
            .view = view,
            .client = client,
            .store = store,
            .directory = directory,
            .on_event = [this](std::string_view type, const std::string&, const std::string& text) {
              MutexLock lock(mutex);
              if (type == "actor.warning") warned += text;
            }});
    agent = *system->spawn<Agent>("agent-" + std::to_string(port));
  }

  internal::ActorSpec make_ledger(SpawnOptions& options) {
    options.stashing = true;
    auto spec = internal::spec_of<Ledger>(options, &script);
    spec.kind = "ledger";
    return spec;
  }

  Pid spawn(const std::string& name, SpawnOptions options = {}) {
    auto spec = make_ledger(options);
    const auto pid = internal::spawn_from_spec(*system, name, std::move(spec), std::move(options));
    REQUIRE(pid);
    return *pid;
  }

  // As `goaktctl spawn --parent`.
  Pid spawn_below(const Pid& parent, const std::string& name, SpawnOptions options = {}) {
    auto spec = make_ledger(options);
    const auto pid = spawn_child_from_outside(parent, name, {std::move(spec), std::move(options)});
    REQUIRE(pid);
    return *pid;
  }

  // As ReceiveContext::spawn.
  Pid spawn_by_code(const Pid& parent, const std::string& name) {
    SpawnOptions options;
    auto spec = make_ledger(options);
    const auto pid = internal::spawn_child(parent, name, std::move(spec), std::move(options));
    REQUIRE(pid);
    return *pid;
  }

  // Returns "x" or one of its descendants, or an empty handle.
  Pid find(const std::vector<std::string>& below = {}) const {
    Pid actor = LocalActors(*system).find({}, "x");
    for (const std::string& name : below) actor = actor.child(name).value_or(Pid());
    return actor;
  }

  std::string warnings() const {
    MutexLock lock(mutex);
    return warned;
  }

  bool runs(const std::string& name) const {
    return goakt::find_actor(*system, name, goakt::NameMatch::unambiguous).has_value();
  }

  // Asks as forwarders and the source of an uncertain move do.
  Result<bool> finds_actor_on(const Member& other) const {
    const auto x = *Address::parse("goakt://sys@" + other.meta.remoting_address().text() + "/x");
    return block_on_call<bool>(
        [&](auto done) { directory->locator_environment()->has_actor(x, std::move(done)); });
  }

  std::vector<MoveResult> try_moves(const std::vector<std::string>& actors, const NodeMeta& target,
                                    const MoveOptions& options) {
    auto outcomes = block_on_call<std::vector<MoveResult>>(
        [&](auto done) { mover->begin_move(actors, member_of(target, {}), options, done); });
    REQUIRE(outcomes);
    return *std::move(outcomes);
  }

  std::vector<Status> move_all(const std::vector<std::string>& actors, const NodeMeta& target,
                               const MoveOptions& options = {}) {
    return statuses_of(try_moves(actors, target, options));
  }

  // Moves "x", and returns the kind and the path of each loss.
  std::string losses_of_move(const NodeMeta& target, const MoveOptions& options = {kLong, kLong}) {
    const auto results = try_moves({"x"}, target, options);
    REQUIRE(results.at(0).status);
    std::string text;
    for (const Loss& loss : results[0].losses)
      text.append(to_string(loss.kind)).append(" ").append(loss.what).append(";");
    return text;
  }

  Status close_mover(Duration timeout) {
    return coro::block_on([&] { return mover->close(timeout); });
  }

  Status move(const Member& target, const MoveOptions& options = {kLong, kLong}) {
    return std::move(move_all({"x"}, target.meta, options).at(0));
  }

  std::future<Status> move_later(const Member& target, MoveOptions options = {kLong, kLong}) {
    return std::async(std::launch::async,
                      [this, &target, options] { return move(target, options); });
  }

  std::string run(std::function<void(ReceiveContext&)> function) const {
    const auto reply = agent.ask<std::string>(Agent::Run{std::move(function)}, kLong);
    REQUIRE(reply);
    return *reply;
  }

  // Sends the next entries of this node by name.
  void send(std::int64_t count) {
    run([&](ReceiveContext& ctx) {
      for (std::int64_t i = 0; i < count; ++i)
        ctx.tell("x", entry(meta.peers_port % kSenders, sent++));
    });
  }

  const NodeMeta meta;
  const std::shared_ptr<CurrentView> view = std::make_shared<CurrentView>(member_of(meta, {}));
  Script script;
  mutable Mutex mutex;
  std::string warned GOAKT_GUARDED_BY(mutex);
  std::shared_ptr<ActorDirectory> directory = std::make_shared<ActorDirectory>();
  std::unique_ptr<ActorSystem> system;
  std::shared_ptr<remote::Client> client;
  std::unique_ptr<remote::Service> service;
  std::shared_ptr<Registry> registry;
  TaskThread bulk{"bulk", ThreadRole::shared};
  std::unique_ptr<ActorMover> mover;
  Pid agent;
  std::int64_t sent = 0;
};

// Three members. The ledger "x" begins on the first one.
struct Trio {
  explicit Trio(std::shared_ptr<Clock> of_systems = nullptr) : system_clock(std::move(of_systems)) {
    members = {a.meta, b.meta, c.meta};
    for (Member* member : {&a, &b, &c}) {
      std::vector<cluster::Member> all;
      for (const NodeMeta& node : members)
        all.emplace_back(member_of(node, {})).is_self = node == member->meta;
      member->view->publish(std::move(all), 1, true);
    }
  }

  ~Trio() {
    for (Member* member : {&a, &b, &c}) {
      Script& script = member->script;
      for (Gate* gate : {&script.before_claim, &script.before_start, &script.in_handler})
        gate->open();
      static_cast<void>(member->system->stop());
      member->service->close();
      member->directory->close();
      member->registry->close();
      member->client->close(0s);
    }
    cable->stop();
  }

  // Sends the next entries to the first handle of the ledger.
  void send(std::int64_t count) {
    bool is_accepted = true;
    for (std::int64_t i = 0; i < count; ++i) is_accepted = x.tell(entry(0, sent++)) && is_accepted;
    REQUIRE(is_accepted);
  }

  std::int64_t count() const {
    const auto sum = x.ask<Int64Value>(Empty(), kLong);
    REQUIRE(sum);
    return sum->value();
  }

  // As a distributed map that has lost it.
  void remove_record() {
    const std::string key = std::string(kActorPrefix) + "x";
    const auto entry = block_on_call<std::optional<StoreEntry>>(
        [&](auto done) { store->get(key, std::move(done)); });
    REQUIRE((entry && *entry));
    store->remove(key, (*entry)->version,
                  [](const auto& removed) { REQUIRE((removed && removed->applied)); });
    for (Member* member : {&a, &b, &c}) member->directory->forget_name("x");
  }

  void disconnect(const Member& member) {
    cable->detach(member.meta.remoting_port);
    cable->cut();
    cable->await_tasks();
  }

  std::int64_t total() const { return sent + a.sent + b.sent + c.sent; }

  void await_handled(std::int64_t number) const {
    REQUIRE(eventually(
        [&] { return a.script.handled + b.script.handled + c.script.handled >= number; }));
  }

  const std::shared_ptr<Clock> system_clock;  // null for the real one
  FakeClock clock;
  std::shared_ptr<MemoryStore> store = std::make_shared<MemoryStore>(clock);
  std::shared_ptr<remote::Cable> cable = std::make_shared<remote::Cable>();
  std::vector<NodeMeta> members;
  Member a{cable, store, clock, members, 4101, system_clock};
  Member b{cable, store, clock, members, 4102, system_clock};
  Member c{cable, store, clock, members, 4103, system_clock};
  Pid x = a.spawn("x");
  std::int64_t sent = 0;
};

bool is_undecided(const Result<bool>& answer) {
  return !answer && answer.error().is(ErrorCode::relocation_in_progress);
}

bool fails_with(const Status& status, ErrorCode code) {
  return !status && status.error().is(code);
}

// Returns the ledger after it has got that many entries.
Pid filled(const Pid& ledger, std::int64_t count) {
  for (std::int64_t i = 0; i < count; ++i) REQUIRE(ledger.tell(entry(0, i)));
  return ledger;
}

std::int64_t count_of(const Pid& ledger) {
  const auto sum = ledger.ask<Int64Value>(Empty(), kLong);
  REQUIRE(sum);
  return sum->value();
}

}  // namespace

TEST_CASE_FIXTURE(Trio, "an actor moves with its snapshot, and its former handles still reach it") {
  const Pid from_c = *c.system->actor_of("x");
  send(3);
  REQUIRE(a.move(b));
  CHECK_FALSE(a.runs("x"));
  CHECK(b.runs("x"));
  CHECK(a.script.stops == 1);
  CHECK(c.system->actor_of("x")->path() == "goakt://sys@127.0.0.1:4102/x");
  send(2);
  CHECK(count() == 5);
  CHECK(from_c.ask<Int64Value>(Empty(), kLong).value_or(Int64Value()).value() == 5);
  REQUIRE(b.move(a));
  CHECK(count() == 5);
  CHECK(x.stop_blocking());
  CHECK_FALSE(a.runs("x"));
}

TEST_CASE_FIXTURE(Trio, "senders on all nodes lose no message and keep their order during moves") {
  const std::array<Member*, 3> all{&a, &b, &c};
  for (std::size_t round = 0; round < 12; ++round) {
    auto moved = all[round % 3]->move_later(*all[(round + 1) % 3]);
    const std::int64_t limit = total() + 3000;
    for (bool is_done = false; !is_done;) {
      is_done = moved.wait_for(total() < limit ? 0s : kLong) == std::future_status::ready;
      send(10);
      for (Member* member : all) member->send(10);
    }
    REQUIRE(moved.get());
    await_handled(total());
    REQUIRE(count() == total());
  }
}

TEST_CASE_FIXTURE(Trio, "messages to the new node do not overtake those that wait at the old one") {
  for (Member* member : {&a, &b, &c}) member->send(1);
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  for (Member* member : {&a, &c}) member->send(600);
  c.directory->forget_name("x");
  for (Member* member : {&b, &c}) member->send(10);
  b.script.before_start.open();
  REQUIRE(moved.get());
  for (Member* member : {&a, &b, &c}) member->send(10);
  await_handled(total());
  CHECK(count() == total());
}

TEST_CASE_FIXTURE(Trio, "tells keep their order if the old node has some for longer than a flush") {
  c.send(1);
  await_handled(1);
  b.script.before_claim.is_closed = true;
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_claim.await();
  c.send(600);
  REQUIRE(eventually([&] {
    const remote::ClientStats stats = c.client->stats();
    return stats.tells >= 601 && stats.pending_tells == 0;
  }));
  b.script.before_claim.open();
  b.script.before_start.await();
  c.directory->forget_name("x");
  const auto flushes = [&, before = c.client->stats().requests] {
    return c.client->stats().requests - before;
  };
  c.send(10);
  REQUIRE(eventually([&] { return flushes() > 0; }));
  // The first flush times out.
  REQUIRE(eventually([&] { return flushes() > 1 || !c.directory->is_resolving(); }));
  CHECK(c.directory->is_resolving());
  b.script.before_start.open();
  REQUIRE(moved.get());
  await_handled(total());
  CHECK(count() == 611);
}

TEST_CASE_FIXTURE(Trio, "a former node that does not respond to a flush does not block a name") {
  c.send(1);
  await_handled(1);
  REQUIRE(a.move(b));
  REQUIRE(eventually([&] { return c.client->stats().pending_tells == 0; }));
  c.directory->forget_name("x");
  cable->discard_sent(true);
  const std::size_t discarded = cable->discarded();
  c.send(1);
  REQUIRE(eventually([&] { return cable->discarded() > discarded; }));
  CHECK(eventually([&] { return !c.directory->is_resolving(); }));
  cable->discard_sent(false);
  cable->cut();
}

TEST_CASE("a flush does not time out while the tells before it wait for a full mailbox") {
  const auto time = std::make_shared<FakeClock>();
  Trio trio(time);
  trio.a.script.in_handler.is_closed = true;
  const Pid narrow = trio.a.spawn("narrow", {.mailbox = Mailbox::bounded(1, Overflow::block)});
  const Pid from_c = filled(*trio.c.client->pid_of(*Address::parse(narrow.path())), 5);
  REQUIRE(eventually([&] { return trio.c.client->stats().backlogged_tells != 0; }));
  const auto flushed = Completion<>::of([&](auto done) {
    trio.c.client->runtime().handles().command(from_c, RemoteCommand::flush, 1s, std::move(done));
  });
  time->advance(2400ms);
  trio.a.script.in_handler.open();
  REQUIRE(eventually([&] { return flushed->is_done(); }));
  CHECK(flushed->wait());
}

TEST_CASE_FIXTURE(Trio, "messages that reach the new node before the actor has started wait") {
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  c.send(5);
  auto asked = start_ask(*c.system->actor_of("x"), Message::make<Empty>(), kLong);
  // This request follows them on the cable.
  REQUIRE(
      c.client->call({"127.0.0.1", 4102}, wire::FindActor{"agent-4102"}, std::chrono::seconds(30))
          .get());
  // They do not hold up the messages for other actors.
  b.spawn("other");
  REQUIRE(c.system->actor_of("other")->tell(entry(0, 0)));
  await_handled(1);
  b.script.before_start.open();
  REQUIRE(moved.get());
  CHECK(asked->wait());
  await_handled(6);
  CHECK(count() == 5);
}

TEST_CASE_FIXTURE(Trio, "a stash and more messages than remoting can queue move in order") {
  REQUIRE(x.tell(BoolValue()));
  send(5);
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  send(70'000);
  b.script.before_start.open();
  REQUIRE(moved.get());
  CHECK(count() == 70'005);
}

TEST_CASE_FIXTURE(Trio, "a forwarder passes on its messages while handlers occupy all workers") {
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  send(2000);
  b.script.before_start.open();
  REQUIRE(moved.get());
  for (Gate* gate : {&a.script.in_handler, &a.script.before_claim}) {
    gate->is_closed = true;
    const Pid occupier = *a.system->spawn<Agent>(gate == &a.script.in_handler ? "first" : "second");
    REQUIRE(occupier.tell(Agent::Run{[gate](ReceiveContext&) { gate->pass(); }}));
    gate->await();
  }
  await_handled(2000);
  // So do the messages that reach it later.
  send(1000);
  await_handled(3000);
  CHECK(count_of(b.find()) == 3000);
}

TEST_CASE_FIXTURE(Trio, "a bounded mailbox refuses messages during a move, and loses none") {
  REQUIRE(x.stop_blocking());
  x = a.spawn("x", {.mailbox = Mailbox::bounded(8, Overflow::fail)});
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  send(8);
  CHECK(fails_with(x.tell(entry(0, 8)), ErrorCode::mailbox_full));
  b.script.before_start.open();
  REQUIRE(moved.get());
  await_handled(8);
}

TEST_CASE_FIXTURE(Trio, "watchers on all nodes follow an actor that moves") {
  const Pid from_c = *c.system->actor_of("x");
  a.run([&](ReceiveContext& ctx) { ctx.watch(x); });
  c.run([&](ReceiveContext& ctx) { ctx.watch(from_c); });
  REQUIRE(a.move(b));
  REQUIRE(eventually([&] { return RemoteHandles(*b.system).remote_watchers() == 2; }));
  for (Member* member : {&a, &c}) CHECK(member->run([](auto&) {}).empty());
  REQUIRE(b.find().stop_blocking());
  for (Member* member : {&a, &c})
    CHECK(eventually([&] { return member->run([](auto&) {}) == "goakt://sys@127.0.0.1:4102/x"; }));
}

TEST_CASE_FIXTURE(Trio, "an actor that cannot move is not disturbed") {
  send(2);
  b.script.has_kind = false;
  CHECK(fails_with(a.move(b), ErrorCode::type_not_registered));
  CHECK(fails_with(a.move_all({"x"}, meta_of(4199))[0], ErrorCode::unreachable));
  a.spawn("fixed", {.relocatable = false});
  a.script.fails_to_save = true;
  const auto outcomes = a.move_all({"x", "fixed", "unknown"}, c.meta);
  CHECK(fails_with(outcomes[0], ErrorCode::panic));
  CHECK(fails_with(outcomes[1], ErrorCode::invalid_argument));
  CHECK(fails_with(outcomes[2], ErrorCode::actor_not_found));
  CHECK(count() == 2);
  CHECK(a.script.stops == 0);
}

TEST_CASE_FIXTURE(Trio, "an actor that does not finish its message stays") {
  a.script.in_handler.is_closed = true;
  send(3);
  a.script.in_handler.await();
  CHECK(fails_with(a.move(b, {.grace = 20ms}), ErrorCode::request_timeout));
  a.script.in_handler.open();
  CHECK(count() == 3);
  CHECK(a.script.stops == 0);
  CHECK(a.move(b));
}

TEST_CASE_FIXTURE(Trio, "a cancelled move does not wait for an actor, and does not restart it") {
  a.script.in_handler.is_closed = true;
  send(3);
  a.script.in_handler.await();
  CHECK(fails_with(a.move(b, {.grace = 1h, .is_cancelled = [] { return true; }}),
                   ErrorCode::request_canceled));
  a.script.in_handler.open();
  CHECK(count() == 3);
  CHECK(a.script.stops == 0);
  CHECK(a.move(b));
}

TEST_CASE_FIXTURE(Trio, "an actor whose child does not finish its message stays and continues") {
  Script of_child;
  of_child.in_handler.is_closed = true;
  const auto child =
      internal::spawn_child(x, "child", internal::spec_of<Ledger>({}, &of_child), {});
  REQUIRE(child);
  REQUIRE(child->tell(entry(0, 0)));
  of_child.in_handler.await();
  CHECK(fails_with(a.move(b, {.grace = 100ms}), ErrorCode::request_timeout));
  send(2);
  CHECK(x.ask<Int64Value>(Empty(), kLong).value_or(Int64Value()).value() == 2);
  of_child.in_handler.open();
  CHECK(a.move(b));
  CHECK(of_child.stops == 1);
}

TEST_CASE_FIXTURE(Trio, "children from outside move at any depth, with mailboxes and options") {
  const Pid child = filled(a.spawn_below(x, "child", {.init_timeout = 7s}), 300);
  filled(a.spawn_below(child, "leaf"), 2);
  CHECK(a.losses_of_move(b.meta).empty());
  CHECK(a.script.stops == 3);
  CHECK(b.losses_of_move(c.meta).empty());
  CHECK(count_of(child) == 300);
  CHECK(count_of(c.find({"child"})) == 300);
  CHECK(count_of(c.find({"child", "leaf"})) == 2);
  CHECK(LocalActors::options_of(c.find({"child"})).actor.init_timeout == Timespan(7s));
}

TEST_CASE_FIXTURE(Trio, "a child that its parent spawns again gets its snapshot, once") {
  filled(a.spawn_below(filled(a.spawn_by_code(x, "child"), 3), "leaf"), 2);
  CHECK(a.losses_of_move(b.meta).empty());
  CHECK(b.find().children().empty());
  CHECK(b.losses_of_move(c.meta).empty());
  const Pid child = c.spawn_by_code(c.find(), "child");
  CHECK(count_of(child) == 3);
  CHECK(count_of(c.find({"child", "leaf"})) == 2);
  REQUIRE(child.stop_blocking());
  CHECK(count_of(c.spawn_by_code(c.find(), "child")) == 0);
  CHECK(c.warnings().empty());
}

TEST_CASE_FIXTURE(Trio, "a waiting descendant ends with the stop or the restart of an ancestor") {
  const Pid before = a.spawn_by_code(x, "child");
  a.spawn_below(filled(a.spawn_by_code(before, "leaf"), 2), "outside");
  CHECK(a.losses_of_move(b.meta).empty());
  Member* host = &b;
  SUBCASE("the top-level actor restarts") {
    REQUIRE(b.find().restart_blocking());
  }
  SUBCASE("its parent stops") {
    REQUIRE(b.spawn_by_code(b.find(), "child").stop_blocking());
  }
  SUBCASE("its parent stops, and the tree moves on") {
    REQUIRE(b.spawn_by_code(b.find(), "child").stop_blocking());
    CHECK(b.losses_of_move(c.meta).empty());
    host = &c;
  }
  const Pid leaf = host->spawn_by_code(host->spawn_by_code(host->find(), "child"), "leaf");
  CHECK(count_of(leaf) == 0);
  CHECK(leaf.children().empty());
  CHECK(host->warnings().empty());
}

TEST_CASE("a snapshot that no child claims expires, and is reported") {
  const auto time = std::make_shared<FakeClock>();
  Trio trio(time);
  trio.a.spawn_by_code(trio.x, "child");
  auto moved = trio.a.move_later(trio.b);
  REQUIRE(eventually([&] {
    time->advance(1ms);
    return moved.wait_for(0s) == std::future_status::ready;
  }));
  REQUIRE(moved.get());
  CHECK(trio.b.warnings().empty());
  time->advance(kSnapshotLifetime);
  CHECK(eventually([&] { return trio.b.warnings().find("x/child") != std::string::npos; }));
}

TEST_CASE_FIXTURE(Trio, "a tree whose move fails continues on the source with its state") {
  filled(a.spawn_below(x, "child"), 3);
  filled(a.spawn_by_code(x, "own"), 2);
  b.script.fails_to_restore = true;
  CHECK_FALSE(a.move(b));
  CHECK(count() == 0);
  CHECK(count_of(a.find({"child"})) == 3);
  CHECK(count_of(a.spawn_by_code(x, "own")) == 2);
  CHECK_FALSE(b.runs("child"));
}

TEST_CASE_FIXTURE(Trio, "a failed move resets no child, even if it has no snapshot") {
  const auto plain = internal::spawn_child(x, "plain", internal::spec_of<Agent>({}), {});
  REQUIRE(plain);
  const Pid other = a.spawn("other");
  const Agent::Run nothing{[](ReceiveContext&) {}};
  REQUIRE(plain->ask<std::string>(Agent::Run{[&](auto& ctx) { ctx.watch(other); }}, kLong));
  REQUIRE(other.stop_blocking());
  REQUIRE(eventually([&] { return !plain->ask<std::string>(nothing, kLong)->empty(); }));
  b.script.fails_to_restore = true;
  const auto results = a.try_moves({"x"}, b.meta, {.grace = kLong, .accepts_losses = true});
  CHECK(fails_with(results.at(0).status, ErrorCode::init_failure));
  CHECK(results[0].losses.empty());
  CHECK(plain->ask<std::string>(nothing, kLong).value_or("").ends_with("/other"));
}

TEST_CASE_FIXTURE(Trio, "a child's stash and a backlog that exceeds every queue move in order") {
  constexpr std::int64_t kBacklog = 100'000;
  const Pid child = a.spawn_below(x, "child");
  REQUIRE(child.tell(BoolValue()));
  filled(child, kBacklog);
  CHECK(a.losses_of_move(b.meta, {.grace = kLong, .requires_lossless = true}).empty());
  CHECK(count_of(child) == kBacklog);
}

TEST_CASE_FIXTURE(Trio, "a stop of a child during a move ends it on whichever node has it") {
  const Pid child = a.spawn_below(x, "child");
  a.spawn_below(child, "leaf");
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  REQUIRE(child.tell(PoisonPill()));
  SUBCASE("the move succeeds") {}
  SUBCASE("the move fails") {
    b.script.fails_to_restore = true;
  }
  b.script.before_start.open();
  const Member& host = moved.get() ? b : a;
  CHECK(eventually([&] { return host.find().children_count() == 0; }));
  CHECK(count() == 0);
}

TEST_CASE_FIXTURE(Trio, "a child that asks its parent while the tree stops gets its reply") {
  send(2);
  REQUIRE(count() == 2);
  const Pid child = a.spawn_below(x, "child");
  a.script.in_handler.is_closed = true;
  REQUIRE(child.tell(Ledger::Consult{x}));
  a.script.in_handler.await();
  auto moved = a.move_later(b);
  REQUIRE(eventually([&] { return is_moving(x); }));
  a.script.in_handler.open();
  REQUIRE(moved.get());
  CHECK(count_of(b.find({"child"})) == 2);
}

TEST_CASE_FIXTURE(Trio, "a move names what it loses, and without consent it disturbs nothing") {
  Script of_child;
  const Pid child = a.spawn_below(x, "child");
  std::string expected;
  MoveOptions consent{.grace = kLong, .accepts_losses = true};
  SUBCASE("an actor saves no snapshot") {
    REQUIRE(internal::spawn_child(child, "plain", internal::spec_of<Agent>({}), {}));
    expected = "state x/child/plain;";
  }
  SUBCASE("a snapshot fails") {
    of_child.fails_to_save = true;
    REQUIRE(internal::spawn_child(x, "bad", internal::spec_of<Ledger>({}, &of_child), {}));
    expected = "state x/bad;";
    CHECK(fails_with(a.move(b, consent), ErrorCode::panic));
    consent = kLastResort;
  }
  CHECK_FALSE(a.move(b, {.grace = kLong, .requires_lossless = true}));
  CHECK_FALSE(a.move(b));
  CHECK(count_of(child) == 0);
  CHECK(a.script.stops == 0);
  CHECK(a.losses_of_move(b.meta, consent) == expected);
  CHECK(b.runs("x"));
}

TEST_CASE_FIXTURE(Trio, "a tree stays undisturbed if the target lacks the kind of a child") {
  auto spec = internal::spec_of<Agent>({});
  spec.kind = "agent";
  const auto child = spawn_child_from_outside(x, "child", {std::move(spec), {}});
  REQUIRE(child);
  CHECK(fails_with(a.move(b), ErrorCode::type_not_registered));
  CHECK(child->ask<std::string>(Agent::Run{[](ReceiveContext&) {}}, kLong));
  CHECK(a.script.stops == 0);
}

TEST_CASE_FIXTURE(Trio, "the summary of a tree names the descendants that are too deep") {
  Pid deepest = x;
  for (std::size_t i = 0; i <= Descendant::kMaxDepth; ++i)
    deepest = a.spawn_below(deepest, "n" + std::to_string(i));
  const wire::TreeSummary tree = remote::summarize_tree(x);
  REQUIRE(tree.beyond_limits.count == 1);
  CHECK(tree.beyond_limits.paths[0].ends_with("/" + deepest.name()));
}

TEST_CASE("as a last resort, a tree moves without the subtree whose kind the target lacks") {
  const MovingTree tree{"x",
                        0,
                        {Descendant{"x/a", "rare", "", "s"}, Descendant{"x/a/leaf", "k", {}, "s"},
                         Descendant{"x/ab", "k", {}, "s"}, Descendant{"x/c", "rare", "", "s"}}};
  const Host target{{}, {"k"}};
  CHECK_FALSE(pack_tree(tree, target, 10'000));
  const auto packed = pack_tree(tree, target, 10'000, /*may_lose_children=*/true);
  REQUIRE(packed);
  REQUIRE(packed->descendants.size() == 1);
  CHECK(packed->descendants[0].path == "x/ab");
  CHECK(packed->losses.size() == 3);
}

TEST_CASE("a target that takes no children does not hide a child that was spawned too late") {
  Host target;
  target.abilities.moves_actors = false;
  const MovingTree tree{"x", 1, {}, {Loss{"x/late", Loss::Kind::child}}};
  const auto packed = pack_tree(tree, target, 10'000);
  REQUIRE(packed);
  REQUIRE(packed->losses.size() == 2);
  CHECK(packed->losses[0].kind == Loss::Kind::state);
  CHECK(packed->losses[1] == tree.losses[0]);
}

TEST_CASE(
    "as a last resort, a descendant whose kind is too long is lost instead of its whole tree") {
  const std::string kind(wire::TakeOver::kMaxKindBytes + 1, 'k');
  const auto packed = pack_tree({"x", 0, {Descendant{"x/a", kind, {}, "s"}}}, Host{}, 10'000,
                                /*may_lose_children=*/true);
  REQUIRE(packed);
  CHECK(packed->descendants.empty());
  CHECK(packed->losses.size() == 1);
}

TEST_CASE_FIXTURE(Trio, "a tree goes back if a child does not start on the target") {
  const Pid leaf = filled(a.spawn_below(a.spawn_below(x, "child"), "leaf"), 3);
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  // These go to the target, which has the name by now.
  c.send(5);
  b.script.fails_to_make = true;
  b.script.before_start.open();
  CHECK(fails_with(moved.get(), ErrorCode::init_failure));
  CHECK_FALSE(b.runs("x"));
  await_handled(8);
  CHECK(count() == 5);
  CHECK(count_of(leaf) == 3);
  CHECK(b.script.handled == 0);
}

TEST_CASE_FIXTURE(Trio, "the last resort names a child that does not start on the target") {
  a.spawn_below(a.spawn_below(x, "child"), "leaf");
  b.script.before_start.is_closed = true;
  auto losses =
      std::async(std::launch::async, [&] { return a.losses_of_move(b.meta, kLastResort); });
  b.script.before_start.await();
  b.script.fails_to_make = true;
  b.script.before_start.open();
  CHECK(losses.get() == "child x/child;child x/child/leaf;");
}

TEST_CASE_FIXTURE(Trio, "the inventory of a tree tells what can move") {
  REQUIRE(
      internal::spawn_child(a.spawn_below(x, "child"), "plain", internal::spec_of<Agent>({}), {}));
  const std::vector<TreeMember> tree = inventory_of(x);
  REQUIRE(tree.size() == 3);
  CHECK((tree[0].path == "x" && tree[0].state == StateInMove::saved));
  CHECK((tree[1].path == "x/child" && tree[1].kind == "ledger" && tree[1].is_from_outside));
  CHECK((tree[2].path == "x/child/plain" && !tree[2].is_from_outside &&
         tree[2].state != StateInMove::saved));
}

TEST_CASE(
    "a tree that exceeds its request stays, or as a last resort loses the largest snapshots") {
  const auto child = [](const char* path, std::size_t bytes) {
    return Descendant{path, "k", {}, std::string(bytes, 's')};
  };
  const MovingTree tree{"x", 100, {child("x/a", 600), child("x/b", 500), child("x/c", 10)}};
  CHECK_FALSE(pack_tree(tree, Host{}, 1'000));
  const auto packed = pack_tree(tree, Host{}, 1'000, /*may_lose_children=*/true);
  REQUIRE(packed);
  REQUIRE(packed->losses.size() == 1);
  CHECK(packed->losses[0].what == "x/a");
  CHECK_FALSE(packed->descendants.at(0).snapshot);
  CHECK(packed->descendants.at(1).snapshot == tree.descendants[1].snapshot);
}

TEST_CASE("the paths of descendants and the lists of losses are bounded") {
  std::string deepest = "x";
  for (std::size_t i = 0; i < Descendant::kMaxDepth; ++i) deepest += "/a";
  CHECK(is_descendant_path(deepest, "x"));
  CHECK_FALSE(is_descendant_path(deepest + "/a", "x"));
  for (const char* path : {"x", "x/", "x//a", "x/a/", "xy/a", "y/a"})
    CHECK_FALSE(is_descendant_path(path, "x"));

  const std::vector<Loss> losses = shorten(std::vector<Loss>(1'000, {"x/a", Loss::Kind::child}));
  REQUIRE(losses.size() == 51);
  CHECK((losses.back().what == "x" && losses.back().count == 950));
}

TEST_CASE_FIXTURE(Trio, "an actor that ends while its move waits for it is not found") {
  a.script.in_handler.is_closed = true;
  send(1);
  a.script.in_handler.await();
  CHECK(x.stop());
  const auto let_it_end = [&] {
    a.script.in_handler.open();
    return false;
  };
  CHECK(fails_with(a.move(b, {.grace = kLong, .is_cancelled = let_it_end}),
                   ErrorCode::actor_not_found));
}

TEST_CASE_FIXTURE(Trio, "an actor that does not start on the target continues with its snapshot") {
  send(2);
  b.script.fails_to_restore = true;
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  send(2);
  CHECK(fails_with(a.move(c), ErrorCode::relocation_in_progress));
  b.script.before_start.open();
  const Status outcome = moved.get();
  REQUIRE_FALSE(outcome);
  CHECK(outcome.error().message().find("unknown format") != std::string::npos);
  CHECK(count() == 4);
  CHECK(c.system->actor_of("x")->path() == x.path());
  CHECK(a.move(c));
}

TEST_CASE_FIXTURE(Trio,
                  "after a failed return, flushes follow the messages of the first forwarder") {
  REQUIRE(a.move(b));
  a.script.fails_to_restore = true;
  REQUIRE_FALSE(b.move(a));
  CHECK(LocalActors(*a.system).find_moved("x") == x);
}

TEST_CASE_FIXTURE(Trio, "an actor that starts on neither node moves on with state and messages") {
  send(2);
  a.script.fails_to_start = true;
  b.script.fails_to_start = true;
  REQUIRE_FALSE(a.move(b));
  send(2);
  REQUIRE(a.move(c));
  CHECK(count() == 4);
  CHECK(a.script.stops == 1);
}

TEST_CASE_FIXTURE(Trio, "messages that reach a target on which the actor does not start go back") {
  b.script.fails_to_restore = true;
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  const Pid on_target = *c.system->actor_of("x");
  c.send(5);
  auto asked = start_ask(on_target, Message::make<Empty>(), kLong);
  // This request follows them on the cable.
  REQUIRE(
      c.client->call({"127.0.0.1", 4102}, wire::FindActor{"agent-4102"}, std::chrono::seconds(30))
          .get());
  b.script.before_start.open();
  REQUIRE_FALSE(moved.get());
  CHECK(asked->wait());
  c.send(5);
  REQUIRE(on_target.tell(entry(0, 0)));
  await_handled(11);
  CHECK(count() == 11);
  CHECK_FALSE(b.runs("x"));
  CHECK(b.script.stops == 0);
  CHECK_FALSE(c.finds_actor_on(b).value_or(true));
  CHECK(c.finds_actor_on(a).value_or(false));

  SUBCASE("a later move succeeds") {
    b.script.fails_to_restore = false;
    REQUIRE(a.move(b));
    CHECK(on_target.ask<Int64Value>(Empty(), kLong)->value() == 11);
  }
  SUBCASE("the actor stops") {
    REQUIRE(x.stop_blocking());
    CHECK(eventually([&] { return !on_target.ask<Int64Value>(Empty(), kLong); }));
  }
}

TEST_CASE_FIXTURE(Trio, "senders on the target wait for a start that takes longer than a lookup") {
  REQUIRE(a.move(b));
  REQUIRE(b.move(c));
  REQUIRE(b.system->stop());
  a.script.before_start.is_closed = true;
  auto moved = c.move_later(a);
  a.script.before_start.await();
  send(5);  // to the forwarder of the first move
  a.send(5);
  // This lookup gives up after those of the messages.
  const auto found = a.system->actor_of("x");
  CHECK((!found && found.error().is(ErrorCode::relocation_in_progress)));
  a.script.before_start.open();
  REQUIRE(moved.get());
  await_handled(10);
  CHECK(count() == 10);
}

TEST_CASE_FIXTURE(Trio, "without the store, a forwarder finds its actor by asking the members") {
  REQUIRE(a.move(b));
  REQUIRE(b.move(c));
  REQUIRE(b.system->stop());
  a.script.fails_to_restore = true;
  REQUIRE_FALSE(c.move(a));
  a.registry->close();
  a.directory->forget_name("x");
  send(5);
  CHECK(count() == 5);
}

TEST_CASE_FIXTURE(
    Trio, "a node confirms an actor that runs or moves, but none that starts or is paused") {
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  for (const Member* member : {&a, &b, &c}) {
    CHECK(member->finds_actor_on(a).value_or(false));
    CHECK(is_undecided(member->finds_actor_on(b)));
    CHECK_FALSE(member->finds_actor_on(c).value_or(true));
  }
  b.script.before_start.open();
  REQUIRE(moved.get());
  CHECK_FALSE(c.finds_actor_on(a).value_or(true));
  CHECK(c.finds_actor_on(b).value_or(false));
  LocalActors(*b.system).pause_actors_at(TimePoint::min());
  CHECK(is_undecided(c.finds_actor_on(b)));
}

TEST_CASE_FIXTURE(Trio, "a forwarder loses no message while the record of its actor is missing") {
  b.script.fails_to_restore = true;
  REQUIRE_FALSE(a.move(b));
  REQUIRE(a.move(c));
  x = LocalActors(*b.system).find_moved("x");
  remove_record();
  send(300);
  CHECK(count() == 300);
}

TEST_CASE_FIXTURE(Trio,
                  "a forwarder holds messages while the node of its actor cannot be reached") {
  bool has_record = true;
  SUBCASE("the actor has a record") {}
  SUBCASE("it has none") {
    has_record = false;
  }
  REQUIRE(a.move(b));
  if (!has_record) remove_record();
  disconnect(b);
  const int dialled = cable->dialled();
  send(100);
  REQUIRE(eventually([&] { return cable->dialled() > dialled + 5; }));
  CHECK_FALSE(a.close_mover(600ms));
  cable->attach(b.meta.remoting_port, *b.service);
  CHECK(count() == 100);
  CHECK(a.close_mover(kLong));
}

TEST_CASE_FIXTURE(Trio, "asks that a forwarder cannot send yet remain in its mailbox") {
  REQUIRE(a.move(b));
  disconnect(b);
  std::vector<std::shared_ptr<Completion<Message>>> asks;
  for (int i = 0; i < 300; ++i) asks.push_back(start_ask(x, Message::make<Empty>(), kLong));
  const int dialled = cable->dialled();
  REQUIRE(eventually([&] { return cable->dialled() > dialled + 5; }));
  CHECK(x.mailbox_depth() >= 300 - 257);
  cable->attach(b.meta.remoting_port, *b.service);
  CHECK(std::ranges::all_of(asks, [](auto& ask) { return ask->wait().has_value(); }));
}

TEST_CASE_FIXTURE(
    Trio, "a forwarder whose receiver has crashed keeps further messages for the next actor") {
  REQUIRE(a.move(b));
  REQUIRE(count() == 0);
  disconnect(b);
  send(1000);
  REQUIRE(eventually([&] { return a.directory->held_messages() != 0; }));
  remove_record();
  c.spawn("x");
  CHECK(count() == 1000);
}

TEST_CASE_FIXTURE(Trio, "a forwarder sends at most 256 messages to a node that does not respond") {
  REQUIRE(a.move(b));
  REQUIRE(count() == 0);
  cable->discard_sent(true);
  send(1000);
  REQUIRE(eventually([&] { return x.mailbox_depth() <= 1000 - 256; }));
  disconnect(b);
  cable->discard_sent(false);
  remove_record();
  c.spawn("x");
  await_handled(1000 - 256);
}

TEST_CASE_FIXTURE(Trio, "a forwarder holds messages while only other requests reach its receiver") {
  REQUIRE(a.move(b));
  // The connections of the move remain.
  cable->detach(b.meta.remoting_port);
  const int dialled = cable->dialled();
  send(1000);
  REQUIRE(eventually([&] { return cable->dialled() > dialled + 2; }));
  REQUIRE(a.system->dead_letters_count() == 0);
  cable->attach(b.meta.remoting_port, *b.service);
  CHECK(count() == 1000);
}

TEST_CASE_FIXTURE(Trio, "messages that a forwarder holds when its node stops become dead letters") {
  REQUIRE(a.move(b));
  disconnect(b);
  auto ask = start_ask(x, Message::make<Empty>(), kLong);
  send(999);
  REQUIRE(eventually([&] { return x.mailbox_depth() == 1000 - 257; }));
  CHECK(eventually(
      [&] { return messages_to_forward(*a.system) + a.directory->held_messages() == 1000; }));
  REQUIRE(a.system->stop());
  REQUIRE(a.system->dead_letters_count() == 1000);
  CHECK(ask->wait().error().is(ErrorCode::system_shutting_down));
}

TEST_CASE_FIXTURE(Trio,
                  "a forwarder refuses messages once all members have denied having its actor") {
  REQUIRE(a.move(b));
  REQUIRE(b.system->actor_of("x")->stop_blocking());
  const auto reply = x.ask<Int64Value>(Empty(), kLong);
  CHECK((!reply && reply.error().is(ErrorCode::actor_not_found)));
}

TEST_CASE("many questions to one node share a connection, and all of them end") {
  bool responds = true;
  SUBCASE("the node responds") {}
  SUBCASE("it does not") {
    responds = false;
  }
  // While the clock stands still, no question expires, however slow the machine is.
  Trio trio(responds ? std::make_shared<FakeClock>() : nullptr);
  trio.cable->discard_sent(!responds);
  std::vector<std::shared_ptr<Completion<bool>>> answers;
  const Address address = *Address::parse(trio.x.path());
  for (int i = 0; i < 1000; ++i)
    answers.push_back(Completion<bool>::of([&](auto done) {
      trio.b.directory->locator_environment()->has_actor(address, std::move(done));
    }));
  CHECK(std::ranges::all_of(
      answers, [&](auto& answer) { return answer->wait().value_or(false) == responds; }));
  // A second one after the timeout of tells.
  CHECK(trio.cable->dialled() <= (responds ? 1 : 2));
  CHECK(trio.cable->discarded() <= 2 * kMaxOpenActorQueries);
}

TEST_CASE_FIXTURE(Trio, "an actor that is starting when its node pauses handles no message") {
  const RemoteAccess target(*b.system);
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  target.actors().pause_actors_at(TimePoint::min());
  bool is_given_up = false;
  SUBCASE("the node continues") {}
  SUBCASE("the node gives up its actors") {
    is_given_up = true;
    for (const Pid& actor : target.actors().top_level_actors()) stop_on_this_node(actor);
  }
  b.script.before_start.open();
  REQUIRE(moved.get());
  if (is_given_up) {
    CHECK(eventually([&] { return b.script.stops == 1; }));
    return;
  }
  const Pid later = b.spawn("later");
  for (const Pid& actor : {*b.system->actor_of("x"), later}) {
    REQUIRE(actor.tell(entry(0, 0)));
    CHECK_FALSE(actor.ask<Int64Value>(Empty(), 50ms));
  }
  CHECK(b.script.handled == 0);
  target.actors().pause_actors_at(TimePoint::max());
  await_handled(2);
}

TEST_CASE_FIXTURE(Trio, "a request that arrives after the move has failed starts no second actor") {
  b.script.before_claim.is_closed = true;
  while (!b.script.before_claim.is_reached) REQUIRE_FALSE(a.move(b, {.start_timeout = 200ms}));
  send(2);
  b.script.before_claim.open();
  REQUIRE(eventually([&] { return b.script.requests != 0; }));
  CHECK_FALSE(b.runs("x"));
  CHECK(count() == 2);
}

TEST_CASE_FIXTURE(Trio, "an actor that cannot read its own snapshot restarts without it") {
  send(2);
  a.script.fails_to_restore = true;
  b.script.fails_to_restore = true;
  CHECK_FALSE(a.move(b));
  CHECK(count() == 0);
  CHECK(a.runs("x"));
}

TEST_CASE_FIXTURE(Trio, "a move whose response is lost succeeds") {
  send(2);
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  send(2);
  cable->cut();
  b.script.before_start.open();
  CHECK(moved.get());
  CHECK(b.runs("x"));
  CHECK(count() == 4);
}

TEST_CASE_FIXTURE(Trio, "a stop during a move ends the actor on whichever node has it") {
  SUBCASE("the move succeeds") {}
  SUBCASE("the move fails") {
    b.script.fails_to_restore = true;
  }
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  CHECK(x.stop());
  b.script.before_start.open();
  moved.wait();
  CHECK(eventually([&] { return !a.runs("x") && !b.runs("x") && !c.system->actor_of("x"); }));
}

TEST_CASE_FIXTURE(Trio, "a node that gives up a moving actor does not stop it on another node") {
  bool succeeds = true;
  SUBCASE("the move succeeds") {}
  SUBCASE("the move fails") {
    succeeds = false;
  }
  send(2);
  b.script.fails_to_restore = !succeeds;
  b.script.before_start.is_closed = true;
  auto moved = a.move_later(b);
  b.script.before_start.await();
  CHECK(is_moving(x));
  stop_on_this_node(x);
  b.script.before_start.open();
  CHECK(moved.get().has_value() == succeeds);
  CHECK(eventually([&] { return !a.runs("x"); }));
  if (!succeeds) return;
  stop_on_this_node(x);
  CHECK(count() == 2);
  CHECK(b.script.stops == 0);
}

}  // namespace actor_mover_test
