#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace google::protobuf {
class Descriptor;
class Message;
}  // namespace google::protobuf

namespace goakt::config {
class Settings;
}

namespace goakt::schema {

struct MessageField {
  std::string name;  // the name in JSON
  std::string type;  // "string", "int64", "orders.v1.Order"
  bool repeated = false;
};

// Describes a protobuf message type by its name and its fields.
struct MessageShape {
  std::string name;
  std::string from;  // as in MessageTypeName
  std::vector<MessageField> fields;
  std::string skeleton;  // a valid message in JSON with all fields at their defaults
};

struct MessageTypeName {
  std::string name;
  std::string from;  // the file name of its descriptor set; empty: compiled in
};

// The protobuf message types that a node knows by name, and can therefore convert from and to JSON:
// those compiled into the process and its plugins, and those of descriptor sets, as written by
// `protoc --include_imports --descriptor_set_out`. Compiled-in types have precedence. Immutable and
// thread-safe.
class GOAKT_INTERNAL_API MessageTypes {
 public:
  // The maximum length of the name of a type, in bytes.
  static constexpr std::size_t kMaxName = 255;

  // The compiled-in types only.
  MessageTypes();
  ~MessageTypes();
  MessageTypes(const MessageTypes&) = delete;
  MessageTypes& operator=(const MessageTypes&) = delete;

  // Adds the types of the files *.desc and *.binpb in the folder. An empty name adds none, and so
  // does a missing folder unless `must_exist`. Error: invalid_argument with the file and the
  // reason.
  [[nodiscard]] static Result<std::shared_ptr<const MessageTypes>> load(const std::string& folder,
                                                                        bool must_exist = true);

  // The types of `known` and those of a serialized descriptor set. Error: invalid_message.
  [[nodiscard]] static Result<std::shared_ptr<const MessageTypes>> with(
      std::shared_ptr<const MessageTypes> known, std::string_view descriptor_set);

  // The names that begin with `prefix`, sorted.
  std::vector<MessageTypeName> names(std::string_view prefix) const;
  // Returns nothing if the type is unknown.
  std::optional<MessageShape> describe(std::string_view name) const;

  // Returns the type, or null if it is unknown.
  const google::protobuf::Descriptor* find(std::string_view name) const;
  // Creates an empty message of a type from find(). It must not outlive this object.
  std::unique_ptr<google::protobuf::Message> make(const google::protobuf::Descriptor& type) const;

 private:
  struct Impl;

  explicit MessageTypes(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

// The message types of a running node, which a reload replaces.
using CurrentTypes = Guarded<std::shared_ptr<const MessageTypes>>;

// Loads the descriptor sets in plugins.proto-dir. The default folder may be missing, a configured
// one must exist. Error: invalid_argument.
[[nodiscard]] GOAKT_INTERNAL_API Result<std::shared_ptr<const MessageTypes>> load_types(
    const config::Settings& settings);

}  // namespace goakt::schema
