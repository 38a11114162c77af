// The table of verbs by forms of address. Each test case is a verb, its template argument is the
// form, and it runs with the receiver on the caller's node and on another one. The verbs of
// goakt::Client, which has no handles, are tested in tests/unit/remote/client/client_test.cc.

#include "goakt/goakt.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

namespace testkit_verbs_test {

using namespace std::chrono_literals;
using goakt::GrainId;
using goakt::GrainOf;
using goakt::Pid;
using goakt::PidOf;
using goakt::ReceiveContext;
using goakt::Ref;
using goakt::RefOf;
using goakt::Result;
using goakt::TestKit;
using Number = google::protobuf::Int64Value;
using Stop = google::protobuf::BoolValue;

Number number(std::int64_t value) {
  return goakt::make<Number>([&](Number& made) { made.set_value(value); });
}

// The receiver. It replies with the sum of the numbers so far.
class Sum final : public goakt::Actor {
  Number add(const Number& more) { return number(sum_ += more.value()); }

  void stop(const Stop&, ReceiveContext& ctx) { ctx.shutdown(); }

  std::int64_t sum_ = 0;

 public:
  static constexpr std::string_view kind = "sum";
  static constexpr auto handles = goakt::handlers(&Sum::add, &Sum::stop);
};

// The kind of the same class as a spawned actor.
constexpr std::string_view kActorKind = "spawned-sum";
constexpr std::string_view kName = "receiver";

// A form of address: the type Address, made from the simpler address Source.
template <class AddressType, class SourceType = AddressType>
struct Form {
  using Address = AddressType;
  using Source = SourceType;
  static constexpr bool is_grain = std::derived_from<Source, GrainId>;
};

using Forms = std::tuple<Form<Pid>, Form<PidOf<Sum>>, Form<std::string>, Form<GrainId>,
                         Form<GrainOf<Sum>>, Form<Ref, Pid>, Form<Ref, std::string>,
                         Form<Ref, GrainId>, Form<RefOf<Sum>, PidOf<Sum>>,
                         Form<RefOf<Sum>, std::string>, Form<RefOf<Sum>, GrainOf<Sum>>>;

// A caller's node and a receiver, in one of two subcases. A grain is not active yet, so that each
// verb has to activate it.
template <class F>
class Stage {
 public:
  Stage() {
    SUBCASE("on this node") {
      local_.emplace();
      local_->register_grain<Sum>();
      if (!F::is_grain) actor_ = local_->spawn<Sum>(kName);
    }
    SUBCASE("through another node") {
      goakt::TestClusterOptions options{.nodes = 2};
      options.node_settings[1] = {{"cluster.roles", "receivers"}};
      cluster_.emplace(1, std::move(options), [](goakt::Plugin& plugin) {
        plugin.actor<Sum>(kActorKind);
        plugin.grain<Sum>({.actor = {.role = "receivers"}});
      });
      if (!F::is_grain) actor_ = kit().spawn_on(kName, kActorKind, {.node = cluster_->address(1)});
    }
  }

  // The kit of the caller's node.
  TestKit& kit() { return cluster_ ? cluster_->node(0) : *local_; }

  typename F::Address address() const { return typename F::Address(source()); }

  // Spawns an actor that calls `step` for each Number, and passes each Terminated to terminated().
  Pid caller(std::function<void(ReceiveContext&)> step) {
    const auto receive = [this, step](ReceiveContext& ctx) -> goakt::Status {
      if (ctx.message<Number>() != nullptr) step(ctx);
      if (const auto* notice = ctx.message<goakt::Terminated>()) terminated = notice->actor;
      return {};
    };
    const goakt::Reentrancy requests{.mode = goakt::ReentrancyMode::allow_all};
    const Result<Pid> pid =
        kit().system().spawn_function("caller", receive, {.reentrancy = requests});
    REQUIRE(pid);
    return *pid;
  }

  // Lets an actor take one step, and then a second pass.
  void run_in_actor(std::function<void(ReceiveContext&)> step) {
    kit().tell(caller(std::move(step)), number(0));
    kit().advance(1s);
  }

  // Reads the sum on the receiver's own node, and checks that it runs there.
  std::int64_t sum() {
    TestKit& home = cluster_ ? cluster_->node(1) : *local_;
    const GrainOf<Sum> grain(kName);
    REQUIRE((F::is_grain ? home.is_active(grain) : home.system().actor_of(kName)->is_local()));
    return home.ask<Number>(F::is_grain ? Ref(grain) : Ref(kName), number(0)).value();
  }

  std::optional<Ref> terminated;

 private:
  typename F::Source source() const {
    if constexpr (F::is_grain)
      return GrainOf<Sum>(kName);
    else if constexpr (std::derived_from<typename F::Source, Pid>)
      return typename F::Source(actor_);
    else
      return std::string(kName);
  }

  std::optional<TestKit> local_;
  std::optional<goakt::TestCluster> cluster_;
  Pid actor_;
};

// Replies with what the receiver replies to it.
template <class Address>
class Asker final : public goakt::Actor {
  goakt::Task<Result<Number>> ask(const Number& m, ReceiveContext& ctx) {
    co_return co_await ctx.ask<Number>(to_, m, 5s);
  }

  const Address to_;

 public:
  explicit Asker(Address to) : to_(std::move(to)) {}

