#pragma once

#include "goakt/base/result.h"
#include "goakt/cluster/datacenter/controlplane/control_plane.h"
#include "goakt/cluster/datacenter/controlplane/record.h"

#include <cstdint>
#include <vector>

namespace goakt::datacenter {

// Describes one call of the ControlPlane interface. The Controller decides which calls are needed,
// but does no I/O. It therefore returns a Request for each call, and its caller executes it.
struct Request {
  enum class Kind : std::uint8_t {
    list,
    create,
    replace,
    // For a record whose lease has ended, which NATS may keep, or remove at any time unannounced.
    replace_or_create,
    heartbeat,
    set_state,
    deregister,
  };

  Kind kind = Kind::list;
  // What is written, with the version that it replaces.
  controlplane::Record record = {};
};

// All records for `list`, none for `deregister`, otherwise the one that was written.
using Response = Result<std::vector<controlplane::Record>>;

// Makes the call. Blocks as the control plane does.
[[nodiscard]] Response execute(const Request& request, controlplane::ControlPlane& plane);

}  // namespace goakt::datacenter
