#pragma once

#include "goakt/plugin/schema/message_types.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/util/time_util.h>

#include <algorithm>
#include <cstdint>
#include <string_view>

// The types of protobuf that have JSON forms of their own.
namespace goakt::schema {

// Says which form a message type has in JSON.
enum class JsonForm : std::uint8_t {
  fields,      // an object with a member for each field
  only_field,  // the form of its only field: a wrapper, Struct or ListValue
  value,
  any,
  field_mask,
  timestamp,
  duration,
};

// Returns the form of a type.
inline JsonForm json_form_of(const google::protobuf::Descriptor& type) {
  using google::protobuf::Descriptor;
  // Protobuf goes by the name alone, but only the compiled-in types are sure to have the fields.
  if (type.file()->pool() != google::protobuf::DescriptorPool::generated_pool())
    return JsonForm::fields;
  switch (type.well_known_type()) {
    case Descriptor::WELLKNOWNTYPE_UNSPECIFIED:
      return JsonForm::fields;
    case Descriptor::WELLKNOWNTYPE_VALUE:
      return JsonForm::value;
    case Descriptor::WELLKNOWNTYPE_ANY:
      return JsonForm::any;
    case Descriptor::WELLKNOWNTYPE_FIELDMASK:
      return JsonForm::field_mask;
    case Descriptor::WELLKNOWNTYPE_TIMESTAMP:
      return JsonForm::timestamp;
    case Descriptor::WELLKNOWNTYPE_DURATION:
      return JsonForm::duration;
    default:
      return JsonForm::only_field;
  }
}

// Returns true if the field is of the enumeration whose form is null.
inline bool is_null_value(const google::protobuf::FieldDescriptor& field) {
  return field.enum_type() != nullptr &&
         field.enum_type()->full_name() == "google.protobuf.NullValue";
}

inline constexpr std::int32_t kMaxNanos = 999'999'999;

// Returns true for a time in the years 1 to 9999.
inline bool is_valid_timestamp(std::int64_t seconds, std::int32_t nanos) {
  using google::protobuf::util::TimeUtil;
  return seconds >= TimeUtil::kTimestampMinSeconds && seconds <= TimeUtil::kTimestampMaxSeconds &&
         nanos >= 0 && nanos <= kMaxNanos;
}

// Returns true for a duration of at most 10,000 years whose parts have the same sign.
inline bool is_valid_duration(std::int64_t seconds, std::int32_t nanos) {
  using google::protobuf::util::TimeUtil;
  const bool has_one_sign = (seconds >= 0 && nanos >= 0) || (seconds <= 0 && nanos <= 0);
  return seconds >= TimeUtil::kDurationMinSeconds && seconds <= TimeUtil::kDurationMaxSeconds &&
         nanos >= -kMaxNanos && nanos <= kMaxNanos && has_one_sign;
}

// Returns false for a path of a FieldMask whose JSON would be read as another path, or not at all.
inline bool is_valid_path(std::string_view path) {
  return !path.empty() && std::ranges::none_of(path, [](char c) {
    return (c >= 'A' && c <= 'Z') || c == ',' || c == '(' || c == ')';
  });
}

// Returns the type that the URL of an Any names, or null if it is unknown.
inline const google::protobuf::Descriptor* type_of_url(const MessageTypes& types,
                                                       std::string_view url) {
  const auto slash = url.rfind('/');
  return slash == std::string_view::npos ? nullptr : types.find(url.substr(slash + 1));
}

}  // namespace goakt::schema
