// Kinds of grains. The environment selects some of them:
//   GRAINS_DURABLE   adds grains.durable, for which a cluster needs a shared database
//   GRAINS_BUSY      adds the durable grains.busy and the actor grains.worker
//   GRAINS_NONE      leaves only the actor grains.caller
// Each activation and deactivation is a line of the file `activations` in the working directory.
#include "goakt/goakt.h"
#include "grains.pb.h"

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

namespace {

using namespace std::chrono_literals;
using namespace grains;
using goakt::ReceiveContext;

std::string node_of(const ReceiveContext& ctx) {
  const std::string path = ctx.self().path();
  const std::size_t host = path.find('@') + 1;
  return path.substr(host, path.find('/', host) - host);
}

Total total_of(std::int32_t value, const ReceiveContext& ctx) {
  Total total;
  total.set_value(value);
  total.set_name(ctx.grain().name());
  total.set_node(node_of(ctx));
  return total;
}

// The log would suppress frequent lines.
void note(const char* what, const goakt::Context& context) {
  std::ofstream("activations", std::ios::app) << what << ' ' << context.grain().to_string() << '\n';
}

// A name that begins with "broken" cannot be activated.
class Counter final : public goakt::Actor {
  goakt::Task<goakt::Result<Total>> add(const Add& order, ReceiveContext& ctx) {
    if (order.pause_ms() < 0) co_return goakt::fail("grains.BadPause", "the pause is negative");
    if (order.pause_ms() != 0) {
      ctx.log().info("grain pauses");
      if (auto woken = co_await ctx.sleep(order.pause_ms() * 1ms); !woken)
        throw std::move(woken).error();
    }
    // The amounts of a Call must arrive in their order.
    if (order.amount() > 1 && order.amount() != last_ + 1) value_ = -1'000'000;
    // An ask that only reads may arrive among the tells of a later Call, which can overtake it.
    if (order.amount() != 0) last_ = order.amount();
    value_ += order.amount();
    co_return total_of(value_, ctx);
  }

  std::int32_t value_ = 0;
  std::int32_t last_ = 0;

 public:
  static constexpr auto handles = goakt::handlers(&Counter::add);
  static constexpr auto exposes = goakt::messages<Add>();

  goakt::Status pre_start(goakt::Context& context) override {
    if (context.grain().name().starts_with("broken"))
      return goakt::fail("grains.Broken", "it is broken");
    note("activated", context);
    return {};
  }

  goakt::Status post_stop(goakt::Context& context) override {
    note("deactivated", context);
    return {};
  }
};

class DurableCounter final : public goakt::Durable<Total> {
  Total add(const Add& order, ReceiveContext& ctx) {
    if (order.amount() != 0) change().set_value(state().value() + order.amount());
    return total_of(state().value(), ctx);
  }

  goakt::Status later(const Later& order) {
    Add add;
    add.set_amount(order.amount());
    if (order.to().empty())
      remind(this, add, order.delay_ms() * 1ms, "later");
    else
      send<DurableCounter>(order.to(), add);
    return {};
  }

 public:
  static constexpr std::string_view kind = "grains.durable";
  static constexpr auto handles = goakt::handlers(&DurableCounter::add, &DurableCounter::later);
};

// It sleeps instead of computing, so that several busy nodes fit on a small machine.
class Busy final : public goakt::Durable<Total> {
  Total work(const Work& order, ReceiveContext& ctx) {
    std::this_thread::sleep_for(order.ms() * 1ms);
    change().set_value(state().value() + 1);
    return total_of(state().value(), ctx);
  }

 public:
  static constexpr std::string_view kind = "grains.busy";
  static constexpr auto handles = goakt::handlers(&Busy::work);
  static constexpr auto exposes = goakt::messages<Work>();
};

// The same as a spawned actor, which does not count.
class Worker final : public goakt::Actor {
  Total work(const Work& order, ReceiveContext& ctx) {
    std::this_thread::sleep_for(order.ms() * 1ms);
    Total total;
    total.set_node(node_of(ctx));
    return total;
  }

 public:
  static constexpr std::string_view kind = "grains.worker";
  static constexpr auto handles = goakt::handlers(&Worker::work);
  static constexpr auto exposes = goakt::messages<Work>();
};

class Caller final : public goakt::Actor {
  goakt::Task<> call(const Call& order, ReceiveContext& ctx) {
    const goakt::GrainId grain(order.grain());
    Add one;
    for (one.set_amount(1); one.amount() <= order.tells(); one.set_amount(one.amount() + 1))
      ctx.tell(grain, one);
    auto reply = co_await ctx.ask<Total>(grain, order.add(), 20s);
    if (reply)
      ctx.response(*std::move(reply));
    else
      ctx.reject(std::move(reply).error());
  }

 public:
  static constexpr auto handles = goakt::handlers(&Caller::call);
};

}  // namespace

GOAKT_PLUGIN("grains", plugin) {
  plugin.actor<Caller>(
      "grains.caller",
      {.reentrancy = goakt::Reentrancy{goakt::ReentrancyMode::allow_all}, .relocatable = false});
  if (std::getenv("GRAINS_NONE") != nullptr) return;
  plugin.grain<Counter>("grains.counter", {.deactivate_after = 0s});
  plugin.grain<Counter>("grains.brief", {.deactivate_after = 200ms});
  plugin.grain<Counter>("grains.spread", {.placement = goakt::Placement::round_robin});
  plugin.grain<Counter>("grains.random", {.placement = goakt::Placement::random});
  plugin.grain<Counter>("grains.balanced", {.placement = goakt::Placement::least_load});
  plugin.grain<Counter>("grains.backend", {.actor = {.role = "backend"}});
  plugin.grain<Counter>("grains.eager",
                        {.deactivate_after = 0s, .eager = true, .actor = {.role = "backend"}});
  if (std::getenv("GRAINS_DURABLE") != nullptr)
    plugin.grain<DurableCounter>({.deactivate_after = 200ms});
  if (std::getenv("GRAINS_BUSY") != nullptr) {
    plugin.grain<Busy>();
    plugin.actor<Worker>();
  }
}
