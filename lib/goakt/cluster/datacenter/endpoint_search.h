#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/host_port.h"
#include "goakt/base/result.h"
#include "goakt/cluster/datacenter/controlplane/record.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace goakt::remote {
class Client;
}

namespace goakt::datacenter {

struct SearchResult {
  // The member that has responded.
  HostPort endpoint;
  // Not set if the datacenter has no actor of that name.
  std::optional<Address> actor;
};

// Asks a random member of another datacenter for an actor, which may run on any of them. Tries the
// next member if there is no connection to one, if it is stopping, if it cannot read the names of
// its cluster, or if its address now belongs to another cluster; any other response is final. A
// member that is slow to respond is awaited while the next one is asked.
//
// Does not block. Calls `done` once within `timeout`, on any thread. Errors: unreachable (no member
// has responded), and those of the member.
GOAKT_INTERNAL_API void search_endpoints(std::weak_ptr<remote::Client> client,
                                         controlplane::Record datacenter, std::string actor,
                                         Duration timeout,
                                         std::function<void(Result<SearchResult>)> done);

}  // namespace goakt::datacenter
