#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

struct Command;

// Returns the commands that a user probably means by two words that are no command, such as "drain"
// for "node drain", or an empty text. `second` may be empty. The result is only a hint: each
// command has one name, so that all scripts read alike.
std::string commands_meant_by(std::string_view first, std::string_view second,
                              const std::vector<Command>& commands);

}  // namespace goaktctl
