#include "application.h"

#include "actors.h"
#include "durable_grains.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/remote/reliable/outbox.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace whole {

namespace {

using namespace std::chrono_literals;
using goakt::GrainId;
using goakt::GrainOf;
using goakt::ReceiveContext;
using Outcome = goakt::Task<goakt::Result<Reading>>;

// Each has the kind whole.NAME.
constexpr std::array kSpawnedActors{"singleton", "parent", "peer", "outbox", "consumer"};

Reading reading_of(std::int64_t progress, std::int64_t goal) {
  Reading reading;
  reading.set_progress(progress);
  reading.set_goal(goal);
  return reading;
}

void require(Reading& reading, bool holds, const std::string& violation) {
  if (!holds) reading.set_violation(violation);
}

Step step_of(const Probe& probe) {
  return goakt::make<Step>([&](Step& step) { step.set_feature(probe.feature()); });
}

GrainOf<Source> source_of(Feature feature) {
  return GrainOf<Source>(Feature_Name(feature));
}

auto step_source(const Probe& probe, ReceiveContext& ctx) {
  return ctx.ask(source_of(probe.feature()), step_of(probe), kCallTimeout);
}

template <class Reply, class Request = Get>
auto fetch(ReceiveContext& ctx, const goakt::Ref& from) {
  return ctx.ask<Reply>(from, Request(), kCallTimeout);
}

// -- Probes of what is in memory

Outcome probe_counter(const Probe& probe, ReceiveContext& ctx, goakt::Ref counter) {
  GOAKT_CO_TRY(const Instance now, co_await (fetch<Instance, Step>(ctx, counter)));
  const Instance& last = probe.last().instance();
  Reading reading = reading_of(probe.round(), probe.round());
  *reading.mutable_instance() = now;
  require(reading, now.steps() <= probe.round(), "a message was handled twice");
  require(reading, now.born() >= last.born(), "an instance has replied after its successor");
  if (now.born() == last.born())
    require(reading, now.steps() > last.steps(), "it has continued from an old state");
  else if (last.born() != 0 && probe.feature() == ACTOR)
    require(reading, !probe.keeps_memory(), "it has lost its state without a failure");
  co_return reading;
}

Outcome probe_beats(ReceiveContext& ctx, const char* name, int sources) {
  const std::int64_t now = microseconds_of(ctx.clock());
  const goakt::Ref witness = GrainId(kWitnessKind, name);
  GOAKT_CO_TRY(Beats beats, co_await fetch<Beats>(ctx, witness));
  std::int64_t oldest = now;
  for (int i = 0; i < sources; ++i) oldest = std::min(oldest, (*beats.mutable_times())[i]);
  co_return reading_of(oldest, now);
}

Outcome probe_topic(const Probe& probe, ReceiveContext& ctx, goakt::Ref peer) {
  ctx.publish(kTopic, number(probe.round()));
  GOAKT_CO_TRY(Reading reading, co_await fetch<Reading>(ctx, peer));
  reading.set_goal(probe.round());
  co_return reading;
}

Outcome probe_stream(const Probe& probe, ReceiveContext& ctx, goakt::Ref peer) {
  GOAKT_CO_TRY(const auto ref, co_await (fetch<goakt::SourceRef<Number>, GetNumbers>(ctx, peer)));
  Reading reading = reading_of(probe.round(), probe.round());
  goakt::Stream<Number> numbers = ref.read();
  std::int64_t count = 0;
  while (const Number* next = co_await numbers.next(ctx))
    require(reading, next->value() == ++count, "a stream has a gap or a duplicate");
  GOAKT_CO_CHECK(numbers.status());
  require(reading, count == kStreamLength, "a stream has ended early without an error");
  co_return reading;
}

Outcome probe_replicas(const Probe& probe, ReceiveContext& ctx, goakt::Ref peer) {
  const auto replica = replica_of(ctx.system());
  GOAKT_CO_CHECK(replica.update([](goakt::crdt::Counter& count) { count.increment(); }));
  const std::int64_t here = replica.get().value();
  GOAKT_CO_TRY(const Number there, co_await (fetch<Number, GetReplica>(ctx, peer)));
  Reading reading = reading_of(there.value(), here);
  require(reading, there.value() <= probe.round(), "an update was counted twice");
  co_return reading;
}

// The first ask fails, and there are more asks than may be open at a time.
Outcome probe_concurrent_asks(const Probe& probe, ReceiveContext& ctx) {
  constexpr std::size_t kAsks = 5, kOpenAsks = 3;
  const auto sent_to = [&](std::size_t i) { return probe.round() * static_cast<std::int64_t>(i); };
  std::vector<std::pair<GrainOf<Mirror>, Number>> asks;
  for (std::size_t i = 0; i < kAsks; ++i)
    asks.emplace_back(GrainOf<Mirror>(std::to_string(i)), number(sent_to(i)));
  auto asking = goakt::when_all<Number>(ctx, std::move(asks), kCallTimeout, kOpenAsks);
  auto replies = co_await std::move(asking);
  Reading reading = reading_of(probe.round(), probe.round());
  require(reading, replies.size() == kAsks, "the number of results is not that of the asks");
  for (std::size_t i = 0; i < replies.size(); ++i)
    require(reading, !replies[i] || (i != 0 && replies[i]->value() == sent_to(i)),
            "a reply is in the place of another");
  for (std::size_t i = 1; i < replies.size(); ++i)
    if (!replies[i] && reading.violation().empty())
      co_return goakt::unexpected(std::move(replies[i]).error());
  co_return reading;
}

// -- Probes of what is durable

Outcome probe_state(const Probe& probe, ReceiveContext& ctx) {
  GOAKT_CO_TRY(const Number count, co_await step_source(probe, ctx));
  Reading reading = reading_of(count.value(), count.value());
  require(reading, count.value() > probe.last().progress(), "an acknowledged change is lost");
  require(reading, count.value() <= probe.round(), "a call was applied twice");
  co_return reading;
}

// Repeats the last call that has succeeded, and then tries the next, whose outcome may be unknown.
Outcome probe_keys(const Probe& probe, ReceiveContext& ctx, goakt::Ref counter) {
  const std::int64_t next = probe.last().progress() + 1;
  Reading reading = reading_of(next, next);
  for (std::int64_t key = std::max<std::int64_t>(next - 1, 1); key <= next; ++key) {
    auto call = ctx.ask<Number>(counter, goakt::with_key(std::to_string(key), step_of(probe)),
                                kCallTimeout);
    GOAKT_CO_TRY(const Number count, co_await call);
    require(reading, count.value() == key, "a call with a key was not applied exactly once");
  }
  co_return reading;
}

Outcome probe_index(const Probe& probe, ReceiveContext& ctx) {
  GOAKT_CO_TRY(Reading reading, co_await probe_state(probe, ctx));
  const goakt::Query query = goakt::where("value", goakt::Comparison::gte, reading.progress());
  GOAKT_CO_TRY(const auto page, co_await ctx.query<Source>(query));
  require(
      reading,
      std::ranges::count(page.items, Feature_Name(INDEX), &goakt::Page<Number>::Item::name) == 1,
      "a query has missed an acknowledged change");
  co_return reading;
}

Outcome probe_sink(const Probe& probe, ReceiveContext& ctx) {
  const goakt::Ref sink = GrainId(Sink::kind, Feature_Name(probe.feature()));
  GOAKT_CO_TRY(const Tally tally, co_await fetch<Tally>(ctx, sink));
  // The next number may have left its source before an event.
  Reading reading = reading_of(tally.complete(), tally.complete() + 2);
  reading.set_violation(tally.violation());
  require(reading, tally.complete() >= probe.last().progress(), "a committed change is lost");
  co_return reading;
}

Outcome probe_delivery(const Probe& probe, ReceiveContext& ctx) {
  GOAKT_CO_TRY(const Number sent, co_await step_source(probe, ctx));
  GOAKT_CO_TRY(Reading reading, co_await probe_sink(probe, ctx));
  reading.set_goal(sent.value());
  co_return reading;
}

// A ticket counts when its reminder has fired and its state has expired.
Outcome probe_expiry(const Probe& probe, ReceiveContext& ctx) {
  GOAKT_CO_TRY(Reading reading, co_await probe_delivery(probe, ctx));
  goakt::Query oldest = goakt::where("value", goakt::Comparison::gt, 0);
  oldest.limit(1);
  GOAKT_CO_TRY(const auto page, co_await ctx.query<Ticket>(oldest));
  for (const auto& ticket : page.items)
    reading.set_progress(std::min<std::int64_t>(reading.progress(), std::stoll(ticket.name) - 1));
  co_return reading;
}

// Reads the feed as the HTTP servers do for their followers.
Outcome probe_feed(const Probe& probe, ReceiveContext& ctx) {
  namespace storage = goakt::storage;
  GOAKT_CO_TRY(const Number recorded, co_await step_source(probe, ctx));
  Reading reading = reading_of(probe.last().progress(), recorded.value());
  storage::EventQuery query;
  if (const auto cursor = storage::EventCursor::parse(probe.last().cursor())) query.after = *cursor;
  const auto read = [&](auto done) { state_client(ctx.system())->read_events(query, done); };
  goakt::internal::PendingCall<storage::EventPage> call(ctx, read);
  auto page = co_await call;
  // A follower that is told that events have expired begins again with the oldest one.
  if (!page && page.error().is(goakt::ErrorCode::cursor_expired))
    co_return reading_of(0, reading.goal());
  if (!page) co_return goakt::unexpected(std::move(page).error());
  for (const storage::EventRow& event : page->events) {
    if (event.id != source_of(FOLLOWER).to_string()) continue;
    require(reading, reading.progress() == 0 || event.number == reading.progress() + 1,
            "the feed has a gap or a duplicate");
    reading.set_progress(event.number);
  }
  reading.set_cursor(page->next.text());
  co_return reading;
}

Outcome run_probe(const Probe& probe, ReceiveContext& ctx) {
  switch (probe.feature()) {
    case ACTOR:
      return probe_counter(probe, ctx, "parent");
    case SINGLETON:
      return probe_counter(probe, ctx, "singleton");
    case GRAIN:
      return probe_counter(probe, ctx, GrainId("whole.counter", "main"));
    case PLACEMENT_RULE:
      return probe_counter(probe, ctx, GrainId(kPlacedKind, std::to_string(probe.round())));
    case EAGER_GRAIN:
      return probe_beats(ctx, "eager", kEagerGrains);
    case SCHEDULE:
      return probe_beats(ctx, "schedule", 1);
    case TOPIC:
      return probe_topic(probe, ctx, "peer");
    case STREAM:
      return probe_stream(probe, ctx, "peer");
    case REPLICATED_DATA:
      return probe_replicas(probe, ctx, "peer");
    case CONCURRENT_ASKS:
      return probe_concurrent_asks(probe, ctx);
    case IDEMPOTENCY_KEY:
      return probe_keys(probe, ctx, source_of(IDEMPOTENCY_KEY));
    case DEFERRED_REPLY:
      return probe_keys(probe, ctx, GrainOf<Clerk>("main"));
    case INDEX:
      return probe_index(probe, ctx);
    case REMINDER:
    case ACTIVITY:
    case WEBHOOK:
      return probe_sink(probe, ctx);
    case DURABLE_MESSAGE:
    case PROJECTION:
    case FLOW:
      return probe_delivery(probe, ctx);
    case TIME_TO_LIVE:
      return probe_expiry(probe, ctx);
    case FOLLOWER:
      return probe_feed(probe, ctx);
    default:
      return probe_state(probe, ctx);
  }
}

// Runs the requests of a driver on its node, any number at a time.
class Prober final : public goakt::Actor {
  Outcome set_up(const Setup& setup, ReceiveContext& ctx) {
    for (const std::string name : kSpawnedActors) {
      const std::string its_kind = "whole." + name;
      goakt::SpawnOnOptions options;
      if (name == "singleton") options.singleton.emplace();
      auto actor = co_await ctx.spawn_on(name, its_kind, options);
      if (!actor && !actor.error().is(goakt::ErrorCode::actor_already_exists))
        co_return goakt::unexpected(std::move(actor).error());
    }
    for (int i = 0; i < kEagerGrains; ++i) {
      const goakt::Ref grain = GrainId(kEagerKind, std::to_string(i));
      GOAKT_CO_CHECK(co_await (fetch<goakt::Message, goakt::ActivateGrain>(ctx, grain)));
    }
    const std::array sources{source_of(REMINDER), source_of(ACTIVITY)};
    for (const auto& source : sources)
      GOAKT_CO_CHECK(co_await ctx.ask(source, setup, kCallTimeout));
    co_return Reading();
  }

