#pragma once

#include "goakt/actor/pid.h"
#include "goakt/admin/rest.h"
#include "goakt/base/formats/json.h"
#include "goakt/cluster/members/io/membership.h"

#include <optional>
#include <string>
#include <string_view>

namespace goakt::node {
class Node;
}

namespace goakt::admin {

// The state of a member as the API writes it: "active", "suspect", "dead" or "left".
std::string_view state_word(gossip::State state);
// The same, but for a member that is alive, one of cluster::NodeState or, for this node,
// "stopping".
std::string_view member_state(const cluster::MemberInfo& view, node::Node& node);
std::string_view own_state(node::Node& node);

// Adds the data of the gossip protocol to the document of a node.
void add_membership(Json& json, const cluster::MemberInfo& view);
// The document Node of a member, from the data that it broadcasts.
Json member_json(const cluster::MemberInfo& view, node::Node& node);

// Returns HOST:PORT, by which a member can also be identified. Empty if remoting is disabled.
std::string own_remoting_address(node::Node& node);

// Finds a member by "leader", its id, or the beginning of its id if that is unambiguous. Members
// that are dead or have left are found by their full id only. Returns nothing without a cluster.
std::optional<cluster::MemberInfo> find_member(node::Node& node, std::string_view text);

// Checks that "self", "leader", an id or the beginning of one means this node. Errors:
// node_not_found, and peer_unsupported for another member.
tl::expected<void, ProblemDetails> check_is_this_node(std::string_view text, node::Node& node);

// Finds the actor {name} of the request on this node. Errors: those of Node::find and
// Node::find_other_node; relocation_in_progress if it has left since the request was routed.
Result<Pid> find_named_actor(const Request& request, node::Node& node);

// Finds an actor for a request that only the actor's own node can handle. Errors: those of
// Node::find. If another member runs the actor, the problem says which one, and its hint is
// `remedy` followed by the id of that member.
tl::expected<Pid, ProblemDetails> find_local_actor(std::string_view name, node::Node& node,
                                                   std::string remedy);

// Checks the query parameters `node` and `consistency`. Returns a problem if this node cannot
// provide what they ask for.
std::optional<ProblemDetails> check_scope(const Request& request, node::Node& node);

// The state of the split-brain resolver, which the node must have.
Json split_brain_json(node::Node& node);

}  // namespace goakt::admin
