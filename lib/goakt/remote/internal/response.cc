#include "goakt/remote/internal/response.h"

#include "goakt/remote/wire/frame.h"
#include "goakt/remote/wire/remote_error.h"

#include <google/protobuf/message_lite.h>

#include <utility>

namespace goakt::remote {

Result<duplex::Message> response_in_frame(std::string_view frame) {
  GOAKT_TRY(const wire::Frame parts, wire::parse_frame(frame, wire::FrameKind::response));
  return duplex::Message{
      .kind = duplex::FrameType::reply, .type = parts.type_name, .payload = parts.body};
}

Error error_in(const duplex::Message& response) {
  if (!has_type(response, wire::kErrorType)) return Error(ErrorCode::invalid_response);
  auto error = wire::parse_error(response.payload);
  return error ? wire::from_remote(*error) : std::move(error).error();
}

bool reports_missing_actor(const duplex::Message& response) {
  if (!has_type(response, wire::kErrorType)) return false;
  const auto error = wire::parse_error(response.payload);
  return error && error->code == wire::RemoteCode::not_found;
}

Result<std::string_view> response_body(const Result<duplex::Message>& received,
                                       std::string_view type) {
  if (!received) return unexpected(received.error().clone());
  if (!has_type(*received, type)) return unexpected(error_in(*received));
  return received->payload;
}

Status read_response(const Result<duplex::Message>& received,
                     google::protobuf::MessageLite& response) {
  GOAKT_TRY(const std::string_view body, response_body(received, response.GetTypeName()));
  if (!response.ParseFromArray(body.data(), static_cast<int>(body.size())))
    return fail(ErrorCode::invalid_response);
  return {};
}

}  // namespace goakt::remote
