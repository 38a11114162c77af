#pragma once

#include "goakt/remote/duplex/channel.h"
#include "goakt/remote/duplex/hello.h"
#include "goakt/remote/transport.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

// What both sides of a duplex connection do with their transport, on its thread.
namespace goakt::remote {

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

// Writes the output of a channel, and reuses its buffers. If these were freed, malloc would return
// their pages to the kernel after each burst of tells.
class DuplexOutput {
 public:
  // Messages stay in the channel's queue while the transport is congested, so that small ones can
  // still pass large ones.
  Status write(duplex::Channel& channel, Transport& transport) {
    for (;;) {
      SharedBuffer output = unused();
      wire::Buffer& bytes = *output.bytes;
      bytes = channel.take_output(transport.is_congested() ? 0 : kBudget, std::move(bytes));
      if (bytes.empty()) return {};
      GOAKT_CHECK(transport.send(net::Bytes::own(std::move(output))));
    }
  }

  // Frees the buffers, so that an idle connection has none.
  void trim() { kept_ = {}; }

 private:
  static constexpr std::size_t kBudget = 256 * 1024;
  // Only the unchunked messages for some GoAkt (Go) nodes need more.
  static constexpr std::size_t kMaxKept = 1024 * 1024;

  // The transport releases its share on its own thread; see net::Bytes::own.
  struct SharedBuffer {
    const char* data() const { return bytes->data(); }

    std::size_t size() const { return bytes->size(); }

    std::shared_ptr<wire::Buffer> bytes;
  };

  SharedBuffer unused() {
    for (auto& buffer : kept_) {
      if (!buffer || buffer->capacity() > kMaxKept) buffer = std::make_shared<wire::Buffer>();
      if (buffer.use_count() == 1) return {buffer};
    }
    return {std::make_shared<wire::Buffer>()};
  }

  std::array<std::shared_ptr<wire::Buffer>, 4> kept_;
};

}  // namespace goakt::remote
