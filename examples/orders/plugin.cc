// Orders are placed in any datacenter, and fulfilled in one that has a warehouse.

#include <goakt/goakt.h>

#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <string>
#include <utility>

namespace orders {

using google::protobuf::StringValue;

// Fulfils one order.
class Shipment final : public goakt::Actor {
  StringValue ship(const StringValue&, goakt::ReceiveContext& ctx) {
    return goakt::make<StringValue>(
        [&](StringValue& reply) { reply.set_value("shipped by " + ctx.self().path()); });
  }

 public:
  static constexpr auto handles = goakt::handlers(&Shipment::ship);
};

// Takes the name of an order, and replies with its status.
class Desk final : public goakt::Actor {
  goakt::Task<goakt::Result<StringValue>> place(const StringValue& order,
                                                goakt::ReceiveContext& ctx) {
    // If the order exists, its name is enough to reach it in whichever datacenter it is.
    auto status = co_await ctx.ask<StringValue>(order.value(), order, kTimeout);
    if (status || !status.error().is(goakt::ErrorCode::actor_not_found)) co_return status;

    goakt::SpawnOnOptions options;
    options.datacenter.labels["warehouse"] = "yes";
    auto shipment = co_await ctx.spawn_on(order.value(), "orders.shipment", options);
    if (!shipment) co_return goakt::unexpected(std::move(shipment).error());
    co_return co_await ctx.ask<StringValue>(*shipment, order, kTimeout);
  }

  static constexpr std::chrono::seconds kTimeout{30};

 public:
  static constexpr auto handles = goakt::handlers(&Desk::place);
};

}  // namespace orders

GOAKT_PLUGIN("orders", plugin) {
  plugin.actor<orders::Desk>("orders.desk");
  plugin.actor<orders::Shipment>("orders.shipment");
}
