// The actors of tests/integration/test_behaviours.py and test_links.py.
#include "behaviours.pb.h"

#include <goakt/goakt.h>

#include <chrono>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

namespace {

using behaviours::Call;
using behaviours::Check;
using behaviours::Do;
using behaviours::Done;
using behaviours::Outcome;
using behaviours::Rare;
using goakt::Error;
using goakt::ErrorCode;
using goakt::Message;
using goakt::ReceiveContext;
using goakt::Result;

// Has no serializer.
struct Plain {};

Done done(std::string text) {
  Done reply;
  reply.set_text(std::move(text));
  return reply;
}

Error out_of_stock() {
  return Error::user("shop.OutOfStock", "none left").with_hint("order less");
}

Outcome outcome_of(const Error& error) {
  Outcome outcome;
  for (const Error* link = &error; link != nullptr; link = link->cause())
    outcome.add_codes(std::string(goakt::error_name(link->code())));
  if (error.code() == ErrorCode::user) outcome.set_name(std::string(error.type_name()));
  outcome.set_message(error.message());
  outcome.set_hint(std::string(error.hint()));
  return outcome;
}

Outcome outcome_of(const Result<Message>& reply) {
  if (!reply) return outcome_of(reply.error());
  Outcome outcome;
  if (const auto* usual = reply->as<Done>())
    outcome.set_reply(usual->text());
  else if (reply->is<Rare>())
    outcome.set_reply("rare");
  else
    outcome.set_reply(reply->is<goakt::Ack>() ? "ack" : "another type");
  return outcome;
}

Message message_of(const Call& call) {
  if (call.message().action() == "check") return Message::make<Check>();
  if (call.message().action() == "unhandled") return Message::make<Done>();
  if (call.message().action() == "send-plain") return Message::make<Plain>();
  return Message::of(call.message());
}

// Calls other actors, and behaves as it is told. It keeps a journal of what it has received.
class Player final : public goakt::Actor {
  goakt::Task<> perform(const Do& order, ReceiveContext& ctx) {
    const std::string& action = order.action();
    if (action == "journal") co_return ctx.response(done(journal_));
    if (!order.forward_to().empty() && order.forward_to() != ctx.self().name())
      co_return ctx.forward(order.forward_to());
    note(action);
    if (action == "hang") {
      static_cast<void>(co_await ctx.sleep(std::chrono::hours(1)));
    } else if (action == "ask-back") {
      auto reply = co_await ctx.ask(ctx.sender(), order, std::chrono::milliseconds(100));
      ctx.response(done(outcome_of(reply).codes(0)));
    } else {
      perform_at_once(action, ctx);
    }
  }

  void perform_at_once(const std::string& action, ReceiveContext& ctx) {
    if (action == "silent") return;
    if (action == "throw") throw std::runtime_error("broken");
    if (action == "fail") return ctx.err(out_of_stock());
    if (action == "reject") return ctx.reject(out_of_stock());
    if (action == "wrap") return ctx.reject(Error::join(ErrorCode::invalid_id, out_of_stock()));
    if (action == "not-found") return ctx.reject(Error(ErrorCode::address_not_found));
    if (action == "rare") return ctx.response(Rare());
    if (action == "plain") return ctx.response(Plain());
    if (action == "sender") return ctx.response(done(std::string(ctx.sender().name())));
    if (action == "deadline") return ctx.response(done(ctx.deadline() ? "yes" : "no"));
    if (action == "context") {
      const std::string* trace = ctx.context() ? ctx.context()->find("Trace-Id") : nullptr;
      note(trace != nullptr ? *trace : "none");
    }
    if (action == "subscribe") ctx.subscribe(ctx.self().name());
    if (action == "break") is_broken_ = true;
    ctx.response(done("done"));
  }

  goakt::Status check(const Check&) { return {}; }

  goakt::UnknownMessage echo(const goakt::UnknownMessage& message) {
    note(message.type_name);
    return message;
  }

  void on_terminated(const goakt::Terminated& ended) {
    note("terminated:" + ended.path.substr(ended.path.rfind('/') + 1));
  }

  goakt::Task<Outcome> call(const Call& call, ReceiveContext& ctx) {
    const std::string& verb = call.verb();
    const std::chrono::milliseconds timeout(call.timeout_ms());
    if (verb == "ask" && call.target().empty())
      co_return outcome_of(co_await ctx.ask(held_, message_of(call), timeout));
    if (verb == "ask")
      co_return outcome_of(co_await ctx.ask(call.target(), message_of(call), timeout));
    if (verb == "hold") {
      const auto look_up = [&system = ctx.system(), name = call.target()] {
        return system.actor_of(name);
      };
      auto found = co_await ctx.offload(look_up);
      if (!found) co_return outcome_of(found.error());
      held_ = *found;
    }
    if (verb == "try-tell")
      if (const auto sent = ctx.try_tell(held_, message_of(call)); !sent)
        co_return outcome_of(sent.error());
    if (verb == "tell") ctx.tell(call.target(), message_of(call));
    if (verb == "poison") ctx.tell(call.target(), goakt::PoisonPill());
    if (verb == "watch") ctx.watch(held_);
    co_return Outcome();
  }

  void note(const std::string& event) { journal_ += (journal_.empty() ? "" : " ") + event; }

  std::string journal_;
  goakt::Pid held_;
  bool is_broken_ = false;

 public:
  static constexpr auto handles = goakt::handlers(&Player::perform, &Player::check, &Player::echo,
                                                  &Player::on_terminated, &Player::call);

  goakt::Status pre_start(goakt::Context& context) override {
    if (context.actor_name().ends_with("-broken")) return goakt::unexpected(out_of_stock());
    return {};
  }

  goakt::Status post_stop(goakt::Context&) override {
    if (is_broken_) return goakt::unexpected(out_of_stock());
    return {};
  }
};

// Handles one type of message only, and has room for one that waits.
class Narrow final : public goakt::Actor {
  goakt::Task<> perform(const Do& order, ReceiveContext& ctx) {
    // No reply: it would reach the caller before the actor is suspended.
    if (order.action() == "fail") co_return ctx.err(out_of_stock());
    if (order.action() == "hang") static_cast<void>(co_await ctx.sleep(std::chrono::hours(1)));
    ctx.response(done("done"));
  }

 public:
  static constexpr auto handles = goakt::handlers(&Narrow::perform);
};

}  // namespace

GOAKT_PLUGIN("behaviours", plugin) {
  plugin.actor<Player>("behaviours.player");
  plugin.actor<Narrow>("behaviours.narrow",
                       {.mailbox = goakt::Mailbox::bounded(1, goakt::Overflow::fail)});
  plugin.actor<Narrow>("behaviours.blocking",
                       {.mailbox = goakt::Mailbox::bounded(16, goakt::Overflow::block)});
}
