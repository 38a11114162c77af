#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/postgres/internal/targets.h"
#include "goakt/durable/storage/postgres/internal/values.h"

#include <memory>
#include <span>
#include <string>
#include <string_view>

struct pg_conn;

namespace goakt::storage::postgres {

// One connection of libpq, on which nothing waits beyond a deadline. It keeps no state in the
// server, so that a pooler may give each statement to another one.
class Session {
 public:
  // Error: state_unavailable.
  static Result<std::unique_ptr<Session>> open(const Target& target, TimePoint deadline);

  // Runs one statement as a transaction. The errors are those of a Connection.
  //
  // At the deadline it closes the connection. It never cancels the statement, because a cancelled
  // commit reports success before the standby has it.
  Result<Table> execute(const char* sql, std::span<const Parameter> parameters, TimePoint deadline);

  // Returns false if either side has closed the connection. A statement that is sent on such a
  // connection would have an unknown outcome.
  bool is_open() const;

  // Returns an error that names the server.
  tl::unexpected<Error> failure(ErrorCode code, std::string_view reason) const;

 private:
  struct Finish {
    void operator()(pg_conn* connection) const;
  };

  using Handle = std::unique_ptr<pg_conn, Finish>;

  Session(Handle handle, std::string name);

  static Result<Handle> start(const Target& target, TimePoint deadline);
  static void note(void* session, const pg_result* notice);
  bool wait_for(short events, TimePoint deadline) const;
  Status wait_for_result(TimePoint deadline);
  tl::unexpected<Error> close(ErrorCode code, std::string_view reason);

  const std::string name_;  // of the server, for errors
  std::string warning_;     // of the current statement
  Handle handle_;
};

// Returns true if a statement of a Session has waited for a lock in vain.
bool is_lock_timeout(const Error& error);

}  // namespace goakt::storage::postgres
