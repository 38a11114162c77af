#pragma once

#include "goakt/actor/message/type.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/index.h"

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace google::protobuf {
class FieldDescriptor;
}

namespace goakt::internal {

// Describes one indexed field in the state of a durable grain class. Queries can find grains by the
// value of such a field.
struct FieldIndex {
  std::string path;       // as the class declares it
  std::string json_path;  // the same with the JSON names of the fields
  // From a field of the state to the indexed one.
  std::vector<const google::protobuf::FieldDescriptor*> fields = {};
  bool is_repeated = false;  // One of them is.
  // Its name in the database. It changes with all that the entries depend on, including the type of
  // the state, because an upgrade() may change any value.
  std::string stored_name = {};
};

// The set of indexes that a durable grain class declares, which may be empty. It computes the index
// entries for a state of that class. Immutable.
class IndexSet {
 public:
  // The maximum number of distinct values of a repeated field, which bounds a transaction.
  static constexpr std::size_t kMaxValues = 1'000;

  // Error: invalid_argument if a path does not lead to a field of `type` that can be indexed.
  static Result<IndexSet> resolve(const MessageType& type, std::span<const std::string_view> paths);

  bool empty() const { return indexes_.empty(); }

  // In the order of their stored names.
  const std::vector<FieldIndex>& all() const { return indexes_; }

  std::vector<std::string> stored_names() const;
  // Returns the paths, separated by commas.
  std::string describe() const;
  // Accepts both forms of a path. Error: invalid_argument.
  Result<const FieldIndex*> find(std::string_view path) const;

  // Leaves out the indexes for which the state has too many values, also from the stamp.
  storage::Indexed entries_of(const void* value) const;
  // Error: state_too_large if entries_of() has left out an index.
  Status check_complete(const storage::Indexed& indexed) const;
  // The same two for the change of a handler, where `previous` encodes the state before. A state
  // that had too many values before its index was added stays writable.
  Result<storage::Indexed> entries_of_change(const void* value, std::string_view previous) const;

 private:
  explicit IndexSet(const MessageType& type) : type_(&type) {}

  const MessageType* type_;
  std::vector<FieldIndex> indexes_;
  std::string stamp_;
};

}  // namespace goakt::internal
