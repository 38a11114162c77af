#include "goakt/base/errors.h"
#include "goakt/base/names.h"
#include "goakt/remoting/internal/payloads.h"
#include "goakt/remoting/internal/typed_handlers.h"

#include <internal/network.pb.h>
#include <internal/remoting.pb.h>

// Requests of features that this node does not support yet. The responses are those of a Go node on
// which the feature is disabled. A feature replaces these handlers by its own.

namespace goakt::remoting {

using namespace internalpb;

namespace {

// Checks a grain's identity, KIND/NAME.
RequestResult<void> check_identity(const std::string& value) {
  const auto slash = value.find('/');
  if (slash == std::string::npos)
    return reject(RemoteCode::invalid_argument, Error(ErrorCode::invalid_grain_identity));
  const std::string_view name = std::string_view(value).substr(slash + 1);
  if (names::is_reserved(name))
    return reject(RemoteCode::failed_precondition, errors::reserved_name(value));
  if (name.size() > names::kMaxLength)
    return reject(RemoteCode::invalid_argument,
                  "grain name is too long. Maximum length is 255\n" +
                      std::string(error_text(ErrorCode::invalid_grain_identity)));
  if (Status checked = names::check_actor(name); !checked)
    return reject(RemoteCode::invalid_argument,
                  checked.error().message() + '\n' +
                      std::string(error_text(ErrorCode::invalid_grain_identity)));
  return {};
}

template <class Q>
RequestResult<void> check_grain(const LocalNode& node, const Q& query, const Request& request) {
  if (auto ok = node.check_enabled(); !ok) return ok;
  if (auto ok = node.check_host(query.grain().host(), query.grain().port()); !ok) return ok;
  if (auto context = node.context_of(request.metadata.headers); !context)
    return tl::unexpected<wire::RemoteError>(context.error());
  return {};
}

template <class Q>
RequestResult<internalpb::Error> reject_grain_message(const LocalNode& node, const Q& query,
                                                      const Request& request) {
  if (auto ok = check_grain(node, query, request); !ok)
    return tl::unexpected<wire::RemoteError>(ok.error());
  if (auto message = decode(node.serializers(), query.message(), wire::UnknownTypes::refuse);
      !message)
    return reject(RemoteCode::invalid_argument, message.error());
  if (auto ok = check_identity(query.grain().grain_id().value()); !ok)
    return tl::unexpected<wire::RemoteError>(ok.error());
  return reject(RemoteCode::internal_error, goakt::Error(ErrorCode::grain_not_registered));
}

void add_grains(Handlers& handlers, LocalNode& node) {
  handle<RemoteAskGrainRequest>(handlers, [&node](const auto& q, const Request& r) {
    return reject_grain_message(node, q, r);
  });
  handle<RemoteTellGrainRequest>(handlers, [&node](const auto& q, const Request& r) {
    return reject_grain_message(node, q, r);
  });
  handle<RemoteActivateGrainRequest>(
      handlers, [&node](const auto& q, const Request& r) -> RequestResult<internalpb::Error> {
        if (auto ok = check_grain(node, q, r); !ok)
          return tl::unexpected<wire::RemoteError>(ok.error());
        return reject(RemoteCode::internal_error, goakt::Error(ErrorCode::grain_not_registered));
      });
}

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
  add_grains(handlers, node);
  handle<GetReliableCompanionRequest>(
      handlers, [&node](const auto& q, const Request& r) { return reject_companion(node, q, r); });
}

}  // namespace goakt::remoting
