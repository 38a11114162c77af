#pragma once

#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/buffer.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::remote {

// An encoded batch of tells (a RemoteTellRequest frame). The sender keeps it until the peer
// acknowledges it, so that it can report the messages as dead letters if no acknowledgement
// arrives.
struct TellFrame {
  wire::Buffer bytes;
  std::size_t messages = 0;
};

// The tells that a node has yet to send to one peer. Each message is serialized directly into the
// frame in which it will be sent. Not thread-safe.
class TellBuffer {
 public:
  struct Limits {
    std::size_t messages_per_frame = 256;
    std::size_t bytes_per_frame = 256 * 1024;
    std::uint32_t max_frame_size = wire::kLargestMaxFrameSize;
    std::size_t messages = 65'536;
    std::size_t bytes = 32 * 1024 * 1024;
  };

  // `type` is the name in the frames, and must outlive the tell buffer.
  explicit TellBuffer(const Limits& limits, std::string_view type = wire::kTellType)
      : limits_(limits), type_(type) {}

  // Returns true if the limits admit a further message with a payload of that size.
  bool has_room(std::size_t bytes) const noexcept {
    return messages_ < limits_.messages && full_bytes_ + bytes <= limits_.bytes;
  }

  // Errors: remote_send_backpressure if the tell buffer is full and `is_limited`, and those of
  // wire::BatchWriter::add.
  [[nodiscard]] Status add(std::string_view sender, std::string_view receiver,
                           const wire::OutgoingPayload& payload,
                           std::span<const wire::Header> headers, bool is_limited = true);

  // Removes and returns the oldest frame, which may be one that is not full. Returns null if the
  // tell buffer is empty.
  std::shared_ptr<TellFrame> take();
  // Reuses the memory of an acknowledged frame for a later one.
  void recycle(std::shared_ptr<TellFrame> frame);

  void free_spare_frames() { spare_frames_.clear(); }

  bool is_empty() const noexcept { return messages_ == 0; }

  // The number of frames that no message can be added to any more.
  std::size_t full_frames() const noexcept { return full_.size(); }

  std::size_t messages() const noexcept { return messages_; }

  std::size_t bytes() const noexcept {
    return full_bytes_ + (partial_ ? partial_->frame->bytes.size() : 0);
  }

 private:
  struct PartialFrame {
    PartialFrame(std::shared_ptr<TellFrame> empty, std::string_view type,
                 std::uint32_t max_frame_size)
        : frame(std::move(empty)), writer(frame->bytes, type, max_frame_size) {}

    std::shared_ptr<TellFrame> frame;
    wire::BatchWriter writer;
  };

  static constexpr std::size_t kMaxSpareFrames = 8;

  std::shared_ptr<TellFrame> empty_frame();
  void finish_frame();

  const Limits limits_;
  const std::string_view type_;
  std::optional<PartialFrame> partial_;
  std::deque<std::shared_ptr<TellFrame>> full_;
  std::vector<std::shared_ptr<TellFrame>> spare_frames_;
  std::size_t messages_ = 0;
  std::size_t full_bytes_ = 0;
};

}  // namespace goakt::remote
