#include "goakt/cluster/names/io/actor_directory.h"

#include "goakt/actor/messages.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "goakt/base/async/completion.h"
#include "goakt/cluster/names/io/named_route.h"
#include "goakt/cluster/names/io/routes.h"
#include "goakt/remote/peer_client.h"
#include "tests/unit/cluster/core/memory_store.h"
#include "tests/unit/manual_executor.h"
#include "tests/unit/remote/cable.h"
#include "tests/unit/remote/support.h"

#include <doctest/doctest.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace actor_directory_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

constexpr std::uint16_t kPort = 4100;

struct Watch {};

struct SlowSearch final : OtherClusters {
  std::optional<std::string> local_name(const std::string& name) const override { return name; }

  void find(const std::string&, std::function<void(Result<Address>)> done) override {
    finish = std::move(done);
  }

  std::optional<Address> cached(const std::string&) override { return std::nullopt; }

  std::function<void(Result<Address>)> finish;
};

// The directory of a node that is a member.
struct Member {
  Member() {
    SystemOptions options;
    options.port = kPort;
    auto made = ActorSystem::create("sys", std::move(options));
    REQUIRE(made);
    system = *std::move(made);
    REQUIRE(system->start());
    client = std::make_shared<remote::Client>(*system, std::make_shared<remote::Cable>());
    node = RemoteAccess(*system).prefix();
    node = node.substr(node.find('@') + 1);
    node.pop_back();
    registry = Registry::create(store, clock, timers.executor(), timers.executor(),
                                {.node = NodeAddress(node), .birthdate = clock.wall()});
    registry->start([](const Status& started) { REQUIRE(started); });
    directory.open(*system, client, registry, {});
  }

  ~Member() {
    directory.close();
    registry->close();
    client->close(0s);
    static_cast<void>(system->stop());
  }

  Result<Pid> resolve(const std::string& name) {
    const auto outcome = std::make_shared<std::promise<Result<Pid>>>();
    auto found = outcome->get_future();
    directory.resolve(name, [outcome](Result<Pid> pid) { outcome->set_value(std::move(pid)); });
    return found.get();
  }

  FakeClock clock;
  MemoryStore store{clock};
  ManualExecutor timers{clock};
  std::unique_ptr<ActorSystem> system;
  std::shared_ptr<remote::Client> client;
  std::string node;
  std::shared_ptr<Registry> registry;
  ActorDirectory directory;
};

}  // namespace

TEST_CASE("an actor that has stopped does not exist, although its name has not been released yet") {
  Member member;
  const auto address = Address::parse("goakt://sys@" + member.node + "/gone", Uuid(1, 1));
  member.registry->serve([](const Status& claimed) { REQUIRE(claimed); }, &Claims::claim,
                         {.address = *address, .kind = "kind"});
  const auto found = member.resolve("gone");
  REQUIRE_FALSE(found);
  CHECK(found.error().is(ErrorCode::actor_not_found));
}

TEST_CASE("a name that does not exist fails without waiting for actors that are being relocated") {
  Member member;
  const ActorRecord moving{.address = *Address::parse("goakt://sys@10.0.0.9:1/moving"),
                           .kind = "kind",
                           .owner = {.node = "10.0.0.9:1", .birthdate = 1},
                           .relocatable = true};
  member.store.create("actors::moving", moving.encode(), {}, [](const auto&) {});
  member.registry->resolve("moving", [](const Result<Address>& found) {
    CHECK((!found && found.error().is(ErrorCode::relocation_in_progress)));
  });
  // The store responds before a call returns, so only a retry could delay the result.
  bool has_failed = false;
  member.directory.resolve("never", [&](const Result<Pid>& found) {
    has_failed = !found && found.error().is(ErrorCode::actor_not_found);
  });
  CHECK(has_failed);
}

TEST_CASE("a child of a GoAkt 4.6 node is found under its qualified name, until it is forgotten") {
  Member member;
  const ActorRecord child{.address = *Address::parse("goakt://sys@10.0.0.9:1/a/b/kid"),
                          .kind = "kind"};
  member.store.create("actors::a/b/kid", child.encode(), {}, [](const auto&) {});
  const auto found = member.resolve("a/b/kid");
  REQUIRE(found);
  CHECK(found->path() == child.address.text());
  CHECK_FALSE(member.resolve("kid"));
  REQUIRE(member.registry->cached("a/b/kid"));
  member.registry->run(&Lookup::forget, child.address);
  CHECK_FALSE(member.registry->cached("a/b/kid"));
}

TEST_CASE("an actor that watches a name without an actor gets Terminated") {
  Member member;
  const auto handle = member.directory.handle_of("never");
  REQUIRE(handle);
  const auto ended = std::make_shared<std::promise<std::string>>();
  const auto watcher =
      member.system->spawn_function("watcher", [ended, &handle](ReceiveContext& ctx) -> Status {
        if (ctx.message<Watch>() != nullptr) ctx.watch(*handle);
        if (const auto* notice = ctx.message<Terminated>()) ended->set_value(notice->path);
        return {};
      });
  REQUIRE(watcher->tell(Watch()));
  auto path = ended->get_future();
  REQUIRE(path.wait_for(60s) == std::future_status::ready);
  CHECK(path.get() == handle->path());
}

