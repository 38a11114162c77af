#include "goakt/remote/duplex/frame.h"

#include "goakt/base/formats/big_endian.h"
#include "goakt/remote/duplex/internal/cursor.h"

#include <internal/network.pb.h>
#include <string>

namespace goakt::duplex {

namespace {

bool needs_correlation(const FrameHeader& header) {
  return header.type == FrameType::reply || header.type == FrameType::chunk ||
         (header.type == FrameType::data && (header.flags & kExpectsReply) != 0);
}

}  // namespace

Result<std::optional<Frame>> next_frame(std::string_view bytes, std::size_t max_body_size) {
  if (bytes.size() < kHeaderSize) return std::nullopt;
  const FrameHeader header{.type = static_cast<FrameType>(bytes[1]),
                           .flags = static_cast<std::uint8_t>(bytes[2]),
                           .lane = static_cast<std::uint8_t>(bytes[3]),
                           .correlation = load_big_endian<std::uint64_t>(&bytes[8])};
  const std::size_t length = load_big_endian<std::uint32_t>(&bytes[4]);
  if (bytes[0] != kVersion) return malformed("unsupported protocol version");
  if (header.type < FrameType::hello || header.type > FrameType::pong)
    return malformed("unknown frame type");
  if ((header.flags & ~(kHasMetadata | kExpectsReply | kFirstChunk | kLastChunk)) != 0)
    return malformed("unknown frame flags");
  if (length > max_body_size)
    return malformed("a frame of " + std::to_string(length) + " bytes exceeds the limit of " +
                     std::to_string(max_body_size));
  if (header.correlation == 0 && needs_correlation(header))
    return malformed("a frame lacks its correlation");
  if (bytes.size() - kHeaderSize < length) return std::nullopt;
  return Frame{header, bytes.substr(kHeaderSize, length)};
}

void write_header(char* to, const FrameHeader& header, std::size_t body_size) noexcept {
  *to++ = kVersion;
  *to++ = static_cast<char>(header.type);
  *to++ = static_cast<char>(header.flags);
  *to++ = static_cast<char>(header.lane);
  to = store_big_endian(to, static_cast<std::uint32_t>(body_size));
  store_big_endian(to, header.correlation);
}

void append_frame(wire::Buffer& out, const FrameHeader& header, std::string_view body) {
  write_header(out.extend(kHeaderSize), header, body.size());
  out.append(body);
}

void append_error(wire::Buffer& out, std::uint8_t lane, std::uint64_t correlation,
                  const wire::RemoteError& error) {
  internalpb::Error body;
  body.set_code(static_cast<internalpb::Code>(error.code));
  body.set_message(error.message);
  append_frame(out, {.type = FrameType::error, .lane = lane, .correlation = correlation},
               body.SerializeAsString());
}

}  // namespace goakt::duplex
