#include "goakt/plugin/schema/internal/validation.h"

#include "goakt/plugin/schema/internal/well_known_types.h"
#include "goakt/plugin/schema/internal/wire_reader.h"
#include "goakt/remote/wire/protobuf_compat.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <string>
#include <vector>

namespace goakt::schema {

namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;

// The approximate sizes of protobuf's generated classes. An object is a message or a string, with
// its allocation and the pointer to it.
constexpr std::size_t kObjectSize = 56;
constexpr std::size_t kScalarSize = 8;
constexpr std::size_t kListSize = 24;
constexpr std::size_t kMapSize = 112;

// A message has room for all its fields, also for those that are not set.
std::size_t size_of_empty(const Descriptor& type) {
  std::size_t size = kObjectSize;
  for (int i = 0; i < type.field_count(); ++i) {
    const FieldDescriptor& field = *type.field(i);
    size += field.is_map() ? kMapSize : field.is_repeated() ? kListSize : kScalarSize;
  }
  return size;
}

std::string too_deep_text() {
  return "is nested deeper than " + std::to_string(kMaxInputDepth) + " messages";
}

bool is_deeper_than(int levels, const MessageTypes& types, const Descriptor& type,
                    std::string_view bytes) {
  if (levels < 0) return true;
  WireReader in(bytes);
  in.limit_groups(levels);  // A message also keeps those that its type lacks.
  std::string_view url, content;
  for (WireRecord record; !in.is_at_end();) {
    if (!in.read_field(type, record)) return in.has_too_deep_group();
    if (record.field == nullptr) continue;
    const Descriptor* const inner = record.field->message_type();
    if (inner != nullptr && is_deeper_than(levels - 1, types, *inner, record.bytes)) return true;
    (in.number() == 1 ? url : content) = record.bytes;
  }
  const Descriptor* const packed =
      json_form_of(type) == JsonForm::any ? type_of_url(types, url) : nullptr;
  return packed != nullptr && is_deeper_than(levels - 1, types, *packed, content);
}

// Checks one serialized protobuf message against its schema and the limits on depth and memory. Its
// error messages contain only numbers and names from the schema, never text from the input.
class Validator {
 public:
  Validator(const MessageTypes& types, std::size_t max_size) : types_(types), max_size_(max_size) {}

  Status message(const Descriptor& type, std::string_view bytes, int depth) {
    if (depth > kMaxInputDepth) return refuse(type, too_deep_text());
    GOAKT_CHECK(count(size_of_empty(type)));
    const JsonForm form = json_form_of(type);
    std::vector<const FieldDescriptor*> present;  // those that are required or are single messages
    WireRecord record, first, second;
    for (WireReader in(bytes); !in.is_at_end();) {
      if (!in.read_field(type, record)) return refuse(type, "is malformed");
      if (record.field == nullptr)
        return refuse(type, "has no field " + std::to_string(in.number()) + " of this encoding");
      GOAKT_CHECK(note_presence(*record.field, present));
      GOAKT_CHECK(record.is_packed ? packed(record) : element(record, depth));
      if (form == JsonForm::field_mask && !is_valid_path(record.bytes))
        return refuse(type, "has an invalid path");
      if (in.number() == 1) first = record;
      if (in.number() == 2) second = record;
    }
    for (int i = 0; i < type.field_count(); ++i)
      if (type.field(i)->is_required() && std::ranges::count(present, type.field(i)) == 0)
        return refuse(*type.field(i), "is required");
    if (form == JsonForm::any) return any(type, first.bytes, second.bytes, depth);
    return is_in_range(form, first.bits, second.bits) ? Status() : refuse(type, "is out of range");
  }

  std::size_t size() const { return size_; }

 private:
  // Protobuf would merge two occurrences of a message, and two valid ones can make an invalid one.
  static Status note_presence(const FieldDescriptor& field,
                              std::vector<const FieldDescriptor*>& present) {
    if (field.is_repeated() || (field.message_type() == nullptr && !field.is_required())) return {};
    if (std::ranges::count(present, &field) != 0) return refuse(field, "is already set");
    present.push_back(&field);
    return {};
  }

  // `first` and `second` are the values of the fields with the numbers 1 and 2.
  static bool is_in_range(JsonForm form, std::uint64_t first, std::uint64_t second) {
    const auto seconds = static_cast<std::int64_t>(first);
    const auto nanos = static_cast<std::int32_t>(second);
    if (form == JsonForm::timestamp) return is_valid_timestamp(seconds, nanos);
    if (form == JsonForm::duration) return is_valid_duration(seconds, nanos);
    return form != JsonForm::value || std::isfinite(std::bit_cast<double>(second));
  }

  Status any(const Descriptor& any_type, std::string_view url, std::string_view content,
             int depth) {
    if (url.empty() && content.empty()) return {};
    const Descriptor* const type = type_of_url(types_, url);
    if (type == nullptr) return refuse(any_type, "has an unknown type");
    return message(*type, content, depth + 1);
  }

  Status packed(const WireRecord& list) {
    WireRecord item{list.field};
    for (WireReader in(list.bytes); !in.is_at_end();) {
      if (!in.read_bits(item)) return refuse(*list.field, "is malformed");
      GOAKT_CHECK(scalar(item));
    }
    return {};
  }

  Status element(const WireRecord& record, int depth) {
    const FieldDescriptor& field = *record.field;
    if (field.message_type() != nullptr)
      return message(*field.message_type(), record.bytes, depth + 1);
    if (field.cpp_type() != FieldDescriptor::CPPTYPE_STRING) return scalar(record);
    if (field.type() == FieldDescriptor::TYPE_STRING && !protobuf_compat::is_utf8(record.bytes))
      return refuse(field, "is not UTF-8");
    return count(kObjectSize + record.bytes.size());
  }

  Status scalar(const WireRecord& record) {
    const FieldDescriptor& field = *record.field;
    const auto number = static_cast<std::int32_t>(record.bits);
    if (field.enum_type() != nullptr && field.enum_type()->FindValueByNumber(number) == nullptr)
      return refuse(field, "has no value " + std::to_string(number));
    return count(field.is_repeated() ? kScalarSize : 0);
  }

  Status count(std::size_t bytes) {
    size_ += bytes;
    if (size_ <= max_size_) return {};
    return fail(ErrorCode::invalid_message,
                "it has so many elements that it would take more than " +
                    std::to_string(max_size_) + " bytes of memory");
  }

  template <class Named>
  static Status refuse(const Named& part, const std::string& mistake) {
    return fail(ErrorCode::invalid_message, std::string(part.full_name()) + " " + mistake);
  }

  const MessageTypes& types_;
  const std::size_t max_size_;
  std::size_t size_ = 0;
};

}  // namespace

Status check_wire_depth(const MessageTypes& types, const Descriptor& type, std::string_view bytes) {
  if (!is_deeper_than(kMaxInputDepth, types, type, bytes)) return {};
  return fail(ErrorCode::invalid_message,
              "not a valid " + std::string(type.full_name()) + ": it " + too_deep_text());
}

Result<std::size_t> validate_wire(const MessageTypes& types, const Descriptor& type,
                                  std::string_view bytes, std::size_t max_size) {
  Validator validator(types, max_size);
  if (const Status valid = validator.message(type, bytes, 0); !valid)
    return fail(ErrorCode::invalid_message,
                "not a valid " + std::string(type.full_name()) + ": " + valid.error().message());
  return validator.size();
}

}  // namespace goakt::schema
