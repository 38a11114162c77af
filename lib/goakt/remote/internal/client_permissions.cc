#include "goakt/remote/internal/client_permissions.h"

#include "goakt/base/address.h"
#include "goakt/base/names.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/payload.h"

#include <internal/remoting.pb.h>
#include <string>
#include <utility>

namespace goakt::remote {

namespace {

// Any part of a path can name a system actor or the parent of grains.
bool has_reserved_part(std::string_view path) {
  return names::is_reserved(path) ||
         path.find("/" + std::string(names::kReservedPrefix)) != std::string_view::npos;
}

Status deny(std::string_view what) {
  return fail(ErrorCode::permission_denied, "a client may not " + std::string(what));
}

// For the requests that need no check, or whose handlers check everything themselves.
Status permit_all(std::string_view) {
  return {};
}

Status permit_none(std::string_view) {
  return deny("stop, restart or reinstate actors");
}

template <Status (*kParse)(std::string_view, wire::Batch&)>
Status permit_messages(std::string_view body) {
  wire::Batch batch;
  GOAKT_CHECK(kParse(body, batch));
  GOAKT_CHECK(check_client_headers(batch.headers));
  for (const wire::RemoteMessage& message : batch.messages)
    GOAKT_CHECK(check_client_message(message.sender, message.receiver, message.payload));
  return {};
}

template <class Query>
Result<Query> parse_query(std::string_view body) {
  Query query;
  if (!query.ParseFromArray(body.data(), static_cast<int>(body.size())))
    return fail(ErrorCode::invalid_remote_message);
  return query;
}

template <class Query>
Status permit_grain_message(std::string_view body) {
  GOAKT_TRY(const Query query, parse_query<Query>(body));
  return check_client_payload(query.message());
}

Status permit_lookup(std::string_view body) {
  GOAKT_TRY(const auto query, parse_query<internalpb::RemoteLookupRequest>(body));
  if (query.flush() || has_reserved_part(query.name())) return deny("make that lookup");
  return {};
}

// A consumer or a worker would take the messages of a flow, and confirm them.
Status permit_spawn(std::string_view body) {
  GOAKT_TRY(const auto query, parse_query<internalpb::RemoteSpawnRequest>(body));
  if (query.has_reliable_delivery()) return deny("attach an actor to a reliable flow");
  return {};
}

struct ClientPermission {
  std::string_view request;
  Status (*check)(std::string_view body);
};

constexpr ClientPermission kClientPermissions[] = {
    {"goaktd.v1.ClientMessageRequest", permit_all},
    {"goaktd.v1.ClientSpawnRequest", permit_all},
    {"goaktd.v1.ClientLookupRequest", permit_all},
    {"goaktd.v1.ClientKindsRequest", permit_all},
    {"goaktd.v1.ClientStopRequest", permit_all},
    {"goaktd.v1.ClientRestartRequest", permit_all},
    {"goaktd.v1.ClientReinstateRequest", permit_all},
    {"internalpb.GetKindsRequest", permit_all},
    {"internalpb.GetNodeMetricRequest", permit_all},
    {"internalpb.RemoteSpawnRequest", permit_spawn},
    {"internalpb.RemoteLookupRequest", permit_lookup},
    {wire::kTellType, permit_messages<wire::parse_tell>},
    {wire::kAskType, permit_messages<wire::parse_ask>},
    {"internalpb.RemoteTellGrainRequest", permit_grain_message<internalpb::RemoteTellGrainRequest>},
    {"internalpb.RemoteAskGrainRequest", permit_grain_message<internalpb::RemoteAskGrainRequest>},
    // GoAkt's client has these operations, so they get an error that says why they fail.
    {"internalpb.RemoteStopRequest", permit_none},
    {"internalpb.RemoteReSpawnRequest", permit_none},
    {"internalpb.RemoteReinstateRequest", permit_none},
};

}  // namespace

std::shared_ptr<const Handlers> handlers_of_clients(std::shared_ptr<const Handlers> all) {
  const auto permitted = std::make_shared<Handlers>();
  for (const ClientPermission& permission : kClientPermissions)
    permitted->set(std::string(permission.request),
                   [all, permission](const Request& request, Responder responder) {
                     Status checked = check_client_headers(request.metadata.headers);
                     if (checked) checked = permission.check(request.body);
                     if (!checked) return responder.fail(wire::to_remote_whole(checked.error()));
                     (*all->find(permission.request))(request, std::move(responder));
                   });
  return permitted;
}

Status check_client_message(std::string_view sender, std::string_view receiver,
                            std::string_view payload) {
  constexpr std::string_view kNoSenderOfGo = "goakt://@:0/";
  // The receiver would trust the sender, and this node would connect to it with its own identity.
  if (!sender.empty() && sender != kNoSenderOfGo) return deny("name a sender");
  GOAKT_TRY(const Address address, Address::parse(receiver));
  if (address.text() != receiver || has_reserved_part(address.qualified_name()))
    return deny("send messages to that address");
  return check_client_payload(payload);
}

Status check_client_headers(std::span<const wire::Header> headers) {
  if (wire::find_header(headers, wire::kCallerHeader) != nullptr) return deny("name a caller");
  return {};
}

Status check_client_payload(std::string_view payload) {
  // GoAkt's control messages have no name. Those of goaktd have the names of C++ types.
  const auto named = wire::read_named(payload);
  if (named && named->type_name.find(':') == std::string_view::npos &&
      !named->type_name.starts_with("internalpb."))
    return {};
  return deny("send control messages");
}

}  // namespace goakt::remote
