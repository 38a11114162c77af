#include "goakt/durable/storage/postgres/internal/libpq_session.h"

#include "goakt/base/assert.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/async/thread.h"
#include "goakt/base/errors.h"
#include "goakt/base/host_port.h"
#include "goakt/base/random.h"
#include "goakt/base/thread_role.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/postgres/internal/tls_default.h"
#include "goakt/net/abandonable_pool.h"
#include "goakt/net/lookups.h"

#include <climits>
#include <openssl/ssl.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <libpq-fe.h>
#include <mutex>
#include <poll.h>
#include <thread>
#include <utility>
#include <vector>

namespace goakt::storage::postgres {

namespace {

constexpr int kBinary = 1;
constexpr std::size_t kMaxParameters = 16;
constexpr auto kContinuationInterval = std::chrono::milliseconds(100);
constexpr std::string_view kLacksLease = "55L01";  // see sql/functions/lease.sql
constexpr std::string_view kNoResponse = "no response within the timeout";

std::string_view field_of(const PGresult* result, int field) {
  const char* const value = PQresultErrorField(result, field);
  return value == nullptr ? "" : value;
}

// The messages of libpq have several lines, which are indented.
std::string one_line(std::string_view message) {
  std::string line;
  for (const char c : message) {
    if (c != '\n' && c != '\t' && c != ' ')
      line += c;
    else if (!line.empty() && line.back() != ' ')
      line += ' ';
  }
  if (line.ends_with(' ')) line.pop_back();
  return line;
}

std::string option_of(const Target& target, const char* keyword) {
  const auto found = target.find(keyword);
  return found == target.end() ? "" : found->second;
}

std::string name_of(const Target& target) {
  const std::string host = option_of(target, "host"), address = option_of(target, "hostaddr");
  const std::string port = option_of(target, "port");
  const std::string server = host.empty() ? address : host;
  if (server.empty()) return "PostgreSQL";
  return "PostgreSQL at " +
         (port.empty() ? server : join_host_port(server, std::atoi(port.c_str()))) +
         (host.empty() || address.empty() ? "" : " (" + address + ")");
}

// A service file may refer to an LDAP server, so libpq can block while it reads the options of a
// connection. Functions that start one therefore run on a thread that can be left behind.
template <class T>
Result<T> read_options_until(TimePoint deadline, std::function<T()> read) {
  const auto found = std::make_shared<Completion<T>>();
  net::AbandonablePool pool(1);
  pool.submit([found, read] { found->finish(read()); });
  if (!found->wait_for(deadline - SystemClock::instance().now()))
    return fail(ErrorCode::state_unavailable, "libpq has not read its options within the timeout");
  pool.finish();
  return found->wait();
}

// Without a hook, OpenSSL asks for the password of an encrypted key on the terminal or the input,
// and no deadline ends that. The hook of libpq answers with `sslpassword`, or refuses.
void forbid_password_prompts() {
  if (PQgetSSLKeyPassHook_OpenSSL() == nullptr)
    PQsetSSLKeyPassHook_OpenSSL(&PQdefaultSSLKeyPassHook_OpenSSL);
}

PGconn* start_connection(const Target& target) {
  static std::once_flag once;
  std::call_once(once, &forbid_password_prompts);
  // A session may be unused for hours, and firewalls forget silent ones. Later keywords prevail.
  std::vector<const char*> keywords{"keepalives_idle"}, values{"60"};
  for (const auto& [keyword, value] : target) {
    keywords.push_back(keyword.c_str());
    values.push_back(value.c_str());
  }
  keywords.push_back(nullptr);
  values.push_back(nullptr);
  return PQconnectStartParams(keywords.data(), values.data(), 0);
}

// Returns the hosts, addresses, ports and sslmode that libpq would use. It merges the service file
// and the environment only into the options of a connection, so this starts one that an invalid
// option ends before any I/O. If the service is unknown, the result is empty, and Session::open()
// says why.
Target effective_options(Target options) {
  options["channel_binding"] = "invalid";
  const std::unique_ptr<PGconn, decltype(&PQfinish)> refused(start_connection(options), &PQfinish);
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> merged(
      PQconninfo(refused.get()), &PQconninfoFree);
  Target effective;
  for (const PQconninfoOption* one = merged.get(); one && one->keyword; ++one)
    for (const std::string_view keyword : {"host", "hostaddr", "port", "sslmode"})
      if (one->val != nullptr && keyword == one->keyword) effective[one->keyword] = one->val;
  return effective;
}

// A commit whose wait for the standby is cancelled reports success, and a warning. That has the
// general SQLSTATE 01000, like the warning of an overdue vacuum, and its text is translated. Only
// its place in the server's source tells them apart. So a warning counts as harmless only if it
// names its file and its function, neither belongs to synchronous replication, and it is no
// intervention of an operator (class 57).
bool puts_commit_in_doubt(const PGresult* warning) {
  const std::string_view file = field_of(warning, PG_DIAG_SOURCE_FILE);
  const std::string_view function = field_of(warning, PG_DIAG_SOURCE_FUNCTION);
  return file.empty() || function.empty() || file.find("syncrep") != std::string_view::npos ||
         function.find("SyncRep") != std::string_view::npos ||
         field_of(warning, PG_DIAG_SQLSTATE).starts_with("57");
}

ErrorCode classify(const PGresult* error) {
  const std::string_view state = field_of(error, PG_DIAG_SQLSTATE);
  // Only an ERROR of the server means that it has rolled back. A session can end after the commit,
  // and class 08 is how a pooler reports that.
  if (field_of(error, PG_DIAG_SEVERITY_NONLOCALIZED) != "ERROR" || state.starts_with("08") ||
      state == "40003")
    return ErrorCode::state_outcome_unknown;
  // A lock timeout, also behind a migration, a deadlock, a serialization failure, and a statement
  // that was cancelled, by its timeout or by an administrator. One row of a batch may be the cause.
  for (const char* transient : {"55P03", "55L02", "40P01", "40001", "57014"})
    if (state == transient) return ErrorCode::request_timeout;
  // A prepared statement refers to types by their ids, which a restore of the schema changes.
  if (state == "XX000" &&
      field_of(error, PG_DIAG_MESSAGE_PRIMARY).starts_with("cache lookup failed"))
    return ErrorCode::state_unavailable;
  // These concern a row or the data of the request: invalid data, a constraint, a limit, a trigger,
  // corruption. Any other error affects every request until the server is repaired.
  for (const char* prefix : {"22", "23", "54", "P0001", "XX"})
    if (state.starts_with(prefix)) return ErrorCode::internal;
  return ErrorCode::state_unavailable;
}

// libpq may have room for only a part of a TLS record. The rest then waits in OpenSSL, where poll()
// does not see it.
bool has_decrypted_input(PGconn* connection) {
  const auto* const tls = static_cast<const SSL*>(PQsslStruct(connection, "OpenSSL"));
  return tls != nullptr && SSL_pending(tls) > 0;
}

// Only the response to a preparation has no command tag. libpq lacks a `const` here.
bool confirms_preparation(const PGresult* result) {
  return PQresultStatus(result) == PGRES_COMMAND_OK &&
         *PQcmdStatus(const_cast<PGresult*>(result)) == '\0';
}

tl::unexpected<Error> with_tag_of(const PGresult* response, tl::unexpected<Error> failed) {
  constexpr std::pair<std::string_view, ErrorTag> kTags[] = {
      {"42501", ErrorTag::sql_denied},
      {"26000", ErrorTag::sql_unknown_statement},
      {"55P03", ErrorTag::sql_lock_timeout},
      {"55L02", ErrorTag::sql_locked_by_migration}};
  for (const auto& [state, tag] : kTags)
    if (field_of(response, PG_DIAG_SQLSTATE) == state)
      return unexpected(ErrorTags::add(std::move(failed).value(), tag));
  return failed;
}

// The details are left out, because they can quote the state of an actor.
std::string describe(const PGresult* error) {
  const std::string state(field_of(error, PG_DIAG_SQLSTATE));
  if (state.empty()) return PQresultErrorMessage(error);
  return std::string(field_of(error, PG_DIAG_MESSAGE_PRIMARY)) + " (SQLSTATE " + state + ")" +
         (state == "42501"
              ? "; docs/operate/database.md#set-up-postgresql lists the necessary privileges"
              : "");
}

}  // namespace

Result<std::vector<Target>> find_targets(const std::string& url, TimePoint deadline) {
  return parse_targets(url, [deadline](Target& options) -> Status {
    GOAKT_TRY(Target hosts,
              read_options_until<Target>(deadline, std::bind_front(&effective_options, options)));
    hosts.erase("sslmode");  // The default of libpq would look like a choice of the user.
    for (const auto& [keyword, value] : hosts) options[keyword] = value;
    return {};
  });
}

Result<std::vector<Target>> resolve_target(const Target& host, TimePoint deadline) {
  const std::string name = option_of(host, "host");
  if (is_unix_socket(name) || !option_of(host, "hostaddr").empty() || net::Endpoint::parse(name, 0))
    return std::vector<Target>(1, host);
  const std::atomic<bool> is_cancelled = false;  // Like each other step, it ends at the deadline.
  const auto addresses =
      net::resolve_server(name, 0, deadline - SystemClock::instance().now(), is_cancelled);
  if (!addresses)
    return fail(ErrorCode::state_unavailable, name_of(host) + ": " + addresses.error().message());
  std::vector<Target> targets;
  for (const net::Endpoint& address : *addresses)
    targets.emplace_back(host)["hostaddr"] = address.ip();
  return targets;
}

bool is_denied(const Error& error) {
  return ErrorTags::has(error, ErrorTag::sql_denied);
}

bool is_unknown_statement(const Error& error) {
  return ErrorTags::has(error, ErrorTag::sql_unknown_statement);
}

bool is_lock_timeout(const Error& error) {
  return ErrorTags::has(error, ErrorTag::sql_lock_timeout);
}

bool is_locked_by_migration(const Error& error) {
  return ErrorTags::has(error, ErrorTag::sql_locked_by_migration);
}

void Session::Finish::operator()(pg_conn* connection) const {
  PQfinish(connection);
}

Session::Session(Handle handle, std::string name)
    : name_(std::move(name)), handle_(std::move(handle)) {
  PQsetNoticeReceiver(handle_.get(), &note, this);
}

Result<Session::Started> Session::start(const Target& target, TimePoint deadline) {
  return read_options_until<Started>(deadline, [target] {
    Target options = target;
    const bool verifies = verify_by_default(options, effective_options(target));
    return Started{Handle(start_connection(options)), verifies};
  });
}

Result<std::unique_ptr<Session>> Session::open(const Target& target, TimeLimit limit,
                                               std::optional<TimeLimit> while_silent) {
  Result<Started> started = start(target, limit.deadline());
  if (!started) return unexpected(std::move(started.error()).while_doing(name_of(target)));
  std::unique_ptr<Session> session(new Session(std::move(started->handle), name_of(target)));
  PGconn* const connection = session->handle_.get();
  auto step = PQstatus(connection) == CONNECTION_BAD ? PGRES_POLLING_FAILED : PGRES_POLLING_WRITING;
  while (step == PGRES_POLLING_READING || step == PGRES_POLLING_WRITING) {
    const TimePoint deadline = while_silent.value_or(limit).deadline();
    if (!session->wait_for(step == PGRES_POLLING_READING ? POLLIN : POLLOUT, deadline))
      return session->failure(ErrorCode::state_unavailable, kNoResponse);
    if (step == PGRES_POLLING_READING) while_silent.reset();
    const bool negotiates_tls = PQstatus(connection) == CONNECTION_SSL_STARTUP;
    step = PQconnectPoll(connection);
    if (step == PGRES_POLLING_FAILED && negotiates_tls && started->verifies_by_default)
      return session->failure(ErrorCode::state_unavailable,
                              std::string(kVerificationRemedies) +
                                  " (libpq: " + one_line(PQerrorMessage(connection)) + ")");
  }
  if (step != PGRES_POLLING_OK || PQsetnonblocking(connection, 1) != 0 ||
      PQenterPipelineMode(connection) == 0)
    return session->failure(ErrorCode::state_unavailable, PQerrorMessage(connection));
  session->label_ = "/* " + std::to_string(session->greeting_process()) + " " +
                    std::to_string(Rng::entropy()) + " */ ";
  return session;
}

Result<Table> Session::execute(const char* sql, std::span<const Parameter> parameters,
                               TimePoint deadline) {
  const Statement statement{Access::write, sql, {parameters.begin(), parameters.end()}};
  return std::move(execute_all({&statement, 1}, deadline).front());
}

std::vector<Result<Table>> Session::execute_all(std::span<const Statement> statements,
                                                TimePoint deadline) {
  std::vector<Result<Table>> results;
  Status outcome = is_overdue_ || SystemClock::instance().now() >= deadline
                       ? Status(failure(ErrorCode::state_unavailable, kNoResponse))
                       : send_all(statements);
  if (outcome) outcome = receive_all(statements, deadline, results);
  for (; !unconfirmed_.empty(); unconfirmed_.pop_front()) prepared_.erase(unconfirmed_.front());
  cancel_reads();
  while (results.size() < statements.size())
    results.emplace_back(unexpected(outcome.error().clone()));
  return results;
}

std::int64_t Session::greeting_process() const {
  return PQbackendPID(handle_.get());
}

void Session::prepare_if_served_by(std::int64_t process) {
  prepares_ = process == greeting_process();
}

bool Session::send(std::string_view sql, std::span<const Parameter> parameters) {
  GOAKT_ASSERT(parameters.size() <= kMaxParameters);
  Oid types[kMaxParameters] = {};
  const char* values[kMaxParameters] = {};
  int lengths[kMaxParameters] = {}, formats[kMaxParameters] = {}, count = 0;
  for (const Parameter& parameter : parameters) {
    types[count] = static_cast<Oid>(parameter.type);
    values[count] = parameter.bytes.data();
    lengths[count] = static_cast<int>(parameter.bytes.size());
    formats[count++] = kBinary;
  }
  PGconn* const connection = handle_.get();
  auto known = prepared_.find(sql);
  if (known == prepared_.end()) {
    const std::string labelled = std::string(label_).append(sql);
    if (!prepares_)
      return PQsendQueryParams(connection, labelled.c_str(), count, types, values, lengths, formats,
                               kBinary) != 0;
    // With the label, it cannot be mistaken for a statement of another session.
    known = prepared_.emplace(sql, label_ + std::to_string(++last_name_)).first;
    unconfirmed_.push_back(known);
    if (PQsendPrepare(connection, known->second.c_str(), labelled.c_str(), count, types) == 0)
      return false;
  }
  return PQsendQueryPrepared(connection, known->second.c_str(), count, values, lengths, formats,
                             kBinary) != 0;
}

bool Session::sets_isolation(std::span<const Statement> all, const Statement& statement) const {
  return !prepares_ && (&statement == all.data() || (&statement - 1)->access == Access::write);
}

// There is only one synchronization point, because a pooler may take the server away at each. BEGIN
// follows its write and adopts that transaction, so that a failure leaves nothing to roll back.
//
// The functions of the store need a new snapshot for each of their statements. Behind a pooler, no
// setting of the session lasts, so each transaction asks for that.
Status Session::send_all(std::span<const Statement> statements) {
  for (const Statement& statement : statements)
    for (const Parameter& parameter : statement.parameters)
      if (parameter.bytes.size() > INT_MAX / 4)
        return failure(ErrorCode::internal, "the request is too large");
  doubt_.clear();
  open_commits_ =
      static_cast<int>(std::ranges::count(statements, Access::write, &Statement::access));
  const bool is_sent = std::ranges::all_of(statements, [&](const Statement& statement) {
    if (sets_isolation(statements, statement) &&
        !send("SET transaction_isolation = 'read committed'"))
      return false;
    if (!send(statement.sql, statement.parameters)) return false;
    if (&statement == &statements.back()) return PQpipelineSync(handle_.get()) != 0;
    return statement.access == Access::read ||
           (send("BEGIN") && send("COMMIT") && PQsendFlushRequest(handle_.get()) != 0);
  });
  if (is_sent) return {};
  return close(ErrorCode::state_outcome_unknown, PQerrorMessage(handle_.get()));
}

// Adds the results of the statements that have succeeded. Rows arrive before their commit.
Status Session::receive_all(std::span<const Statement> statements, TimePoint deadline,
                            std::vector<Result<Table>>& results) {
  for (const Statement& statement : statements) {
    if (sets_isolation(statements, statement)) GOAKT_CHECK(receive(deadline));
    GOAKT_TRY(Table rows, receive(deadline));
    if (&statement == &statements.back()) {
      GOAKT_CHECK(receive_commit(deadline));
    } else if (statement.access == Access::write) {
      GOAKT_CHECK(receive(deadline));  // BEGIN
      GOAKT_CHECK(receive_commit(deadline));
    }
    results.emplace_back(std::move(rows));
  }
  return {};
}

Table Session::take_result() {
  PGresult* const result = PQgetResult(handle_.get());
  if (result != nullptr && std::string_view(PQcmdStatus(result)) == "COMMIT") --open_commits_;
  return Table(result);
}

// Returns the response to the next command or to the synchronization point.
Result<Table> Session::receive(TimePoint deadline) {
  GOAKT_CHECK(wait_for_result(deadline));
  Table result = take_result();
  if (result.get() == nullptr) {  // This separates two responses.
    GOAKT_CHECK(wait_for_result(deadline));
    result = take_result();
  }
  if (result.get() == nullptr)
    return close(ErrorCode::state_outcome_unknown, "the response has no result");
  if (!unconfirmed_.empty() && confirms_preparation(result.get())) {
    unconfirmed_.pop_front();
    return receive(deadline);
  }
  if (PQresultStatus(result.get()) != PGRES_FATAL_ERROR) return result;
  const ErrorCode code = classify(result.get());
  // The next connection may find a better server, but would not get the node a ticket.
  const bool lacks_lease = field_of(result.get(), PG_DIAG_SQLSTATE) == kLacksLease;
  if ((code == ErrorCode::state_unavailable && !lacks_lease) ||
      code == ErrorCode::state_outcome_unknown || !skip_to_end(deadline))
    return with_tag_of(result.get(), close(code, describe(result.get())));
  return with_tag_of(result.get(), failure(code, describe(result.get())));
}

Status Session::receive_commit(TimePoint deadline) {
  if (const Result<Table> committed = receive(deadline); !committed)
    return fail(ErrorCode::state_outcome_unknown, committed.error().message());
  if (!doubt_.empty()) return close(ErrorCode::state_outcome_unknown, doubt_);
  return {};
}

// Discards all responses up to that of the synchronization point.
Status Session::skip_to_end(TimePoint deadline) {
  for (int separators = 0; separators < 2;) {
    GOAKT_CHECK(wait_for_result(deadline));
    const Table result = take_result();
    if (PQresultStatus(result.get()) == PGRES_PIPELINE_SYNC) return {};
    separators = result.get() == nullptr ? separators + 1 : 0;
  }
  return close(ErrorCode::state_outcome_unknown, "the response has no end");
}

// libpq blocks until the server has taken the request, so this happens on a thread that is left
// behind. They do not pile up, because a server that hangs grants no further sessions.
void Session::cancel_reads() {
  if (!is_overdue_ || open_commits_ != 0 || !cancellation_.expired()) return;
  const std::shared_ptr<PGcancel> request(PQgetCancel(handle_.get()), &PQfreeCancel);
  if (!request) return;
  cancellation_ = request;
  auto thread = start_thread("goakt-cancel", ThreadRole::application, [request] {
    char ignored[256];
    PQcancel(request.get(), ignored, sizeof ignored);
  });
  if (thread) thread->detach();
}

// The end of the connection proves nothing, because a proxy may have closed it.
bool Session::is_overdue() {
  if (is_overdue_ && handle_ && skip_to_end(SystemClock::instance().now())) {
    is_overdue_ = false;
    handle_.reset();  // A late cancellation could hit the next statement.
  }
  return is_overdue_;
}

bool Session::is_open() const {
  if (is_overdue_ || PQstatus(handle_.get()) != CONNECTION_OK) return false;
  // A server speaks unasked almost only to end the session.
  pollfd socket{PQsocket(handle_.get()), POLLIN, 0};
  return ::poll(&socket, 1, 0) <= 0;
}

void Session::note(void* session, const pg_result* notice) {
  if (field_of(notice, PG_DIAG_SEVERITY_NONLOCALIZED) != "WARNING") return;
  Session& self = *static_cast<Session*>(session);
  (puts_commit_in_doubt(notice) ? self.doubt_ : self.warning_) =
      "warning: " + one_line(field_of(notice, PG_DIAG_MESSAGE_PRIMARY));
}

// Returns false at the deadline. What has arrived counts even then, because this process may have
// been paused.
bool Session::wait_for(short events, TimePoint deadline) const {
  pollfd socket{PQsocket(handle_.get()), events, 0};
  while (true) {
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(deadline - SystemClock::instance().now());
    const int ready =
        ::poll(&socket, 1, static_cast<int>(std::clamp<std::int64_t>(left.count(), 0, INT_MAX)));
    if (ready >= 0 || errno != EINTR) return ready > 0;
  }
}

// Sends and receives until PQgetResult() does not block.
Status Session::wait_for_result(TimePoint deadline) {
  PGconn* const connection = handle_.get();
  while (true) {
    const int unsent = PQflush(connection);
    if (unsent == 0 && PQisBusy(connection) == 0) return {};
    if (unsent < 0) return close(ErrorCode::state_outcome_unknown, PQerrorMessage(connection));
    if (goes_on_) deadline = SystemClock::instance().now() + kContinuationInterval;
    if (!has_decrypted_input(connection) &&
        !wait_for(unsent == 0 ? POLLIN : POLLIN | POLLOUT, deadline)) {
      if (goes_on_ && goes_on_()) continue;
      is_overdue_ = true;
      return failure(ErrorCode::state_outcome_unknown, kNoResponse);
    }
    if (PQconsumeInput(connection) == 0)
      return close(ErrorCode::state_outcome_unknown, PQerrorMessage(connection));
  }
}

tl::unexpected<Error> Session::failure(ErrorCode code, std::string_view reason) const {
  return fail(code, name_ + ": " + one_line(reason));
}

tl::unexpected<Error> Session::close(ErrorCode code, std::string_view reason) {
  auto error = failure(code, reason);
  handle_.reset();
  return error;
}

}  // namespace goakt::storage::postgres
