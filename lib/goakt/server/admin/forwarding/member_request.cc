#include "goakt/server/admin/forwarding/member_request.h"

#include "goakt/base/errors.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/cluster/members/io/roster.h"
#include "goakt/net/endpoint.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/remote/peer_client.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/query_values.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::admin {

namespace {

constexpr std::chrono::seconds kSuspectTimeout{1};
constexpr std::chrono::seconds kChangeTimeout{60};

Duration timeout_of(const Request& request, const cluster::Member& member, Duration read_timeout) {
  if (request.method != "GET") return time_for_peer(request, kChangeTimeout);
  if (member.gossip.liveness == cluster::Liveness::suspect)
    read_timeout = std::min<Duration>(read_timeout, kSuspectTimeout);
  // Some requests measure for this time before they respond.
  const auto window = query_number(request, "windowMs", 1'000, 0, 10'000);
  return time_for_peer(request, read_timeout + std::chrono::milliseconds(window.value_or(0)));
}

using Pending = std::shared_ptr<Completion<remote::AdminResponse>>;

// Returns null if the member does not support forwarded requests.
Pending send_to(const cluster::Member& member, const remote::AdminRequest& request,
                Duration timeout, const operations::LocalNode& node) {
  if (!serves_admin(member)) return {};
  return Completion<remote::AdminResponse>::of([&](auto done) {
    node.client()->call(member.address(), request, timeout).then(std::move(done));
  });
}

MemberResponse wait_for(Pending pending, const cluster::Member& member, const Request& request) {
  if (member.has_failed()) return {problem_response(member_is_absent(member), request)};
  if (!pending) {
    return {problem_response(
        ProblemDetails(Problem::peer_unsupported,
                       member.name + " runs GoAkt (Go), which does not support this request"),
        request)};
  }
  return response_of_member(pending->wait(), member.name, request);
}

// The request as its node should get it. That may know itself by other names than this node uses.
Request without_target(Request request) {
  if (request.method == "HEAD") request.method = "GET";
  // Unless the client gets the documents as they are, this node needs all their members.
  if (!request.has_query("nodes")) request.query.erase("fields");
  if (request.query.erase("nodes") != 0 || request.query_value("node").empty())
    request.query.erase("node");
  else
    request.query["node"] = "self";
  return request;
}

using Members = std::vector<cluster::Member>;

// The members in a list such as "all" or "self,n2", each once.
tl::expected<Members, ProblemDetails> listed_members(std::string_view list,
                                                     const operations::LocalNode& node) {
  Members all = node.cluster() == nullptr ? present_members(node) : known_members(node);
  std::erase_if(all,
                [](const auto& one) { return one.gossip.liveness == cluster::Liveness::left; });
  if (list == "all") return all;
  Members chosen;
  while (!list.empty()) {
    const std::string_view id = pop_item(list);
    if (auto ambiguous = check_unambiguous(id, node)) return problem(*std::move(ambiguous));
    const bool is_self = check_is_this_node(id, node).has_value();
    const auto member = is_self ? std::nullopt : find_member(node, id);
    const auto found = std::find_if(all.begin(), all.end(), [&](const auto& one) {
      return is_self ? one.is_self : member && one.id == member->id;
    });
    if (found == all.end()) {
      return problem(ProblemDetails(Problem::node_not_found,
                                    "nodes: \"" + std::string(id) + "\" is not a member")
                         .with_hint("goaktctl members"));
    }
    if (std::none_of(chosen.begin(), chosen.end(),
                     [&](const auto& one) { return one.id == found->id; }))
      chosen.push_back(*found);
  }
  return chosen;
}

// {"node": "n2", "document": {...}}, or "problem" instead of "document".
std::string member_response_text(const std::string& name, const Response& response) {
  // A document may be a page of a long list, so it is not parsed only to be printed again. It may
  // also be the report of a failing health check.
  if (const auto document = trimmed(response.body);
      response.content_type == kJsonType && document.starts_with('{') && document.ends_with('}'))
    return "{\"node\":" + Json(name).dump() + ",\"document\":" + std::string(document) + "}";
  Json json;
  json.set("node", name);
  if (response.is_stream()) {
    json.set("problem",
             ProblemDetails(Problem::peer_unsupported, "streams have one node only").to_json());
  } else if (response.status >= 300) {
    json.set_raw("problem", response.body);
  } else {
    json.set("document", response.body);
  }
  return json.dump();
}

}  // namespace

ProblemDetails no_response(const std::string& node, const Error& error) {
  if (error.is(ErrorCode::request_timeout))
    return {Problem::node_timeout, "no response from " + node + " in time"};
  ProblemDetails details(Problem::node_unreachable,
                         node + ": " + errors::in_one_line(error.message()));
  // The node has responded, and the hint says why it refuses.
  if (error.is(ErrorCode::remote_send_failure))
    return std::move(details).with_hint(std::string(error.hint()));
  if (error.is(ErrorCode::unreachable))
    return std::move(details).not_executed().with_hint(
        "check that the node runs, and that remoting is enabled on it (remoting.enabled)");
  return std::move(details).with_hint(
      "check that both nodes have the same version and the same remoting.protocol, "
      "remoting.compression and tls settings");
}

bool serves_admin(const cluster::Member& member) {
  return member.is_present() && member.abilities.serves_admin && member.node.remoting_port != 0;
}

