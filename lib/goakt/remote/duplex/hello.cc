#include "goakt/remote/duplex/hello.h"

#include <algorithm>
#include <internal/handshake.pb.h>
#include <optional>

namespace goakt::duplex {

namespace {

enum LaneRole : std::uint32_t { kControlRole, kOrdinaryRole, kLargeRole };

std::optional<std::uint8_t> lane_of(const internalpb::Hello& hello) {
  if (hello.lane_role() == kControlRole) return kControlLane;
  if (hello.lane_role() == kLargeRole) return kLargeLane;
  if (hello.lane_role() != kOrdinaryRole || hello.lane_index() >= kLargeLane - 1U)
    return std::nullopt;
  return static_cast<std::uint8_t>(hello.lane_index() + 1);
}

tl::unexpected<wire::RemoteError> refuse(wire::RemoteCode code, const char* why) {
  return tl::unexpected<wire::RemoteError>({code, why});
}

}  // namespace

void append_hello(wire::Buffer& out, FrameType type, const Hello& hello) {
  internalpb::Hello body;
  body.set_revision(hello.revision);
  if (hello.lane == kLargeLane) {
    body.set_lane_role(kLargeRole);
  } else if (hello.lane != kControlLane) {
    body.set_lane_role(kOrdinaryRole);
    body.set_lane_index(hello.lane - 1U);
  }
  body.set_compression(static_cast<std::uint32_t>(hello.compression));
  body.set_max_frame_size(hello.max_frame_size);
  body.set_max_message_size(hello.max_message_size);
  body.set_initial_credits(hello.window);
  body.set_max_concurrent_large_transfers(hello.max_chunk_groups);
  body.set_is_goaktd(hello.is_goaktd);
  body.set_stream(hello.stream);
  body.set_attempt(hello.attempt);
  append_frame(out, {.type = type, .lane = hello.lane}, body.SerializeAsString());
}

tl::expected<Hello, wire::RemoteError> parse_hello(const Frame& frame, FrameType type) {
  using enum wire::RemoteCode;
  if (frame.type != type) return refuse(failed_precondition, "expected HELLO");
  internalpb::Hello body;
  if (!body.ParseFromArray(frame.body.data(), static_cast<int>(frame.body.size())))
    return refuse(invalid_argument, "invalid HELLO payload");
  if (lane_of(body) != frame.lane) return refuse(invalid_argument, "invalid HELLO lane");
  if (body.revision() == 0) return refuse(invalid_argument, "capability revision below baseline");

  Hello hello{.revision = body.revision(),
              .lane = frame.lane,
              .is_goaktd = body.is_goaktd(),
              .stream = body.stream(),
              .attempt = body.attempt()};
  if (body.compression() <= static_cast<std::uint32_t>(net::Compression::brotli))
    hello.compression = static_cast<net::Compression>(body.compression());
  hello.max_frame_size = std::max(body.max_frame_size(), wire::kSmallestMaxFrameSize);
  if (body.max_message_size() != 0) hello.max_message_size = body.max_message_size();
  if (body.initial_credits() != 0) hello.window = body.initial_credits();
  if (body.max_concurrent_large_transfers() != 0)
    hello.max_chunk_groups = body.max_concurrent_large_transfers();
  return hello;
}

Hello negotiate(const Hello& ours, const Hello& theirs) {
  return {.revision = std::min(ours.revision, theirs.revision),
          .lane = theirs.lane,
          .compression =
              ours.compression == theirs.compression ? ours.compression : net::Compression::none,
          .max_frame_size = std::min(ours.max_frame_size, theirs.max_frame_size),
          .max_message_size = std::min(ours.max_message_size, theirs.max_message_size),
          .window = std::min(ours.window, theirs.window),
          .max_chunk_groups = std::min(ours.max_chunk_groups, theirs.max_chunk_groups),
          .is_goaktd = ours.is_goaktd && theirs.is_goaktd};
}

}  // namespace goakt::duplex
