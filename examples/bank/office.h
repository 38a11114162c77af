#pragma once

#include "bank.pb.h"
#include "database.h"

#include <goakt/goakt.h>

#include <memory>
#include <string>
#include <utility>

namespace bank {

// Opens accounts on all members of the cluster, and adds them up.
class Office final : public goakt::Actor {
  goakt::Task<goakt::Result<Opened>> open(const Open& m, goakt::ReceiveContext& ctx) {
    for (int i = 0; i < m.accounts(); ++i) {
      const std::string account = "account-" + std::to_string(i);
      database_->open(account, m.balance());
      auto actor = co_await ctx.spawn_on(account, "bank.account");
      if (!actor) co_return goakt::unexpected(std::move(actor).error());
    }
    co_return goakt::make<Opened>([&](Opened& o) { o.set_accounts(m.accounts()); });
  }

  // The balances and the money on the way between two accounts have the same sum at any time.
  Report audit(const Audit&) const {
    const Totals totals = database_->totals();
    return goakt::make<Report>([&](Report& r) {
      r.set_accounts(totals.accounts);
      r.set_balances(totals.balances);
      r.set_on_the_way(totals.on_the_way);
      r.set_transfers(totals.transfers);
    });
  }

  std::shared_ptr<Database> database_;

 public:
  explicit Office(std::shared_ptr<Database> database) : database_(std::move(database)) {}

  static constexpr auto handles = goakt::handlers(&Office::open, &Office::audit);
};

}  // namespace bank
