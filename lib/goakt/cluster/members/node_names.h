#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// Chooses the label under which a node appears in tables, logs, events and errors. The label is the
// node's configured name (node.name). If the node has no name, or another present member has the
// same name, the label is the node's id. A label therefore always identifies one node, and the
// admin API accepts it. Use labels only for output, and compare nodes by id. Thread-safe.
class GOAKT_INTERNAL_API NodeNames {
 public:
  // Logs and operations refer to a member long after it has gone.
  static constexpr std::size_t kMaxDeparted = 256;

  struct Node {
    std::string id;
    std::string remoting_address;
    std::string name;  // empty if it has none
  };

  // Records a node that is present. It replaces an earlier one with the same id.
  void add(Node node);
  // Records that the node has left or failed. It keeps its name until a present one has the same.
  void set_departed(std::string_view id);

  // Returns the name of the node with this id or remoting address, or `address` if it is unknown.
  std::string of(std::string_view address) const;

 private:
  const Node* find(std::string_view address) const GOAKT_REQUIRES(mutex_);
  // Returns nothing if no node with that id is present.
  std::optional<Node> take_present(std::string_view id) GOAKT_REQUIRES(mutex_);

  mutable Mutex mutex_;
  std::map<std::string, Node, std::less<>> present_ GOAKT_GUARDED_BY(mutex_);  // by id
  std::multiset<std::string> present_names_ GOAKT_GUARDED_BY(mutex_);
  std::vector<Node> departed_ GOAKT_GUARDED_BY(mutex_);  // the most recent first
};

// NodeNames::of, for code that only prints names.
using NameOf = std::function<std::string(std::string_view address)>;

// The NameOf of a cluster without names.
inline std::string unnamed(std::string_view address) {
  return std::string(address);
}

}  // namespace goakt::cluster
