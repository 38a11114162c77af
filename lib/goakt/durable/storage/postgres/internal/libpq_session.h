#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/lease/server_rule.h"
#include "goakt/durable/storage/postgres/internal/targets.h"
#include "goakt/durable/storage/postgres/internal/time_limit.h"
#include "goakt/durable/storage/postgres/internal/values.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

struct pg_conn;

namespace goakt::storage::postgres {

// Whether a statement may be cancelled. A write may not, because a commit that is cancelled while
// it waits for the standby becomes visible, and reports success.
enum class Access : std::uint8_t { read, write };

// An SQL statement with its parameters. A Session sends several of them in one round trip.
struct Statement {
  Access access;
  std::string sql;
  std::vector<Parameter> parameters;
};

// Returns a target for each host of a connection string, including those that libpq takes from a
// service file or the environment. Error: state_unavailable.
Result<std::vector<Target>> find_targets(const std::string& url, TimePoint deadline);

// Returns a target for each address of a host, and at least one. libpq would stay at the first
// address that accepts the login or is silent. Each target keeps the name of the host, with which
// libpq checks the certificate and searches the password file. Error: state_unavailable.
Result<std::vector<Target>> resolve_target(const Target& host, TimePoint deadline);

// A wrapper around one libpq connection, in which every wait has a deadline.
//
// A connection pooler may switch the server process behind the connection at any time. The Session
// therefore keeps no state in the server, unless it knows that it has a dedicated server process.
class Session {
 public:
  // `while_silent`, if set, replaces `limit` until the server has sent something. A server on
  // another machine is verified, unless the user has named an sslmode. Error: state_unavailable.
  static Result<std::unique_ptr<Session>> open(const Target& target, TimeLimit limit,
                                               std::optional<TimeLimit> while_silent = {});

  // Runs the statements in one round trip, and returns a result for each. A write is committed
  // before the next statement begins, whereas consecutive reads share a transaction. All run as
  // READ COMMITTED, whatever the default of the database is. The statements behind one that fails
  // get its error. The errors are those of a Connection.
  //
  // At the deadline the session becomes overdue, and is never used again. If only reads are left,
  // they are cancelled.
  std::vector<Result<Table>> execute_all(std::span<const Statement> statements, TimePoint deadline);
  // The same for one statement that may write.
  Result<Table> execute(const char* sql, std::span<const Parameter> parameters, TimePoint deadline);

  // Returns the id of the process that has greeted this session.
  std::int64_t greeting_process() const;
  // Takes the result of pg_backend_pid(). If that process has also greeted this session, which a
  // pooler does with an id of its own, later statements are parsed and planned only once. The
  // caller must then have made READ COMMITTED the default of that process.
  void prepare_if_served_by(std::int64_t process);

  // Replaces all deadlines: statements wait for as long as the function returns true.
  void continue_while(std::function<bool()> goes_on) { goes_on_ = std::move(goes_on); }

  // Returns true if a statement has missed its deadline, and its response has not arrived since.
  // The server may then still work on it. Does not block.
  bool is_overdue();
  // Cancels what is overdue, unless a write is left. It may be repeated, because the server ignores
  // a cancellation that overtakes its statement. Does not block.
  void cancel_reads();

  // Returns the last warning since the previous call that has put no commit in doubt, or an empty
  // text. It can quote the state of an actor.
  std::string take_warning() { return std::exchange(warning_, {}); }

  // The comment with which all its statements begin: greeting_process() and a random number. Unlike
  // a process id alone, it finds them in pg_stat_activity even behind a pooler.
  const std::string& label() const { return label_; }

  // As the Store has found it when it opened the session.
  const ServerIdentity& server() const { return server_; }

  void set_server(const ServerIdentity& server) { server_ = server; }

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

  struct Started {
    Handle handle;
    bool verifies_by_default = false;
  };

  using Names = std::map<std::string, std::string, std::less<>>;

  Session(Handle handle, std::string name);

  static Result<Started> start(const Target& target, TimePoint deadline);
  static void note(void* session, const pg_result* notice);
  bool send(std::string_view sql, std::span<const Parameter> parameters = {});
  bool sets_isolation(std::span<const Statement> all, const Statement& statement) const;
  Status send_all(std::span<const Statement> statements);
  Status receive_all(std::span<const Statement> statements, TimePoint deadline,
                     std::vector<Result<Table>>& results);
  Table take_result();
  Result<Table> receive(TimePoint deadline);
  Status receive_commit(TimePoint deadline);
  Status skip_to_end(TimePoint deadline);
  bool wait_for(short events, TimePoint deadline) const;
  Status wait_for_result(TimePoint deadline);
  tl::unexpected<Error> close(ErrorCode code, std::string_view reason);

  const std::string name_;  // of the server, for errors
  std::string label_;
  ServerIdentity server_;
  bool prepares_ = false;
  Names prepared_;                           // by their SQL, which is one of a few constants
  std::deque<Names::iterator> unconfirmed_;  // those that the server has yet to prepare
  std::size_t last_name_ = 0;
  bool is_overdue_ = false;
  int open_commits_ = 0;              // of the current round trip
  std::weak_ptr<void> cancellation_;  // while it is being sent
  std::string doubt_;                 // a warning that puts the current commit in doubt
  std::string warning_;               // the last of the others
  std::function<bool()> goes_on_;
  Handle handle_;
};

// Returns true if the server does not know a statement that a Session has prepared.
bool is_unknown_statement(const Error& error);

// Returns true if the role has lacked a privilege for a statement of a Session.
bool is_denied(const Error& error);

// Returns true if a statement of a Session has waited for a lock in vain.
bool is_lock_timeout(const Error& error);

// Returns true if setup.wait_for_meta has found that another node is migrating the store.
bool is_locked_by_migration(const Error& error);

}  // namespace goakt::storage::postgres
