#pragma once

#include <cstdint>
#include <string_view>

namespace fuzz {

// The HTTP ports of a node.
enum class Port : std::uint8_t { admin, api };

// Sends the request that the input describes (README.md) to a whole node. Aborts if that exceeds
// its budget, if the response is an internal error, or if a stranger gets a change accepted.
void fuzz_port(Port port, std::string_view input);

}  // namespace fuzz
