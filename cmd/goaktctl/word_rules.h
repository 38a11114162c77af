#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

struct Command;

// Checks the words of a command line before they are parsed, and describes the first that is
// refused. `command` is null if they name none.
//
// A variable of the shell that is not set leaves --node "", --node= or a bare --node. Commands
// would take the first for an omitted flag, and the parser would complete the others with the next
// word, even if that is --dry-run. So after this check, an empty value means "not given".
std::optional<std::string> check_words(const std::vector<std::string_view>& words,
                                       const Command* command);

}  // namespace goaktctl
