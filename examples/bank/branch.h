#pragma once

#include "account.h"
#include "bank.pb.h"

#include <goakt/goakt.h>

#include <algorithm>
#include <chrono>
#include <random>
#include <string>
#include <string_view>

namespace bank {

// Makes random transfers. It counts them in the transaction that sends them, so a crash neither
// repeats nor skips one. It exposes no message, so only operators give orders.
class Branch final : public goakt::Durable<Orders> {
  // Durable messages have no back-pressure, so the branch sends them in rounds.
  static constexpr int kRound = 300;
  static constexpr std::chrono::milliseconds kPause{100};

  goakt::Result<Orders> order(const Orders& m) {
    if (m.transfers() < 1 || m.accounts() < 2)
      return goakt::fail("bank.InvalidOrders", "orders need a transfer and two accounts");
    change() = m;
    remind(this, NextRound(), kPause, "round");
    return m;
  }

  void round(const NextRound&) {
    const int count = std::min(kRound, state().transfers());
    for (int i = 0; i < count; ++i) send_transfer();
    change().set_transfers(state().transfers() - count);
    if (state().transfers() > 0)
      remind(this, NextRound(), kPause, "round");
    else
      erase();
  }

  void send_transfer() {
    const int from = below(state().accounts());
    Transfer transfer;
    transfer.set_to(account_name((from + 1 + below(state().accounts() - 1)) % state().accounts()));
    transfer.set_amount(1 + below(100));
    send<Account>(account_name(from), transfer);
  }

  int below(int limit) { return std::uniform_int_distribution(0, limit - 1)(random_); }

  std::mt19937 random_;

 public:
  goakt::Status pre_start(goakt::Context& ctx) override {
    // The name and the remaining orders determine the transfers, so that tests can be repeated.
    const std::string seed = ctx.actor_name() + std::to_string(state().transfers());
    std::seed_seq sequence(seed.begin(), seed.end());
    random_.seed(sequence);
    return {};
  }

  static constexpr std::string_view kind = "bank.branch";
  static constexpr auto handles = goakt::handlers(&Branch::order, &Branch::round);
};

}  // namespace bank
