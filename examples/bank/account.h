#pragma once

#include "bank.pb.h"

#include <goakt/goakt.h>

#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

namespace bank {

// A bank account, which runs as a grain. The new balance, the credit and the event of a transfer
// are stored in one transaction, and the reply leaves after its commit.
class Account final : public goakt::Durable<Balance> {
  goakt::Result<Balance> transfer(const Transfer& m, goakt::ReceiveContext& ctx) {
    if (m.amount() <= 0 || m.amount() > state().amount())
      return goakt::fail("bank.Refused", "the amount must be between 1 and the balance");
    if (!goakt::GrainId(kind, m.to()).validate())
      return goakt::fail("bank.Refused", "the recipient is not the name of an account");
    change().set_amount(state().amount() - m.amount());
    change().set_transfers(state().transfers() + 1);
    pay(m.to(), m.amount(), ctx.grain().name());
    record(m);
    return state();
  }

  goakt::Result<Balance> credit(const Credit& m) {
    if (m.amount() < 0) return goakt::fail("bank.Refused", "the amount is negative");
    const bool fits = m.amount() <= std::numeric_limits<std::int64_t>::max() - state().amount();
    // A rejected durable message would be retried for ever, so a payment is returned instead.
    if (!m.payer().empty() && !(state().has_amount() && fits)) {
      pay(m.payer(), m.amount());
      return state();
    }
    if (!fits) return goakt::fail("bank.Refused", "the amount is too large for the balance");
    change().set_amount(state().amount() + m.amount());
    return state();
  }

  void pay(std::string_view to, std::int64_t amount, const std::string& payer = {}) {
    Credit payment;
    payment.set_amount(amount);
    payment.set_payer(payer);
    send<Account>(to, payment);
  }

  Balance balance(const GetBalance&) const { return state(); }

 public:
  static constexpr std::string_view kind = "bank.account";
  static constexpr auto handles =
      goakt::handlers(&Account::transfer, &Account::credit, &Account::balance);
  // A Credit makes money, so only other grains and operators may send one.
  static constexpr auto exposes = goakt::messages<Transfer, GetBalance>();

  // An end user reaches only the account of that name.
  static bool authorize(const goakt::Caller& caller, std::string_view name) {
    return caller.is_service() || caller.subject() == name;
  }
};

inline std::string account_name(int number) {
  return "account-" + std::to_string(number);
}

}  // namespace bank
