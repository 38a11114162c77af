#pragma once

#include "goakt/schema/message_types.h"

#include <google/protobuf/descriptor.h>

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

// Returns the type that the URL of an Any names, or null if it is unknown.
inline const google::protobuf::Descriptor* type_of_url(const MessageTypes& types,
                                                       std::string_view url) {
  const auto slash = url.rfind('/');
  return slash == std::string_view::npos ? nullptr : types.find(url.substr(slash + 1));
}

}  // namespace goakt::schema
