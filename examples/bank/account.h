#pragma once

#include "bank.pb.h"
#include "database.h"

#include <goakt/goakt.h>

#include <chrono>
#include <memory>
#include <string>
#include <utility>

namespace bank {

// A bank account, which survives the end of its node: another node starts it again. Whatever it
// promises is in the database before, and whoever gets no answer repeats the message. README.md
// explains the steps of a transfer.
//
// The database blocks, so these actors run on threads that may block (plugin.cc).
class Account final : public goakt::Actor {
  struct Repeat {};

  void begin(const goakt::PostStart&, goakt::ReceiveContext& ctx) {
    ctx.tell(ctx.self(), Repeat());
    ctx.schedule(Repeat(), std::chrono::seconds(2), "repeat");
  }

  Receipt debit(const Debit& m, goakt::ReceiveContext& ctx) {
    const OutgoingCredit credit{m.transfer(), m.to(), m.amount()};
    const Debited debited = database_->debit(name_, credit);
    if (debited == Debited::now) send(credit, ctx);
    return goakt::make<Receipt>([&](Receipt& r) { r.set_paid(debited != Debited::refused); });
  }

  // Sends all credits again that have not been confirmed, also those of an earlier node.
  void repeat(const Repeat&, goakt::ReceiveContext& ctx) {
    for (const OutgoingCredit& credit : database_->unconfirmed(name_)) send(credit, ctx);
  }

  static void send(const OutgoingCredit& credit, goakt::ReceiveContext& ctx) {
    ctx.tell(credit.to, [&](Credit& m) {
      m.set_transfer(credit.transfer);
      m.set_amount(credit.amount);
    });
  }

  void credit(const Credit& m, goakt::ReceiveContext& ctx) {
    database_->credit(name_, m.transfer(), m.amount());
    if (ctx.sender()) ctx.tell(ctx.sender(), [&](Credited& c) { c.set_transfer(m.transfer()); });
  }

  void credited(const Credited& m) { database_->confirm(m.transfer()); }

  Balance balance(const GetBalance&) const {
    return goakt::make<Balance>([&](Balance& b) { b.set_amount(database_->balance(name_)); });
  }

  std::shared_ptr<Database> database_;
  std::string name_;

 public:
  explicit Account(std::shared_ptr<Database> database) : database_(std::move(database)) {}

  goakt::Status pre_start(goakt::Context& ctx) override {
    name_ = ctx.actor_name();
    database_->open(name_, 0);  // no effect if the account exists
    return {};
  }

  static constexpr auto handles =
      goakt::handlers(&Account::begin, &Account::debit, &Account::repeat, &Account::credit,
                      &Account::credited, &Account::balance);
};

}  // namespace bank