  static constexpr auto handles = goakt::handlers(&Asker::ask);
};

#define VERB(name, id) TEST_CASE_TEMPLATE_DEFINE(name, F, id)

VERB("an actor tells", actor_tells) {
  Stage<F> stage;
  stage.run_in_actor([&](ReceiveContext& ctx) { ctx.tell(stage.address(), number(5)); });
  CHECK(stage.sum() == 5);
}

VERB("an actor asks", actor_asks) {
  Stage<F> stage;
  const Pid asker =
      stage.kit().template spawn<Asker<typename F::Address>>("asker", {}, stage.address());
  CHECK(stage.kit().template ask<Number>(asker, number(5)).value() == 5);
  CHECK(stage.sum() == 5);
}

VERB("an actor forwards an ask", actor_forwards) {
  Stage<F> stage;
  const Pid front = stage.caller([&](ReceiveContext& ctx) { ctx.forward(stage.address()); });
  CHECK(stage.kit().template ask<Number>(front, number(5)).value() == 5);
  CHECK(stage.sum() == 5);
}

VERB("an actor requests", actor_requests) {
  std::int64_t reply = 0;
  Stage<F> stage;
  stage.run_in_actor([&](ReceiveContext& ctx) {
    ctx.request(stage.address(), number(5)).then([&](Result<Number> sum) {
      reply = sum ? sum->value() : -1;
    });
  });
  CHECK(reply == 5);
  CHECK(stage.sum() == 5);
}

VERB("an actor pipes", actor_pipes) {
  Stage<F> stage;
  stage.run_in_actor(
      [&](ReceiveContext& ctx) { ctx.pipe_to(stage.address(), [] { return number(5); }); });
  CHECK(stage.sum() == 5);
}

VERB("an actor watches", actor_watches) {
  Stage<F> stage;
  stage.run_in_actor([&](ReceiveContext& ctx) { ctx.watch(stage.address()); });
  CHECK(stage.sum() == 0);
  CHECK_FALSE(stage.terminated.has_value());
  stage.kit().tell(stage.address(), Stop());
  stage.kit().run_until([&] { return stage.terminated.has_value(); });
  CHECK((*stage.terminated == Ref(stage.address())));
}

VERB("an actor ends a watch", actor_unwatches) {
  Stage<F> stage;
  const Pid watcher = stage.caller([&](ReceiveContext& ctx) {
    ctx.message<Number>()->value() == 1 ? ctx.watch(stage.address()) : ctx.unwatch(stage.address());
  });
  for (const int step : {1, 0}) {
    stage.kit().tell(watcher, number(step));
    stage.kit().advance(1s);
  }
  stage.kit().tell(stage.address(), Stop());
  stage.kit().advance(1s);
  CHECK_FALSE(stage.terminated.has_value());
}

VERB("a system tells", system_tells) {
  Stage<F> stage;
  REQUIRE(stage.kit().system().tell(stage.address(), number(5)));
  stage.kit().advance(1s);
  CHECK(stage.sum() == 5);
}

VERB("a system asks, with and without blocking", system_asks) {
  std::int64_t reply = 0;
  Stage<F> stage;
  goakt::ActorSystem& system = stage.kit().system();
  system.ask_async<Number>(stage.address(), number(5), 5s,
                           [&](Result<Number> sum) { reply = sum ? sum->value() : -1; });
  stage.kit().advance(1s);
  CHECK(reply == 5);
  const Result<Number> second = system.ask<Number>(stage.address(), number(2), 5s);
  REQUIRE(second);
  CHECK(second->value() == 7);
  CHECK(stage.sum() == 7);
}

VERB("a system schedules", system_schedules) {
  Stage<F> stage;
  goakt::ActorSystem& system = stage.kit().system();
  REQUIRE(system.schedule_once(stage.address(), number(100), 1s));
  REQUIRE(system.schedule(stage.address(), number(1), 2s));
  stage.kit().advance(5s);
  CHECK(stage.sum() == 102);
}

VERB("a test tells and asks", kit_calls) {
  Stage<F> stage;
  stage.kit().tell(stage.address(), number(5));
  CHECK(stage.kit().template ask<Number>(stage.address(), number(2)).value() == 7);
  CHECK(stage.sum() == 7);
}

VERB("a probe tells and watches", probe_calls) {
  Stage<F> stage;
  goakt::TestProbe probe = stage.kit().probe();
  probe.watch(stage.address());
  probe.tell(stage.address(), number(5));
  stage.kit().advance(1s);
  CHECK(stage.sum() == 5);
  probe.tell(stage.address(), Stop());
  probe.expect_terminated(stage.address());
}

#undef VERB

TEST_CASE_TEMPLATE_APPLY(actor_tells, Forms);
TEST_CASE_TEMPLATE_APPLY(actor_asks, Forms);
TEST_CASE_TEMPLATE_APPLY(actor_forwards, Forms);
TEST_CASE_TEMPLATE_APPLY(actor_requests, Forms);
TEST_CASE_TEMPLATE_APPLY(actor_pipes, Forms);
TEST_CASE_TEMPLATE_APPLY(actor_watches, Forms);
TEST_CASE_TEMPLATE_APPLY(actor_unwatches, Forms);
TEST_CASE_TEMPLATE_APPLY(system_tells, Forms);
TEST_CASE_TEMPLATE_APPLY(system_asks, Forms);
TEST_CASE_TEMPLATE_APPLY(system_schedules, Forms);
TEST_CASE_TEMPLATE_APPLY(kit_calls, Forms);
TEST_CASE_TEMPLATE_APPLY(probe_calls, Forms);

}  // namespace testkit_verbs_test
