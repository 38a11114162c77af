#pragma once

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <memory>
#include <string_view>
#include <utility>

namespace goakt::wire {

// A growing block of bytes in which frames are written. Unlike std::string, it does not fill new
// space with zeros. Reuse a buffer to avoid allocations. Growth invalidates views and pointers.
// Move-only, not thread-safe.
class Buffer {
 public:
  Buffer() = default;

  Buffer(Buffer&& other) noexcept
      : data_(std::move(other.data_)),
        size_(std::exchange(other.size_, 0)),
        capacity_(std::exchange(other.capacity_, 0)) {}

  Buffer& operator=(Buffer&& other) noexcept {
    data_ = std::move(other.data_);
    size_ = std::exchange(other.size_, 0);
    capacity_ = std::exchange(other.capacity_, 0);
    return *this;
  }

  char* data() noexcept { return data_.get(); }

  const char* data() const noexcept { return data_.get(); }

  std::size_t size() const noexcept { return size_; }

  std::size_t capacity() const noexcept { return capacity_; }

  bool empty() const noexcept { return size_ == 0; }

  std::string_view view() const noexcept { return {data_.get(), size_}; }

  void reserve(std::size_t capacity) {
    if (capacity <= capacity_) return;
    // Growing by half keeps appending linear and wastes less memory on large frames than doubling.
    const std::size_t grown = std::max({capacity, capacity_ + capacity_ / 2, std::size_t{256}});
    auto data = std::make_unique_for_overwrite<char[]>(grown);
    if (size_ != 0) std::memcpy(data.get(), data_.get(), size_);
    data_ = std::move(data);
    capacity_ = grown;
  }

  // Adds `count` bytes and returns a pointer to them. They are uninitialised; the caller must write
  // all of them.
  char* extend(std::size_t count) {
    reserve(size_ + count);
    return data_.get() + std::exchange(size_, size_ + count);
  }

  void append(std::string_view bytes) {
    char* to = extend(bytes.size());
    if (!bytes.empty()) std::memcpy(to, bytes.data(), bytes.size());
  }

  void truncate(std::size_t size) noexcept { size_ = std::min(size, size_); }

  void clear() noexcept { size_ = 0; }

 private:
  std::unique_ptr<char[]> data_;
  std::size_t size_ = 0;
  std::size_t capacity_ = 0;
};

}  // namespace goakt::wire
