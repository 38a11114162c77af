#pragma once

#include "goakt/actor/remote/prepared_spawn.h"
#include "goakt/actor/system.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"
#include "goakt/plugin/kinds.h"
#include "goakt/remoting/client.h"

#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {
struct MembershipEvent;
struct NodeMeta;
}  // namespace goakt::cluster

// Connects an actor system to the kinds, remoting and cluster of its node. Node and the nodes of a
// TestCluster share these functions.
namespace goakt::plugin {

// Makes the dependency types and the names of kinds known to a system that has not started.
void register_types(ActorSystem& system, const Kinds& kinds);
// Requires a running system. Errors: those of ActorSystem::register_grain.
[[nodiscard]] Status register_grains(ActorSystem& system, const Kinds& kinds);

// Error: type_not_registered, with the nearest kind.
[[nodiscard]] Result<const Kind*> find_kind(const Kinds& kinds, const std::string& name);
// Prepares the spawn of an actor whose name must be free. Errors: those of find_kind(),
// instance_not_an_actor.
[[nodiscard]] Result<PreparedSpawn> prepare_actor(const Kinds& kinds, const std::string& kind,
                                                  const SpawnOnOptions& options);
// See remoting::ServiceOptions::make_actor.
[[nodiscard]] Result<internal::ActorRecipe> make_actor(const Kinds& kinds, std::string_view name,
                                                       SpawnOptions& defaults);

// Reads the keys remoting.*. The result has no serializers.
remoting::ClientOptions client_options(const config::Settings& settings);

// Stops the actor or grain whose name another node has taken over.
void give_up_name(ActorSystem& system, const std::string& name);

// Publishes the event on the system's stream. Watchers of a departed node's actors get Terminated.
void report_membership(ActorSystem& system, const cluster::MembershipEvent& event);
// Lets the topics of the client's system reach these members, and no others.
void report_peers(remoting::Client& client, const std::vector<cluster::NodeMeta>& peers,
                  const Logger& log);

}  // namespace goakt::plugin
