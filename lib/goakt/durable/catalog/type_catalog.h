#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace google::protobuf {
class Descriptor;
}

namespace goakt::storage {

// The stored description of one field of a protobuf message, or of one value of a protobuf enum. It
// is used to detect incompatible changes of a schema (see TypeCatalog).
struct StoredField {
  int number = 0;
  std::string name = {};
  std::string type = {};       // such as "int64", "repeated message" or "enum value"
  std::string type_name = {};  // of the message or enum that it contains
  std::string oneof = {};      // that it belongs to
  bool is_removed = false;     // The application has dropped it, but stored bytes may have it.

  friend bool operator==(const StoredField&, const StoredField&) = default;
};

// A change of the application after which stored data would be misread or never handled.
struct BreakingChange {
  std::string declaration;  // the text that Plugin::accept_change needs
  std::string reason;
};

// Returns the declaration with which an application gives up a handler on purpose.
inline std::string removal_declaration(std::string_view kind, std::string_view type) {
  return std::string(kind).append(" without ").append(type);
}

// Returns the declaration with which an application accepts that it misreads a field of `type`.
inline std::string change_declaration(const std::string& type, const StoredField& field) {
  return field.type + " " + type + "." + field.name + " = " + std::to_string(field.number);
}

// A build of the application that has used the store; see cluster::AppBuild.
struct StoredBuild {
  std::uint32_t digest = 0;
  int generation = 0;

  friend bool operator==(const StoredBuild&, const StoredBuild&) = default;
};

// Records the protobuf schemas of all data that applications may have written into a store, in
// order to detect incompatible changes. The stored bytes contain only field numbers, so they cannot
// show that a number has changed its meaning. Value type.
struct GOAKT_INTERNAL_API TypeCatalog {
  // Error: state_unreadable. An empty text is an empty catalog.
  static Result<TypeCatalog> parse(std::string_view json);
  std::string json() const;

  // Adds these messages and the types that they contain, and returns the changes by which they
  // would misread what was stored before.
  std::vector<BreakingChange> add(const std::vector<const google::protobuf::Descriptor*>& messages);

  // Adds a build unless it is known, and returns its generation, which is at least 1. A build keeps
  // its generation, so neither a restart nor a rollback changes the order of builds. Only a feature
  // that no build has had begins a generation: a build without one may be an old one that the store
  // has missed.
  int add_build(std::uint32_t digest, const std::set<std::uint32_t>& its_features);
  // Returns true if the build is known, and another one was added after it.
  bool is_superseded(std::uint32_t digest) const;

  // The fields of each message and enum, by its full name, in the order of their numbers.
  std::map<std::string, std::vector<StoredField>> types;
  // For each kind of grain and each type of message, the highest version of the application in
  // which the kind has handled that type. The events of a projection have their names as Recorded.
  std::map<std::string, std::map<std::string, std::string>> handlers;
  // In the order of their first start.
  std::vector<StoredBuild> builds;
  // Those of all builds, sorted.
  std::vector<std::uint32_t> features;

  friend bool operator==(const TypeCatalog&, const TypeCatalog&) = default;
};

}  // namespace goakt::storage
