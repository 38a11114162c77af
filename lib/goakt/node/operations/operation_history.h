#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/records/saver.h"
#include "goakt/node/operations/operations.h"

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace goakt::operations {

// Stores the operations of this node as records, so that they outlast the node and the cluster. An
// operation is written when it begins and when it ends; one whose process has ended in between thus
// remains with an unknown result. No operation waits for this. Thread-safe.
class GOAKT_INTERNAL_API OperationHistory {
 public:
  // The limits for the whole cluster, each of whose members has all records in memory.
  static constexpr std::size_t kKept = 1'000;
  static constexpr std::size_t kKeptBytes = 2 << 20;
  static constexpr std::chrono::hours kKeptFor{7 * 24};

  // `owner_tag` is that of this node's Operations.
  explicit OperationHistory(std::string owner_tag) : owner_tag_(std::move(owner_tag)) {}

  // Call it once. What was noted before is stored now. See records::Saver for the arguments.
  void open(records::Records& records, Executor executor);
  // Takes each change of an operation's state. `node` is the name of this node.
  void note(const OperationStatus& status, const std::string& node);
  // Blocks until all is stored or that has failed, for two seconds at most.
  void flush();

 private:
  struct Unsaved {
    std::string value;
    bool has_finished = false;

    bool operator==(const Unsaved&) const = default;
  };

  void write(records::Transaction& transaction);
  void note_saved();

  const std::string owner_tag_;
  Mutex mutex_;
  // By id.
  std::map<std::string, Unsaved> unsaved_ GOAKT_GUARDED_BY(mutex_);
  std::map<std::string, Unsaved> written_ GOAKT_GUARDED_BY(mutex_);
  std::optional<records::Saver> saver_;  // set once, with the mutex
};

// These two are for operations whose process has ended: what has not finished has the state
// `unknown`. `is_wanted` gets the id and the tag of the node that ran the operation.
GOAKT_INTERNAL_API std::optional<OperationStatus> find_past_operation(
    const records::Snapshot& stored, const std::string& id);
GOAKT_INTERNAL_API std::vector<OperationStatus> list_past_operations(
    const records::Snapshot& stored,
    const std::function<bool(const std::string& id, const std::string& owner_tag)>& is_wanted);

}  // namespace goakt::operations
