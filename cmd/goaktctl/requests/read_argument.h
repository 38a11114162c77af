#pragma once

#include "goakt/base/formats/json.h"

#include <optional>
#include <string>

namespace goaktctl {

using goakt::Json;

// Returns the content of the file for "@FILE", stdin for "-", or the argument itself. Returns
// nothing if the file cannot be read.
std::optional<std::string> read_argument(const std::string& argument);

// The same for JSON. Returns nothing and an error if the text cannot be read or is not valid.
std::optional<Json> json_argument(const std::string& argument, std::string& error);

}  // namespace goaktctl
