#pragma once

#include "goakt/base/async/task.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/placement_rules.h"

#include <functional>
#include <memory>
#include <string>

namespace goakt::cluster {

class Store;
struct StoreEntry;

// The placement rules in the store of the cluster, and a copy for spawns, which must not wait for
// the store. Thread-safe.
//
// The store can replace or lose the entry: the map keeps only the later one when two clusters
// merge, and etcd can be restored. So each member merges what it reads into its copy, and writes
// back what the store lacks.
class GOAKT_INTERNAL_API SharedRules {
 public:
  using Change = std::function<bool(PlacementRules&)>;

  explicit SharedRules(std::shared_ptr<Store> store);

  // Returns the rules that were last read or written. Never null.
  std::shared_ptr<const PlacementRules> cached() const;
  // Begins to read the rules, unless an earlier call is still doing so. Does not block.
  void refresh();
  // Writes the rules if the last read has found that the store lacks changes.
  coro::Task<> repair();

  // Blocks. Errors: those of the store.
  [[nodiscard]] Result<PlacementRules> read();
  // As read(), for the coroutines of a strand.
  coro::Task<Result<PlacementRules>> fetch();
  // Changes the rules atomically. `change` gets them with the next revision, again if another
  // member has changed them meanwhile, and returns false to leave them as they are. That is also
  // the result. Blocks. Errors: those of the store; invalid_argument if the rules become too large.
  [[nodiscard]] Result<bool> update(const Change& change);
  // The same for the coroutines of a strand.
  coro::Task<Result<bool>> apply(Change change);

 private:
  class Cache;

  PlacementRules merged_with(const StoreEntry& entry) const;

  const std::shared_ptr<Store> store_;
  const std::shared_ptr<Cache> cache_;  // shared with calls of the store
  const std::string writer_;
};

}  // namespace goakt::cluster
