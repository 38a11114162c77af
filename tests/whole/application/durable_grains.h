#pragma once

#include "actors.h"
#include "whole.pb.h"

#include <goakt/activities.h>
#include <goakt/goakt.h>
#include <goakt/webhooks.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

// The durable grains. Most features carry the numbers from 1 on from a Source to a Sink, both of
// which are named after the feature. A number that arrives twice is a violation, and one that is
// lost ends the progress.
namespace whole {

// No outage is that long, so every retry must be recognized.
inline constexpr std::chrono::days kKeyRetention{365};

// Checks that each number takes effect once.
class Sink final : public goakt::Durable<Tally> {
  void add(const Number& m, goakt::ReceiveContext& ctx) {
    Tally& tally = change();
    std::set<std::int64_t> ahead(tally.ahead().begin(), tally.ahead().end());
    if (m.value() <= tally.complete() || !ahead.insert(m.value()).second)
      tally.set_violation(std::to_string(m.value()) + " has taken effect twice");
    while (ahead.erase(tally.complete() + 1) > 0) tally.set_complete(tally.complete() + 1);
    tally.mutable_ahead()->Assign(ahead.begin(), ahead.end());
    // The others arrive as durable messages, which may overtake one that has failed.
    if (!ahead.empty() && ctx.grain().name() == Feature_Name(FLOW))
      tally.set_violation(std::to_string(m.value()) + " has overtaken an earlier message");
  }

  void note(const Tally& m) { change().set_violation(m.violation()); }

  Tally get(const Get&) const { return state(); }

 public:
  static constexpr std::string_view kind = "whole.sink";
  static constexpr goakt::Timespan key_retention = kKeyRetention;
  static constexpr auto handles = goakt::handlers(&Sink::add, &Sink::note, &Sink::get);
};

inline Tally violated(const std::string& what) {
  return goakt::make<Tally>([&](Tally& made) { made.set_violation(what); });
}

// Has a state that expires, and a reminder that is due before that.
class Ticket final : public goakt::Durable<Number> {
  void issue(const Number& m) {
    change() = m;
    remind(this, Beat(), kPeriod, "redeem");
  }

  void redeem(const Beat&) {
    if (state().value() > 0) return send<Sink>(Feature_Name(TIME_TO_LIVE), state());
    send<Sink>(Feature_Name(TIME_TO_LIVE), violated("a state has expired before its reminder"));
  }

 public:
  static constexpr std::string_view kind = "whole.ticket";
  static constexpr goakt::Timespan time_to_live = 2 * kPeriod;
  static constexpr auto handles = goakt::handlers(&Ticket::issue, &Ticket::redeem);
  static constexpr auto indexes = goakt::indexes("value");
};

// An activity that returns its request after a while.
struct Echo {
  static constexpr std::string_view kind = "whole.echo";

  goakt::Task<goakt::Result<Number>> run(const Number& request, goakt::ActivityContext& ctx) {
    GOAKT_CO_CHECK(co_await ctx.sleep(kPeriod));
    co_return request;
  }
};

// Counts its steps, and hands each number to its feature in the same transaction.
class Source final : public goakt::Durable<Number> {
  Number step(const Step& m) {
    advance();
    if (m.feature() == DURABLE_MESSAGE) send<Sink>(Feature_Name(DURABLE_MESSAGE), state());
    if (m.feature() == TIME_TO_LIVE) send<Ticket>(std::to_string(state().value()), state());
    if (m.feature() == PROJECTION || m.feature() == FOLLOWER) record(state());
    if (m.feature() == FLOW) produce("outbox", state());
    return state();
  }

  // These two sources then continue without calls.
  Number begin(const Setup&, goakt::ReceiveContext& ctx) {
    if (ctx.grain().name() == Feature_Name(REMINDER))
      remind_every(this, Beat(), kPeriod, "beat");
    else if (state().value() == 0)
      start<Echo>(this, "echo", advance());
    return state();
  }

  void reminded(const Beat&) { send<Sink>(Feature_Name(REMINDER), advance()); }

  void echoed(const Number& m) {
    send<Sink>(Feature_Name(ACTIVITY), m);
    start<Echo>(this, "echo", advance());
  }

  void accepted(const goakt::ActivityAccepted&) {
    send<Sink>(Feature_Name(ACTIVITY), violated("an activity has lost its result"));
  }

  void failed(const goakt::ActivityFailed& m) {
    send<Sink>(Feature_Name(ACTIVITY), violated("an activity was given up: " + m.error()));
  }

  const Number& advance() { return change() = number(state().value() + 1); }

 public:
  static constexpr std::string_view kind = "whole.source";
  static constexpr goakt::Timespan key_retention = kKeyRetention;
  static constexpr auto handles =
      goakt::handlers(&Source::step, &Source::begin, &Source::reminded, &Source::echoed,
                      &Source::accepted, &Source::failed);
  static constexpr auto exposes = goakt::messages<Step>();  // so that its events can be followed
  static constexpr auto indexes = goakt::indexes("value");
};

// Counts its steps, and leaves the reply to a reminder.
class Clerk final : public goakt::Durable<Promise> {
  goakt::Deferred<Number> step(const Step&) {
    change().set_value(state().value() + 1);
    remind(this, Beat(), kPeriod / 4, "reply");
    return defer_reply(change().mutable_reply());
  }

  void answer(const Beat&) { complete_reply(change().mutable_reply(), number(state().value())); }

 public:
  static constexpr std::string_view kind = "whole.clerk";
  static constexpr goakt::Timespan key_retention = kKeyRetention;
  static constexpr goakt::Timespan max_deferral = kKeyRetention;
  static constexpr auto handles = goakt::handlers(&Clerk::step, &Clerk::answer);
};

// Passes each signed Number to its sink.
struct Hook {
  static constexpr std::string_view name = "numbers";

  goakt::Status verify(const goakt::WebhookRequest& request) const {
    return goakt::check_signature(request, goakt::SignatureScheme::standard, "whsec_d2hvbGU=");
  }

  goakt::Result<goakt::WebhookCall> route(const goakt::WebhookRequest& request) const {
    GOAKT_TRY(const Number sent, request.json<Number>());
    return goakt::WebhookCall(goakt::GrainOf<Sink>(Feature_Name(WEBHOOK)), sent,
                              request.header("webhook-id"));
  }
};

// Passes the events of its source on. No probe calls it, because that would activate it.
class Totals final : public goakt::Projection<Number> {
  void add(const goakt::Recorded<Number>& event) {
    const std::string& name = Feature_Name(PROJECTION);
    if (event.source.name() != name) return;
    if (event->value() != state().value() + 1)
      send<Sink>(name, violated("event " + std::to_string(event->value()) + " has followed " +
                                std::to_string(state().value())));
    change() = *event;
    send<Sink>(name, *event);
  }

 public:
  static constexpr std::string_view kind = "whole.totals";
  static constexpr auto handles = goakt::handlers(&Totals::add);
};

// The consumer of the flow.
class Consumer final : public goakt::Actor {
  void route(const Number&, goakt::ReceiveContext& ctx) {
    ctx.forward(goakt::GrainOf<Sink>(Feature_Name(FLOW)));
  }

 public:
  static constexpr auto handles = goakt::handlers(&Consumer::route);
};

}  // namespace whole
