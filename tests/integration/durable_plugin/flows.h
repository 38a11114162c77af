#pragma once

#include "durable.pb.h"
#include "goakt/goakt.h"
#include "goakt/remote/reliable/outbox.h"
#include "goakt/streams.h"

#include <chrono>
#include <string_view>
#include <thread>

// The kinds of test_reliable_flows.py.
namespace durable::flows {

class Spawner final : public goakt::Actor {
  goakt::Task<goakt::Status> spawn(const StartEndpoint& order, goakt::ReceiveContext& ctx) {
    goakt::SpawnOnOptions options{.placement = goakt::Placement::local};
    if (!order.from().empty())
      options.actor.delivery = goakt::Delivery::from(order.from(), {.window = order.window()});
    else if (!order.to().empty())
      options.actor.delivery = goakt::Delivery::to(order.to());
    else
      options.actor.delivery = goakt::Delivery::to_workers();
    GOAKT_CO_CHECK(co_await ctx.spawn_on(order.name(), order.kind(), options));
    co_return goakt::Status();
  }

 public:
  static constexpr auto handles = goakt::handlers(&Spawner::spawn);
};

inline goakt::Stream<Item> items_up_to(int last) {
  for (int number = 1; number <= last; ++number) {
    Item item;
    item.set_number(number);
    co_yield item;
  }
  co_return goakt::Status();
}

class Source final : public goakt::Actor {
  goakt::Task<goakt::Status> produce(const Produce& order, goakt::ReceiveContext& ctx) {
    auto items = items_up_to(order.up_to());
    co_return co_await items.produce(ctx);
  }

 public:
  static constexpr auto handles = goakt::handlers(&Source::produce);
};

class Sink final : public goakt::Actor {
  goakt::Status take(const Item& item) {
    if (is_held_) return goakt::fail("durable.Refused", "held as ordered");
    items_.add_received(item.number());
    return {};
  }

  void hold(const Hold& order) { is_held_ = order.on(); }

  Items get(const Get&) const { return items_; }

  Items items_;
  bool is_held_ = false;

 public:
  static constexpr auto handles = goakt::handlers(&Sink::take, &Sink::hold, &Sink::get);
};

class Book final : public goakt::Durable<Items> {
  void write(const Produce& order) {
    while (state().produced() < order.up_to()) {
      change().set_produced(state().produced() + 1);
      Item item;
      item.set_number(state().produced());
      item.set_book(order.outbox());
      item.set_is_refused(item.number() == order.refused());
      produce(order.outbox(), item);
    }
  }

  goakt::Status take(const Item& item) {
    if (item.is_refused()) return goakt::fail("durable.Refused", "refused as ordered");
    // Faults should meet a flow that has a backlog.
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
    change().add_received(item.number());
    return {};
  }

  Items get(const Get&) const { return state(); }

 public:
  static constexpr std::string_view kind = "flow.book";
  static constexpr auto handles = goakt::handlers(&Book::write, &Book::take, &Book::get);
};

class Inbox final : public goakt::Actor {
  void take(const Item& item, goakt::ReceiveContext& ctx) {
    ctx.forward(goakt::GrainOf<Book>(item.book()));
  }

 public:
  static constexpr auto handles = goakt::handlers(&Inbox::take);
};

inline void add_kinds(goakt::Plugin& plugin) {
  plugin.actor<Spawner>("flow.spawner");
  plugin.actor<Source>("flow.source");
  plugin.actor<Sink>("flow.sink");
  plugin.actor<goakt::Outbox>("flow.outbox");
  plugin.actor<Inbox>("flow.inbox");
  plugin.grain<Book>();
}

}  // namespace durable::flows
