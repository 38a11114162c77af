#include "goakt/remote/internal/tell_buffer.h"

#include "goakt/base/limits.h"
#include "goakt/remote/wire/payload.h"

#include <utility>

namespace goakt::remote {

Status TellBuffer::add(std::string_view sender, std::string_view receiver,
                       const wire::OutgoingPayload& payload, std::span<const wire::Header> headers,
                       bool is_limited) {
  if (is_limited && at_limit(Limit::tells_for_node, !has_room(payload.size())))
    return fail(ErrorCode::remote_send_backpressure);
  for (;;) {
    const bool is_new = !partial_;
    if (is_new) partial_.emplace(empty_frame(), type_, limits_.max_frame_size);
    auto fits = partial_->writer.add(sender, receiver, payload, headers);
    if (!fits) {
      if (is_new) partial_.reset();
      return unexpected(std::move(fits).error());
    }
    if (*fits) break;
    finish_frame();
  }
  ++messages_;
  if (partial_->writer.count() >= limits_.messages_per_frame ||
      partial_->writer.size() >= limits_.bytes_per_frame)
    finish_frame();
  return {};
}

void TellBuffer::finish_frame() {
  // Cannot fail, because add() keeps the frame within the maximum size.
  static_cast<void>(partial_->writer.finish());
  partial_->frame->messages = partial_->writer.count();
  full_bytes_ += partial_->frame->bytes.size();
  full_.push_back(std::move(partial_->frame));
  partial_.reset();
}

std::shared_ptr<TellFrame> TellBuffer::empty_frame() {
  if (spare_frames_.empty()) return std::make_shared<TellFrame>();
  auto frame = std::move(spare_frames_.back());
  spare_frames_.pop_back();
  return frame;
}

void TellBuffer::recycle(std::shared_ptr<TellFrame> frame) {
  if (frame.use_count() != 1 || spare_frames_.size() >= kMaxSpareFrames ||
      frame->bytes.capacity() > 2 * limits_.bytes_per_frame)
    return;
  frame->bytes.clear();
  frame->messages = 0;
  spare_frames_.push_back(std::move(frame));
}

std::shared_ptr<TellFrame> TellBuffer::take() {
  if (full_.empty()) {
    if (!partial_) return nullptr;
    finish_frame();
  }
  auto frame = std::move(full_.front());
  full_.pop_front();
  full_bytes_ -= frame->bytes.size();
  messages_ -= frame->messages;
  return frame;
}

}  // namespace goakt::remote
