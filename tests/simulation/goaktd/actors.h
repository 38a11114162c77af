#pragma once

#include "tests/simulation/goaktd/node.h"

#include <cstdint>
#include <string>
#include <vector>

namespace goakt {
class Plugin;
}

// The spawned actors of a run. Each one handles a timer five times a second, and records that in
// the memory which all nodes share. It is a violation if an instance handles a message after its
// successor has done so, or starts on a node without its role.
namespace sim::goaktd::actors {

struct Actor {
  std::string name;
  bool is_singleton = false;
  std::string role = {};  // a result of role_of(), or empty
  bool is_relocatable = true;
};

void register_kinds(goakt::Plugin& plugin);

// Each node has the role "odd" or "even", according to its address.
std::string role_of(const os::Host& host);

// Returns true if the request has succeeded. From then on, the actor is expected to run.
bool try_spawn(const Node& through, const Actor& actor);
// It is a violation if the request fails.
void spawn(const Node& through, const Actor& actor);
// Spawns a singleton and another actor for each role, and for none.
void spawn_assortment(const std::vector<Node*>& nodes);

// Calls a grain that is not durable, and returns true if it has replied. starts() counts its
// activations.
bool try_visit(const Node& through, const std::string& grain);

// Requests a move of a random actor, which may be refused.
void move_any(const Node& through, const Node& to);

// Lets an actor on that node send consecutive numbers to the name, as tells. It is a violation
// unless the receiver has handled exactly the earlier ones, so no node may fail meanwhile.
void start_counting(const Node& sender, const std::string& name);
void stop_counting();

// Returns the one of these nodes on which the actor has just handled a message, or null.
Node* node_of(const std::string& name, const std::vector<Node*>& nodes);
// Returns the number of instances that have started in this run.
int starts();

// These are Conditions.
// All actors whose role one of these nodes has run on them.
std::string missing(const std::vector<Node*>& nodes);
// They can also be called through each node of their site, and have handled all numbers.
std::string unserved(const std::vector<Node*>& nodes);
// These nodes have no instances, not even paused ones.
std::string left_on(const std::vector<Node*>& nodes);

}  // namespace sim::goaktd::actors
