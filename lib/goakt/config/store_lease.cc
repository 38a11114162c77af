#include "goakt/config/store_lease.h"

#include "goakt/config/auto_values.h"
#include "goakt/config/node_keys.h"

#include <algorithm>

namespace goakt::config {

bool has_store_lease(const Settings& settings) {
  return settings.get(kClusterEnabled) && settings.get(kStateEngine) == "postgres";
}

bool does_database_list_members(const Settings& settings) {
  return has_store_lease(settings) &&
         std::ranges::count(settings.get(kDiscoveryProviders), "postgres") != 0;
}

bool does_database_decide_splits(const Settings& settings) {
  // An etcd that is only meant for other purposes does not change the default strategy.
  return has_store_lease(settings) && settings.get(kClusterStore) == "map" &&
         settings.get(kClusterSplitBrainStrategy) == "lease" &&
         (is_auto(settings, kEtcdEndpoints) || is_auto(settings, kClusterSplitBrainStrategy));
}

}  // namespace goakt::config
