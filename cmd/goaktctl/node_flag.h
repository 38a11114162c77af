#pragma once

#include <optional>

namespace goaktctl {

struct Command;
class Session;

// Returns true if --node may be a list or "all" for this command.
bool takes_several_nodes(const Command& command);

// Settles what --node means for a command whose flags have been parsed, so that it is never
// ignored: it is refused, or becomes the omitted argument that names a node, or the list
// Command::nodes, or stays in the session, which adds it to each request. Returns the exit code if
// it is refused.
std::optional<int> apply_node_flag(const Command& command, Session& session);

// For a change of the node that receives the request. Returns the exit code if a failover or --dc
// would decide which node that is.
std::optional<int> require_one_endpoint(Session& session);
// The same for a change of "self", by which users mean the node on their own machine.
std::optional<int> require_local_endpoint(Session& session);
// Applies that rule to --node, and to all flags and arguments that name nodes.
std::optional<int> check_self(const Command& command, Session& session);

}  // namespace goaktctl
