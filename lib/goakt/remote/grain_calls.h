#pragma once

#include "goakt/actor/grains/grain_directory.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <functional>
#include <memory>
#include <string>

// Sends GoAkt's requests for grains. Addresses are those of wire/grain_message.h. Between goaktd
// nodes, a grain gets its messages as any other actor does.
namespace goakt::remote {

class Client;

// Lets the node of the address activate the grain, and calls `done` once, on any thread, when that
// node takes its messages. `record` is its encoded internalpb.Grain. Errors of a goaktd: those of
// GrainDirectory::activate_here.
GOAKT_INTERNAL_API void request_activation(Client& client, const Address& grain,
                                           const std::string& record, const ActivationCause& cause,
                                           Duration timeout, std::function<void(Status)> done);

// Returns the route to the grains of GoAkt (Go) nodes. These handle requests concurrently, so the
// route keeps the order by sending a grain nothing while it has not acknowledged a tell.
GOAKT_INTERNAL_API std::shared_ptr<RemoteRoute> make_go_grain_route(std::shared_ptr<Client> client);

}  // namespace goakt::remote
