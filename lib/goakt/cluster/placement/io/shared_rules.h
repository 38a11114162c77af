#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/async/task.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/placement/own_rules.h"
#include "goakt/cluster/placement/placement_rules.h"

#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace goakt::cluster {

class Store;
struct StoreEntry;

// Decodes rules that were stored. An invalid text counts as empty, so that the next change repairs
// it.
PlacementRules stored_rules(std::string_view text);

// Merges rules into a copy that survives a restart of the whole cluster, and returns that copy. The
// callback runs on any thread.
using RulesBackup =
    std::function<void(std::shared_ptr<const PlacementRules>, Callback<PlacementRules>)>;

// Reads and writes the PlacementRules, which are the placement settings that operators have made,
// such as cordons. The rules are one entry in cluster::Store, that is, in the distributed map or in
// etcd. This class also keeps a local copy, because spawning an actor must not wait for the Store.
// It is thread-safe.
//
// The Store can lose changes to the rules: when two clusters merge, the distributed map keeps only
// the later version, and etcd can be restored to an older state. Each member therefore merges what
// it reads into its local copy, and writes back whatever the Store lacks.
//
// Each member also keeps a backup in the database or in a file (see RulesBackup), so that the rules
// survive a restart of the whole cluster. sync_backup() merges the local copy and the backup in
// both directions, so it both saves and restores the rules.
class GOAKT_INTERNAL_API SharedRules {
 public:
  using Change = std::function<bool(PlacementRules&)>;

  SharedRules(std::shared_ptr<Store> store, OwnRules own, RulesBackup backup, Executor timers);

  const OwnRules& own() const { return own_; }

  // Returns the rules that were last read or written. Never null.
  std::shared_ptr<const PlacementRules> cached() const;
  // Each part of the rules has a budget of bytes, so that it cannot take the room of another part.
  // A change cannot exceed one, but a merge can. Returns which parts of
  // cached() are too large, with the remedies, or an empty text.
  std::string budget_problem() const;
  // Brings cached() up to date, unless an earlier call is still doing so.
  coro::Task<> refresh();
  // Writes the rules if the last read has found that the store lacks changes.
  coro::Task<> repair();

  // Exchanges changes with the backup. After two seconds, `done` gets request_timeout, and the
  // exchange continues.
  void sync_backup(Callback<void> done);
  // Calls sync_backup() whenever that is necessary. Never returns.
  coro::Task<> keep_backup_current();
  // Returns why the backup lacks changes, or an empty text.
  std::string backup_problem() const;

  // Blocks. Errors: those of the store.
  [[nodiscard]] Result<PlacementRules> read();
  // As read(), for the coroutines of a strand.
  coro::Task<Result<PlacementRules>> fetch();
  // Changes the rules atomically. `change` gets them with the next revision, again if another
  // member has changed them meanwhile, and returns false to leave them as they are. That is also
  // the result. Blocks. Errors: those of the store; invalid_argument if a part of the rules grows
  // beyond its budget. It waits for the backup, but succeeds without it: operators must be able to
  // act while the database is down.
  [[nodiscard]] Result<bool> update(const Change& change);
  // The same for the coroutines of a strand.
  coro::Task<Result<bool>> apply(Change change);

 private:
  class Cache;

  // Returns the entry of the store, whose value is transferred only if it has changed.
  coro::Task<Result<std::shared_ptr<const StoreEntry>>> load();
  coro::Task<> await_backup();

  const std::shared_ptr<Store> store_;
  const OwnRules own_;
  const RulesBackup backup_;
  const Executor timers_;
  const std::shared_ptr<Cache> cache_;  // shared with calls of the store and the backup
  const std::string writer_;
};

}  // namespace goakt::cluster
