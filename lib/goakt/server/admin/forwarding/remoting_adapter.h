#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/server/admin/rest.h"

#include <chrono>
#include <string>

namespace goakt::operations {
class LocalNode;
class Spawner;
}  // namespace goakt::operations

// What the admin API can do for a request's `target_node` with the remoting calls that every GoAkt
// node supports. Routes name these functions in Route::or_by_remoting().
namespace goakt::admin::remoting_adapter {

// Longer than the other node waits in a lookup for an actor that is starting.
inline constexpr std::chrono::seconds kCallTimeout{5};

// Asks the node for the address of an actor, which may be that of another member of its cluster.
OrProblem<Address> look_up(const std::string& actor, const Request& request,
                           const operations::LocalNode& node);
// Returns a handle of the actor {name}, for the routes that send messages.
OrProblem<Pid> find_peer_pid(const Request& request, const operations::LocalNode& node,
                             Duration timeout = kCallTimeout);

HandlerResult list_actors(const Request& request, const operations::LocalNode& node);
HandlerResult get_actor(const Request& request, const operations::LocalNode& node);
HandlerResult get_tree(const Request& request, const operations::LocalNode& node);

Prepared spawn_actor(const Request& request, const operations::LocalNode& node,
                     const operations::Spawner& spawner);
Prepared stop_actor(const Request& request, const operations::LocalNode& node);
Prepared restart_actor(const Request& request, const operations::LocalNode& node);
Prepared reinstate_actor(const Request& request, const operations::LocalNode& node);
Prepared ping(const Request& request, const operations::LocalNode& node);

}  // namespace goakt::admin::remoting_adapter
