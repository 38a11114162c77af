#pragma once

#include "cart.pb.h"
#include "order.h"

#include <goakt/goakt.h>

#include <chrono>
#include <map>
#include <string>
#include <string_view>

namespace shop {

inline const std::map<std::string, int> kPrices = {{"tea", 450}, {"cup", 900}, {"samovar", 25000}};

class Cart final : public goakt::Durable<CartState> {
  goakt::Result<Items> add(const Add& m) {
    const auto price = kPrices.find(m.article());
    if (price == kPrices.end()) return goakt::fail("shop.UnknownArticle", "we do not sell that");
    if (state().items().articles_size() >= 20) return goakt::fail("shop.Full", "the cart is full");
    Items& items = *change().mutable_items();
    items.add_articles(m.article());
    items.set_cents(items.cents() + price->second);
    remind(this, Expire(), std::chrono::hours(1), "expiry");
    record(state());
    return items;
  }

  Items get(const GetCart&) const { return state().items(); }

  goakt::Task<goakt::Result<Orders>> list(const ListOrders& m, goakt::ReceiveContext& ctx) {
    const goakt::Query query =
        goakt::where("customer", ctx.grain().name()).limit(20).after(m.cursor()).with_states();
    GOAKT_CO_TRY(const auto page, co_await ctx.query<Order>(query));
    Orders reply;
    for (const auto& item : page.items) (*reply.mutable_orders())[item.name] = item.state;
    reply.set_next(page.next);
    co_return reply;
  }

  goakt::Result<Placed> check_out(const CheckOut&, goakt::ReceiveContext& ctx) {
    if (state().items().articles().empty()) return goakt::fail("shop.Empty", "the cart is empty");
    change().set_orders(state().orders() + 1);
    Placed placed;
    placed.set_order(ctx.grain().name() + "-" + std::to_string(state().orders()));
    Place place;
    place.set_customer(ctx.grain().name());
    *place.mutable_items() = state().items();
    send<Order>(placed.order(), place);
    change().clear_items();
    cancel_reminder("expiry");
    record(state());
    return placed;
  }

  void expire(const Expire&) {
    change().clear_items();
    record(state());
  }

 public:
  static constexpr std::string_view kind = "cart";
  static constexpr auto handles =
      goakt::handlers(&Cart::add, &Cart::get, &Cart::list, &Cart::check_out, &Cart::expire);
  static constexpr auto exposes = goakt::messages<Add, GetCart, ListOrders, CheckOut>();

  static bool authorize(const goakt::Caller& caller, std::string_view name) {
    return caller.is_service() || caller.subject() == name;
  }
};

}  // namespace shop
