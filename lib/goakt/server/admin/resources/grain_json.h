#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/grain_id.h"

#include <optional>

namespace goakt::cluster {
struct ActorRecord;
}

namespace goakt::operations {
class LocalNode;
}

namespace goakt::admin {

class Rates;

// Returns nothing for an actor that is no grain, and possibly for a grain that has ended.
std::optional<GrainId> grain_of(const Pid& actor);

// The document Grain with the id and a state only.
Json grain_in_state(const GrainId& id, const char* state);
// The same for a grain of this node, with the data that is cheap to read.
Json grain_summary(const GrainId& id, const Pid& actor, const operations::LocalNode& node);
// The same with all details.
Json grain_document(const GrainId& id, const Pid& actor, const operations::LocalNode& node,
                    Rates& rates);
// The same for a grain of another node, as far as its record tells.
Json registered_grain(const GrainId& id, const cluster::ActorRecord& record,
                      const operations::LocalNode& node);

}  // namespace goakt::admin
