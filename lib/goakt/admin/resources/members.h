#pragma once

#include "goakt/actor/pid.h"
#include "goakt/admin/rest.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/store/actor_record.h"

#include <optional>
#include <string>
#include <string_view>

namespace goakt::manage {
class LocalNode;
}

namespace goakt::admin {

// The state of a member as the API writes it: "active", "suspect", "dead" or "left".
std::string_view state_word(gossip::State state);
// The same, but for a member that is alive, one of cluster::NodeState or, for this node,
// "stopping".
std::string_view member_state(const cluster::MemberInfo& view, const manage::LocalNode& node);
std::string_view own_state(const manage::LocalNode& node);

// Adds the data of the gossip protocol to the document of a node.
void add_membership(Json& json, const cluster::MemberInfo& view);
// The document Node of a member, from the data that it broadcasts.
Json member_json(const cluster::MemberInfo& view, const manage::LocalNode& node);

// Finds a member by "leader", its id, or the beginning of its id if that is unambiguous. Members
// that are dead or have left are found by their full id only. Returns nothing without a cluster.
std::optional<cluster::MemberInfo> find_member(const manage::LocalNode& node,
                                               std::string_view text);

// Checks that "self", "leader", an id or the beginning of one means this node. Errors:
// node_not_found, and peer_unsupported for another member.
tl::expected<void, ProblemDetails> check_is_this_node(std::string_view text,
                                                      const manage::LocalNode& node);

// Finds the actor {name} of the request on this node. Errors: those of find_here and
// find_other_node; relocation_in_progress if it has left since the request was routed.
Result<Pid> find_named_actor(const Request& request, const manage::LocalNode& node);

// Finds an actor for a request that only the actor's own node can handle. Errors: those of
// find_here. If another member runs the actor, the problem says which one, and its hint is
// `remedy` followed by the id of that member.
tl::expected<Pid, ProblemDetails> find_local_actor(std::string_view name,
                                                   const manage::LocalNode& node,
                                                   std::string remedy);

// Returns the record of a grain that is active on another present member. Blocks. Error:
// cluster_unavailable.
tl::expected<std::optional<cluster::ActorRecord>, ProblemDetails> find_grain_elsewhere(
    const GrainId& id, const manage::LocalNode& node);
ProblemDetails grain_not_active(const GrainId& id);
tl::unexpected<ProblemDetails> records_unavailable(const Error& error);

// Checks the query parameters `node` and `consistency`. Returns a problem if this node cannot
// provide what they ask for.
std::optional<ProblemDetails> check_scope(const Request& request, const manage::LocalNode& node);

Json split_brain_json(cluster::SplitBrainResolver& resolver);

}  // namespace goakt::admin
