#include "goakt/server/api/json_schema.h"

#include "goakt/base/assert.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include <string_view>
#include <utility>

namespace goakt::api {

namespace {

using google::protobuf::FieldDescriptor;

constexpr std::pair<std::string_view, std::string_view> kSpecialForms[] = {
    {"google.protobuf.Any", R"({"type": "object", "additionalProperties": true})"},
    {"google.protobuf.Duration", R"({"type": "string", "pattern": "^-?[0-9]+(\\.[0-9]{1,9})?s$"})"},
    {"google.protobuf.FieldMask", R"({"type": "string"})"},
    {"google.protobuf.ListValue", R"({"type": "array", "items": {}})"},
    {"google.protobuf.Struct", R"({"type": "object", "additionalProperties": true})"},
    {"google.protobuf.Timestamp", R"({"type": "string", "format": "date-time"})"},
    {"google.protobuf.Value", "{}"},
};

Json schema_reference(const std::string& name) {
  return Json().set("$ref", "#/components/schemas/" + name);
}

// Returns a list in Markdown.
std::string enumerators_of(const google::protobuf::EnumDescriptor& type,
                           const JsonSchemas& schemas) {
  std::string list;
  for (int i = 0; i < type.value_count(); ++i) {
    list.append(i == 0 ? "- `" : "\n- `").append(type.value(i)->name()).append("`");
    if (const std::string comment = schemas.comment_of(*type.value(i)); !comment.empty())
      list.append(": ").append(comment);
  }
  return list;
}

}  // namespace

void add_description(Json& described, std::string_view paragraph) {
  if (paragraph.empty()) return;
  std::string text = described.text("description");
  if (!text.empty()) text += "\n\n";
  for (const char c : paragraph) {
    // "*/" would end the comment in which a generator puts the text. Markdown hides the backslash.
    if (c == '/' && text.ends_with('*')) text += '\\';
    text += c;
  }
  described.set("description", std::move(text));
}

Json json_constant(std::string_view text) {
  auto json = Json::parse(text);
  GOAKT_ASSERT(json.has_value());
  return *std::move(json);
}

Json JsonSchemas::of(const google::protobuf::Descriptor& type) {
  const std::string name(type.full_name());
  for (const auto& [special, form] : kSpecialForms)
    if (name == special) return json_constant(form);
  if (type.file()->name() == "google/protobuf/wrappers.proto") return of_value(*type.field(0));
  // The entry comes first, because a type may contain itself.
  if (const auto [entry, is_new] = components_.try_emplace(name); is_new) {
    Json properties = Json::object();
    Json required;
    for (int i = 0; i < type.field_count(); ++i) {
      const FieldDescriptor& field = *type.field(i);
      Json property = of_field(field);
      add_description(property, comment_of(field));
      if (const auto* group = field.real_containing_oneof())
        add_description(
            property, "At most one field of the group " + std::string(group->name()) + " is set.");
      if (field.options().deprecated()) property.set("deprecated", true);
      properties.set(std::string(field.json_name()), std::move(property));
      if (field.is_required()) required.push_back(std::string(field.json_name()));
    }
    entry->second.set("type", "object").set("properties", std::move(properties));
    // It is the default, but not for the generators of Go and Java.
    entry->second.set("additionalProperties", true);
    add_description(entry->second, comment_of(type));
    if (!required.is_null()) entry->second.set("required", std::move(required));
  }
  return schema_reference(name);
}

Json JsonSchemas::of_enum(const google::protobuf::EnumDescriptor& type) {
  if (type.full_name() == "google.protobuf.NullValue") return Json::object();
  Json names;
  for (int i = 0; i < type.value_count(); ++i) names.push_back(std::string(type.value(i)->name()));
  Json constants = Json().set("type", "string").set("enum", std::move(names));
  add_description(constants, comment_of(type));
  add_description(constants, enumerators_of(type, *this));
  components_[std::string(type.full_name())] = std::move(constants);
  // With a reference to the component, generated clients would refuse a new enumerator.
  return Json()
      .set("type", "string")
      .set("description",
           "A value of " + std::string(type.full_name()) + ", or one that was added later.");
}

Json JsonSchemas::of_parameter(const FieldDescriptor& field) {
  Json value = of_value(field);
  // Generated clients do not encode bytes in a URL.
  if (value.text("format") == "byte")
    return json_constant(R"({"type": "string", "description": "Base64."})");
  const auto* const enumeration = field.enum_type();
  if (enumeration != nullptr && components_.contains(enumeration->full_name()))
    return schema_reference(std::string(enumeration->full_name()));
  return value;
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
      return json_constant(
          R"({"type": "integer", "format": "int64", "minimum": 0, "maximum": 4294967295})");
    // Protobuf writes these as strings, because JavaScript would round them. It also reads numbers,
    // but generators make a class of a choice of types, and cannot put that into a URL.
    case FieldDescriptor::CPPTYPE_INT64:
      return json_constant(R"({"type": "string", "format": "int64", "pattern": "^-?[0-9]+$"})");
    case FieldDescriptor::CPPTYPE_UINT64:
      return json_constant(R"({"type": "string", "format": "uint64", "pattern": "^[0-9]+$"})");
    case FieldDescriptor::CPPTYPE_FLOAT:
      return json_constant(R"({"type": "number", "format": "float"})");
    case FieldDescriptor::CPPTYPE_DOUBLE:
      return json_constant(R"({"type": "number", "format": "double"})");
    case FieldDescriptor::CPPTYPE_STRING:
      break;
  }
  if (field.type() == FieldDescriptor::TYPE_BYTES)
    return json_constant(R"({"type": "string", "format": "byte"})");
  return json_constant(R"({"type": "string"})");
}

}  // namespace goakt::api
