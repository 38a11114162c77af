#include "goakt/remote/duplex/send_queue.h"

#include "goakt/remote/duplex/internal/cursor.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace goakt::duplex {

namespace {

// Grants beyond this are ignored, so that the sum cannot overflow.
constexpr std::int64_t kMaxCredit = std::int64_t{1} << 60;

// The memory of a queued message beyond its frame, in bytes.
constexpr std::size_t kItemOverhead = 640;

// For a larger frame, the second copy costs more than an Item.
constexpr std::size_t kMaxCopiedFrame = 4096;
// write() returns the copied frames at once, so they may exceed its budget by this much.
constexpr std::size_t kMaxReadyBytes = 512 * 1024;

std::size_t usable_chunk_size(const Hello& limits, std::size_t wanted) {
  if (limits.revision < kChunksRevision) return std::numeric_limits<std::size_t>::max();
  // A receiver keeps up to a quarter of the window, so a frame near its size could wait for ever.
  constexpr std::uint64_t kSmallest = 64;
  return std::max(kSmallest,
                  std::min<std::uint64_t>({wanted, limits.max_frame_size, limits.window / 2}));
}

// Appends `count` bytes of the item's frame, beginning at `from`.
void append_part(wire::Buffer& out, const SendQueue::Item& item, std::size_t from,
                 std::size_t count) {
  const std::size_t before = std::min(from, item.head.size());
  const std::string_view of_head = item.head.view().substr(before, count);
  out.append(of_head);
  out.append(item.payload.substr(from - before, count - of_head.size()));
}

}  // namespace

SendQueue::SendQueue(const Hello& limits, std::size_t chunk_size)
    : limits_(limits),
      chunk_size_(usable_chunk_size(limits, chunk_size)),
      credit_(static_cast<std::int64_t>(limits.window)) {}

bool SendQueue::try_copy(FrameType kind, std::string_view head, std::string_view payload) {
  const std::size_t size = head.size() + payload.size();
  if (size > std::min(chunk_size_, kMaxCopiedFrame) || ready_.size() >= kMaxReadyBytes ||
      !in_order_.items.empty())
    return false;
  if (kind == FrameType::data && !take_credit(size)) return false;
  ready_.append(head);
  ready_.append(payload);
  return true;
}

void SendQueue::trim() {
  if (ready_.empty()) ready_ = {};
}

void SendQueue::push(Item item, Order order) {
  bytes_ += item.size() + kItemOverhead;
  // Each sequence has at most one group open.
  const bool may_be_passed =
      item.size() > chunk_size_ && order == Order::any && limits_.max_chunk_groups > 1;
  (may_be_passed ? large_ : in_order_).items.push_back(std::move(item));
}

void SendQueue::add_credit(std::uint64_t bytes) noexcept {
  const auto granted = static_cast<std::int64_t>(std::min<std::uint64_t>(bytes, kMaxCredit));
  credit_ = std::min(credit_ + granted, kMaxCredit);
}

void SendQueue::write(wire::Buffer& out, std::size_t budget) {
  if (out.size() >= budget) return;
  out.append(ready_.view());
  ready_.clear();
  // Each call writes one chunk of a large message at least, so that small ones cannot starve it.
  while (out.size() < budget && write_next(in_order_, out)) continue;
  while (write_next(large_, out) && out.size() < budget) continue;
}

bool SendQueue::write_next(Sequence& sequence, wire::Buffer& out) {
  if (sequence.items.empty()) return false;
  const std::size_t size = sequence.items.front().size();
  if (!(size > chunk_size_ ? write_chunk(sequence, out) : write_whole(sequence, out))) return false;
  if (sequence.written == size) {
    bytes_ -= size + kItemOverhead;
    sequence.items.pop_front();
    sequence.written = 0;
    sequence.next_chunk = 0;
  }
  return true;
}

bool SendQueue::write_whole(Sequence& sequence, wire::Buffer& out) {
  const Item& item = sequence.items.front();
  if (item.kind == FrameType::data && !take_credit(item.size())) return false;
  out.reserve(out.size() + item.size());
  append_part(out, item, 0, item.size());
  sequence.written = item.size();
  return true;
}

bool SendQueue::write_chunk(Sequence& sequence, wire::Buffer& out) {
  const Item& item = sequence.items.front();
  FrameHeader header{.type = FrameType::chunk, .lane = limits_.lane, .correlation = item.group};
  wire::Buffer prefix;
  append_varint(prefix, sequence.next_chunk);
  if (sequence.next_chunk == 0) {
    header.flags = item.expects_reply ? kFirstChunk | kExpectsReply : kFirstChunk;
    append_varint(prefix, item.size());
  }
  const std::size_t left = item.size() - sequence.written;
  const std::size_t count = std::min(left, chunk_size_ - prefix.size());
  if (count == left) header.flags |= kLastChunk;
  const std::size_t body_size = prefix.size() + count;
  if (!take_credit(kHeaderSize + body_size)) return false;
  out.reserve(out.size() + kHeaderSize + body_size);
  write_header(out.extend(kHeaderSize), header, body_size);
  out.append(prefix.view());
  append_part(out, item, sequence.written, count);
  sequence.written += count;
  ++sequence.next_chunk;
  return true;
}

bool SendQueue::take_credit(std::size_t cost) noexcept {
  if (limits_.revision < kCreditsRevision) return true;
  // A frame that is larger than the window may be sent when the whole window is free.
  if (credit_ < static_cast<std::int64_t>(std::min<std::uint64_t>(cost, limits_.window)))
    return false;
  credit_ -= static_cast<std::int64_t>(cost);
  return true;
}

}  // namespace goakt::duplex