  Outcome probe(const Probe& m, ReceiveContext& ctx) { co_return co_await run_probe(m, ctx); }

 public:
  static constexpr std::string_view kind = kProberKind;
  static constexpr auto handles = goakt::handlers(&Prober::set_up, &Prober::probe);
  static constexpr auto exposes = goakt::messages<Setup, Probe>();
};

}  // namespace

void register_application(goakt::Plugin& plugin) {
  constexpr auto kAnywhere = goakt::Placement::random;
  plugin.grain<Prober>(
      {.actor = {.reentrancy = goakt::Reentrancy{goakt::ReentrancyMode::allow_all}}});

  plugin.actor<Counter>("whole.singleton");
  plugin.actor<Parent>("whole.parent", {.long_lived = true});
  plugin.actor<Peer>("whole.peer", {.long_lived = true});
  plugin.actor<goakt::Outbox>("whole.outbox", {.delivery = goakt::Delivery::to("consumer")});
  plugin.actor<Consumer>("whole.consumer", {.delivery = goakt::Delivery::from("outbox")});

  plugin.grain<Counter>("whole.counter", {.placement = kAnywhere});
  plugin.grain<Counter>(kPlacedKind, {.deactivate_after = kPeriod});
  plugin.grain<Mirror>({.placement = kAnywhere});
  plugin.grain<Witness>({.placement = kAnywhere});
  plugin.grain<Eager>({.deactivate_after = 0s, .placement = kAnywhere, .eager = true});

  plugin.grain<Source>({.placement = kAnywhere});
  plugin.grain<Sink>({.placement = kAnywhere});
  plugin.grain<Ticket>({.deactivate_after = 3 * kPeriod});
  plugin.grain<Clerk>({.placement = kAnywhere});
  plugin.grain<Totals>();
  plugin.webhook<Hook>();
  // The recovery from a failure must not wait for this timeout.
  plugin.activity<Echo>({.timeout = 5min, .attempts = 0});
}

}  // namespace whole
