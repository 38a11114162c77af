#pragma once

#include "goakt/base/export.h"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

// LZW as in GIF and in Go's compress/lzw with LSB order and 8-bit literals. Codes have 9 to 12
// bits.
namespace goakt::gossip::lzw {

// Returns the same bytes as Go's writer.
GOAKT_INTERNAL_API std::string compress(std::string_view input);

// Returns nothing if the input is truncated or invalid, or if the result would exceed `limit`
// bytes: compressed data can expand a thousandfold.
GOAKT_INTERNAL_API std::optional<std::string> expand(std::string_view input, std::size_t limit);

}  // namespace goakt::gossip::lzw
