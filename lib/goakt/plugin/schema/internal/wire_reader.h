#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/coded_stream.h>

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace goakt::schema {

// One field as it occurs in a serialized protobuf message. It points into the input, so nested
// messages are not copied.
struct WireRecord {
  const google::protobuf::FieldDescriptor* field = nullptr;
  std::uint64_t bits = 0;       // of a number, a boolean or an enumerator
  std::string_view bytes = {};  // of a string, a message or a packed list
  bool is_packed = false;
};

// Reads the fields of a serialized protobuf message, or the items of a packed repeated field,
// without allocating. The input must be smaller than 2 GiB. The functions return false if the bytes
// are invalid.
class WireReader {
 public:
  explicit WireReader(std::string_view bytes)
      : bytes_(bytes),
        in_(reinterpret_cast<const std::uint8_t*>(bytes.data()), static_cast<int>(bytes.size())) {}

  bool is_at_end() const { return position() >= bytes_.size(); }

  // Reads the next field of a message. `record.field` is null if the type has no field with that
  // number and encoding.
  bool read_field(const google::protobuf::Descriptor& type, WireRecord& record);
  // Reads a number, a boolean or an enumerator of `record.field`.
  bool read_bits(WireRecord& record);

  // Makes read_field() fail at groups that are nested more deeply.
  void limit_groups(int levels) { in_.SetRecursionLimit(levels); }

  bool has_too_deep_group() { return in_.RecursionBudget() < 0; }

  // Returns the number of the field that was read last.
  int number() const { return number_; }

 private:
  std::size_t position() const { return static_cast<std::size_t>(in_.CurrentPosition()); }

  const std::string_view bytes_;
  google::protobuf::io::CodedInputStream in_;
  int number_ = 0;
};

}  // namespace goakt::schema
