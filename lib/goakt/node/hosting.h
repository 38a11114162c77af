#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"
#include "goakt/node/kinds.h"
#include "goakt/remoting/client.h"

#include <string>
#include <string_view>

namespace goakt::cluster {
struct MembershipEvent;
}

// Connects an actor system to the kinds, remoting and cluster of its node. Node and the nodes of a
// TestCluster share these functions.
namespace goakt::node {

// Makes the dependency types and the names of kinds known to a system that has not started.
void register_types(ActorSystem& system, const Kinds& kinds);
// Requires a running system. Errors: those of ActorSystem::register_grain.
[[nodiscard]] Status register_grains(ActorSystem& system, const Kinds& kinds);

// See remoting::ServiceOptions::make_actor.
[[nodiscard]] Result<internal::ActorRecipe> make_actor(const Kinds& kinds, std::string_view name,
                                                       SpawnOptions& defaults);

// Reads the keys remoting.*. The result has no serializers.
remoting::ClientOptions client_options(const config::Settings& settings);

// Stops the actor or grain whose name another node has taken over.
void give_up_name(ActorSystem& system, const std::string& name);

// Publishes the event on the system's stream. Watchers of a departed node's actors get Terminated.
void report_membership(ActorSystem& system, const cluster::MembershipEvent& event);

}  // namespace goakt::node
