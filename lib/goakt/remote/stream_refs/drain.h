#pragma once

#include "goakt/base/export.h"

namespace goakt {
class ActorSystem;
}

namespace goakt::stream_refs {

// Fails the streams of this node's endpoints with relocation_in_progress. Call it when the actors
// have moved, so that whoever asks again gets a stream of another node. Subscribers end with the
// actors that use them. Reads all actors.
GOAKT_INTERNAL_API void drain_endpoints(ActorSystem& system);

}  // namespace goakt::stream_refs
