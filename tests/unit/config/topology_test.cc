#include "goakt/config/topology.h"

#include "goakt/config/etcd.h"
#include "goakt/config/node_keys.h"

#include <doctest/doctest.h>

#include <string>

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
