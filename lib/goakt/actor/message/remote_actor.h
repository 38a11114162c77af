#pragma once

#include "goakt/base/address.h"

#include <memory>

// The receivers of messages on other nodes. The runtime uses these values, and the registry of a
// cluster caches them without depending on the runtime.
namespace goakt {

class RemoteRoute;

// The address of an actor on another node, together with the RemoteRoute that carries messages to
// that node.
struct RemoteActor {
  Address address;
  std::shared_ptr<RemoteRoute> route;
};

// The result of looking up a remote actor in this node's cache of addresses. It contains the
// actor's address, if one is cached. It also says whether the actor registry or the actor's node
// has recently confirmed that the actor is still at that address.
struct CachedActor {
  // Null if it has nothing.
  std::shared_ptr<const RemoteActor> actor = {};
  // The store or the actor's node has vouched for the address recently. Otherwise the actor may
  // have left long ago, so only a message that is returned after a miss may go there.
  bool is_confirmed = false;
};

}  // namespace goakt
