#pragma once

#include "goakt/base/async/completion.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/member.h"
#include "goakt/remote/admin_request.h"
#include "goakt/server/admin/rest.h"

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::operations {
class LocalNode;
}

// Requests that this node forwards to other members of its cluster. Only goaktd supports them; for
// GoAkt (Go) see remoting_adapter.h.
namespace goakt::admin {

// The problem of a request to another node that has failed with that error: node-timeout or
// node-unreachable, with the probable cause.
ProblemDetails no_response(const std::string& node, const Error& error);

// Returns true if the member is present and answers forwarded requests.
bool serves_admin(const cluster::Member& member);
// The members of cluster::Roster, ordered by address. Empty without a cluster.
std::vector<cluster::Member> known_members(const operations::LocalNode& node);
// Those that are present, this node included. Without a cluster, only this node.
std::vector<cluster::Member> present_members(const operations::LocalNode& node);
// The member with that remoting address, IP:PORT, if serves_admin() is true of it.
std::optional<cluster::Member> find_admin_member(const operations::LocalNode& node,
                                                 std::string_view remoting_address);

// How long another member may take to respond to a GET request, in addition to the time for which
// the request measures. A member that gossip suspects to have failed has only a second.
inline constexpr std::chrono::seconds kReadTimeout{5};

struct MemberResponse : Response {
  bool is_declined = false;  // as in remote::AdminResponse
};

// The request as another node gets it, with the caller and the role that this node has assigned.
remote::AdminRequest forwarded_request(const Request& request, std::size_t max_response);
// The response for the client: that of the node `member`, or the problem of its absence.
MemberResponse response_of_member(Result<remote::AdminResponse> received, const std::string& member,
                                  const Request& request);

// Sends the request to another member and waits for the response: see MemberResponses::next().
MemberResponse ask_member(const Request& request, const cluster::Member& member,
                          const operations::LocalNode& node);

// Sends one admin request to several members concurrently, and collects their responses.
class MemberResponses {
 public:
  // The maximum size of all bodies together, in bytes.
  static constexpr std::size_t kMaxTotal = std::size_t{64} << 20;

  // Sends the request, without the parameters that choose the node, to all `members`. `here`
  // handles that of this node, before the constructor returns. `node` must outlive this object.
  MemberResponses(Request request, std::vector<cluster::Member> members, const Router& here,
                  const operations::LocalNode& node, Duration read_timeout = kReadTimeout);

  // Waits for the response of the next member, in the order of `members`, for at most the time that
  // the request may take. If the member does not respond, the response is a problem document:
  // peer-unsupported (it runs GoAkt), node-failed, node-timeout or node-unreachable.
  Response next();

 private:
  Request request_;
  const std::vector<cluster::Member> members_;
  Response own_;
  // One for each member. Null for this node and those that run GoAkt.
  std::vector<std::shared_ptr<Completion<remote::AdminResponse>>> pending_;
  std::size_t next_ = 0;
};

// Responds to a GET request with the documents of the members in its query parameter `nodes`:
// "all", which includes those that have failed, or a list separated by commas.
HandlerResult ask_listed_members(const Request& request, const Router& here,
                                 const operations::LocalNode& node);

}  // namespace goakt::admin
