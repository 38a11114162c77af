#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/compression/compression.h"
#include "goakt/remote/duplex/frame.h"
#include "goakt/remote/wire/buffer.h"
#include "goakt/remote/wire/frame.h"
#include "goakt/remote/wire/remote_error.h"

#include <cstddef>
#include <cstdint>

// The handshake: the dialer offers its limits in HELLO, and the acceptor answers with those that
// both sides support in HELLO_ACK.
namespace goakt::duplex {

// Each revision of the protocol adds one feature to the previous one.
inline constexpr std::uint32_t kChunksRevision = 2;
inline constexpr std::uint32_t kTablesRevision = 3;
inline constexpr std::uint32_t kCreditsRevision = 4;
inline constexpr std::uint32_t kBatchesRevision = 5;

// The largest body of a frame during the handshake.
inline constexpr std::size_t kMaxHelloSize = wire::kSmallestMaxFrameSize;

// The parameters that the two sides of a duplex connection exchange in their handshake. The
// defaults are those of GoAkt. Sizes are in bytes.
struct Hello {
  std::uint32_t revision = kBatchesRevision;
  std::uint8_t lane = kControlLane;
  net::Compression compression = net::Compression::none;
  std::uint32_t max_frame_size = wire::kLargestMaxFrameSize;    // of the body
  std::uint64_t max_message_size = wire::kLargestMaxFrameSize;  // of a frame before it is chunked
  std::uint64_t window = 16 * 1024 * 1024;                      // the initial credit
  std::uint32_t max_chunk_groups = 4;                           // that are incomplete at one time
  // Our addition. It enables acknowledged tells and complete errors.
  bool is_goaktd = false;
  // Also ours, in the HELLO of a connection of tells. The connections that a sender opens one after
  // the other have the same random `stream`, which is not 0, and ascending values of `attempt`.
  std::uint64_t stream = 0;
  std::uint64_t attempt = 0;

  friend bool operator==(const Hello&, const Hello&) = default;
};

// `type` is hello or hello_ack.
GOAKT_INTERNAL_API void append_hello(wire::Buffer& out, FrameType type, const Hello& hello);

// Parses the first frame of the peer, which must have the given type. Limits of 0 become the
// defaults. The error is the one with which an acceptor refuses the frame.
[[nodiscard]] GOAKT_INTERNAL_API tl::expected<Hello, wire::RemoteError> parse_hello(
    const Frame& frame, FrameType type);

// Returns the parameters that both sides support, with the lane of `theirs`.
GOAKT_INTERNAL_API Hello negotiate(const Hello& ours, const Hello& theirs);

}  // namespace goakt::duplex
