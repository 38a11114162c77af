#pragma once

#include "command.h"
#include "requests/node_responses.h"
#include "requests/query.h"
#include "session.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace goaktctl {

// The nodes that a command covers without --node.
enum class DefaultNodes : std::uint8_t { all, endpoint };

// Lets a command cover several nodes. `nodes` receives the value of --node if that is a list or
// "all"; otherwise it stays empty.
NodeList several_nodes(std::vector<std::string>& nodes, DefaultNodes otherwise = DefaultNodes::all);

// What a command does if the node of the endpoint cannot reach the members yet. With
// ask_it_alone, it gets Exit::partial, and ends with that code after it has printed its result.
enum class IfStarting { fail, ask_it_alone };

// Sets `nodes` to all members if the endpoint belongs to a cluster and the user has chosen no node.
// If it stays empty, the command is about one node. Returns the exit code if the endpoint does not
// say whether it is a member: a part must not be mistaken for the whole.
std::optional<int> default_to_all_nodes(Session& session, std::vector<std::string>& nodes,
                                        IfStarting if_starting = IfStarting::fail);

// Sends a GET request to the nodes that the user chose. The endpoint forwards it to
// all of them at the same time. Returns nothing, and the exit code, if no node has returned a
// document; errors have been printed then. Otherwise `exit` is that of the responses.
std::optional<NodeResponses> get_from_nodes(Session& session, Query query,
                                            const std::vector<std::string>& nodes, int& exit,
                                            About about = About::actors);
// The same without printing errors.
tl::expected<NodeResponses, goakt::admin::CallFailure> try_nodes(
    Session& session, Query query, const std::vector<std::string>& nodes,
    About about = About::actors);

// A line for each node that has not returned a document. Print it even with --quiet: a part must
// not be mistaken for the whole.
std::string missing_text(const NodeResponses& responses);

}  // namespace goaktctl
