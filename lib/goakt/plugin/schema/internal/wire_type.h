#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/wire_format_lite.h>

namespace goakt::schema {

// Returns the wire type of one value of a field, also if the field is packed.
inline auto wire_type_of(const google::protobuf::FieldDescriptor& field) {
  using google::protobuf::internal::WireFormatLite;
  return WireFormatLite::WireTypeForFieldType(static_cast<WireFormatLite::FieldType>(field.type()));
}

}  // namespace goakt::schema
