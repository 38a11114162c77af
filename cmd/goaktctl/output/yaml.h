#pragma once

#include "goakt/base/formats/json.h"

#include <string>

namespace goaktctl {

using goakt::Json;

// Prints a document as YAML in block style. Strings are always double-quoted, so that no value can
// be read as a number, a date or a boolean.
std::string to_yaml(const Json& value);

}  // namespace goaktctl
