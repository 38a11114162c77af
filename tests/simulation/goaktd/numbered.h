#pragma once

#include "tests/simulation/goaktd/node.h"

#include <string>
#include <vector>

namespace goakt {
class Plugin;
}

// Senders that tell numbered messages to a few grains, which are slow enough to have a backlog. It
// is a violation if a grain gets anything but the next number of a sender.
namespace sim::goaktd::numbered {

inline constexpr int kGrains = 3;

void register_kinds(goakt::Plugin& plugin);

// Starts a sender on each of the nodes, where it stays. The grains are those of `datacenter`, if
// that is given.
void begin(const std::vector<Node*>& nodes, const std::string& datacenter = {});
// The same, but each sender's tells go through a grain of its own, which moves can reach.
void begin_with_relays(const std::vector<Node*>& nodes);
// Moves each of those grains to another of the nodes.
void move_relays(const std::vector<Node*>& nodes);
// Returns the path of a grain in the admin API.
std::string path_of(int grain);
// Returns the one of these nodes on which the grain has last started, or null.
Node* node_of(int grain, const std::vector<Node*>& nodes);
// Returns when each grain has got a message that each sender has sent since the call.
void await_progress();
// Ends the tells. It is a violation unless all of them arrive.
void finish();

}  // namespace sim::goaktd::numbered
