#pragma once

#include <memory>

namespace goakt::state {
class Client;
}

namespace goakt::internal {

class System;

// Returns the client for SystemOptions::state, or null if there is no engine. In a seeded system,
// its requests run as turns.
std::shared_ptr<state::Client> make_state_client(System& system);

}  // namespace goakt::internal
