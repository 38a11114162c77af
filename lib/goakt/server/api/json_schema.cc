#include "goakt/server/api/json_schema.h"

#include "goakt/base/assert.h"

#include <google/protobuf/descriptor.h>

#include <string_view>
#include <utility>

namespace goakt::api {

namespace {

using google::protobuf::FieldDescriptor;

constexpr std::pair<std::string_view, std::string_view> kSpecialForms[] = {
    {"google.protobuf.Any", R"({"type": "object", "properties": {"@type": {"type": "string"}}})"},
    {"google.protobuf.Duration", R"({"type": "string", "pattern": "^-?[0-9]+(\\.[0-9]{1,9})?s$"})"},
    {"google.protobuf.FieldMask", R"({"type": "string"})"},
    {"google.protobuf.ListValue", R"({"type": "array", "items": {}})"},
    {"google.protobuf.Struct", R"({"type": "object"})"},
    {"google.protobuf.Timestamp", R"({"type": "string", "format": "date-time"})"},
    {"google.protobuf.Value", "{}"},
};

Json schema_reference(const std::string& name) {
  return Json().set("$ref", "#/components/schemas/" + name);
}

}  // namespace

Json json_constant(std::string_view text) {
  auto json = Json::parse(text);
  GOAKT_ASSERT(json.has_value());
  return *std::move(json);
}

Json JsonSchemas::of(const google::protobuf::Descriptor& type) {
  const std::string& name = type.full_name();
  for (const auto& [special, schema] : kSpecialForms)
    if (name == special) return json_constant(schema);
  if (type.file()->name() == "google/protobuf/wrappers.proto") return of_value(*type.field(0));
  // The entry comes first, because a type may contain itself.
  if (const auto [entry, is_new] = components_.try_emplace(name); is_new) {
    Json properties = Json::object();
    Json required;
    for (int i = 0; i < type.field_count(); ++i) {
      const FieldDescriptor& field = *type.field(i);
      Json schema = of_field(field);
      if (const auto* group = field.real_containing_oneof())
        schema.set("description", "At most one field of the group " + group->name() + " is set.");
      properties.set(field.json_name(), std::move(schema));
      if (field.is_required()) required.push_back(field.json_name());
    }
    entry->second.set("type", "object").set("properties", std::move(properties));
    entry->second.set("additionalProperties", false);
    if (!required.is_null()) entry->second.set("required", std::move(required));
  }
  return schema_reference(name);
}

Json JsonSchemas::of_enum(const google::protobuf::EnumDescriptor& type) {
  if (type.full_name() == "google.protobuf.NullValue") return json_constant(R"({"type": "null"})");
  Json names;
  for (int i = 0; i < type.value_count(); ++i) names.push_back(type.value(i)->name());
  components_[type.full_name()].set("type", "string").set("enum", std::move(names));
  return schema_reference(type.full_name());
}

Json JsonSchemas::of_field(const FieldDescriptor& field) {
  if (field.is_map())
    return Json()
        .set("type", "object")
        .set("additionalProperties", of_value(*field.message_type()->map_value()));
  if (field.is_repeated()) return Json().set("type", "array").set("items", of_value(field));
  return of_value(field);
}

Json JsonSchemas::of_value(const FieldDescriptor& field) {
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_MESSAGE:
      return of(*field.message_type());
    case FieldDescriptor::CPPTYPE_ENUM:
      return of_enum(*field.enum_type());
    case FieldDescriptor::CPPTYPE_BOOL:
      return json_constant(R"({"type": "boolean"})");
    case FieldDescriptor::CPPTYPE_INT32:
      return json_constant(R"({"type": "integer", "format": "int32"})");
    case FieldDescriptor::CPPTYPE_UINT32:
      return json_constant(R"({"type": "integer", "minimum": 0, "maximum": 4294967295})");
    // Protobuf writes these as strings, because JavaScript would round them, and reads both forms.
    case FieldDescriptor::CPPTYPE_INT64:
      return json_constant(R"({"type": ["integer", "string"], "pattern": "^-?[0-9]+$"})");
    case FieldDescriptor::CPPTYPE_UINT64:
      return json_constant(
          R"({"type": ["integer", "string"], "minimum": 0, "pattern": "^[0-9]+$"})");
    case FieldDescriptor::CPPTYPE_FLOAT:
    case FieldDescriptor::CPPTYPE_DOUBLE:
      return json_constant(R"({"type": "number"})");
    case FieldDescriptor::CPPTYPE_STRING:
      break;
  }
  if (field.type() == FieldDescriptor::TYPE_BYTES)
    return json_constant(R"({"type": "string", "format": "byte"})");
  return json_constant(R"({"type": "string"})");
}

}  // namespace goakt::api
