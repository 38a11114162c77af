// A successor of version 1 that would misread its data, and that has no handler for its reminders.
#include "careless/shop.pb.h"
#include "goakt/goakt.h"

#include <cstdlib>
#include <string_view>

namespace {

class Cart final : public goakt::Durable<shop::Cart> {
  shop::Cart get(const shop::Get&) {
    record(shop::Added());
    return state();
  }

 public:
  static constexpr std::string_view kind = "shop.cart";
  static constexpr auto handles = goakt::handlers(&Cart::get);
};

}  // namespace

GOAKT_PLUGIN("shop", plugin) {
  plugin.grain<Cart>();
  if (std::getenv("SHOP_DECLARES_CHANGES") == nullptr) return;
  plugin.accept_change("int32 shop.Cart.total = 2");
  plugin.accept_change("int32 shop.Added.amount = 2");
  plugin.accept_change("shop.cart without shop.Remind");
}
