#include "goakt/remoting/internal/typed_handlers.h"

#include <internal/network.pb.h>
#include <internal/remoting.pb.h>

// Requests of features that this node does not support yet. The responses are those of a Go node on
// which the feature is disabled. A feature replaces these handlers by its own.

namespace goakt::remoting {

using namespace internalpb;

namespace {

RequestResult<internalpb::Error> reject_companion(const LocalNode& node,
                                                  const GetReliableCompanionRequest& query,
                                                  const Request& request) {
  if (auto ok = check_request(node, query, request, kNothing); !ok)
    return tl::unexpected<wire::RemoteError>(ok.error());
  if (query.role() != RELIABLE_CONTROLLER_ROLE_PRODUCER &&
      query.role() != RELIABLE_CONTROLLER_ROLE_CONSUMER)
    return reject(RemoteCode::invalid_argument, "reliable controller role is not supported");
  std::string text =
      "reliable delivery companion is unavailable: endpoint=" + query.endpoint_name();
  const Pid endpoint = node.find(node.address_of(query.endpoint_name()));
  if (!endpoint)
    text += " has no local record";
  else if (!endpoint.is_running())
    text += " is not running";
  else
    text += std::string(" has no ") +
            (query.role() == RELIABLE_CONTROLLER_ROLE_PRODUCER ? "producer" : "consumer") +
            " controller for incarnation=" + endpoint.incarnation_id();
  return reject(RemoteCode::not_found, std::move(text));
}

}  // namespace

void add_unsupported_requests(Handlers& handlers, LocalNode& node) {
  handle<GetReliableCompanionRequest>(
      handlers, [&node](const auto& q, const Request& r) { return reject_companion(node, q, r); });
}

}  // namespace goakt::remoting
