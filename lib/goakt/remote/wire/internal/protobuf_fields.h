#pragma once

#include "goakt/remote/wire/internal/utf8.h"

#include <cstddef>
#include <cstdint>
#include <string_view>

// Parses the protobuf encoding without generated classes, for the frames on the hot path.
namespace goakt::wire::internal {

enum class WireType : std::uint32_t { varint, fixed64, bytes, group, end_group, fixed32 };

constexpr std::uint32_t tag(int field, WireType type) {
  return static_cast<std::uint32_t>(field) << 3 | static_cast<std::uint32_t>(type);
}

constexpr WireType type_of(std::uint32_t tag) {
  return static_cast<WireType>(tag & 7);
}

constexpr std::uint32_t bytes_tag(int field) {
  return tag(field, WireType::bytes);
}

constexpr std::uint32_t number_tag(int field) {
  return tag(field, WireType::varint);
}

constexpr int kMaxDepth = 100;  // of nested messages and groups, as in protobuf

// Both parse an item that begins at `at` and return its end, or null if it is invalid. Bits beyond
// the largest number are dropped, as in protobuf.
const char* read_long_varint(const char* at, const char* end, int max_bytes, std::uint64_t& out);
const char* skip_field(const char* at, const char* end, int depth, std::uint32_t tag);

// Iterates over the fields of one serialized protobuf message without copying them. It accepts
// exactly the same inputs as the classes that protoc generates. The caller must pass each unknown
// field to skip().
//
// For speed, the code for rare cases is in free functions that get no pointer to this object. The
// compiler can then keep the object in registers.
class Fields {
 public:
  explicit Fields(std::string_view bytes) : Fields(bytes.data(), bytes.data() + bytes.size(), 0) {}

  Fields(const char* at, const char* end, int depth) : at_(at), end_(end), depth_(depth) {}

  // Calls on_field(tag) for each field. Returns false if the bytes are invalid or a call returns
  // false.
  template <class OnField>
  [[gnu::always_inline]] bool each(OnField&& on_field) {
    while (at_ != end_) {
      std::uint32_t tag;
      if (!read_tag(tag) || !on_field(tag)) return false;
    }
    return true;
  }

  bool skip(std::uint32_t tag) {
    at_ = skip_field(at_, end_, depth_, tag);
    return at_ != nullptr;
  }

  [[gnu::always_inline]] bool read(std::string_view& out) {
    std::uint64_t length;
    if (!read_varint(length, 5) || length > size()) return false;
    out = {at_, length};
    at_ += length;
    return true;
  }

  [[gnu::always_inline]] bool read_text(std::string_view& out) { return read(out) && is_utf8(out); }

  bool read(std::uint64_t& out) { return read_varint(out, 10); }

  // Reads a field that is a message and returns parse(Fields) of it.
  template <class Parse>
  [[gnu::always_inline]] bool read_message(Parse&& parse) {
    std::string_view message;
    return read(message) && depth_ < kMaxDepth &&
           parse(Fields(message.data(), message.data() + message.size(), depth_ + 1));
  }

  [[gnu::always_inline]] bool read_tag(std::uint32_t& out) {
    std::uint64_t number;
    if (!read_varint(number, 5)) return false;
    out = static_cast<std::uint32_t>(number);
    return true;
  }

  bool advance(std::size_t count) {
    if (count > size()) return false;
    at_ += count;
    return true;
  }

  const char* at() const { return at_; }

  // The number of bytes that have not been read yet.
  std::size_t size() const { return static_cast<std::size_t>(end_ - at_); }

 private:
  [[gnu::always_inline]] bool read_varint(std::uint64_t& out, int max_bytes) {
    if (at_ == end_) return false;
    out = static_cast<unsigned char>(*at_);
    if (out < 0x80) {
      ++at_;
      return true;
    }
    if (size() > 1 && static_cast<unsigned char>(at_[1]) < 0x80) {
      out = (out & 0x7f) | static_cast<std::uint64_t>(at_[1]) << 7;
      at_ += 2;
      return true;
    }
    std::uint64_t number;
    const char* const end = read_long_varint(at_, end_, max_bytes, number);
    if (end == nullptr) return false;
    at_ = end;
    out = number;
    return true;
  }

  const char* at_;
  const char* end_;
  int depth_;
};

}  // namespace goakt::wire::internal
