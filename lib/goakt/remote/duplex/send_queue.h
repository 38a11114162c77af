#pragma once

#include "goakt/base/export.h"
#include "goakt/net/bytes.h"
#include "goakt/remote/duplex/frame.h"
#include "goakt/remote/duplex/hello.h"
#include "goakt/remote/wire/buffer.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string_view>

namespace goakt::duplex {

// Whether later messages wait for a message that is sent in chunks.
enum class Order : std::uint8_t { keep, any };

// The queue of outgoing messages of a duplex connection. A message waits here until flow control
// allows it to be sent and the socket can take it. Large messages are split into chunks, so that
// small messages can be sent in between.
class GOAKT_INTERNAL_API SendQueue {
 public:
  // A message that waits to be sent on a duplex connection. On the wire, `head` is followed by
  // `payload`.
  struct Item {
    FrameType kind = FrameType::data;
    bool expects_reply = false;
    std::uint64_t group = 0;  // the correlation of its chunks
    wire::Buffer head = {};
    std::string_view payload = {};
    net::Bytes owner = {};  // of the payload

    std::size_t size() const noexcept { return head.size() + payload.size(); }
  };

  // Frames of more than `chunk_size` bytes are chunked. The limits of the peer may reduce it.
  SendQueue(const Hello& limits, std::size_t chunk_size);

  // Queues a copy of a small frame, which needs no Item. Returns false, and does nothing, if the
  // frame is large, or has to wait for credit or for an Item.
  [[nodiscard]] bool try_copy(FrameType kind, std::string_view head, std::string_view payload);
  void push(Item item, Order order);
  // Adds the bytes of a CREDIT frame to the window.
  void add_credit(std::uint64_t bytes) noexcept;
  // Appends frames until `out` has `budget` bytes, or the queue or the credit is exhausted.
  void write(wire::Buffer& out, std::size_t budget);

  // The memory of all messages that have not been written completely.
  std::size_t bytes() const noexcept { return ready_.size() + bytes_; }

  // Frees the memory that is kept for later messages.
  void trim();

 private:
  // A queue of messages that must be sent in order. It also records how much of the first message
  // has been sent.
  struct Sequence {
    std::deque<Item> items;
    // Of the first item.
    std::size_t written = 0;
    std::uint64_t next_chunk = 0;
  };

  // These return false if nothing could be written.
  bool write_next(Sequence& sequence, wire::Buffer& out);
  bool write_whole(Sequence& sequence, wire::Buffer& out);
  bool write_chunk(Sequence& sequence, wire::Buffer& out);
  bool take_credit(std::size_t cost) noexcept;

  const Hello limits_;
  const std::size_t chunk_size_;
  std::int64_t credit_;  // negative after a frame that is larger than the window
  wire::Buffer ready_;   // whole frames whose credit has been taken; they precede in_order_
  Sequence in_order_;
  Sequence large_;
  std::size_t bytes_ = 0;  // of the two sequences
};

}  // namespace goakt::duplex
