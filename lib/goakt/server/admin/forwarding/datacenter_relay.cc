#include "goakt/server/admin/forwarding/datacenter_relay.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/datacenter/member_directory.h"
#include "goakt/cluster/datacenter/selection.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/remote/admin_request.h"
#include "goakt/remote/peer_client.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/forwarding/stream_relay.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/resources/query_values.h"
#include "goakt/server/admin/resources/stream_pump.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

namespace goakt::admin {

namespace {

// A probe has this path, and a request has it before its own.
constexpr std::string_view kRelayedPath = "/datacenter";

constexpr std::chrono::seconds kMemberSearchTimeout{5};

// These exceed what the member may wait for in turn: other members, and an actor's reply.
constexpr std::chrono::seconds kRelayedReadTimeout{30};
constexpr std::chrono::seconds kRelayedChangeTimeout{310};

OrProblem<controlplane::Record> record_to_relay_to(std::string_view name,
                                                   const datacenter::Datacenters& datacenters) {
  const datacenter::Snapshot known = datacenters.snapshot();
  if (!known.is_ready) return problem(datacenter::staleness_error(known));
  auto record = datacenter::find_listed(known, name);
  if (!record) return problem(record.error());
  return *std::move(record);
}

void probe_member(remote::Client& client, const std::string& id, const HostPort& member,
                  Duration timeout, Callback<datacenter::SearchResult> done) {
  const remote::AdminRequest probe{.method = "GET",
                                   .path = std::string(kRelayedPath),
                                   .query = {{"dc", id}},
                                   .role = std::string(role_name(Role::viewer)),
                                   .max_response = remote::AdminRequest::kMaxBody};
  client.call(member, probe, timeout)
      .then([member, done = std::move(done)](Result<remote::AdminResponse> response) {
        if (response && response->status == 204) return done(datacenter::SearchResult{member});
        const std::string reason =
            !response               ? response.error().message()
            : response->status == 0 ? "it does not serve the admin API"
                                    : Json::parse(response->body).value_or(Json()).text("detail");
        done(fail(ErrorCode::unreachable, reason));
      });
}

remote::AdminRequest wrap_for_relay(const Request& request, Duration timeout) {
  remote::AdminRequest wrapped = forwarded_request(request, remote::AdminRequest::kMaxBody);
  if (wrapped.method == "HEAD") wrapped.method = "GET";
  wrapped.path.insert(0, kRelayedPath);
  wrapped.query["dc"] = request.target_datacenter;
  wrapped.headers = request.headers;
  wrapped.headers.erase("authorization");
  // The member then reports what it waits for, before this node gives up.
  if (!request.header("request-timeout").empty())
    wrapped.headers["request-timeout"] = std::to_string(timeout / std::chrono::milliseconds(1));
  return wrapped;
}

}  // namespace

OrProblem<std::string> find_target_datacenter(const Request& request,
                                              const operations::LocalNode& node) {
  const std::string_view name = request.route->target.kind == Target::Kind::datacenter
                                    ? request.param("id")
                                    : request.query_value("dc");
  if (name.empty()) return std::string();
  const auto datacenters = need_datacenters(node);
  if (!datacenters) return problem(datacenters.error());
  if ((*datacenters)->is_self(name)) return std::string();
  // Some routes are public, but the names of the datacenters are not.
  if (auto refusal = check_role(request, Role::viewer)) return problem(*std::move(refusal));
  if (request.is_relayed)
    return problem(Problem::dc_not_found,
                   node.name() + " is not a member of the datacenter " + std::string(name));
  const auto record = record_to_relay_to(name, **datacenters);
  if (!record) return problem(record.error());
  return record->id;
}

HandlerResult DatacenterRelay::relay(const Request& request) {
  const std::string& id = request.target_datacenter;
  const auto record = record_to_relay_to(id, *node_.datacenters());
  if (!record) return problem(record.error());
  if (!record->datacenter.labels.contains(controlplane::kImplLabel))
    return problem(ProblemDetails(Problem::peer_unsupported,
                                  "the datacenter " + id +
                                      " runs GoAkt (Go), which does not support this request")
                       .with_hint("its actors can be reached as NAME@" + record->datacenter.name));
  const TimePoint begin = SystemClock::instance().now();
  const Duration limit =
      time_for_peer(request, request.is_safe() ? kRelayedReadTimeout : kRelayedChangeTimeout);
  const auto member = node_.datacenters()->directory()->find_preferred(
      *record, std::bind_front(&probe_member, std::ref(*node_.client()), id),
      std::min<Duration>(limit / 2, kMemberSearchTimeout));
  if (!member)
    return problem(
        ProblemDetails(Problem::node_unreachable, errors::in_one_line(member.error().message()))
            .not_executed()
            .with_hint("see goaktctl dc list, and goaktctl cluster check"));

  const Duration timeout = std::max(limit - (SystemClock::instance().now() - begin), limit / 2);
  auto received = block_on_call<remote::AdminResponse>([&](auto done) {
    node_.client()->call(*member, wrap_for_relay(request, timeout), timeout).then(std::move(done));
  });
  Response response = response_of_member(
      std::move(received), join_host_port(member->host, member->port) + " in " + id, request);
  if (response.content_type == StreamPump::kParkedType)
    return relay_parked_stream(request, response, *member, node_, pump_);
  for (auto& [name, value] : response.headers)
    if (name == "Location")
      value += (value.find('?') == std::string::npos ? "?dc=" : "&dc=") + percent_encode(id);
  return response;
}

Relayed unwrap_relayed(remote::AdminRequest& request, const operations::LocalNode& node) {
  if (!request.path.starts_with(kRelayedPath)) return Relayed::no;
  request.path.erase(0, kRelayedPath.size());
  if (node.datacenters() == nullptr ||
      node.datacenters()->self().id() != Request::value_of(request.query, "dc"))
    return Relayed::misdirected;
  request.query.erase("dc");
  return request.path.empty() ? Relayed::probe : Relayed::request;
}

}  // namespace goakt::admin
