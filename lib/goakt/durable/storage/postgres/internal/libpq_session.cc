#include "goakt/durable/storage/postgres/internal/libpq_session.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/async/thread.h"
#include "goakt/base/thread_role.h"
#include "goakt/durable/storage/engine.h"

#include <climits>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <libpq-fe.h>
#include <optional>
#include <poll.h>
#include <thread>
#include <utility>
#include <vector>

namespace goakt::storage::postgres {

namespace {

constexpr int kBinary = 1;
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

std::string name_of(const Target& target) {
  const auto value = [&](const char* keyword) {
    const auto found = target.find(keyword);
    return found == target.end() ? "" : found->second;
  };
  const std::string host = value("host").empty() ? value("hostaddr") : value("host");
  if (host.empty()) return "PostgreSQL";
  return "PostgreSQL at " + host + (value("port").empty() ? "" : ":" + value("port"));
}

ErrorCode classify(const PGresult* error) {
  const std::string_view state = field_of(error, PG_DIAG_SQLSTATE);
  // Only an ERROR of the server means that it has rolled back. A session can end after the commit,
  // and class 08 is how a pooler reports that.
  if (field_of(error, PG_DIAG_SEVERITY_NONLOCALIZED) != "ERROR" || state.starts_with("08") ||
      state == "40003")
    return ErrorCode::state_outcome_unknown;
  // A lock timeout, a deadlock, a serialization failure, and a statement that was cancelled, by its
  // timeout or by an administrator. One row of a batch may be the cause.
  for (const char* transient : {"55P03", "40P01", "40001", "57014"})
    if (state == transient) return ErrorCode::request_timeout;
  // These concern a row or the data of the request: invalid data, a constraint, a limit, a trigger,
  // corruption. Any other error affects every request until the server is repaired.
  for (const char* prefix : {"22", "23", "54", "P0001", "XX"})
    if (state.starts_with(prefix)) return ErrorCode::internal;
  return ErrorCode::state_unavailable;
}

// The details are left out, because they can quote the state of an actor.
std::string describe(const PGresult* error) {
  const std::string state(field_of(error, PG_DIAG_SQLSTATE));
  if (state.empty()) return PQresultErrorMessage(error);
  return std::string(field_of(error, PG_DIAG_MESSAGE_PRIMARY)) + " (SQLSTATE " + state + ")";
}

}  // namespace

bool is_lock_timeout(const Error& error) {
  return error.message().find("(SQLSTATE 55P03)") != std::string::npos;
}

void Session::Finish::operator()(pg_conn* connection) const {
  PQfinish(connection);
}

Session::Session(Handle handle, std::string name)
    : name_(std::move(name)), handle_(std::move(handle)) {
  PQsetNoticeReceiver(handle_.get(), &note, this);
}

// libpq blocks while it looks up a host name, so this happens on a thread that can be left behind.
Result<Session::Handle> Session::start(const Target& target, TimePoint deadline) {
  const auto started = std::make_shared<Completion<Handle>>();
  auto thread = start_thread("goakt-resolve", ThreadRole::application, [target, started] {
    std::vector<const char*> keywords, values;
    for (const auto& [keyword, value] : target) {
      keywords.push_back(keyword.c_str());
      values.push_back(value.c_str());
    }
    keywords.push_back(nullptr);
    values.push_back(nullptr);
    started->finish(Handle(PQconnectStartParams(keywords.data(), values.data(), 0)));
  });
  if (!thread) return fail(ErrorCode::state_unavailable, thread.error().message());
  if (!started->wait_for(deadline - SystemClock::instance().now())) {
    thread->detach();
    return fail(ErrorCode::state_unavailable, "the host name was not resolved within the timeout");
  }
  thread->join();
  return started->wait();
}

Result<std::unique_ptr<Session>> Session::open(const Target& target, TimePoint deadline) {
  Result<Handle> handle = start(target, deadline);
  if (!handle) return unexpected(std::move(handle.error()).while_doing(name_of(target)));
  std::unique_ptr<Session> session(new Session(std::move(*handle), name_of(target)));
  PGconn* const connection = session->handle_.get();
  auto step = PQstatus(connection) == CONNECTION_BAD ? PGRES_POLLING_FAILED : PGRES_POLLING_WRITING;
  while (step == PGRES_POLLING_READING || step == PGRES_POLLING_WRITING) {
    if (!session->wait_for(step == PGRES_POLLING_READING ? POLLIN : POLLOUT, deadline))
      return session->failure(ErrorCode::state_unavailable, kNoResponse);
    step = PQconnectPoll(connection);
  }
  if (step != PGRES_POLLING_OK || PQsetnonblocking(connection, 1) != 0)
    return session->failure(ErrorCode::state_unavailable, PQerrorMessage(connection));
  return session;
}

Result<Table> Session::execute(const char* sql, std::span<const Parameter> parameters,
                               TimePoint deadline) {
  if (SystemClock::instance().now() >= deadline)
    return failure(ErrorCode::state_unavailable, kNoResponse);
  std::vector<Oid> types;
  std::vector<const char*> values;
  std::vector<int> lengths;
  for (const Parameter& parameter : parameters) {
    if (parameter.bytes.size() > INT_MAX / 4)
      return failure(ErrorCode::internal, "the request is too large");
    types.push_back(static_cast<Oid>(parameter.type));
    values.push_back(parameter.bytes.data());
    lengths.push_back(static_cast<int>(parameter.bytes.size()));
  }
  const std::vector<int> formats(parameters.size(), kBinary);
  warning_.clear();
  if (PQsendQueryParams(handle_.get(), sql, static_cast<int>(parameters.size()), types.data(),
                        values.data(), lengths.data(), formats.data(), kBinary) == 0)
    return close(ErrorCode::state_outcome_unknown, PQerrorMessage(handle_.get()));

  // The rows arrive before the commit, which has succeeded only if nothing follows them.
  std::optional<Table> rows;
  std::optional<Error> error;
  while (true) {
    if (Status arrived = wait_for_result(deadline); !arrived)
      return unexpected(std::move(error ? *error : arrived.error()));
    Table result(PQgetResult(handle_.get()));
    if (result.get() == nullptr) break;
    const ExecStatusType status = PQresultStatus(result.get());
    if (status == PGRES_TUPLES_OK || status == PGRES_COMMAND_OK)
      rows = std::move(result);
    else if (!error)
      error = failure(rows ? ErrorCode::state_outcome_unknown : classify(result.get()),
                      describe(result.get()))
                  .value();
  }
  if (error) {
    // The next connection may find a better server.
    if (!is_rejection(*error) && !error->is(ErrorCode::request_timeout)) handle_.reset();
    return unexpected(std::move(*error));
  }
  if (!warning_.empty()) return close(ErrorCode::state_outcome_unknown, "warning: " + warning_);
  if (!rows) return close(ErrorCode::state_outcome_unknown, "the response has no result");
  return std::move(*rows);
}

bool Session::is_open() const {
  if (PQstatus(handle_.get()) != CONNECTION_OK) return false;
  // A server speaks unasked almost only to end the session.
  pollfd socket{PQsocket(handle_.get()), POLLIN, 0};
  return ::poll(&socket, 1, 0) <= 0;
}

void Session::note(void* session, const pg_result* notice) {
  if (field_of(notice, PG_DIAG_SEVERITY_NONLOCALIZED) == "WARNING")
    static_cast<Session*>(session)->warning_ = field_of(notice, PG_DIAG_MESSAGE_PRIMARY);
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
    if (!wait_for(unsent == 0 ? POLLIN : POLLIN | POLLOUT, deadline))
      return close(ErrorCode::state_outcome_unknown, kNoResponse);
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
