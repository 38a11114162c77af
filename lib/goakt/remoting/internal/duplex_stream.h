#pragma once

#include "goakt/actor/remote.h"
#include "goakt/duplex/channel.h"
#include "goakt/duplex/hello.h"
#include "goakt/remoting/transport.h"

#include <cstdint>
#include <functional>
#include <memory>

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

// Calls `method` at that time on the thread of the owner's transport, if the owner still exists.
template <class Owner, class Method>
void call_at(const RemoteAccess& runtime, TimePoint time, Owner& owner, Method method) {
  runtime.at(time, [weak = std::weak_ptr(std::static_pointer_cast<Owner>(owner.shared_from_this())),
                    method] {
    if (const auto self = weak.lock()) self->post([self, method] { std::invoke(method, *self); });
  });
}

}  // namespace goakt::remoting
