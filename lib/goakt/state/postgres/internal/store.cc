#include "goakt/state/postgres/internal/store.h"

#include "goakt/state/postgres/internal/schema.h"

namespace goakt::state::postgres {

namespace {

// Returns the id of the store in the session's database, which gets one if it has none.
Result<Uuid> find_or_create(Session& session, TimePoint deadline) {
  GOAKT_TRY(const Table server,
            session.execute("SELECT current_setting('server_version_num')::int >= 150000, "
                            "to_regclass('goakt.meta') IS NOT NULL",
                            {}, deadline));
  if (server.number(0, 0) == 0)
    return session.failure(ErrorCode::state_unavailable, "version 15 or later is required");
  if (server.number(0, 1) == 0) GOAKT_CHECK(session.execute(kCreateSchema, {}, deadline));
  GOAKT_TRY(const Table meta,
            session.execute("SELECT store FROM goakt.meta WHERE goakt.guard(store)", {}, deadline));
  if (meta.rows() != 1)
    return session.failure(ErrorCode::state_unavailable, "the table goakt.meta has no store id");
  return meta.uuid(0, 0);
}

}  // namespace

Result<std::unique_ptr<Session>> Store::open_session(TimePoint deadline) {
  const Result<std::string> url = url_();
  if (!url) return fail(ErrorCode::state_unavailable, url.error().message());
  GOAKT_TRY(const auto targets, parse_targets(*url));
  const std::size_t first = last_target_;
  std::string reasons;
  for (std::size_t tried = 0; tried < targets.size(); ++tried) {
    const std::size_t index = (first + tried) % targets.size();
    // A host that hangs leaves time for the others.
    const TimePoint now = SystemClock::instance().now();
    const Duration share = (deadline - now) / static_cast<Duration::rep>(targets.size() - tried);
    auto session = try_target(targets[index], now + share);
    if (session) {
      last_target_ = index;
      return session;
    }
    reasons += (tried == 0 ? "" : "; ") + session.error().message();
  }
  return fail(ErrorCode::state_unavailable, std::move(reasons));
}

Result<std::unique_ptr<Session>> Store::try_target(const Target& target, TimePoint deadline) {
  GOAKT_TRY(auto session, Session::open(target, deadline));
  if (id().is_none()) {
    GOAKT_TRY(const Uuid found, find_or_create(*session, deadline));
    MutexLock lock(mutex_);
    if (id_.is_none()) id_ = found;
  }
  const Parameter expected[] = {uuid(id())};
  GOAKT_CHECK(session->execute("SELECT goakt.guard($1)", expected, deadline));
  return session;
}

}  // namespace goakt::state::postgres
