#pragma once

#include <memory>

namespace goakt {

class Directory;
class GrainDirectory;
class TopicRelay;

// The interfaces through which an actor system takes part in a cluster. See
// RemoteAccess::create_system.
struct ClusterPorts {
  // The names of the actors of all nodes. If it is null, names belong to this system only.
  std::shared_ptr<Directory> directory = {};
  // The nodes of grains. If it is null, all grains are activated in this system.
  std::shared_ptr<GrainDirectory> grains = {};
  // Connects topics with those of other nodes. If it is null, topics belong to this system only.
  std::shared_ptr<TopicRelay> topic_relay = {};
};

}  // namespace goakt
