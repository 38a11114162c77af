#include "goakt/remote/wire/stream_messages.h"

#include "goakt/remote/wire/buffer.h"
#include "goakt/remote/wire/frame.h"
#include "goakt/remote/wire/remote_error.h"

#include <utility>

namespace goakt::wire {

namespace {

Result<RemoteError> parse_error_frame(const std::vector<std::uint8_t>& bytes) {
  const std::string_view view(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  GOAKT_TRY(const Frame frame, parse_frame(view, FrameKind::response));
  return parse_error(frame.body);
}

}  // namespace

bool is_stream_reader(std::string_view address) {
  const std::string_view name = address.substr(address.rfind('/') + 1);
  return name.starts_with(kSinkEndpoint) || name.starts_with(kSourceSubscriber);
}

StreamError StreamError::of(std::string stream, const Error& error) {
  StreamError message{std::move(stream), std::string(error_text(error.code()))};
  if (Buffer frame; append_error(frame, to_remote_whole(error)))
    message.frame.assign(frame.view().begin(), frame.view().end());
  // GoAkt refuses a text that is not UTF-8, and the one in the frame has been made valid.
  if (auto sent = parse_error_frame(message.frame)) message.text = std::move(sent->message);
  return message;
}

Error StreamError::error() const {
  return from_remote(
      parse_error_frame(frame).value_or(RemoteError{RemoteCode::internal_error, text}));
}

std::span<const PayloadType> stream_payload_types() {
  // Never destroyed, because connections may outlive static objects.
  static const auto* const types = new std::vector<PayloadType>{
      PayloadType::of<StreamBatch>(Format::cbor, "goaktd.streambatch"),
      PayloadType::of<StreamRequest>(Format::cbor, "stream.streamrequestwire"),
      PayloadType::of<StreamSubscribe>(Format::cbor, "stream.streamsubscribewire"),
      PayloadType::of<StreamComplete>(Format::cbor, "stream.streamcompletewire"),
      PayloadType::of<StreamError>(Format::cbor, "stream.streamerrorwire"),
      PayloadType::of<StreamCancel>(Format::cbor, "stream.streamcancelwire")};
  return *types;
}

}  // namespace goakt::wire
