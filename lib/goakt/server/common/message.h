#pragma once

#include "goakt/actor/message/caller.h"
#include "goakt/base/log.h"
#include "goakt/base/problem/problem_details.h"
#include "goakt/net/http/server/message.h"
#include "goakt/net/http/server/responder.h"
#include "goakt/server/common/auth/credential.h"
#include "goakt/server/common/auth/role.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// HTTP requests and responses as handlers see them, independent of the HTTP library.
namespace goakt::server {

struct Route;

using StringMap = std::map<std::string, std::string, std::less<>>;

// The kind of listener that accepted a request. It decides which rights a caller has without
// credentials.
enum class ListenerKind : std::uint8_t {
  socket,    // the unix socket: the mode of its file controls access
  loopback,  // TCP on 127.0.0.1 or ::1
  network,   // TCP on any other address, always with TLS
  proxy,     // any of these, if the request shows that a proxy has passed it on
};

// A parsed HTTP request to the admin API or the API for applications, together with the identity
// and the role of its caller.
struct Request {
  // If a name occurs again in the query, its key is NAME#POSITION. So a lookup finds the first
  // value, and a request that is forwarded keeps all.
  static constexpr char kRepetitionMark = '#';

  std::string method;
  std::string path;              // as sent, without the query
  const Route* route = nullptr;  // set by Router::match()
  std::string target_node;  // remoting address of another node that the request is about, or empty
  std::string target_datacenter;  // the id of another datacenter that it is about, or empty
  std::string actor;              // the top-level actor by whose name the node was chosen, or empty
  StringMap params;               // the values of "{name}" in the route, decoded
  StringMap query;                // decoded; see kRepetitionMark
  StringMap headers;              // only those that some handler reads; names in lower case
  std::string body;
  std::size_t max_body = SIZE_MAX;  // in bytes, if its caller has a lower limit than the port
  ListenerKind listener = ListenerKind::socket;
  std::string peer;         // "uid=1000" or an IP address
  std::string certificate;  // subject of the verified client certificate, "CN=alice,O=ops"
  std::string caller;       // "socket", "loopback", "token:ci", "cert:alice", "jwt:bob"
  Caller identity;          // as actors see it; set by the API for applications
  std::optional<Outsider> outsider;
  WallTime certificate_expiry = WallTime::max();
  Validity validity;            // of the credentials; no stream may last longer
  std::shared_ptr<void> place;  // among the open requests of its caller; passes to the response
  std::string allowed_origin;   // of the web page that may read the response, if any
  std::string request_id;
  Role role = Role::none;
  std::vector<std::string> kinds;  // of grains, to which the caller is limited; empty: no limit
  bool is_forwarded = false;       // by another node, which has supplied the caller
  // A node of another datacenter has supplied the caller. Routes treat the request as a client's.
  bool is_relayed = false;
  bool dry_run = false;  // return the plan of a change instead of making it
  std::shared_ptr<const http::server::Request> head;  // as it was sent; only for webhooks

  static std::string_view value_of(const StringMap& map, std::string_view name) {
    const auto it = map.find(name);
    return it == map.end() ? std::string_view() : std::string_view(it->second);
  }

  // The path of the route, "/v1/actors/{name}", or "none".
  std::string_view route_path() const;

  // The value, or an empty text if there is none.
  std::string_view param(std::string_view name) const { return value_of(params, name); }

  std::string_view query_value(std::string_view name) const { return value_of(query, name); }

  std::string_view header(std::string_view name) const { return value_of(headers, name); }

  bool has_query(std::string_view name) const { return query.contains(name); }

  // The request changes nothing (RFC 9110, section 9.2.1).
  bool is_safe() const { return method == "GET" || method == "HEAD" || method == "OPTIONS"; }
};

inline constexpr std::string_view kJsonType = "application/json";
inline constexpr std::string_view kLinesType = "application/x-ndjson";
inline constexpr std::string_view kEventsType = "text/event-stream";
inline constexpr std::string_view kProblemType = "application/problem+json";
// The response to a request with dryRun. It has its own type, so that no client mistakes a plan for
// the result of a change.
inline constexpr std::string_view kPlanType = "application/vnd.goakt.plan+json";
inline constexpr std::string_view kTextType = "text/plain; charset=utf-8";

struct Response {
  int status = 200;
  std::string body;
  std::string content_type{kJsonType};
  std::vector<std::pair<std::string, std::string>> headers;
  // If set, it replaces `body`. It gets the stream after the head. Only LiveBody sets it.
  std::function<void(http::server::Stream)> subscribe = {};
  std::shared_ptr<void> place = {};  // of that stream among those of the port
  // The request only continues what an audited one has begun, so it gets no entry of its own.
  bool is_continuation = false;
  bool has_selected_fields = false;  // the parameter `fields` has been applied

  bool is_stream() const { return subscribe != nullptr; }

  void set_header(std::string name, std::string value) {
    headers.emplace_back(std::move(name), std::move(value));
  }
};

}  // namespace goakt::server
