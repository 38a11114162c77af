#pragma once

#include "goakt/base/export.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace goakt::net {

// The compression of a connection: one continuous compressed stream in each direction, which is
// flushed after each write. It is not negotiated, so both ends must be configured with the same
// one. The values are GoAkt's.
enum class Compression : std::uint8_t { none = 0, gzip = 1, zstd = 2, brotli = 3 };

GOAKT_INTERNAL_API std::string_view to_string(Compression compression) noexcept;
GOAKT_INTERNAL_API std::optional<Compression> parse_compression(std::string_view text) noexcept;

}  // namespace goakt::net
