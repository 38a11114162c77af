#pragma once

#include "goakt/net/http/server/message.h"

#include <cstdint>
#include <string>

namespace goakt::http::server::internal {

// How the client finds the end of a body.
enum class Framing : std::uint8_t {
  length,
  chunks,
  none,  // there is no body, or it ends with the connection
};

// Appends the status line and the headers of a response, with the empty line that ends them.
void append_head(std::string& out, const Response& response, Framing framing, bool keep_alive);

// The line before a piece of a chunked body.
std::string chunk_header(std::size_t size);

}  // namespace goakt::http::server::internal
