#pragma once

#include "goakt/duplex/channel.h"
#include "goakt/duplex/hello.h"
#include "goakt/remoting/transport.h"

#include <cstdint>
#include <utility>

// What both sides of a duplex connection do with their transport, on its thread.
namespace goakt::remoting {

// Returns the parameters that this node offers in a handshake.
inline duplex::Hello own_hello(const Transport& transport, std::uint8_t lane) {
  // The limits of requests and responses are those of the legacy protocol, whose header is shorter.
  constexpr std::uint64_t kHeaderAllowance = 4096;
  return {.lane = lane,
          .compression = transport.compression(),
          .max_message_size = wire::kLargestMaxFrameSize + kHeaderAllowance,
          .is_goaktd = true};
}

inline Status send_hello(Transport& transport, duplex::FrameType type, const duplex::Hello& hello) {
  wire::Buffer frame;
  duplex::append_hello(frame, type, hello);
  return transport.send(net::Bytes::own(std::move(frame)));
}

// Writes the output of the channel. Messages stay in its queue while the transport is congested, so
// that small ones can still pass large ones.
inline Status write_output(duplex::Channel& channel, Transport& transport) {
  constexpr std::size_t kBudget = 256 * 1024;
  for (;;) {
    wire::Buffer output = channel.take_output(transport.is_congested() ? 0 : kBudget);
    if (output.empty()) return {};
    GOAKT_CHECK(transport.send(net::Bytes::own(std::move(output))));
  }
}

}  // namespace goakt::remoting
