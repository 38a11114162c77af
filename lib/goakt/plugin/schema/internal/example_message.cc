#include "goakt/plugin/schema/internal/example_message.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

namespace goakt::schema {

namespace {

using google::protobuf::FieldDescriptor;

void set_default(google::protobuf::Message& message, const FieldDescriptor* field) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  switch (field->cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
      reflection.SetInt32(&message, field, field->default_value_int32());
      break;
    case FieldDescriptor::CPPTYPE_INT64:
      reflection.SetInt64(&message, field, field->default_value_int64());
      break;
    case FieldDescriptor::CPPTYPE_UINT32:
      reflection.SetUInt32(&message, field, field->default_value_uint32());
      break;
    case FieldDescriptor::CPPTYPE_UINT64:
      reflection.SetUInt64(&message, field, field->default_value_uint64());
      break;
    case FieldDescriptor::CPPTYPE_DOUBLE:
      reflection.SetDouble(&message, field, field->default_value_double());
      break;
    case FieldDescriptor::CPPTYPE_FLOAT:
      reflection.SetFloat(&message, field, field->default_value_float());
      break;
    case FieldDescriptor::CPPTYPE_BOOL:
      reflection.SetBool(&message, field, field->default_value_bool());
      break;
    case FieldDescriptor::CPPTYPE_ENUM:
      reflection.SetEnum(&message, field, field->default_value_enum());
      break;
    case FieldDescriptor::CPPTYPE_STRING:
      reflection.SetString(&message, field, std::string(field->default_value_string()));
      break;
    case FieldDescriptor::CPPTYPE_MESSAGE:
      reflection.MutableMessage(&message, field);
      break;
  }
}

// `levels` ends the recursion through oneofs. `messages` ends that through required fields, which
// is endless only for a type that has no valid message.
void fill_levels(google::protobuf::Message& message, int levels, int& messages) {
  const google::protobuf::Descriptor& type = *message.GetDescriptor();
  for (int i = 0; i < type.field_count(); ++i) {
    const FieldDescriptor* const field = type.field(i);
    const auto* const oneof = field->containing_oneof();
    const bool is_chosen = levels > 0 && oneof != nullptr && oneof->field(0) == field;
    const bool is_proto2_scalar =
        oneof == nullptr && field->has_presence() && field->message_type() == nullptr;
    if (!is_chosen && !is_proto2_scalar && !field->is_required()) continue;
    set_default(message, field);
    if (field->message_type() != nullptr && --messages > 0)
      fill_levels(*message.GetReflection()->MutableMessage(&message, field), levels - 1, messages);
  }
}

}  // namespace

void fill_example(google::protobuf::Message& message) {
  constexpr int kOneofLevels = 3;
  int messages = 1'000;
  fill_levels(message, kOneofLevels, messages);
}

}  // namespace goakt::schema
