#include "goakt/remote/remote_nodes.h"

#include "goakt/actor/system.h"

namespace goakt::remote {

std::shared_ptr<RemoteNodes> RemoteNodes::of(const ActorSystem& system) {
  return std::dynamic_pointer_cast<RemoteNodes>(system.extension(kId));
}

}  // namespace goakt::remote
