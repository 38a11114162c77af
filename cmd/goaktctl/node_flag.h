#pragma once

#include <optional>

namespace goaktctl {

struct Command;
class Session;

// Settles what --node means for a command whose flags have been parsed, so that it is never
// ignored: it is refused, or becomes the omitted argument that names a node, or stays in the
// session, which adds it to each request. Returns the exit code if it is refused.
std::optional<int> apply_node_flag(const Command& command, Session& session);

}  // namespace goaktctl
