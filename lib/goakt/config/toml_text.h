#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <string>
#include <string_view>

// What the TOML files of goaktd and goaktctl have in common.
namespace goakt::config {

// Returns an error with the path and the line if a key has more than 32 parts, or a value more than
// 32 levels. Call it before toml++, which overflows the stack for a key of thousands of parts.
[[nodiscard]] GOAKT_INTERNAL_API Status check_toml_nesting(std::string_view text,
                                                           const std::string& path);

// Returns the text as a TOML string on one line.
GOAKT_INTERNAL_API std::string toml_string(std::string_view text);
// Quotes the name unless TOML allows it as a bare key.
GOAKT_INTERNAL_API std::string toml_key(std::string_view name);

}  // namespace goakt::config
