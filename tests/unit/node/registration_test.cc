#include "goakt/plugin/plugin.h"

#include <doctest/doctest.h>

#include <functional>
#include <string>

namespace registration_test {

using namespace goakt;

struct Shop {
  int limit = 5;
};

std::string error_of(const std::function<void(Plugin&)>& body) {
  Kinds kinds;
  Plugin plugin(kinds, "shop");
  body(plugin);
  return plugin.status() ? "" : plugin.status().error().message();
}

TEST_CASE("invalid settings of a plugin are rejected when they are registered") {
  const auto error = [](const std::string& section, std::vector<Setting<Shop>> members) {
    return error_of([&](Plugin& plugin) { plugin.settings<Shop>(section, members); });
  };
  const Setting<Shop> limit("limit", &Shop::limit);
  CHECK(error("shop", {limit}) == "");
  CHECK(error("cluster", {limit}) == "the section [cluster] is registered already");
  CHECK(error("shop", {limit, limit}) == "the setting shop.limit is registered already");
  CHECK(error("Shop", {limit}).ends_with("lower-case letters, digits and '-'"));
  CHECK(error("shop", {{"a.b", &Shop::limit}}).ends_with("lower-case letters, digits and '-'"));
  CHECK(error("shop", {{"limit", &Shop::limit, {.max = 4}}})
            .starts_with("the setting shop.limit has an invalid default"));
}

TEST_CASE("options that cannot apply to a kind are refused when it is registered") {
  struct Clerk final : Actor {
    void receive(ReceiveContext&) override {}
  };

  CHECK(error_of([](Plugin& plugin) {
          plugin.grain<Clerk>("clerk", {.actor = {.long_lived = true}});
        }) == "registering the kind clerk: the option long_lived does not apply to grains");
  CHECK(error_of([](Plugin& plugin) {
          plugin.actor<Clerk>("clerk", {.passivation = Passivation::messages_count_based(0)});
        }).starts_with("registering the kind clerk: "));
}

TEST_CASE("metrics that Prometheus would reject are rejected when they are registered") {
  const auto is_valid = [](const auto&... all) {
    return error_of([&](Plugin& plugin) { plugin.metrics(all...); }).empty();
  };
  const metrics::Counter orders("shop_orders_total", "Orders.", "region", "status");
  CHECK(is_valid(orders, metrics::Gauge("shop_stock", "Stock.")));
  CHECK(!is_valid(orders, orders));
  CHECK(!is_valid(metrics::Counter("shop_orders", "Orders.")));
  for (const char* name : {"", "9lives", "a-b", "goakt_actors", "shop_total", "shop_count"})
    CHECK_MESSAGE(!is_valid(metrics::Gauge(name, "Help.")), name);
  CHECK(!is_valid(metrics::Gauge("shop", "Two\nlines.")));
  CHECK(!is_valid(metrics::Gauge("shop", "Help.", "a", "a")));
  CHECK(!is_valid(metrics::Histogram("shop", "Help.", {1}, "le")));
  CHECK(!is_valid(metrics::Histogram("shop", "Help.", {2, 1})));
}

}  // namespace registration_test
