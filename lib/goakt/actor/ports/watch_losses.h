#pragma once

#include <cstdint>
#include <string_view>

// What remoting tells the runtime about death watches that a node outside the cluster has lost, and
// about those that this node has lost. RemoteWatches acts on it. All functions are thread-safe.
namespace goakt {

class ActorSystem;

// No actor has this name, so a flush or a probe of it waits for no mailbox and concerns the node.
inline constexpr std::string_view kNodeProbeName = "GoAktProbe";

// Takes the identity of the process at that node, HOST:PORT, and its watch_losses(). Call it before
// the watches that the same response confirms are completed, or they would end with the previous
// process.
void report_node_response(ActorSystem& system, std::string_view node, std::uint64_t process,
                          std::uint64_t losses);

// Count how often this node has given up a Terminated or the watches of a node. Watchers that can
// reach this node, although it cannot reach them, see the change and renew their watches.
void count_watch_loss(ActorSystem& system);
std::uint64_t watch_losses(ActorSystem& system);

}  // namespace goakt
