#pragma once

#include "goakt/base/clock.h"
#include "goakt/config/settings.h"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace goakt {
class ActorSystem;
}

namespace goakt::cluster {
class CurrentView;
}

namespace goakt::remote {
class Client;
}

// Connects the replicated data of an actor system to its cluster, through the system actor
// GoAktReplicator. That stops after the application's actors, and sends their last updates.
namespace goakt::crdt {

// Returns HOST:PORT of the members of each other datacenter, by its id. Must not block.
using OtherDatacenters = std::function<std::map<std::string, std::vector<std::string>>()>;

// Call it before anything uses replicated data.
void configure_store(ActorSystem& system, const config::Settings& settings);

// Call it when the system runs, and before it joins: other members expect the replicator then.
void start_replicator(ActorSystem& system, const config::Settings& settings,
                      std::weak_ptr<remote::Client> client);

// Call it when the node has joined. The replicator follows the members from then on.
void replicate_with(ActorSystem& system, const std::shared_ptr<cluster::CurrentView>& view);
// The same for other datacenters.
void replicate_with(ActorSystem& system, OtherDatacenters datacenters);

// Blocks for at most 3 seconds, until the node has the data of the members that it has joined. A
// rolling update could otherwise stop the last node that has it.
void await_data(ActorSystem& system);

}  // namespace goakt::crdt
