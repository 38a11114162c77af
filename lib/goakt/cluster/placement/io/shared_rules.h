#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/placement_rules.h"

#include <functional>
#include <memory>

namespace goakt::cluster {

class Store;

// The placement rules in the store of the cluster, and a copy for spawns, which must not wait for
// the store. Thread-safe.
class GOAKT_API SharedRules {
 public:
  explicit SharedRules(std::shared_ptr<Store> store);

  // Returns the rules that were last read or written. Never null.
  std::shared_ptr<const PlacementRules> cached() const;
  // Begins to read the rules, unless an earlier call is still doing so. Does not block.
  void refresh();

  // Blocks. Errors: those of the store.
  [[nodiscard]] Result<PlacementRules> read();
  // Changes the rules atomically. `change` gets them with the next revision, again if another
  // member has changed them meanwhile, and returns false to leave them as they are. That is also
  // the result. Blocks. Errors: those of the store; invalid_argument if the rules become too large.
  [[nodiscard]] Result<bool> update(const std::function<bool(PlacementRules&)>& change);

 private:
  class Cache;

  const std::shared_ptr<Store> store_;
  const std::shared_ptr<Cache> cache_;  // shared with calls of the store
};

}  // namespace goakt::cluster
