// Durable accounts that count their operations and record each as an event, so that a test can
// tell from a reply which operations came before it.

#include "ledger.pb.h"

#include <goakt/goakt.h>

#include <string>
#include <string_view>

namespace {

// No node registers this kind, so the credits for "nobody" wait.
class Missing final : public goakt::Durable<ledger::Balance> {
  void credit(const ledger::Credit&) {}

 public:
  static constexpr std::string_view kind = "ledger.missing";
  static constexpr auto handles = goakt::handlers(&Missing::credit);
};

class Account final : public goakt::Durable<ledger::Balance> {
  static constexpr int kOverdraft = 100;

  // The check comes last, so that each refusal depends on the rollback.
  goakt::Result<ledger::Balance> transfer(const ledger::Transfer& m) {
    const ledger::Balance before = state();
    apply(m.id(), -m.amount(), m.padding());
    ledger::Credit credit;
    credit.set_id(m.id());
    credit.set_amount(m.amount());
    if (m.to() == "nobody")
      send<Missing>(m.to(), credit);
    else
      send<Account>(m.to(), credit);
    if (state().amount() < -kOverdraft)
      return goakt::fail("ledger.Refused", "refused at " + text(before));
    return state();
  }

  void credit(const ledger::Credit& m) { apply(m.id(), m.amount(), ""); }

  ledger::Balance read(const ledger::Read&) const { return state(); }

  void apply(const std::string& id, int amount, const std::string& padding) {
    change().set_count(state().count() + 1);
    change().set_amount(state().amount() + amount);
    ledger::Entry entry;
    entry.set_text(id + " " + std::to_string(amount) + " " + text(state()) + " " + padding);
    record(entry);
  }

  static std::string text(const ledger::Balance& balance) {
    return std::to_string(balance.count()) + " " + std::to_string(balance.amount());
  }

 public:
  static constexpr std::string_view kind = "ledger.account";
  static constexpr auto handles =
      goakt::handlers(&Account::transfer, &Account::credit, &Account::read);
  static constexpr auto exposes = goakt::messages<ledger::Transfer, ledger::Read>();
};

// Causes large transactions and backlogs beside the accounts. It has sent `amount` credits, and
// received `count`.
class Tally final : public goakt::Durable<ledger::Balance> {
  ledger::Balance burst(const ledger::Burst& m) {
    const ledger::Credit credit;
    for (int i = 0; i < m.credits(); ++i) {
      if (m.to() == "nobody")
        send<Missing>(m.to(), credit);
      else
        send<Tally>(m.to(), credit);
    }
    change().set_amount(state().amount() + m.credits());
    return state();
  }

  void credit(const ledger::Credit&) { change().set_count(state().count() + 1); }

  ledger::Balance read(const ledger::Read&) const { return state(); }

 public:
  static constexpr std::string_view kind = "ledger.tally";
  static constexpr auto handles = goakt::handlers(&Tally::burst, &Tally::credit, &Tally::read);
};

// Tells its transfers to the account "a". The admin API would wait for their commits.
class Teller final : public goakt::Actor {
  void transfer(const ledger::Transfer& m, goakt::ReceiveContext& ctx) {
    ctx.tell(goakt::GrainOf<Account>("a"), m);
  }

  ledger::Read read(const ledger::Read& m) { return m; }

 public:
  static constexpr std::string_view kind = "ledger.teller";
  static constexpr auto handles = goakt::handlers(&Teller::transfer, &Teller::read);
};

}  // namespace

GOAKT_PLUGIN("ledger", plugin) {
  plugin.actor<Teller>();
  plugin.grain<Account>();
  plugin.grain<Tally>();
}
