#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/function.h"
#include "goakt/net/loop.h"
#include "goakt/net/tls.h"

#include <cstdint>
#include <memory>
#include <optional>

// NAT may forward a port to any listener, so an accepted connection does not show that it has
// arrived in the right place. The ports of a member therefore tell who they are, whatever protocol
// they serve otherwise (see note_advertised_port).
namespace goakt::net {

struct PortCheck {
  // Is dialled as other machines dial it, even if this process has published it.
  Endpoint advertised = {};
  // The birthdate of the process that must answer. Not set: any process.
  std::optional<std::int64_t> process = std::nullopt;
  // For the connection, and again for the answer.
  Duration timeout = {};
  std::shared_ptr<TlsContext> tls = nullptr;  // null: no encryption
};

// Asks the port who it is, and calls `done` once on the loop's thread, unless the loop has stopped
// already. A port that accepts the connection and stays silent passes, because its process may be
// busy. Errors: address_in_use if another port or process answers, invalid_response if the listener
// is not a named port, and those of connect(). The messages of the first two are for operators.
// Thread-safe.
GOAKT_INTERNAL_API void check_port(const Loop& loop, const PortCheck& check,
                                   Function<void(Status)> done);

}  // namespace goakt::net
