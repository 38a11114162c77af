#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/members/member.h"
#include "goakt/cluster/members/split_brain/split_brain_status.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/server/admin/rest.h"

#include <optional>
#include <string>
#include <string_view>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::node {
class LeaseKeeper;
}

namespace goakt::admin {

// The state of a member as the API writes it: "active", "suspect", "failed" or "left".
std::string_view state_word(cluster::Liveness liveness);
// The same, but for a member that is alive, one of cluster::NodeState or, for this node,
// "stopping".
std::string_view member_state(const cluster::Member& member, const operations::LocalNode& node);
std::string_view own_state(const operations::LocalNode& node);
// Returns true if the member is alive, but the Authority or the registry lets it run no actors. Its
// state is then "paused" instead of "active".
bool is_paused(const cluster::Member& member, const operations::LocalNode& node);

// Adds the data of the gossip protocol to the document of a node.
void add_membership(Json& json, const cluster::Member& member);
// The document Node of a member, from the data that it broadcasts.
Json member_json(const cluster::Member& member, const operations::LocalNode& node);

// Finds a member by its name, its id or "leader". A present one is also found by its remoting
// address, and by the beginning of its id if that is unambiguous. Returns nothing without a
// cluster.
std::optional<cluster::Member> find_member(const operations::LocalNode& node,
                                           std::string_view text);

// The problem of a request for a member that has failed or left.
ProblemDetails member_is_absent(const cluster::Member& member);

// Returns the problem ambiguous_name if several present members have that node.name.
std::optional<ProblemDetails> check_unambiguous(std::string_view text,
                                                const operations::LocalNode& node);

// Checks that "self", or a text that find_member accepts, means this node. Errors: node_not_found,
// ambiguous_name, those of member_is_absent, and peer_unsupported for another present member.
tl::expected<void, ProblemDetails> check_is_this_node(std::string_view text,
                                                      const operations::LocalNode& node);

// Finds the actor {name} of the request on this node. Errors: those of find_here and
// find_other_node; relocation_in_progress if it has left since the request was routed.
Result<Pid> find_named_actor(const Request& request, const operations::LocalNode& node);

// Returns the record of a grain that is active on another present member. Blocks. Error:
// cluster_unavailable.
tl::expected<std::optional<cluster::ActorRecord>, ProblemDetails> find_grain_elsewhere(
    const GrainId& id, const operations::LocalNode& node);
ProblemDetails grain_not_active(const GrainId& id);
tl::unexpected<ProblemDetails> records_unavailable(const Error& error);

// Checks the query parameters `node` and `consistency`. Returns a problem if this node cannot
// provide what they ask for.
std::optional<ProblemDetails> check_scope(const Request& request,
                                          const operations::LocalNode& node);

Json split_brain_json(const cluster::SplitBrainStatus& status, const operations::LocalNode& node);
Json store_lease_json(const node::LeaseKeeper& keeper);

}  // namespace goakt::admin
