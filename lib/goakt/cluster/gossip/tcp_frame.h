#pragma once

#include "goakt/base/export.h"

#include <optional>
#include <string>
#include <string_view>

// The transport of clusters with TLS, which has no datagrams. The first byte of a connection says
// what it carries:
//
//   01 | length (1 byte) | sender "ip:port" | packet | MD5 of the packet | end of the connection
//   02 | bytes of a stream
//   03 | length (4 bytes, big-endian) | a frame of type 01; any number of these follow each other
//
// GoAkt (Go) knows the first two, and thus needs a connection for each packet.
namespace goakt::gossip {

inline constexpr char kTcpPacket = 1;
inline constexpr char kTcpStream = 2;
inline constexpr char kTcpDelimited = 3;

// A gossip packet that was received over TCP, with the address of its sender. Both views point into
// the buffer from which the frame was decoded.
struct TcpPacket {
  std::string_view from;
  std::string_view packet;
};

GOAKT_INTERNAL_API std::string encode_tcp_packet(std::string_view from, std::string_view packet);
// Decodes all bytes of a connection. Returns nothing if they are truncated or the digest differs.
GOAKT_INTERNAL_API std::optional<TcpPacket> decode_tcp_packet(std::string_view bytes);

// Wraps the result of encode_tcp_packet(), so that other frames can follow it on a connection.
GOAKT_INTERNAL_API std::string delimit_tcp_frame(std::string_view frame);
// Removes one result of delimit_tcp_frame() from the front of `bytes`, and returns the frame in it.
// Returns nothing if `bytes` does not begin with a complete one.
GOAKT_INTERNAL_API std::optional<std::string_view> take_delimited_frame(std::string_view& bytes);

}  // namespace goakt::gossip