std::vector<cluster::Member> known_members(const operations::LocalNode& node) {
  if (node.cluster() == nullptr) return {};
  auto members = node.cluster()->roster.members();
  const auto address = [](const cluster::Member& member) {
    const HostPort& gossip = member.gossip.address;
    return net::Endpoint::parse(member.id.text())
        .value_or(net::Endpoint::parse(gossip.host, gossip.port).value_or(net::Endpoint()));
  };
  std::sort(members.begin(), members.end(),
            [&](const auto& a, const auto& b) { return address(a) < address(b); });
  return members;
}

std::vector<cluster::Member> present_members(const operations::LocalNode& node) {
  if (node.cluster() == nullptr) {
    const cluster::ClusterView view = node.view();
    return {view.self()};
  }
  auto members = known_members(node);
  std::erase_if(members, [](const cluster::Member& member) { return !member.is_present(); });
  return members;
}

std::optional<cluster::Member> find_admin_member(const operations::LocalNode& node,
                                                 std::string_view remoting_address) {
  if (node.cluster() == nullptr) return std::nullopt;
  const cluster::ClusterView view = node.view();
  const cluster::Member* const member = view.find(cluster::NodeAddress(remoting_address));
  if (member == nullptr || !serves_admin(*member)) return std::nullopt;
  return *member;
}

remote::AdminRequest forwarded_request(const Request& request, std::size_t max_response) {
  remote::AdminRequest copy{.method = request.method,
                            .path = request.path,
                            .query = request.query,
                            .body = request.body,
                            .caller = request.caller,
                            .role = std::string(role_name(request.role)),
                            .request_id = request.request_id,
                            .max_response = max_response};
  // It may have been a member of the body, from which it has been removed.
  if (request.dry_run) copy.query["dryRun"] = "true";
  for (const char* const name : {"accept", "idempotency-age", "idempotency-key", "if-match"})
    if (const auto value = request.header(name); !value.empty()) copy.headers[name] = value;
  // The other node then reports what it waits for, before this one gives up.
  if (!request.header("request-timeout").empty())
    copy.headers["request-timeout"] =
        std::to_string(time_for_peer(request, kChangeTimeout) / std::chrono::milliseconds(1));
  return copy;
}

MemberResponse response_of_member(Result<remote::AdminResponse> received, const std::string& member,
                                  const Request& request) {
  if (!received) return {problem_response(no_response(member, received.error()), request)};
  if (received->status == 0) {
    return {problem_response(
                ProblemDetails(Problem::node_unreachable, member + " does not serve the admin API")
                    .not_executed(),
                request),
            received->is_declined};
  }
  MemberResponse response;
  response.status = received->status;
  response.content_type = std::move(received->content_type);
  response.body = std::move(received->body);
  response.is_declined = received->is_declined;
  // Another node must not set cookies or policies for the origin of this one.
  for (const char* const name : {"ETag", "Location", "Retry-After"})
    if (const auto value = Request::value_of(received->headers, name); !value.empty())
      response.set_header(name, std::string(value));
  return response;
}

MemberResponse ask_member(const Request& request, const cluster::Member& member,
                          const operations::LocalNode& node) {
  const Request copy = without_target(request);
  return wait_for(send_to(member, forwarded_request(copy, remote::AdminRequest::kMaxBody),
                          timeout_of(copy, member, kReadTimeout), node),
                  member, copy);
}

MemberResponses::MemberResponses(Request request, std::vector<cluster::Member> members,
                                 const Router& here, const operations::LocalNode& node,
                                 Duration read_timeout)
    : request_(without_target(std::move(request))), members_(std::move(members)) {
  const auto copy =
      forwarded_request(request_, std::min(remote::AdminRequest::kMaxBody,
                                           kMaxTotal / std::max<std::size_t>(members_.size(), 1)));
  for (const cluster::Member& member : members_)
    pending_.push_back(
        member.is_self ? Pending()
                       : send_to(member, copy, timeout_of(request_, member, read_timeout), node));
  // This node handles its own part while the requests to the other members are in flight. Waiting
  // for an unresponsive member first could use up the timeout.
  if (std::ranges::any_of(members_, &cluster::Member::is_self))
    own_ = with_selected_fields(here.dispatch(request_), request_);
}

Response MemberResponses::next() {
  const cluster::Member& member = members_.at(next_);
  auto& pending = pending_[next_++];
  if (member.is_self) return std::move(own_);
  return wait_for(std::move(pending), member, request_);
}

HandlerResult ask_listed_members(const Request& request, const Router& here,
                                 const operations::LocalNode& node) {
  const auto members = listed_members(request.query_value("nodes"), node);
  if (!members) return problem(members.error());
  MemberResponses responses(request, *members, here, node);
  std::string items;
  for (const cluster::Member& member : *members) {
    Response response = responses.next();
    if (request.route->from_records && member.is_peer() && !member.abilities.serves_admin) {
      Request about_member = request;
      about_member.target_node = member.address().text();
      response =
          with_selected_fields(run_route(about_member, request.route->from_records), request);
    }
    items.append(items.empty() ? "" : ",").append(member_response_text(member.name, response));
  }
  Response all;
  all.body = "{\"items\":[" + items + "]}\n";
  all.has_selected_fields = true;
  return all;
}

}  // namespace goakt::admin
