#pragma once

#include "account.h"
#include "bank.pb.h"

#include <goakt/goakt.h>

#include <chrono>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace bank {

// Opens accounts on all members of the cluster, and adds them up.
class Office final : public goakt::Durable<Opened> {
  // Spawns are not part of the transaction, but can be repeated. The deposits are made once.
  goakt::Task<goakt::Result<Opened>> open(const Open& m, goakt::ReceiveContext& ctx) {
    if (state().accounts() > 0) co_return goakt::fail("bank.Refused", "the bank is already open");
    for (int i = 0; i < m.accounts(); ++i) {
      const std::string name = account_name(i);
      auto actor = co_await ctx.spawn_on(name, Account::kind);
      if (!actor) co_return goakt::unexpected(std::move(actor).error());
    }
    Credit deposit;
    deposit.set_amount(m.balance());
    for (int i = 0; i < m.accounts(); ++i) send<Account>(account_name(i), deposit);
    change().set_accounts(m.accounts());
    co_return state();
  }

  goakt::Task<goakt::Result<Report>> audit(const Audit&, goakt::ReceiveContext& ctx) {
    const auto task = [&system = ctx.system(), accounts = state().accounts()] {
      return add_up(system, accounts);
    };
    co_return co_await ctx.offload(task);
  }

  // Asks all accounts at once, and blocks. The sum is exact only while no money is on its way.
  static goakt::Result<Report> add_up(goakt::ActorSystem& system, int accounts) {
    std::vector<goakt::AskFuture> asks;
    for (int i = 0; i < accounts; ++i) {
      GOAKT_TRY(const goakt::Pid account, system.actor_of(account_name(i)));
      GOAKT_TRY(auto ask, goakt::AskFuture::ask(account, goakt::Message::of(GetBalance()),
                                                std::chrono::seconds(10)));
      asks.push_back(std::move(ask));
    }
    Report report;
    report.set_accounts(accounts);
    for (goakt::AskFuture& ask : asks) {
      GOAKT_TRY(const goakt::Message reply, ask.get());
      const auto* balance = reply.as<Balance>();
      if (balance == nullptr) return goakt::fail("bank.NoAccount", "a reply is not a balance");
      report.set_balances(report.balances() + balance->amount());
      report.set_transfers(report.transfers() + balance->transfers());
    }
    return report;
  }

 public:
  static constexpr std::string_view kind = "bank.office";
  static constexpr auto handles = goakt::handlers(&Office::open, &Office::audit);
};

}  // namespace bank
