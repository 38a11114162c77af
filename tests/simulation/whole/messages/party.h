#pragma once

#include "goakt/actor/system.h"
#include "tests/simulation/whole/messages/faults.h"
#include "tests/simulation/whole/messages/ledger.h"

#include <cstddef>
#include <functional>
#include <map>
#include <string>

namespace sim::messages {

struct Tell {
  Ledger::Id id;
};

// Also the reply.
struct Ask {
  Ledger::Id id;
};

// What the workload lets an actor do. It never leaves its node.
struct Job {
  std::function<void(goakt::ReceiveContext&)> run;
};

// How long an actor takes for a tell.
struct Pace {
  Duration each = {};
  // A tell that it begins in this period takes until the end.
  TimePoint stuck_from = {};
  TimePoint stuck_until = {};
};

using Paces = std::map<std::string, Pace>;  // by name

// The class of all actors of the simulation. It reports what it does to the ledger.
class Party final : public goakt::Actor {
 public:
  Party(Ledger* ledger, const Paces* paces, Machine node)
      : ledger_(*ledger), paces_(*paces), node_(node) {}

  goakt::Status pre_start(goakt::Context& ctx) override {
    name_ = ctx.self().name();
    incarnation_ = ledger_.on_start(name_, node_);
    if (const auto own = paces_.find(name_); own != paces_.end()) pace_ = own->second;
    return {};
  }

  goakt::Status post_stop(goakt::Context&) override {
    ledger_.on_stop(name_, incarnation_);
    return {};
  }

 private:
  goakt::Task<> on_tell(const Tell& tell, goakt::ReceiveContext& ctx) {
    ledger_.on_handle(tell.id, incarnation_);
    const TimePoint now = ctx.clock().now();
    const bool is_stuck = pace_.stuck_from <= now && now < pace_.stuck_until;
    const Duration time = is_stuck ? pace_.stuck_until - now : pace_.each;
    if (time > Duration::zero()) static_cast<void>(co_await ctx.sleep(time));
  }

  Ask on_ask(const Ask& ask) {
    ledger_.on_handle(ask.id, incarnation_);
    return ask;
  }

  void on_job(const Job& job, goakt::ReceiveContext& ctx) { job.run(ctx); }

  void on_terminated(const goakt::Terminated&, goakt::ReceiveContext& ctx) {
    ledger_.on_terminated(name_, ctx.self().mailbox_depth());
  }

  Ledger& ledger_;
  const Paces& paces_;
  const Machine node_;
  std::string name_;
  std::size_t incarnation_ = 0;
  Pace pace_;

 public:
  static constexpr auto handles =
      goakt::handlers(&Party::on_tell, &Party::on_ask, &Party::on_job, &Party::on_terminated);
};

}  // namespace sim::messages