TEST_CASE("a route is evicted unless it has messages in transit") {
  Member member;
  const ActorRecord far{.address = *Address::parse("goakt://sys@10.0.0.9:1/far"), .kind = "kind"};
  member.store.create("actors::far", far.encode(), {}, [](const auto&) {});
  const auto routes = std::make_shared<Routes>(
      std::make_shared<NameResolver>(*member.system, member.client, member.registry));
  const auto send = [&](const std::string& name) {
    const std::shared_ptr<NamedRoute> route = *routes->route_of(name);
    Message message = Message::make<PoisonPill>();
    REQUIRE(route->send(message, IfRefused::returned));
    return std::weak_ptr(route);
  };
  const auto busy = send("far");
  const auto idle = send("never");
  CHECK(remote::eventually([&] { return idle.expired(); }));
  CHECK_FALSE(busy.expired());
}

TEST_CASE("other datacenters are searched only for names that are not found") {
  struct HasEveryActor final : OtherClusters {
    std::optional<std::string> local_name(const std::string& name) const override { return name; }

    void find(const std::string& name, std::function<void(Result<Address>)> done) override {
      done(Address::parse("goakt://far@10.0.0.1:1/" + name));
    }

    std::optional<Address> cached(const std::string&) override { return std::nullopt; }
  };

  Member member;
  member.directory.set_other_clusters(std::make_shared<HasEveryActor>());
  member.directory.open(*member.system, member.client, member.registry, {});
  const auto discover = [&] {
    return block_on_call<Pid>([&](auto done) { member.directory.discover("a", done); });
  };
  CHECK(discover().value_or(Pid()).path() == "goakt://far@10.0.0.1:1/a");
  // Lookups of other nodes use resolve(), so they cannot circle between datacenters.
  CHECK_FALSE(member.resolve("a"));
  member.registry->close();
  CHECK_FALSE(discover());
}

TEST_CASE("an actor that is spawned in this cluster while others are searched is found") {
  Member member;
  const auto others = std::make_shared<SlowSearch>();
  member.directory.set_other_clusters(others);
  member.directory.open(*member.system, member.client, member.registry, {});
  auto found = Completion<Pid>::of([&](auto done) { member.directory.discover("a", done); });
  REQUIRE(others->finish);
  const ActorRecord spawned{.address = *Address::parse("goakt://sys@10.0.0.9:1/a"), .kind = "kind"};
  member.store.create("actors::a", spawned.encode(), {}, [](const auto&) {});
  std::exchange(others->finish, nullptr)(fail(ErrorCode::actor_not_found));
  CHECK(found->wait().value_or(Pid()).path() == "goakt://sys@10.0.0.9:1/a");
}

TEST_CASE("the messages that a route has held neither wait for a full mailbox nor are lost") {
  Member member;
  const auto others = std::make_shared<SlowSearch>();
  member.directory.set_other_clusters(others);
  member.directory.open(*member.system, member.client, member.registry, {});
  for (int i = 0; i < 100; ++i) {
    Message message = Message::make<Watch>();
    REQUIRE(member.directory.tell("a", message));
  }
  const LocalActors local_actors(*member.system);
  local_actors.pause_actors_at(TimePoint::min());
  const auto handled = std::make_shared<std::atomic<int>>(0);
  const auto count = [handled](ReceiveContext& ctx) -> Status {
    if (ctx.message<Watch>() != nullptr) ++*handled;
    return {};
  };
  const auto actor = member.system->spawn_function("a", count, {.mailbox = Mailbox::bounded(16)});
  REQUIRE(actor);
  std::exchange(others->finish, nullptr)(fail(ErrorCode::actor_not_found));
  CHECK(remote::eventually([&] { return actor->mailbox_depth() >= 100; }));
  local_actors.pause_actors_at(TimePoint::max());
  CHECK(remote::eventually([&] { return *handled == 100; }));
}

TEST_CASE("a callback of the registry never waits for room in a mailbox") {
  Member member;
  LocalActors(*member.system).pause_actors_at(TimePoint::min());
  const auto actor = member.system->spawn_function("a", [](ReceiveContext&) { return Status(); },
                                                   {.mailbox = Mailbox::bounded(1)});
  REQUIRE(actor);
  REQUIRE(actor->tell(Watch()));
  Status sent;
  member.registry->resolve("never", [&](const Result<Address>&) { sent = actor->tell(Watch()); });
  REQUIRE_FALSE(sent);
  CHECK(sent.error().is(ErrorCode::mailbox_full));
}

TEST_CASE("a timeout of the store is not reported as one of the actor") {
  Error error = explain_store_error(Error(ErrorCode::request_timeout));
  CHECK(error.is(ErrorCode::cluster_quorum));
  CHECK(error.message() == "the actor registry does not respond: request timed out");
  CHECK(explain_store_error(Error(ErrorCode::actor_already_exists))
            .is(ErrorCode::actor_already_exists));
}

TEST_CASE("of the nodes that have a schedule, one sends the message of each run") {
  Member member;
  const auto store = std::make_shared<MemoryStore>(member.clock);
  member.directory.open(*member.system, member.client, member.registry, {.store = store});
  const auto now = std::chrono::floor<std::chrono::seconds>(SystemClock::instance().wall());
  const auto claims = [&](std::string reference, std::chrono::sys_seconds time) {
    auto claimed = Completion<bool>::of([&](auto done) {
      member.directory.claim_run({std::move(reference), time, 1min}, done);
    });
    return *claimed->wait();
  };
  CHECK(claims("a", now));
  CHECK_FALSE(claims("a", now));
  CHECK(claims("b", now));
  CHECK(claims("a", now + 1s));
  // Another node may have sent it.
  CHECK_FALSE(claims("a", now - 1h));
}

}  // namespace actor_directory_test
