#pragma once

#include "application.h"
#include "whole.pb.h"

#include <goakt/data.h>
#include <goakt/goakt.h>
#include <goakt/streams.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// The actors and grains whose state is in memory.
namespace whole {

inline constexpr std::chrono::seconds kCallTimeout{3};
// Of timers, reminders and activities.
inline constexpr std::chrono::seconds kPeriod{2};
inline constexpr std::string_view kTopic = "news";
inline constexpr std::int64_t kStreamLength = 3;

inline Number number(std::int64_t value) {
  return goakt::make<Number>([&](Number& made) { made.set_value(value); });
}

inline std::int64_t microseconds_of(const goakt::Clock& clock) {
  return clock.wall().time_since_epoch() / std::chrono::microseconds(1);
}

inline goakt::crdt::Replicated<goakt::crdt::Counter> replica_of(goakt::ActorSystem& system) {
  return {system, "probes"};
}

// Replies with the number that it gets, and rejects 0.
class Mirror final : public goakt::Actor {
  goakt::Result<Number> reflect(const Number& m) {
    if (m.value() == 0) return goakt::fail("whole.Zero", "0 is rejected");
    return m;
  }

 public:
  static constexpr std::string_view kind = "whole.mirror";
  static constexpr auto handles = goakt::handlers(&Mirror::reflect);
};

// Counts its steps, and takes the count along when it moves.
class Counter : public goakt::Actor {
 public:
  goakt::Status pre_start(goakt::Context& ctx) override {
    if (instance_.born() == 0) instance_.set_born(microseconds_of(ctx.clock()));
    const goakt::ClusterMember node = ctx.system().cluster_state().self;
    instance_.set_node(node.name);
    instance_.set_is_on_big_node(std::ranges::count(node.roles, kBigRole) > 0);
    return {};
  }

  std::optional<std::string> save_snapshot() const override {
    return instance_.SerializeAsString();
  }

  goakt::Status restore_snapshot(std::string_view snapshot) override {
    if (instance_.ParseFromString(std::string(snapshot))) return {};
    return goakt::fail("whole.Damaged", "the snapshot cannot be parsed");
  }

  Instance step(const Step&) {
    instance_.set_steps(instance_.steps() + 1);
    return instance_;
  }

  static constexpr auto handles = goakt::handlers(&Counter::step);

 private:
  Instance instance_;
};

// A counter that needs its child for each step. It counts as new if either has lost its state.
class Parent final : public Counter {
  goakt::Task<goakt::Result<Instance>> delegate(const Step& m, goakt::ReceiveContext& ctx) {
    GOAKT_CO_TRY(const auto child, ctx.spawn<Counter>("child", {.long_lived = true}));
    GOAKT_CO_TRY(const Instance below, co_await ctx.ask(child, m, kCallTimeout));
    Instance both = step(m);
    both.set_born(std::max(both.born(), below.born()));
    co_return both;
  }

 public:
  static constexpr auto handles = goakt::handlers(&Parent::delegate);
};

// Notes signs of life, so that a probe need not call their source, which would activate it.
class Witness final : public goakt::Actor {
  void note(const Beat& m, goakt::ReceiveContext& ctx) {
    (*beats_.mutable_times())[m.source()] = microseconds_of(ctx.clock());
  }

  Beats get(const Get&) const { return beats_; }

  Beats beats_;

 public:
  static constexpr std::string_view kind = kWitnessKind;
  static constexpr auto handles = goakt::handlers(&Witness::note, &Witness::get);
};

// A grain that gives signs of life for as long as it is active.
class Eager final : public goakt::Actor {
  void begin(const goakt::PostStart&, goakt::ReceiveContext& ctx) {
    Beat beat;
    beat.set_source(std::stoi(std::string(ctx.grain().name())));
    ctx.schedule(beat, kPeriod, "beat");
  }

  void pass_on(const Beat& m, goakt::ReceiveContext& ctx) {
    ctx.tell(goakt::GrainOf<Witness>("eager"), m);
  }

 public:
  static constexpr std::string_view kind = kEagerKind;
  static constexpr auto handles = goakt::handlers(&Eager::begin, &Eager::pass_on);
};

// The other end of the topic, the streams and the replicated data.
class Peer final : public goakt::Actor {
  void hear(const Number& m) {
    if (!heard_.insert(m.value()).second) news_.set_violation("a publication has arrived twice");
    news_.set_progress(*heard_.rbegin());
  }

  Reading news(const Get&) const { return news_; }

  goakt::Stream<Number> numbers(const GetNumbers&) const {
    std::vector<Number> all;
    for (std::int64_t i = 1; i <= kStreamLength; ++i) all.push_back(number(i));
    return goakt::stream::from(std::move(all));
  }

  Number replica(const GetReplica&, goakt::ReceiveContext& ctx) {
    return number(replica_of(ctx.system()).get().value());
  }

  std::set<std::int64_t> heard_;
  Reading news_;

 public:
  // The probes need only what it hears from their start on.
  static constexpr bool is_stateless = true;
  static constexpr auto handles =
      goakt::handlers(&Peer::hear, &Peer::news, &Peer::numbers, &Peer::replica);

  goakt::Status pre_start(goakt::Context& ctx) override {
    ctx.subscribe(kTopic);
    return {};
  }
};

}  // namespace whole
