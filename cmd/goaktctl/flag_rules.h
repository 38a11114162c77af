#pragma once

#include "uses.h"

#include <optional>
#include <set>
#include <string_view>

// No flag is ignored: one that would have no effect is a usage error, before the command sends or
// changes anything. Environment variables and contexts are defaults for all commands, so they are
// never refused. node_flag.h has the rules of --node.
namespace goaktctl {

struct Command;
struct SettingRow;
class Session;

// Returns true if the global flag has an effect on a command that does these things.
bool applies(const SettingRow& row, const Uses& uses);

// Returns true if the value is only the prefix that `-o name` prints, such as "node/". `source` is
// as Flag::completes.
bool lacks_name(std::string_view source, std::string_view value);

// Explains an empty result whose --kind may be misspelled. That is no error, because children and
// stored events can have kinds that no node has registered.
void warn_of_unknown_kinds(const Command& command, Session& session);

// The long names of the flags, and the names of the arguments, that a command line has.
using GivenNames = std::set<std::string_view>;

// Checks the flags of a parsed command, of which `given` has its own. Returns the exit code if one
// is refused.
std::optional<int> refuse_unused_flags(const Command& command, GivenNames given, Session& session);

}  // namespace goaktctl
