#pragma once

#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

namespace goakt {
struct Kind;
}

namespace goakt::node {
class Node;
}

namespace goakt::api {

// Finds the kinds of named actors on other nodes, in their records in the actor registry. A kind is
// null if this node does not have it, as for an actor of a GoAkt (Go) member. Thread-safe.
class RemoteKinds : public std::enable_shared_from_this<RemoteKinds> {
 public:
  // The cache is emptied when it has this many names.
  static constexpr std::size_t kMaxNames = 10'000;

  explicit RemoteKinds(const node::Node& node) : node_(node) {}

  // Returns the kind that was read last. The name may belong to another actor by now.
  std::optional<const Kind*> cached(const std::string& name);

  // Reads the record, and calls `done` on any thread. The kind is null if there is no record.
  // Requires a cluster with an actor registry. Errors: those of the store.
  void read(const std::string& name, std::function<void(Result<const Kind*>)> done);

 private:
  const Kind* remember(const std::string& name, const std::string& record);

  const node::Node& node_;
  Mutex mutex_;
  std::unordered_map<std::string, const Kind*> kinds_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::api
