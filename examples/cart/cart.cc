#include "cart.pb.h"

#include <goakt/goakt.h>

#include <chrono>
#include <string>
#include <string_view>

namespace cart {

class Cart final : public goakt::Durable<Items> {
  Items add(const Add& m) {
    change().add_articles(m.article());
    const std::chrono::seconds keep(m.keep_seconds() > 0 ? m.keep_seconds() : 3600);
    remind(this, Expire(), keep, "expiry");  // replaces the previous reminder of that name
    return state();
  }

  Items get(const Get&) const { return state(); }

  goakt::Result<Closed> check_out(const CheckOut&) {
    if (state().articles().empty()) return goakt::fail("cart.Empty", "the cart is empty");
    return close("sold");
  }

  void expire(const Expire&) { close("abandoned"); }

  Closed close(const std::string& outcome) {
    Closed event;
    *event.mutable_articles() = state().articles();
    event.set_outcome(outcome);
    record(event);
    erase();  // also cancels the reminder
    return event;
  }

 public:
  static constexpr std::string_view kind = "cart";
  static constexpr auto handles =
      goakt::handlers(&Cart::add, &Cart::get, &Cart::check_out, &Cart::expire);
  static constexpr auto exposes = goakt::messages<Add, Get, CheckOut>();  // Expire is private.
};

}  // namespace cart

GOAKT_PLUGIN("cart", plugin) {
  plugin.grain<cart::Cart>();
}
