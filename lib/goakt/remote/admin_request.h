#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/call.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>

// Requests of the admin API between goaktd nodes, and their conversions of messages
// (server/common/gateway/converter.h). They use the connections of remoting, so the admin API of
// the other node may be closed to this one.
namespace goakt::remote {

class Handlers;

struct AdminResponse {
  int status = 0;  // of HTTP; 0 if the node has no admin API
  std::string content_type = {};
  std::string body = {};
  std::map<std::string, std::string, std::less<>> headers = {};
  // No route has run, because the node has no admin API, is starting, or does not trust the role.
  bool is_declined = false;
};

// A request of the admin API that one node forwards to another through remoting. If the receiving
// node does not support forwarded requests, it closes the connection.
struct GOAKT_INTERNAL_API AdminRequest {
  using Response = AdminResponse;
  using Map = std::map<std::string, std::string, std::less<>>;

  // The maximum size of the body of a request or its response, so that it fits into a frame.
  static constexpr std::size_t kMaxBody = std::size_t{8} << 20;

  std::string method;
  std::string path;  // "/v1/tree"
  Map query = {};
  Map headers = {};  // names in lower case
  std::string body = {};
  // Who has sent the request to the node that forwards it, and the role there. The receiver decides
  // whether it trusts them.
  std::string caller = {};
  std::string role = {};
  std::string request_id = {};
  // The receiver responds with an error instead of a larger body, in bytes.
  std::size_t max_response = 0;
  // The address of the node that forwards the request, IP:PORT. Set by the receiver.
  std::string peer = {};
  wire::Encoded<Response> encode(const HostPort& node) const;
};

// Must not block. `respond` may be called later, once, on any thread; if it is destroyed without a
// call, the connection is closed.
using AdminHandler =
    std::function<void(AdminRequest request, std::function<void(const AdminResponse&)> respond)>;

// Registers the handler of these requests.
void handle_admin_requests(Handlers& handlers, AdminHandler handler);

}  // namespace goakt::remote
