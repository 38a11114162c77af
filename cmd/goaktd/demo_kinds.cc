#include "demo_kinds.h"

#include "goakt/base/checked_time.h"
#include "goakt/durable/durable.h"

#include <google/protobuf/duration.pb.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <stdexcept>
#include <string>

namespace goaktd {

namespace {

using google::protobuf::Duration;
using google::protobuf::Empty;
using google::protobuf::Int64Value;
using google::protobuf::StringValue;
using google::protobuf::Struct;

Int64Value number(std::int64_t value) {
  Int64Value message;
  message.set_value(value);
  return message;
}

goakt::Result<std::int64_t> checked_sum(std::int64_t a, std::int64_t b) {
  std::int64_t sum = 0;
  if (__builtin_add_overflow(a, b, &sum))
    return goakt::fail("demo.Overflow", "the sum would overflow");
  return sum;
}

class Echo final : public goakt::Actor {
  StringValue text(const StringValue& message) { return message; }

  Struct structure(const Struct& message) { return message; }

  // A message of a type that no actor of this process handles.
  goakt::UnknownMessage other(const goakt::UnknownMessage& message) { return message; }

 public:
  static constexpr auto handles = goakt::handlers(&Echo::text, &Echo::structure, &Echo::other);
  static constexpr auto exposes = goakt::messages<StringValue, Struct>();
};

// An actor whose state is a number, which it takes along when it moves.
class Counting : public goakt::Actor {
 public:
  std::optional<std::string> save_snapshot() const override {
    return number(count_).SerializeAsString();
  }

  goakt::Status restore_snapshot(std::string_view snapshot) override {
    Int64Value saved;
    if (!saved.ParseFromString(std::string(snapshot)))
      return goakt::fail("demo.BadSnapshot", "not a number");
    count_ = saved.value();
    return {};
  }

 protected:
  std::int64_t count_ = 0;
};

class Counter final : public Counting {
  goakt::Result<Int64Value> add(const Int64Value& message) {
    GOAKT_TRY(count_, checked_sum(count_, message.value()));
    return number(count_);
  }

  Int64Value get(const Empty&) { return number(count_); }

 public:
  static constexpr auto handles = goakt::handlers(&Counter::add, &Counter::get);
  static constexpr auto exposes = goakt::messages<Int64Value, Empty>();
};

class Tally final : public goakt::Durable<Int64Value> {
  goakt::Result<Int64Value> add(const Int64Value& message) {
    GOAKT_TRY(const std::int64_t sum, checked_sum(state().value(), message.value()));
    change().set_value(sum);
    return state();
  }

  Int64Value get(const Empty&) const { return state(); }

 public:
  static constexpr std::string_view kind = "demo.tally";
  static constexpr auto handles = goakt::handlers(&Tally::add, &Tally::get);
};

class Sleeper final : public goakt::Actor {
  goakt::Task<goakt::Result<Duration>> sleep(const Duration& message, goakt::ReceiveContext& ctx) {
    const auto time = goakt::saturated_sum(std::chrono::seconds(message.seconds()),
                                           std::chrono::nanoseconds(message.nanos()));
    const goakt::Status slept = co_await ctx.sleep(time);
    if (!slept) co_return goakt::unexpected(slept.error().clone());
    co_return message;
  }

 public:
  static constexpr auto handles = goakt::handlers(&Sleeper::sleep);
  static constexpr auto exposes = goakt::messages<Duration>();
};

class Crasher final : public Counting {
  Int64Value crash(const StringValue& message) { throw std::runtime_error(message.value()); }

  Int64Value survived(const Empty&) { return number(++count_); }

 public:
  static constexpr auto handles = goakt::handlers(&Crasher::crash, &Crasher::survived);
  static constexpr auto exposes = goakt::messages<StringValue, Empty>();
};

class Pinger final : public Counting {
  goakt::Result<Duration> start(const Duration& message, goakt::ReceiveContext& ctx) {
    if (message.seconds() < 0 || message.seconds() > kMaxInterval.count() || message.nanos() < 0)
      return goakt::fail("demo.BadInterval", "the interval must be from 0 to 31536000 seconds");
    const auto interval =
        std::chrono::seconds(message.seconds()) + std::chrono::nanoseconds(message.nanos());
    if (interval.count() != 0 && interval < kMinInterval)
      return goakt::fail("demo.BadInterval",
                         "the interval must be at least a millisecond, or zero to stop");
    if (interval.count() == 0)
      ctx.cancel_schedule("ping");
    else
      ctx.schedule(Empty(), interval, "ping");
    return message;
  }

  Int64Value ping(const Empty&) { return number(++count_); }

  static constexpr std::chrono::milliseconds kMinInterval{1};
  static constexpr std::chrono::seconds kMaxInterval{31'536'000};

 public:
  static constexpr auto handles = goakt::handlers(&Pinger::start, &Pinger::ping);
};

// It has no snapshot, so it shows how a drain refuses to lose state.
class Tree final : public goakt::Actor {
  goakt::Result<Int64Value> grow(const Int64Value& message, goakt::ReceiveContext& ctx) {
    if (message.value() < 0 || message.value() > kMaxChildren)
      return goakt::fail("demo.TooMany",
                         "the number must be from 0 to " + std::to_string(kMaxChildren));
    for (std::int64_t i = 0; i < message.value(); ++i) {
      const auto child = ctx.spawn<Tree>(ctx.self().name() + "-" + std::to_string(++children_));
      if (!child) return goakt::unexpected(child.error().clone());
    }
    return number(children_);
  }

  static constexpr std::int64_t kMaxChildren = 1'000'000;
  std::int64_t children_ = 0;

 public:
  static constexpr auto handles = goakt::handlers(&Tree::grow);
};

}  // namespace

void demo_kinds(goakt::Plugin& plugin) {
  plugin.actor<Echo>("demo.echo");
  plugin.actor<Counter>("demo.counter");
  plugin.actor<Sleeper>("demo.sleeper");
  auto supervisor = std::make_shared<goakt::Supervisor>();
  supervisor->any_error(goakt::Directive::restart).retry(3, std::chrono::minutes(1));
  goakt::SpawnOptions options;
  options.supervisor = std::move(supervisor);
  plugin.actor<Crasher>("demo.crasher", options);
  plugin.actor<Pinger>("demo.pinger");
  plugin.actor<Tree>("demo.tree");
}

void durable_demo_kinds(goakt::Plugin& plugin) {
  demo_kinds(plugin);
  // By default, all tallies would run on the node to which goaktctl connects.
  plugin.grain<Tally>({.placement = goakt::Placement::round_robin});
}

}  // namespace goaktd
