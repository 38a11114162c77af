// Splits a stream into frames, whatever the pieces in which it arrives. Frames must be within the
// limit, writing a parsed frame must produce the same bytes, and the hand-written batch codec must
// agree with the generated protobuf classes.

#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/durations.h"
#include "goakt/remote/wire/frame.h"
#include "goakt/remote/wire/payload.h"
#include "goakt/remote/wire/protobuf_compat.h"
#include "goakt/remote/wire/remote_error.h"
#include "tests/fuzz/driver.h"

#include <algorithm>
#include <cstdint>
#include <internal/remoting.pb.h>
#include <string>
#include <string_view>

namespace frame_fuzz {

using namespace goakt::wire;

namespace {

using fuzz::require;

bool is_same(const RemoteMessage& ours, std::span<const Header> headers,
             const internalpb::RemoteMessage& theirs) {
  if (ours.sender != theirs.sender() || ours.receiver != theirs.receiver() ||
      ours.payload != theirs.message())
    return false;
  for (const auto& [key, value] : theirs.metadata()) {
    // The last value of a key applies. Keys that differ in case are different keys in protobuf.
    const auto found = std::find_if(headers.rbegin(), headers.rend(),
                                    [&k = key](const Header& header) { return header.key == k; });
    if (found == headers.rend() || found->value != value) return false;
  }
  return true;
}

template <class Request>
void check_batch(std::string_view body, bool is_ask) {
  Batch batch;
  const bool is_read = (is_ask ? parse_ask(body, batch) : parse_tell(body, batch)).has_value();
  Request request;
  const bool is_sound = request.ParseFromArray(body.data(), static_cast<int>(body.size()));
  // Our codec also rejects bodies with very many entries; the inputs here are too short for that.
  require(is_read == is_sound);
  if (!is_read) return;
  require(batch.messages.size() == static_cast<std::size_t>(request.remote_messages_size()));
  for (std::size_t i = 0; i < batch.messages.size(); ++i)
    require(is_same(batch.messages[i], batch.headers_of(batch.messages[i]),
                    request.remote_messages(static_cast<int>(i))));
  if constexpr (requires { request.timeout(); }) {
    require(batch.timeout.has_value() == request.has_timeout());
    if (batch.timeout) require(*batch.timeout == to_nanoseconds(request.timeout()));
  }

  Buffer out;
  BatchWriter writer(out, is_ask ? kAskType : kTellType);
  for (const RemoteMessage& message : batch.messages)
    require(*writer.add(message.sender, message.receiver,
                        OutgoingPayload::raw_view(message.payload), batch.headers_of(message)));
  require(writer.finish(batch.timeout).has_value());
  const auto frame = parse_frame(out.view(), FrameKind::request);
  require(frame.has_value());
  Batch again;
  require((is_ask ? parse_ask(frame->body, again) : parse_tell(frame->body, again)).has_value());
  require(again.messages.size() == batch.messages.size() && again.timeout == batch.timeout);
}

void check_frame(std::string_view bytes, FrameKind kind) {
  const auto frame = parse_frame(bytes, kind);
  if (!frame) {
    require(!frame.error().message().empty());
    return;
  }
  Buffer out;
  OpenFrame open = frame->has_metadata ? OpenFrame(out, frame->type_name, frame->metadata)
                                       : OpenFrame(out, frame->type_name);
  out.append(frame->body);
  require(open.close().has_value());
  require(out.view() == bytes);
  if (frame->type_name == kTellType)
    check_batch<internalpb::RemoteTellRequest>(frame->body, false);
  else if (frame->type_name == kAskType)
    check_batch<internalpb::RemoteAskRequest>(frame->body, true);
  else if (frame->type_name == kErrorType)
    static_cast<void>(parse_error(frame->body));
}

// Receives the bytes in pieces, whose lengths are taken from the bytes themselves.
void check_stream(std::string_view bytes) {
  std::string received;  // a string of its own, so that sanitizers notice reads beyond its end
  while (!bytes.empty()) {
    const std::size_t piece = 1 + static_cast<unsigned char>(bytes.front()) % 64;
    received += bytes.substr(0, piece);
    bytes.remove_prefix(std::min(piece, bytes.size()));
    for (;;) {
      const auto next = next_frame(received, kSmallestMaxFrameSize);
      if (!next) return;
      if (next->empty()) break;
      require(next->size() <= kSmallestMaxFrameSize);
      check_frame(*next, FrameKind::request);
      check_frame(*next, FrameKind::response);
      received.erase(0, next->size());
    }
    require(received.size() < kSmallestMaxFrameSize);
  }
}

}  // namespace

int test_input(const std::uint8_t* data, std::size_t size) {
  goakt::protobuf_compat::silence_log();
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  check_stream(bytes);
  check_frame(bytes, FrameKind::request);
  // Also parse the input as a body, which reaches the batch codec without a valid frame around it.
  check_batch<internalpb::RemoteTellRequest>(bytes, false);
  check_batch<internalpb::RemoteAskRequest>(bytes, true);
  return 0;
}

const fuzz::Registration registration("frame", test_input);

}  // namespace frame_fuzz
