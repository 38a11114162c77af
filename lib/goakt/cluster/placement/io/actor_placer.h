#pragma once

#include "goakt/actor/ports/directory.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/io/placement_dependencies.h"
#include "goakt/cluster/placement/recent_starts.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace goakt {
class ActorSystem;
}

namespace goakt::cluster {

// Spawns an actor on a suitable member of the local cluster. The function spawn_actor() chooses the
// member; this class runs that function on the calling thread, and connects it to remoting and the
// actor system. Thread-safe.
class GOAKT_INTERNAL_API ActorPlacer final : public Placer {
 public:
  // Spawns a top-level actor on this node. Error: actor_already_exists if the name is taken.
  using SpawnHere = std::function<Result<Pid>(std::string_view name, std::string_view kind,
                                              const SpawnOnOptions& options)>;

  explicit ActorPlacer(SpawnHere spawn_here);
  ~ActorPlacer() override;

  // Without a cluster, all actors are spawned on this node. Without a store, it counts for
  // `round_robin` by itself.
  void open(PlacementDependencies cluster);
  // Spawns that are in progress continue with the cluster.
  void close();

  [[nodiscard]] Result<Pid> spawn(std::string_view name, std::string_view kind,
                                  const SpawnOnOptions& options) override;
  // Checks that a member can be chosen. Errors: peer_not_found, no_eligible_node.
  [[nodiscard]] Status check(std::string_view name, std::string_view kind,
                             const SpawnOnOptions& options);

 private:
  std::shared_ptr<const PlacementDependencies> cluster();
  std::uint64_t count_here(const std::string& counter);
  // Fails if the placer was closed meanwhile.
  Status wait(Duration duration);

  const SpawnHere spawn_here_;
  RecentStarts recent_starts_;
  Mutex mutex_;
  CondVar closed_;
  std::shared_ptr<const PlacementDependencies> cluster_ GOAKT_GUARDED_BY(mutex_);
  std::map<std::string, std::uint64_t> own_counters_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
