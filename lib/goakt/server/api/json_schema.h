#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/plugin/schema/proto_comments.h"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace google::protobuf {
class Descriptor;
class EnumDescriptor;
class FieldDescriptor;
}  // namespace google::protobuf

namespace goakt::api {

// Generates the OpenAPI schemas for the JSON form of protobuf messages. The schemas allow unknown
// fields and enumerators, so that a client that was generated from them can still read the replies
// of a later version. The node nevertheless refuses such fields in requests.
class JsonSchemas {
 public:
  // The comments of .proto files are written for developers, so end users do not get them.
  enum class Comments : std::uint8_t { shown, withheld };

  explicit JsonSchemas(Comments comments) : comments_(comments) {}

  // Returns the comment of a message, a field, an enum or an enumerator, unless it is withheld.
  template <class Descriptor>
  std::string comment_of(const Descriptor& described) const {
    return comments_ == Comments::shown ? schema::comment_of(described) : std::string();
  }

  // Returns a reference to the schema of the type, and adds that and all which it refers to. For a
  // well-known type with a special form, such as Timestamp, returns the schema itself.
  Json of(const google::protobuf::Descriptor& type);
  // Returns the schema of one value of the field in a URL, also if that is repeated.
  Json of_parameter(const google::protobuf::FieldDescriptor& field);

  // The schemas that belong in #/components/schemas, by name.
  const std::map<std::string, Json, std::less<>>& components() const { return components_; }

 private:
  Json of_enum(const google::protobuf::EnumDescriptor& type);
  Json of_field(const google::protobuf::FieldDescriptor& field);
  Json of_value(const google::protobuf::FieldDescriptor& field);

  const Comments comments_;
  std::map<std::string, Json, std::less<>> components_;
};

// Appends a paragraph to the description of a schema, a parameter or an operation, unless it is
// empty.
void add_description(Json& described, std::string_view paragraph);

// Parses JSON that is part of the program.
Json json_constant(std::string_view text);

}  // namespace goakt::api
