#pragma once

#include "goakt/net/bytes.h"
#include "goakt/net/internal/block_pool.h"

#include <array>
#include <cstring>
#include <deque>
#include <span>
#include <string>
#include <sys/uio.h>
#include <utility>

namespace goakt::net::internal {

// A FIFO queue of the bytes that a connection has yet to write to its socket. Small pieces are
// copied together into blocks from the BlockPool.
class WriteQueue {
 public:
  static constexpr std::size_t kMaxItems = 64;  // per system call

  void append(std::string_view copied) {
    if (copied.empty()) return;
    if (copied.size() > BlockPool::kBlockSize) return append(Bytes::own(std::string(copied)));
    if (tail_.size + copied.size() > BlockPool::kBlockSize) finish_tail();
    if (!tail_.block) tail_.block = BlockPool::of_thread().take();
    std::memcpy(tail_.block.get() + tail_.size, copied.data(), copied.size());
    tail_.size += copied.size();
    size_ += copied.size();
  }

  void append(Bytes bytes) {
    if (bytes.size() == 0) return;
    finish_tail();
    size_ += bytes.size();
    items_.push_back(std::move(bytes));
  }

  std::size_t size() const noexcept { return size_; }

  bool empty() const noexcept { return size_ == 0; }

  // The first bytes, which are contiguous. Requires: not empty().
  std::string_view front() {
    if (items_.empty()) finish_tail();
    return items_.front().view();
  }

  // Returns the first items, at most kMaxItems, for a vectored write. Uses `into` as storage.
  std::span<const iovec> gather(std::array<iovec, kMaxItems>& into) {
    if (items_.size() < into.size()) finish_tail();
    std::size_t count = 0;
    for (const Bytes& item : items_) {
      if (count == into.size()) break;
      into[count++] = {const_cast<char*>(item.view().data()), item.size()};
    }
    return {into.data(), count};
  }

  // Removes the first bytes, which have been written.
  void remove(std::size_t count) {
    size_ -= count;
    while (count > 0) {
      Bytes& item = items_.front();
      if (count < item.size()) {
        item.remove_prefix(count);
        return;
      }
      count -= item.size();
      items_.pop_front();
    }
  }

  void clear() {
    finish_tail();
    items_.clear();
    size_ = 0;
  }

 private:
  // The memory block at the end of a WriteQueue, into which small pieces of data are copied.
  struct TailBlock {
    BlockPool::Block block;
    std::size_t size = 0;
  };

  static void return_to_pool(void* block) {
    BlockPool::of_thread().release(BlockPool::Block(static_cast<char*>(block)));
  }

  void finish_tail() {
    if (!tail_.block) return;
    char* const block = tail_.block.release();
    items_.push_back(Bytes::lent({block, std::exchange(tail_.size, 0)}, block, &return_to_pool));
  }

  std::deque<Bytes> items_;
  TailBlock tail_;
  std::size_t size_ = 0;
};

}  // namespace goakt::net::internal
