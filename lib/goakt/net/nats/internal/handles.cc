#include "goakt/net/nats/internal/handles.h"

namespace goakt::nats {

namespace {

ErrorCode code_of(natsStatus status) {
  switch (status) {
    case NATS_TIMEOUT:
      return ErrorCode::request_timeout;
    case NATS_CONNECTION_CLOSED:
    case NATS_CONNECTION_DISCONNECTED:
    case NATS_STALE_CONNECTION:
    case NATS_INSUFFICIENT_BUFFER:
      return ErrorCode::connection_lost;
    case NATS_CONNECTION_AUTH_FAILED:
    case NATS_NOT_PERMITTED:
      return ErrorCode::permission_denied;
    case NATS_ADDRESS_MISSING:
    case NATS_INVALID_ARG:
    case NATS_INVALID_SUBJECT:
    case NATS_MAX_PAYLOAD:
      return ErrorCode::invalid_argument;
    default:
      return ErrorCode::unreachable;
  }
}

}  // namespace

Error error_of(natsStatus status) {
  // The last error of this thread, which may be about an earlier call.
  natsStatus last = NATS_OK;
  const char* text = nats_GetLastError(&last);
  if (last != status || text == nullptr || *text == '\0') text = natsStatus_GetText(status);
  Error error(code_of(status), std::string("NATS: ") + text);
  if (!error.is(ErrorCode::permission_denied)) return error;
  return std::move(error).with_hint("check the credentials in nats.*, and their permissions");
}

Status check(natsStatus status) {
  if (status == NATS_OK) return {};
  return unexpected(error_of(status));
}

}  // namespace goakt::nats
