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

// Takes the outgoing bytes from a duplex::Channel, which implements the protocol without I/O, and
// writes them to the connection's transport. The write buffers are reused. Otherwise each burst of
// tells would request memory from the kernel and return it afterwards.
class DuplexOutput {
 public:
  // Messages stay in the channel's queue while the transport is congested, so that small ones can
  // still pass large ones.
  Status write(duplex::Channel& channel, Transport& transport) {
    for (;;) {
      auto output = unused();
      wire::Buffer& bytes = output->bytes;
      bytes = channel.take_output(transport.is_congested() ? 0 : kBudget, std::move(bytes));
      if (bytes.empty()) return {};
      GOAKT_CHECK(transport.send(lend(std::move(output))));
    }
  }

  // Frees the buffers, so that an idle connection has none.
  void trim() { kept_ = {}; }

 private:
  static constexpr std::size_t kBudget = 256 * 1024;
  // Only the unchunked messages for some GoAkt (Go) nodes need more.
  static constexpr std::size_t kMaxKept = 1024 * 1024;

  struct SharedBuffer {
    wire::Buffer bytes;
    std::shared_ptr<SharedBuffer> loan;  // the transport's share, which it releases on its thread
  };

  static net::Bytes lend(std::shared_ptr<SharedBuffer> shared) {
    SharedBuffer& buffer = *shared;
    buffer.loan = std::move(shared);
    return net::Bytes::lent(buffer.bytes.view(), &buffer, [](void* returned) {
      const auto ended = std::move(static_cast<SharedBuffer*>(returned)->loan);
    });
  }

  std::shared_ptr<SharedBuffer> unused() {
    for (auto& buffer : kept_) {
      if (!buffer || buffer->bytes.capacity() > kMaxKept) buffer = std::make_shared<SharedBuffer>();
      if (buffer.use_count() == 1) return buffer;
    }
    return std::make_shared<SharedBuffer>();
  }

  std::array<std::shared_ptr<SharedBuffer>, 4> kept_;
};

}  // namespace goakt::remote
