#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/placement/known_singletons.h"
#include "goakt/cluster/store/store.h"
#include "goakt/config/settings.h"
#include "goakt/node/event_log.h"
#include "goakt/node/internal/keep_waiting.h"
#include "goakt/node/internal/shared_store.h"
#include "goakt/node/remoting.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace goakt::node {

// Returns true if the names of actors are unique in the whole cluster, because its members share a
// store of names.
bool has_cluster_names(const config::Settings& settings);

// The names of this node's actors in the cluster: the store, this node's lease, and the timer that
// renews it. Tells the other members which store it is. Thread-safe, except for close().
class ActorNames {
 public:
  // Acquires the lease in `shared`, which must have a store, and opens the directory of `system`,
  // which must be an ActorDirectory. `is_relocatable` tells which kinds of actors other nodes may
  // start again. Blocks until then, and polls `keep_waiting` meanwhile. Errors:
  // those of cluster::Registry::start, system_shutting_down (cancelled), invalid_argument (the
  // other members use another store).
  [[nodiscard]] static Result<std::unique_ptr<ActorNames>> open(
      const SharedStore& shared, ActorSystem& system, Remoting& remoting,
      std::shared_ptr<cluster::Membership> membership, WallTime birthdate,
      std::shared_ptr<cluster::KnownSingletons> singletons, EventLog& events, const Logger& log,
      const KeepWaiting& keep_waiting, std::function<bool(const std::string& kind)> is_relocatable);

  ~ActorNames() { close(); }

  ActorNames(const ActorNames&) = delete;
  ActorNames& operator=(const ActorNames&) = delete;

  // Releases all names and ends the lease, so that other nodes can start the actors again. Waits a
  // few seconds for the store; names that it has not released then become free when the lease
  // expires. Stop the actors first. Only the first call has an effect.
  void close();

  // Finds a top-level actor in this cluster, but not in other datacenters. Blocks. Errors: those of
  // Directory::resolve, request_timeout.
  [[nodiscard]] Result<Pid> resolve(std::string_view name, Duration timeout) const;

  std::shared_ptr<cluster::Store> store() const { return store_; }

  std::shared_ptr<cluster::Registry> registry() const { return registry_; }

  std::shared_ptr<cluster::ActorDirectory> directory() const { return directory_; }

  // Returns how many actors were stopped because another node had their name.
  std::uint64_t stopped_duplicates() const { return stopped_duplicates_; }

 private:
  ActorNames(std::shared_ptr<cluster::Store> store,
             std::shared_ptr<cluster::ActorDirectory> directory)
      : store_(std::move(store)), directory_(std::move(directory)) {}

  const std::shared_ptr<cluster::Store> store_;
  const std::shared_ptr<cluster::ActorDirectory> directory_;
  std::atomic<std::uint64_t> stopped_duplicates_{0};
  std::shared_ptr<cluster::Registry> registry_;  // set by open()
  bool is_closed_ = false;
};

}  // namespace goakt::node
