#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/node/operations/local_node.h"

#include <optional>
#include <string>

namespace goakt::cluster {
class ActorPlacer;
}

namespace goakt::operations {

// An operator's request to spawn an actor.
struct SpawnRequest {
  std::string name;                         // without the name of the parent
  std::string kind;                         // the name of a registered Kind
  std::string parent = {};                  // empty: a child of the user guardian
  SpawnOptions options = {};                // override the defaults of the kind
  std::optional<Singleton> singleton = {};  // instead of `placement`
  // The member that runs the actor; `options.role` limits the choice. No effect with a parent.
  Placement placement = Placement::local;
  std::string node = {};   // the id or remoting address of the member, instead of `placement`
  bool if_absent = false;  // succeed if an actor of that name and kind exists
  DatacenterSelector datacenter = {};  // see SpawnOnOptions

  // The exact name of the new actor: NAME, or PARENT/NAME.
  std::string full_name() const { return parent.empty() ? name : parent + "/" + name; }
};

// A child runs on `host`, the node of its parent, so no placement checks its role. Error:
// peer_not_found.
[[nodiscard]] GOAKT_INTERNAL_API Status check_role_of_child(const LocalNode& node,
                                                            const SpawnRequest& request,
                                                            const cluster::Member& host);

// Spawns actors of registered kinds for operators. Thread-safe.
class GOAKT_INTERNAL_API Spawner {
 public:
  // The arguments must outlive it.
  Spawner(const LocalNode& node, cluster::ActorPlacer& placer) : node_(node), placer_(placer) {}

  // The result may be an actor on another node. Errors: type_not_registered with the nearest kind,
  // actor_not_found for the parent, actor_already_exists, and those of ActorSystem::spawn_on.
  [[nodiscard]] Result<Pid> spawn(const SpawnRequest& request) const;
  // Checks the request without spawning. Returns the existing actor that spawn() would return, or
  // nothing if it would create one. The same errors, except those that only the start can show.
  [[nodiscard]] Result<std::optional<Pid>> try_spawn(const SpawnRequest& request) const;

 private:
  Result<Pid> spawn_here(const SpawnRequest& request) const;
  // Finds the actor that has the name of the request, on any node if the cluster has an actor
  // registry. Error: actor_not_found.
  Result<Pid> find_existing(const SpawnRequest& request) const;
  // Returns the existing actor if the request is fulfilled by it. Errors: actor_already_exists;
  // actor_not_found if its node no longer has it.
  Result<Pid> accept_existing(const SpawnRequest& request, const Pid& existing) const;

  const LocalNode& node_;
  cluster::ActorPlacer& placer_;
};

}  // namespace goakt::operations
