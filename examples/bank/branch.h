#pragma once

#include "bank.pb.h"

#include <goakt/goakt.h>

#include <chrono>
#include <memory>
#include <random>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

namespace bank {

// The transfers that a branch has to make, as text: "FIRST LAST ACCOUNTS". They have the numbers
// from FIRST to LAST. If the branch starts again on another node, its orders are sent along.
class Orders final : public goakt::Dependency {
 public:
  std::string id() const override { return "orders"; }

  std::string type_name() const override { return "bank.Orders"; }

  goakt::Result<std::string> marshal() const override {
    std::ostringstream text;
    text << first << ' ' << last << ' ' << accounts;
    return text.str();
  }

  goakt::Status unmarshal(std::string_view bytes) override {
    std::istringstream text{std::string(bytes)};
    if (text >> first >> last >> accounts && first >= 0 && accounts > 1) return {};
    return goakt::fail("bank.InvalidOrders", "expected FIRST LAST ACCOUNTS");
  }

  int first = 0;
  int last = 0;
  int accounts = 0;
};

// Makes one transfer after the other.
class Clerk final : public goakt::Actor {
  struct Next {};

  void begin(const goakt::PostStart&, goakt::ReceiveContext& ctx) { ctx.tell(ctx.self(), Next()); }

  // Without a reply, it is unknown whether the transfer was made. So the clerk repeats it with the
  // same id. When it starts again, it repeats all: the accounts ignore those that they know.
  goakt::Task<void> next(const Next&, goakt::ReceiveContext& ctx) {
    using namespace std::chrono_literals;
    if (number_ > orders_->last) co_return;
    // The number determines the transfer.
    std::minstd_rand random(static_cast<unsigned>(number_));
    const int from = below(orders_->accounts, random);
    const int to = (from + 1 + below(orders_->accounts - 1, random)) % orders_->accounts;
    Debit debit;
    debit.set_transfer(std::to_string(number_));
    debit.set_to("account-" + std::to_string(to));
    debit.set_amount(1 + below(100, random));

    const std::string account = "account-" + std::to_string(from);
    const auto receipt = co_await ctx.ask<Receipt>(account, debit, 5s);
    if (receipt)
      number_ += step_;
    else if (!co_await ctx.sleep(100ms))
      co_return;  // this actor is being stopped
    ctx.tell(ctx.self(), Next());
  }

  static int below(int limit, std::minstd_rand& random) {
    return std::uniform_int_distribution(0, limit - 1)(random);
  }

  std::shared_ptr<const Orders> orders_;
  int step_;
  int number_;

 public:
  // Makes the transfers with the numbers first, first + step, ...
  Clerk(std::shared_ptr<const Orders> orders, int first, int step)
      : orders_(std::move(orders)), step_(step), number_(first) {}

  static constexpr auto handles = goakt::handlers(&Clerk::begin, &Clerk::next);
};

// Makes transfers. Its clerks, who share the work, are its children: they stop with the branch, and
// `goaktctl tree` shows them below it.
class Branch final : public goakt::Actor {
  static constexpr int kClerks = 64;

  void begin(const goakt::PostStart&, goakt::ReceiveContext& ctx) {
    const auto orders = std::dynamic_pointer_cast<const Orders>(ctx.dependency("orders"));
    if (!orders)
      return ctx.err(goakt::Error::user("bank.NoOrders", "this actor needs bank.Orders"));
    for (int i = 0; i < kClerks; ++i) {
      auto clerk =
          ctx.spawn<Clerk>("clerk-" + std::to_string(i), {}, orders, orders->first + i, kClerks);
      if (!clerk) return ctx.err(std::move(clerk).error());
    }
  }

 public:
  static constexpr auto handles = goakt::handlers(&Branch::begin);
};

}  // namespace bank
