#pragma once

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <memory>
#include <span>
#include <string_view>

namespace goakt::net::internal {

// Returns memory for one read and its callback, which all sockets share that this thread reads.
inline std::span<char> scratch_buffer() {
  constexpr std::size_t kSize = 64 * 1024;
  static thread_local const std::unique_ptr<char[]> bytes(new char[kSize]);
  return {bytes.get(), kSize};
}

// A buffer for bytes that a connection has received but not yet consumed. It is usually empty, and
// then holds no memory. It grows only with the bytes that really arrive, never with a length that
// the peer has announced.
class ReadBuffer {
 public:
  std::size_t size() const noexcept { return end_ - begin_; }

  bool empty() const noexcept { return begin_ == end_; }

  std::size_t capacity() const noexcept { return capacity_; }

  std::string_view view() const noexcept { return {data_.get() + begin_, size()}; }

  // Returns free space to read into, which is empty only if size() has reached `limit`. Call
  // commit() with the number of bytes written to it.
  std::span<char> room(std::size_t limit) {
    if (capacity_ - end_ < kMinRoom) make_room(limit);
    return {data_.get() + end_, std::min(capacity_ - end_, limit - std::min(limit, size()))};
  }

  void commit(std::size_t count) noexcept { end_ += count; }

  void append(std::string_view bytes) {
    if (capacity_ - end_ < bytes.size()) grow(size() + bytes.size() + kMinRoom);
    std::memcpy(data_.get() + end_, bytes.data(), bytes.size());
    end_ += bytes.size();
  }

  void consume(std::size_t count) noexcept {
    begin_ += count;
    if (begin_ == end_) begin_ = end_ = 0;
  }

  // Frees the memory and all bytes.
  void release() noexcept {
    data_.reset();
    capacity_ = begin_ = end_ = 0;
  }

 private:
  static constexpr std::size_t kMinRoom = 16 * 1024;

  void make_room(std::size_t limit) {
    const std::size_t wanted = std::min(std::max(size() * 2, size() + 4 * kMinRoom), limit);
    if (wanted > capacity_ || begin_ > 0) grow(std::max(wanted, capacity_));
  }

  void grow(std::size_t capacity) {
    std::unique_ptr<char[]> fresh(new char[capacity]);
    if (!empty()) std::memcpy(fresh.get(), data_.get() + begin_, size());
    end_ = size();
    begin_ = 0;
    data_ = std::move(fresh);
    capacity_ = capacity;
  }

  std::unique_ptr<char[]> data_;
  std::size_t capacity_ = 0;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
};

}  // namespace goakt::net::internal
