#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/migration/sql_schema.h"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::storage {

// Runs the schema migration of a store on a dedicated thread, and reports its progress. The
// migration can thus take as long as it needs, while database requests still keep to their timeouts
// and the node can stop at any time.
//
// The destructor interrupts the migration. A class that has a Migrator as a data member must
// therefore declare it after the data members that the migration uses. Thread-safe.
class Migrator {
 public:
  // One transaction that migrates the store, unless another node has done so.
  using Migration = std::function<Status()>;

  Migrator(SqlSchema schema, Logger log) : schema_(schema), log_(std::move(log)) {}

  // Interrupts a running migration, which then has changed nothing.
  ~Migrator() { stopped_.finish({}); }

  const SqlSchema& schema() const { return schema_; }

  // Begins the migration unless one is running, and waits for its end. Error: state_unavailable,
  // with the reason of its failure or, at the deadline, with its progress.
  Status await(Migration migration, TimePoint deadline);

  // See Engine::migration_waits().
  std::uint64_t waits() const { return waits_; }

  // Counts a request that has failed because another node is migrating the store.
  void count_wait() { ++waits_; }

  // -- For the running migration

  // Passes each script that a store of that version needs to `run`, until one fails.
  Status run_scripts(std::int64_t stored_version,
                     const std::function<Status(std::string_view)>& run);
  // Returns false if the migration has to stop. Call it often while the database works.
  bool goes_on();

  // Waits for that time, or until the migration has to stop.
  void pause(Duration time) { stopped_.wait_for(time); }

 private:
  static constexpr std::chrono::seconds kReportInterval{10};

  Status attempt(const Migration& migration);
  void report();

  const SqlSchema schema_;
  const Logger log_;
  Completion<> stopped_;
  Guarded<std::string> step_{""};
  std::atomic<std::uint64_t> waits_{0};
  Mutex mutex_;
  std::shared_ptr<Completion<>> outcome_ GOAKT_GUARDED_BY(mutex_);  // of the last migration
  // These belong to the thread.
  TimePoint began_;
  TimePoint reported_;
  std::int64_t migrated_version_ = 0;  // 0 unless this node changes an existing store
  BlockingPool thread_{"goakt-migrate", 1, ThreadRole::application,
                       /*max_idle=*/std::chrono::milliseconds(1)};
};

}  // namespace goakt::storage
