#include "goakt/durable/storage/postgres/internal/session_pool.h"

#include "goakt/durable/storage/marks/known_commits.h"

#include <algorithm>
#include <chrono>

namespace goakt::storage::postgres {

namespace {

constexpr auto kInspectionInterval = std::chrono::milliseconds(500);
// After a longer pause, the server may have vanished or a firewall may have forgotten the session.
// Finding that out would cost an operator a timeout.
constexpr auto kMaxPauseOfSession = std::chrono::seconds(10);

}  // namespace

void SessionPool::attach() {
  MutexLock lock(mutex_);
  if (connections_++ == 0 && SystemClock::instance().now() > last_detach_ + kMaxPauseOfSession)
    idle_.clear();
}

void SessionPool::detach() {
  MutexLock lock(mutex_);
  last_detach_ = SystemClock::instance().now();
  if (std::max<std::size_t>(--connections_, 1) < idle_.size()) idle_.pop_front();
}

std::vector<Result<Table>> SessionPool::execute_all(const Caller& caller,
                                                    std::vector<Statement> statements,
                                                    TimeLimit limit, Marking marking) {
  KnownCommits* const known = store_->options().known_commits;
  const auto first_write = static_cast<std::size_t>(
      std::ranges::find(statements, Access::write, &Statement::access) - statements.begin());
  const bool writes = first_write < statements.size();
  std::vector<Result<Table>> results;
  Result<SessionPtr> session = acquire(caller, writes, limit);
  if (session && marking == Marking::raises_mark) {
    if (Status allowed = known->check_commit((*session)->server().id); !allowed) {
      MutexLock lock(mutex_);
      give_back(std::move(*session));
      session = unexpected(std::move(allowed).error());
    }
  }
  if (!session) {
    while (results.size() < statements.size())
      results.emplace_back(unexpected(session.error().clone()));
    return results;
  }
  results = run(**session, caller, std::move(statements), limit.deadline());
  // Another server may have been chosen while this one had no room for a further session.
  if (known != nullptr && results.back()) known->choose((*session)->server().id);
  MutexLock lock(mutex_);
  if (!results.back() && is_unknown_statement(results.back().error())) may_prepare_ = false;
  if (writes && !results[first_write] && (*session)->is_overdue())
    results[first_write] = with_suspect(results[first_write].error());
  last_server_ = (*session)->server();
  give_back(std::move(*session));
  return results;
}

ServerIdentity SessionPool::last_server() const {
  MutexLock lock(mutex_);
  return last_server_;
}

void SessionPool::close_idle() {
  MutexLock lock(mutex_);
  idle_.clear();
}

std::vector<Result<Table>> SessionPool::run(Session& session, const Caller& caller,
                                            std::vector<Statement> statements,
                                            TimePoint deadline) const {
  const bool writes = std::ranges::count(statements, Access::write, &Statement::access) != 0;
  const Parameter identity =
      store_->identify(caller, writes ? Access::write : Access::read, session.server().id);
  for (Statement& statement : statements) {
    statement.sql = in_schema(store_->schema(), statement.sql);
    statement.parameters.insert(statement.parameters.begin(), identity);
  }
  std::vector<Result<Table>> results = session.execute_all(statements, deadline);
  if (std::string warning = session.take_warning(); !warning.empty())
    store_->keep_warning(std::move(warning));
  return results;
}

Result<SessionPool::SessionPtr> SessionPool::acquire(const Caller& caller, bool writes,
                                                     TimeLimit limit) {
  const TimePoint deadline = limit.deadline();
  MutexLock lock(mutex_);
  while (true) {
    std::erase_if(overdue_, [](const Overdue& late) { return !late.session->is_overdue(); });
    const TimePoint now = SystemClock::instance().now();
    if (now >= deadline) return refusal();
    const bool inspects = !overdue_.empty() && !is_inspecting_ && now >= next_inspection_;
    if (!inspects && writes && is_standby_away()) return refusal();
    if (!inspects && idle_.empty() && size() >= capacity_) {
      if (busy_ == 0) return refusal();
      given_back_.wait_for(lock, deadline - now);
      continue;
    }
    SessionPtr session = acquire_or_reserve(store_->rule_for(caller));
    if (session && !inspects) return session;

    if (inspects) is_inspecting_ = true;
    lock.unlock();
    const Status ready = open_and_inspect(session, caller, limit);
    lock.lock();
    if (inspects) is_inspecting_ = false;
    given_back_.notify_all();
    was_turned_away_ = session == nullptr;
    const bool has_place = !inspects || size() <= capacity_;
    if (ready && has_place && !(writes && is_standby_away())) return session;
    give_back(has_place ? std::move(session) : nullptr);
    const bool can_use_other =
        was_turned_away_ && !idle_.empty() && SystemClock::instance().now() < deadline;
    if (!ready && !can_use_other) {
      Error error(ErrorCode::state_unavailable, ready.error().message());
      return overdue_.empty() ? unexpected(std::move(error)) : with_suspect(error);
    }
  }
}

// All sessions are opened early, so that a busy moment does not depend on the server having room.
// If it has none, the open ones do the work.
SessionPool::SessionPtr SessionPool::acquire_or_reserve(const ServerRule& rule) {
  const bool grows = !was_turned_away_ && size() < std::min(capacity_, connections_);
  ++busy_;
  if (grows || idle_.empty()) return nullptr;
  SessionPtr session = std::move(idle_.back());  // Its server process has warm caches.
  idle_.pop_back();
  return session->is_open() && rule.keeps(session->server()) ? std::move(session) : nullptr;
}

void SessionPool::give_back(SessionPtr session) {
  --busy_;
  if (session && session->is_overdue()) {
    overdue_.push_back({std::move(session)});
    next_inspection_ = {};
    idle_.clear();  // If the server has died, each of them would cost another timeout.
  } else if (session) {
    idle_.push_back(std::move(session));
  }
  given_back_.notify_all();
}

Status SessionPool::open_and_inspect(SessionPtr& session, const Caller& caller, TimeLimit limit) {
  if (!session) {
    GOAKT_TRY(session, store_->open_session(caller, Store::Purpose::requests, limit));
  }
  MutexLock lock(mutex_);
  Array labels(Type::text);
  labels.add(text(session->label()));  // so that there is a row with the names of the standbys
  for (const Overdue& late : overdue_) labels.add(text(late.session->label()));
  const bool may_prepare = may_prepare_;
  lock.unlock();
  const Statement inspection{
      Access::read,
      "SELECT * FROM {schema}.inspect_sessions($1, $2, $3)",
      {std::move(labels).finish(), bigint(may_prepare ? session->greeting_process() : 0)}};
  auto results = run(*session, Caller{caller.system}, {inspection}, limit.deadline());
  GOAKT_TRY(const Table rows, std::move(results.front()));

  lock.lock();
  if (may_prepare) session->prepare_if_served_by(rows.number(0, 4));
  next_inspection_ = SystemClock::instance().now() + kInspectionInterval;
  for (int i = 0; i < rows.rows(); ++i) {
    standby_names_ = rows.text(i, 3);
    const auto found = std::ranges::find_if(
        overdue_, [&](const Overdue& late) { return late.session->label() == rows.bytes(i, 0); });
    if (found == overdue_.end()) continue;
    if (const bool is_running = rows.number(i, 1) != 0; is_running) {
      found->awaits_standby = rows.number(i, 2) != 0;
      found->session->cancel_reads();
    } else {
      overdue_.erase(found);
    }
  }
  return {};
}

bool SessionPool::is_standby_away() const {
  return std::ranges::any_of(overdue_, &Overdue::awaits_standby);
}

tl::unexpected<Error> SessionPool::refusal() const {
  if (overdue_.empty())
    return fail(ErrorCode::state_unavailable,
                "no connection to PostgreSQL has become free within the timeout");
  return overdue_.front().session->failure(
      ErrorCode::state_unavailable,
      is_standby_away() ? "commits wait for the synchronous standby '" + standby_names_ + "'"
                        : "no connection is free, because earlier requests have had no response");
}

// Names the standby without proof. There is none if the waiting commits have exhausted a pooler.
tl::unexpected<Error> SessionPool::with_suspect(const Error& error) const {
  if (standby_names_.empty()) return unexpected(error.clone());
  return fail(error.code(), error.message() +
                                "; commits may be waiting for the synchronous standby '" +
                                standby_names_ + "'");
}

}  // namespace goakt::storage::postgres
