#include "goakt/remoting/internal/response.h"

#include "goakt/wire/remote_error.h"

#include <google/protobuf/message_lite.h>

namespace goakt::remoting {

Result<wire::Frame> parse_response(std::string_view bytes, std::string_view type) {
  GOAKT_TRY(wire::Frame frame, wire::parse_frame(bytes, wire::FrameKind::response));
  if (frame.type_name == type) return frame;
  if (frame.type_name != wire::kErrorType) return fail(ErrorCode::invalid_response);
  GOAKT_TRY(const wire::RemoteError error, wire::parse_error(frame.body));
  return unexpected(wire::from_remote(error));
}

bool reports_missing_actor(std::string_view bytes) {
  const auto frame = wire::parse_frame(bytes, wire::FrameKind::response);
  if (!frame || frame->type_name != wire::kErrorType) return false;
  const auto error = wire::parse_error(frame->body);
  return error && error->code == wire::RemoteCode::not_found;
}

Status read_response(const Result<std::string>& received, google::protobuf::MessageLite& response) {
  if (!received) return unexpected(received.error().clone());
  GOAKT_TRY(const wire::Frame frame, parse_response(*received, response.GetTypeName()));
  if (!response.ParseFromArray(frame.body.data(), static_cast<int>(frame.body.size())))
    return fail(ErrorCode::invalid_response);
  return {};
}

}  // namespace goakt::remoting
