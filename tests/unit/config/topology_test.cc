#include "goakt/config/topology.h"

#include "goakt/config/node_keys.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace goakt::config {

namespace {

// Returns the provider, the strategy and the address of a member that has a URL and these flags.
std::string defaults_on_postgres(Settings::KeyValues flags) {
  flags.emplace_back("cluster.enabled", "true");
  flags.emplace_back("state.postgres.url", "host=db");
  const auto settings = Settings::load(flags, {});
  if (!settings) return settings.error().message();
  return settings->text(kDiscoveryProviders) + " " + settings->get(kClusterSplitBrainStrategy) +
         (topology_of(*settings).uses_etcd() ? "+etcd " : " ") + settings->get(kRemotingBind);
}

}  // namespace

TEST_CASE("settings select a topology") {
  using Flag = Settings::KeyValues::value_type;
  const Flag member{"cluster.enabled", "true"};
  const Flag url{"state.postgres.url", "host=db"};
  const Flag seeds{"discovery.static.hosts", "a:1"};
  const Flag endpoints{"etcd.endpoints", "e:2379"};
  const auto strategy = [](const char* name) { return Flag{"cluster.split-brain.strategy", name}; };
  const auto store = [](const char* name) { return Flag{"cluster.store", name}; };
  const std::string map = "cluster, registry: map, arbiter: ";
  const std::string anchored = ", store lease, discovery through the database";

  struct Row {
    Settings::KeyValues flags;
    std::string topology;
    // What the resolver is told, if the registry is the map.
    std::string strategy = {};
  };

  const std::vector<Row> rows = {
      {{}, "standalone"},
      {{url, store("etcd"), strategy("off")}, "standalone"},
      {{member}, map + "majority", "keep-majority"},
      {{member, strategy("off")}, map + "none", "off"},
      {{member, url}, map + "database" + anchored, "lease"},
      {{member, url, endpoints}, map + "database" + anchored, "lease"},
      {{member, url, strategy("keep-majority")}, map + "majority" + anchored, "keep-majority"},
      {{member, url, seeds}, map + "majority, store lease", "keep-majority"},
      {{member, url, seeds, strategy("lease")}, map + "database, store lease", "lease"},
      {{member, store("etcd"), strategy("off")}, "cluster, registry: etcd, arbiter: etcd"},
      {{member, url, store("etcd")}, "cluster, registry: etcd, arbiter: etcd, store lease"},
      {{member,
        url,
        {"datacenter.enabled", "true"},
        {"datacenter.name", "east"},
        {"datacenter.control-plane", "etcd"}},
       "datacenter, registry: map, arbiter: majority" + anchored,
       "keep-majority"},
      {{member, strategy("lease")}, map + "etcd", "lease"},
      {{member, url, endpoints, strategy("lease")}, map + "etcd" + anchored, "lease"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.topology);
    const auto settings = Settings::load(row.flags, {});
    if (!settings) FAIL(settings.error().message());
    const Topology topology = topology_of(*settings);
    CHECK(to_string(topology) == row.topology);
    if (topology.registry == Registry::map)
      CHECK(std::string(strategy_name(topology)) == row.strategy);
  }
}

TEST_CASE("the URL of PostgreSQL changes the defaults of a cluster that has no seeds") {
  CHECK(defaults_on_postgres({}) == "postgres lease 127.0.0.1");
  CHECK(defaults_on_postgres({{"remoting.insecure", "true"}}) == "postgres lease 0.0.0.0");
  CHECK(defaults_on_postgres({{"etcd.endpoints", "e:2379"}}) == "postgres lease 127.0.0.1");
  CHECK(defaults_on_postgres({{"discovery.static.hosts", "a:1"}}) ==
        "static keep-majority 127.0.0.1");
  CHECK(defaults_on_postgres({{"state.engine", "sqlite"}}) == "static keep-majority 127.0.0.1");
  CHECK(defaults_on_postgres({{"cluster.store", "etcd"}}) == "static keep-majority+etcd 127.0.0.1");
  CHECK(defaults_on_postgres({{"cluster.split-brain.strategy", "lease"},
                              {"etcd.endpoints", "e:2379"}}) == "postgres lease+etcd 127.0.0.1");
  CHECK(defaults_on_postgres({{"state.engine", "sqlite"}, {"discovery.providers", "postgres"}})
            .ends_with("requires a store in PostgreSQL: state.postgres.url"));
}

}  // namespace goakt::config
