#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/base/uuid.h"
#include "goakt/durable/storage/engine_options.h"
#include "goakt/durable/storage/lease/lease_pass.h"
#include "goakt/durable/storage/postgres/internal/libpq_session.h"
#include "goakt/durable/storage/postgres/internal/migrations.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::storage::postgres {

// Identifies the actor system that sends a request to PostgreSQL. For a member of a cluster, it
// also has the credentials (LeasePass) that prove that the store lease permits the request.
struct Caller {
  std::string system;  // see Engine::connect
  bool is_subject_to_lease = false;
  std::shared_ptr<const SharedLeasePass> pass = {};  // null unless it is a member of a cluster
  bool is_lease = false;                             // the session of the store lease itself
};

// Opens sessions to the PostgreSQL store. Among the hosts in the database URL, it looks for the
// server that has the store's tables and accepts writes. It remembers the id of the first store
// that it finds or creates, and refuses any other store afterwards. Thread-safe.
class Store {
 public:
  // What a session is opened for. See also EngineOptions::creates_store.
  enum class Purpose : std::uint8_t {
    requests,  // The store is migrated and claimed if necessary.
    check,     // It is left as it is.
  };

  Store(const SqlSchema& sql, std::function<Result<std::string>()> url, std::string schema,
        const EngineOptions& options, const Logger& log,
        std::function<Status(const std::string&)> accept = {})
      : url_(std::move(url)),
        schema_(std::move(schema)),
        options_(options),
        log_(log),
        accept_(std::move(accept)),
        migrator_(sql, log) {}

  const EngineOptions& options() const { return options_; }

  // Returns which servers the sessions of that caller may use.
  ServerRule rule_for(const Caller& caller) const;

  // Error: state_unavailable, with the reason for each address of each host.
  Result<std::unique_ptr<Session>> open_session(const Caller& caller, Purpose purpose,
                                                TimeLimit limit);

  // Runs a statement with the placeholder of in_schema().
  Result<Table> execute(Session& session, std::string_view statement,
                        std::span<const Parameter> parameters, TimePoint deadline) const;

  // Returns a statement of sql/statements, without parameters.
  Statement named_read(std::string_view name) const;

  const std::string& schema() const { return schema_; }

  const Logger& logger() const { return log_; }

  // Returns the first argument of the functions of the store; see sql/functions/meta.sql.
  Parameter identify(const Caller& caller, Access access, ServerId server) const;

  // Returns the names of all hosts of the URL, as of the last session that was opened.
  std::vector<std::string> hosts() const { return hosts_.get(); }

  // Returns this store in the schema version that the last session has found; see
  // SqlSchema::limited_to.
  std::shared_ptr<Store> without_migration() const;

  std::uint64_t migration_waits() const { return migrator_.waits(); }

  // None until a session was opened.
  Uuid id() const {
    MutexLock lock(mutex_);
    return id_;
  }

  // Where the next poll begins to read; see bookmarks.sql. Any that a poll has returned will do.
  Parameter bookmark() const {
    MutexLock lock(mutex_);
    return {Type::text, bookmark_};
  }

  void keep_bookmark(std::string_view bookmark) {
    MutexLock lock(mutex_);
    bookmark_ = bookmark;
  }

  // The last harmless warning of any session; see Session::take_warning(). It is empty after a
  // minute.
  std::string recent_warning() const;
  void keep_warning(std::string warning);

 private:
  struct Meta;

  Result<std::unique_ptr<Session>> open_at_host(const Target& host, const Caller& caller,
                                                Purpose purpose, TimeLimit limit);
  Status await_migration(const Target& server, TimePoint deadline);
  Result<Meta> find_or_create(Session& session, const Target& server, TimeLimit limit);
  Status identify_server(Session& session, const Target& host, TimeLimit limit) const;
  Status prepare(Session& session, const Target& server, std::string_view system, Purpose purpose,
                 TimeLimit limit);

  const std::function<Result<std::string>()> url_;
  const std::string schema_;
  const EngineOptions options_;
  const Logger log_;
  const std::function<Status(const std::string&)> accept_;  // may be null
  std::atomic<std::size_t> last_target_ = 0;                // that has worked
  std::atomic<std::int64_t> found_version_ = 0;
  Guarded<std::vector<std::string>> hosts_{std::vector<std::string>()};
  mutable Mutex mutex_;
  Uuid id_ GOAKT_GUARDED_BY(mutex_);
  std::string bookmark_ GOAKT_GUARDED_BY(mutex_);
  // For each host name, the address at which the next login begins.
  std::map<std::string, Target> first_addresses_ GOAKT_GUARDED_BY(mutex_);
  std::string warning_ GOAKT_GUARDED_BY(mutex_);
  TimePoint warning_expiry_ GOAKT_GUARDED_BY(mutex_){};
  Migrator migrator_;
};

// Returns the engine for a store. Tests use it with the SQL of a later release.
std::shared_ptr<Engine> open_engine(std::shared_ptr<Store> store);

}  // namespace goakt::storage::postgres
