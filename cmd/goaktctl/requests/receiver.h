#pragma once

#include "command.h"

#include <optional>
#include <string>
#include <vector>

namespace goaktctl {

class Session;

// The argument of a command that takes actors and grains alike.
Flag receiver_argument(std::string& name, bool required = true);
Flag receivers_argument(std::vector<std::string>& names);

// Applies from_name_word() to the values of all flags and arguments.
void read_name_words(const Command& command);

// Resolves the values of all flags and arguments that complete to "@receiver". Afterwards each
// grain has the form grain/KIND/NAME, and any other value names an actor (see requests/query.h).
//
// Only A/B needs requests: it is a grain if A is a kind of grains, and otherwise the child B of the
// actor A. If it is both, the command ends with Exit::conflict. It also ends if that cannot be
// determined. Returns the exit code if it ends.
//
// It also checks the datacenters in the ids of grains, including those that complete to "@grain" or
// "@state": most commands refuse KIND@DATACENTER/NAME, and all warn of KIND/NAME@DATACENTER.
std::optional<int> resolve_receivers(const Command& command, Session& session);

}  // namespace goaktctl
