#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/base/result.h"

#include <optional>
#include <string>

namespace goaktctl {

using goakt::Json;

// Returns the bytes of a file, or of stdin for "-". The error is "cannot read PATH: REASON".
goakt::Result<std::string> read_input(const std::string& path);
// The same for UTF-8 text, without its byte order mark.
goakt::Result<std::string> read_text_input(const std::string& path);
// Returns the text of the file for "@FILE", stdin for "-", or the argument itself.
goakt::Result<std::string> read_argument(const std::string& argument);

// The same for JSON. Returns nothing and an error if the text cannot be read or is not valid.
std::optional<Json> json_argument(const std::string& argument, std::string& error);

}  // namespace goaktctl
