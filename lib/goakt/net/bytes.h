#pragma once

#include <cstddef>
#include <string_view>
#include <utility>

namespace goakt::net {

// Bytes to be written, together with the object that owns them: a string, a vector, or any other
// movable object with data() and size(). Move-only.
class Bytes {
 public:
  Bytes() = default;

  template <class Buffer>
  static Bytes own(Buffer buffer) {
    auto* const owner = new Buffer(std::move(buffer));
    return lent({reinterpret_cast<const char*>(owner->data()), owner->size()}, owner,
                [](void* released) { delete static_cast<Buffer*>(released); });
  }

  // Bytes that stay valid until release(owner) is called. Unlike own(), this allocates nothing.
  static Bytes lent(std::string_view view, void* owner, void (*release)(void*)) noexcept {
    Bytes bytes;
    bytes.view_ = view;
    bytes.owner_ = owner;
    bytes.release_ = release;
    return bytes;
  }

  // Bytes with static lifetime, which require neither a copy nor an owner.
  static Bytes constant(std::string_view literal) noexcept {
    Bytes bytes;
    bytes.view_ = literal;
    return bytes;
  }

  Bytes(Bytes&& other) noexcept
      : view_(std::exchange(other.view_, {})),
        owner_(std::exchange(other.owner_, nullptr)),
        release_(other.release_) {}

  Bytes& operator=(Bytes&& other) noexcept {
    std::swap(view_, other.view_);
    std::swap(owner_, other.owner_);
    std::swap(release_, other.release_);
    return *this;
  }

  ~Bytes() {
    if (owner_ != nullptr) release_(owner_);
  }

  std::string_view view() const noexcept { return view_; }

  std::size_t size() const noexcept { return view_.size(); }

  // Removes the first bytes, which have been written.
  void remove_prefix(std::size_t count) noexcept { view_.remove_prefix(count); }

 private:
  std::string_view view_;
  void* owner_ = nullptr;
  void (*release_)(void*) = nullptr;
};

}  // namespace goakt::net
