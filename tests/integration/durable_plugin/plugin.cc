// Durable kinds, in a plugin of their own: a cluster that loads it needs a shared database.
#include "durable.pb.h"
#include "flows.h"
#include "goakt/durable/storage/delivery_failed.h"
#include "goakt/goakt.h"
#include "located_throw.h"

#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <unistd.h>

namespace {

using namespace durable;

// No node registers this kind, so its durable messages wait.
class Missing final : public goakt::Durable<Count> {
  void add(const Add&) {}

 public:
  static constexpr std::string_view kind = "durable.missing";
  static constexpr auto handles = goakt::handlers(&Missing::add);
};

class Counter final : public goakt::Durable<Count> {
  Count get(const Get&) const { return state(); }

  goakt::Result<Count> add(const Add& order) {
    if (order.then() == "if-open" && state().value() == 0)
      return goakt::fail("durable.Refused", "the account has not been opened");
    increase(order.amount());
    if (order.then() == "record") record(order);
    // A file in the working directory delays the rejection, for example that of a replayed message.
    while (order.then() == "reject" && ::access("hold-rejections", F_OK) == 0)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    if (order.then() == "reject") return goakt::fail("durable.Refused", "refused as ordered");
    if (order.then() == "throw") throw std::runtime_error("thrown as ordered");
    if (order.then() == "throw with a line") throw_own_line();
    if (order.then() == "sleep") std::this_thread::sleep_for(std::chrono::milliseconds(50));
    if (order.then() == "crash") std::raise(SIGSEGV);
    if (order.then() == "exit") std::_Exit(137);
    return state();
  }

  Count transfer(const Transfer& order) {
    increase(-order.amount());
    Add credit;
    credit.set_amount(order.amount());
    credit.set_then(order.then());
    goakt::AttemptLimit limit;
    if (order.max_attempts() > 0) limit = max_attempts(this, order.max_attempts());
    for (int i = 0; i <= order.further_copies(); ++i) {
      if (order.to() == "nobody")
        send<Missing>(order.to(), credit);
      else
        send<Counter>(order.to(), credit, limit);
    }
    return state();
  }

  void take_back(const goakt::DeliveryFailed& notice) {
    if (Add credit; notice.message().UnpackTo(&credit)) increase(credit.amount());
  }

  goakt::Result<Count> set_reminder(const Remind& order) {
    Add later;
    later.set_amount(order.amount());
    later.set_then(order.then());
    if (order.cancel())
      cancel_reminder(order.name());
    else if (!order.cron().empty())
      GOAKT_CHECK(remind_cron(this, later, order.cron(), order.name()));
    else
      remind(this, later, std::chrono::milliseconds(order.delay_ms()), order.name());
    return state();
  }

  Get pad(const Pad& order) {
    change().set_padding(std::string(static_cast<std::size_t>(order.bytes()), 'x'));
    return {};
  }

  Count forget(const Erase&) {
    erase();
    return state();
  }

  void increase(std::int32_t amount) { change().set_value(state().value() + amount); }

 public:
  static constexpr std::string_view kind = "durable.counter";
  static constexpr auto handles =
      goakt::handlers(&Counter::get, &Counter::add, &Counter::transfer, &Counter::set_reminder,
                      &Counter::pad, &Counter::forget, &Counter::take_back);

  // The file NAME.at-start in the working directory's parent makes it abort.
  goakt::Status pre_start(goakt::Context& context) override {
    if (::access(("../" + std::string(context.actor_name()) + ".at-start").c_str(), F_OK) == 0)
      std::abort();
    return {};
  }
};

}  // namespace

GOAKT_PLUGIN("durable", plugin) {
  plugin.grain<Counter>({.deactivate_after = std::chrono::milliseconds(0), .eager = true});
  flows::add_kinds(plugin);
}
