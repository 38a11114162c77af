#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/postgres/internal/libpq_session.h"
#include "goakt/durable/storage/postgres/internal/store.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt::storage::postgres {

// Limits the number of PostgreSQL sessions that a group of Connection objects occupies in the
// server. Thread-safe.
//
// While PostgreSQL runs a statement, it does not notice that the client has disconnected. A session
// whose statement has timed out therefore counts against the limit until its response arrives. The
// response may never arrive, as after a lost connection or a failover, so the pool also asks the
// current primary server whether it is still running the statement. If it is not, the session stops
// counting. If no session is free for asking the server, the pool opens an additional one.
class SessionPool {
 public:
  SessionPool(std::shared_ptr<Store> store, std::size_t capacity)
      : store_(std::move(store)), capacity_(capacity) {}

  // Each connection calls these. No more sessions are kept open than there are connections, except
  // that the last one awaits a successor: each request of an operator has a connection of its own.
  void attach();
  void detach();

  // Statements that raise a mark go only to a server that has all known commits.
  enum class Marking : std::uint8_t { none, raises_mark };

  // Calls Session::execute_all() on a free session. The statements have the placeholder of
  // in_schema(), and get the caller as their first parameter. Writes are refused while an overdue
  // one waits for the standby, because they would only join it.
  std::vector<Result<Table>> execute_all(const Caller& caller, std::vector<Statement> statements,
                                         TimeLimit limit, Marking marking = Marking::none);

  // Returns the server of the session that has last been used.
  ServerIdentity last_server() const;
  void close_idle();

 private:
  using SessionPtr = std::unique_ptr<Session>;

  struct Overdue {
    SessionPtr session;
    bool awaits_standby = false;
  };

  Result<SessionPtr> acquire(const Caller& caller, bool writes, TimeLimit limit);
  Status open_and_inspect(SessionPtr& session, const Caller& caller, TimeLimit limit);
  std::vector<Result<Table>> run(Session& session, const Caller& caller,
                                 std::vector<Statement> statements, TimePoint deadline) const;
  // Returns null if the caller has to open the session that it has reserved.
  SessionPtr acquire_or_reserve(const ServerRule& rule) GOAKT_REQUIRES(mutex_);
  void give_back(SessionPtr session) GOAKT_REQUIRES(mutex_);
  bool is_standby_away() const GOAKT_REQUIRES(mutex_);
  tl::unexpected<Error> refusal() const GOAKT_REQUIRES(mutex_);
  tl::unexpected<Error> with_suspect(const Error& error) const GOAKT_REQUIRES(mutex_);

  std::size_t size() const GOAKT_REQUIRES(mutex_) { return idle_.size() + busy_ + overdue_.size(); }

  const std::shared_ptr<Store> store_;
  const std::size_t capacity_;

  mutable Mutex mutex_;
  CondVar given_back_;
  std::size_t connections_ GOAKT_GUARDED_BY(mutex_) = 0;
  TimePoint last_detach_ GOAKT_GUARDED_BY(mutex_){};
  std::deque<SessionPtr> idle_ GOAKT_GUARDED_BY(mutex_);
  std::size_t busy_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::vector<Overdue> overdue_ GOAKT_GUARDED_BY(mutex_);
  bool was_turned_away_ GOAKT_GUARDED_BY(mutex_) = false;  // The last opening has failed.
  bool may_prepare_ GOAKT_GUARDED_BY(mutex_) = true;       // until a server has lost a statement
  bool is_inspecting_ GOAKT_GUARDED_BY(mutex_) = false;
  TimePoint next_inspection_ GOAKT_GUARDED_BY(mutex_){};
  ServerIdentity last_server_ GOAKT_GUARDED_BY(mutex_);
  std::string standby_names_ GOAKT_GUARDED_BY(mutex_);  // as of the last inspection
};

}  // namespace goakt::storage::postgres
