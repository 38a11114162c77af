#pragma once

#include "account.h"
#include "bank.pb.h"

#include <goakt/goakt.h>

#include <chrono>
#include <cstdint>
#include <limits>
#include <string_view>
#include <vector>

namespace bank {

// Makes the first deposits, and adds up the accounts.
class Office final : public goakt::Durable<Opened> {
  // Accounts are grains, so nothing has to create them.
  goakt::Result<Opened> open(const Open& m) {
    if (state().accounts() > 0) return goakt::fail("bank.Refused", "the bank is already open");
    if (m.accounts() < 1 || m.accounts() > kMaxAccounts || m.balance() < 0)
      return goakt::fail("bank.Refused", "a bank has 1 to 5,000 accounts, and none is overdrawn");
    Credit deposit;
    deposit.set_amount(m.balance());
    for (int i = 0; i < m.accounts(); ++i) send<Account>(account_name(i), deposit);
    change().set_accounts(m.accounts());
    return state();
  }

  // Asks all accounts at once. The sum is exact only while no money is on its way.
  goakt::Task<goakt::Result<Report>> audit(const Audit&, goakt::ReceiveContext& ctx) {
    const auto ask = [&](int number) {
      return ctx.ask(goakt::GrainOf<Account>(account_name(number)), GetBalance(), kTimeout);
    };
    std::vector<decltype(ask(0))> replies;
    for (int i = 0; i < state().accounts(); ++i) replies.push_back(ask(i));
    Report report;
    report.set_accounts(state().accounts());
    for (auto& reply : replies) {
      GOAKT_CO_TRY(const Balance balance, co_await reply);
      if (balance.amount() > std::numeric_limits<std::int64_t>::max() - report.balances())
        co_return goakt::fail("bank.Overflow", "the sum of the balances is too large");
      report.set_balances(report.balances() + balance.amount());
      report.set_transfers(report.transfers() + balance.transfers());
    }
    co_return report;
  }

  static constexpr int kMaxAccounts = 5000;  // All deposits must fit into one transaction.
  static constexpr std::chrono::seconds kTimeout{10};

 public:
  static constexpr std::string_view kind = "bank.office";
  static constexpr auto handles = goakt::handlers(&Office::open, &Office::audit);
  static constexpr auto exposes = goakt::messages<Audit>();  // Only operators open the bank.

  static bool authorize(const goakt::Caller& caller, std::string_view) {
    return caller.is_service();
  }
};

}  // namespace bank
