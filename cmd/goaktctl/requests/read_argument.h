#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/base/result.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

using goakt::Json;

// Returns the content of a file, which may be a pipe. The error is "cannot read PATH: REASON".
goakt::Result<std::string> read_file(const std::string& path);
// The same, but "-" stands for stdin.
goakt::Result<std::string> read_input(const std::string& path);
// Returns the content of the file for "@FILE", stdin for "-", or the argument itself.
goakt::Result<std::string> read_argument(const std::string& argument);

// The same for JSON. Returns nothing and an error if the text cannot be read or is not valid.
std::optional<Json> json_argument(const std::string& argument, std::string& error);

std::string_view without_byte_order_mark(std::string_view text);
// Returns the lines of a file that are not blank, without their LF or CRLF.
std::vector<std::string> nonblank_lines(std::string_view text);

}  // namespace goaktctl
