// An application in two versions, for tests of rolling updates. Version 2 has a new type of state
// (LabeledCart), new messages (SetLabel, GetLabel, ShareLabel), new fields of a request, a reply
// and an event (Add.coupon, Total.coupon, Added.currency), and a new kind (shop.wishlist).
// It also adds, changes and removes an index of shop.parcel.
#include "goakt/goakt.h"

#if SHOP_VERSION == 1
#include "v1/shop.pb.h"
#else
#include "v2/shop.pb.h"
#endif

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace {

using namespace std::chrono_literals;

#if SHOP_VERSION == 1
using CartState = shop::Cart;
#else
using CartState = shop::LabeledCart;
#endif

std::int64_t now_ms() {
  return std::chrono::system_clock::now().time_since_epoch() / 1ms;
}

template <bool kIsWishlist>
class Basket final : public goakt::Durable<CartState> {
  shop::Total add(const shop::Add& order) {
    change().set_total(state().total() + order.amount());
    shop::Added event;
    event.set_amount(order.amount());
#if SHOP_VERSION == 2
    event.set_currency("EUR");
    if (!order.coupon().empty()) change().set_coupon(order.coupon());
#endif
    record(event);
    return get({});
  }

  shop::Total get(const shop::Get&) const {
    shop::Total total;
    total.set_value(state().total());
    total.set_version(SHOP_VERSION);
#if SHOP_VERSION == 2
    total.set_label(state().label());
    if (!state().coupon().empty()) total.set_coupon(state().coupon());
#endif
    return total;
  }

  shop::Total remind_again(const shop::Remind& order) {
    shop::Remind next = order;
    if (order.due_ms() != 0) {
      shop::Reminded event;
      event.set_due_ms(order.due_ms());
      event.set_late_ms(now_ms() - order.due_ms());
      record(event);
      next.set_repeats(order.repeats() - 1);
    }
    next.set_due_ms(now_ms() + order.delay_ms());
    if (next.repeats() >= 0) remind(this, next, order.delay_ms() * 1ms, "reminder");
    return get({});
  }

#if SHOP_VERSION == 2
  shop::Total set_label(const shop::SetLabel& order) {
    change().set_label(order.label());
    return get({});
  }

  shop::SetLabel get_label(const shop::GetLabel&) const {
    shop::SetLabel reply;
    reply.set_label(state().label());
    return reply;
  }

  void share_label(const shop::ShareLabel& order) {
    send<Basket>(order.cart(), get_label({}));
  }
#endif

 public:
  static constexpr std::string_view kind = kIsWishlist ? "shop.wishlist" : "shop.cart";
#if SHOP_VERSION == 1
  static constexpr auto handles =
      goakt::handlers(&Basket::add, &Basket::get, &Basket::remind_again);
  static constexpr auto exposes = goakt::messages<shop::Add, shop::Get, shop::Remind>();
#else
  static constexpr auto handles =
      goakt::handlers(&Basket::add, &Basket::get, &Basket::remind_again, &Basket::set_label,
                      &Basket::get_label, &Basket::share_label);
  static constexpr auto exposes =
      goakt::messages<shop::Add, shop::Get, shop::Remind, shop::SetLabel, shop::GetLabel,
                      shop::ShareLabel>();

  static bool authorize(const goakt::Caller&, std::string_view name) {
    return name != "closed";
  }

  goakt::Result<CartState> upgrade(std::string_view type, std::string_view bytes) override {
    shop::Cart old;
    if (type != "shop.Cart" || !old.ParseFromString(std::string(bytes)))
      return goakt::fail("shop.UnknownState", "the state is not a shop.Cart");
    CartState upgraded;
    upgraded.set_total(old.total());
    return upgraded;
  }
#endif
};

class Parcel final : public goakt::Durable<shop::Parcel> {
  shop::Parcel replace(const shop::Parcel& parcel) { return change() = parcel; }

 public:
  static constexpr std::string_view kind = "shop.parcel";
  static constexpr auto handles = goakt::handlers(&Parcel::replace);
  static constexpr auto exposes = goakt::messages<shop::Parcel>();
  static constexpr auto indexes =
      goakt::indexes("status", "grams", SHOP_VERSION == 1 ? "carrier" : "city");
};

#if SHOP_VERSION == 2
// A new kind without `authorize`, whose events have a new type.
class Shelf final : public goakt::Durable<shop::Cart> {
  shop::SetLabel set_label(const shop::SetLabel& order) {
    record(order);
    return order;
  }

 public:
  static constexpr std::string_view kind = "shop.shelf";
  static constexpr auto handles = goakt::handlers(&Shelf::set_label);
  static constexpr auto exposes = goakt::messages<shop::SetLabel>();
};
#endif

}  // namespace

GOAKT_PLUGIN("shop", plugin) {
  plugin.grain<Basket<false>>({.deactivate_after = 1h});
  plugin.grain<Parcel>({.deactivate_after = 1h});
#if SHOP_VERSION == 1
  plugin.accept_change("int32 shop.Parcel.grams = 4");  // for rollbacks; no parcel is that heavy
#else
  plugin.grain<Shelf>();
  plugin.grain<Basket<true>>({.deactivate_after = 1h});
#endif
}
