#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"
#include "goakt/node/operations/metered_store.h"
#include "goakt/node/remoting.h"

#include <functional>
#include <memory>
#include <string>

namespace goakt::cluster {
class Authority;
class CurrentView;
class SplitBrainResolver;
}  // namespace goakt::cluster

namespace goakt::dmap {
class MapService;
}

namespace goakt::node {

// Holds the key-value store in which a cluster keeps its actor registry. This store is either etcd
// or the built-in distributed map. The struct also holds the cluster::Authority, which decides
// which members may run actors, because each store needs a different implementation of the
// Authority.
struct SharedStore {
  std::shared_ptr<operations::MeteredStore> store = nullptr;
  // This node's part of the distributed map. Null for other stores.
  std::shared_ptr<dmap::MapService> map = nullptr;
  std::shared_ptr<cluster::Authority> authority = nullptr;
  // It decides for the authority of the distributed map. Null for other stores.
  std::shared_ptr<cluster::SplitBrainResolver> resolver = nullptr;
  // Set if `store` or `authority` uses etcd, and owned by them.
  std::weak_ptr<cluster::Store> etcd = {};
  // For how long the names of a node that has failed remain taken.
  Duration session_ttl{};
  // Applies changed credentials. Thread-safe.
  std::function<void(const config::Settings&)> reload = [](const config::Settings&) {};

  // Listens on the port of the distributed map, if there is one. Does not connect to other nodes
  // yet. For `announce`, see EtcdAuthority. Errors: address_in_use and others of the network.
  [[nodiscard]] static Result<SharedStore> open(const config::Settings& settings,
                                                const Remoting& remoting,
                                                const std::shared_ptr<cluster::CurrentView>& view,
                                                std::function<void(std::string)> announce);

  // Stops the map, which ends the open calls. Call it before `store` is destroyed.
  void close() const;

  // Logs a warning if the leader distributes another number of copies than this node expects, as
  // far as the number of members shows that. Call it when the node has its partitions. Blocks.
  void check_replica_count(const config::Settings& settings, const Logger& log) const;

  // Fails if this node cannot take part in the distributed map of the other members.
  [[nodiscard]] Status check_partitions() const;

  // Reads from the server of the store, if it has one.
  [[nodiscard]] static Status check(const config::Settings& settings);
};

}  // namespace goakt::node
