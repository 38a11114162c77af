#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace fuzz {

// Sends the bytes to a port on loopback, ends the connection for writing and reads until the server
// closes it.
std::string round_trip(std::uint16_t port, std::string_view bytes);

}  // namespace fuzz
