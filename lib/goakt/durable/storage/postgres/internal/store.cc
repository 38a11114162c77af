#include "goakt/durable/storage/postgres/internal/store.h"

#include "goakt/durable/storage/postgres/internal/migrations.h"

#include <algorithm>

namespace goakt::storage::postgres {

Parameter caller(Uuid store, std::string_view system, std::int64_t schema_version) {
  Array parts(Type::text);
  parts.add(text(store.to_string()));
  parts.add(text(system));
  parts.add(text(std::to_string(schema_version)));
  return std::move(parts).finish();
}

// The row of the table `meta`, in any schema version.
struct Store::Meta {
  Uuid store;
  std::int64_t schema_version = 0;
  bool is_claimed = false;
};

Result<Table> Store::execute(Session& session, std::string_view statement,
                             std::span<const Parameter> parameters, TimePoint deadline) const {
  return session.execute(in_schema(schema_, statement).c_str(), parameters, deadline);
}

Result<std::unique_ptr<Session>> Store::open_session(std::string_view system, Purpose purpose,
                                                     TimePoint deadline) {
  GOAKT_CHECK(check_schema_name(schema_));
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
    auto session = Session::open(targets[index], now + share);
    if (session)
      if (Status prepared = prepare(**session, system, purpose, now + share); !prepared)
        session = unexpected(std::move(prepared).error());
    if (session) {
      last_target_ = index;
      return session;
    }
    reasons += (tried == 0 ? "" : "; ") + session.error().message();
  }
  return fail(ErrorCode::state_unavailable, std::move(reasons));
}

// Only the first store may be created. A later one would replace a store that is missing.
Result<Store::Meta> Store::find_or_create(Session& session, TimePoint deadline) const {
  if (id().is_none()) {
    GOAKT_TRY(const Table server,
              execute(session,
                      "SELECT current_setting('server_version_num')::int >= 150000, "
                      "to_regclass('{schema}.meta') IS NOT NULL",
                      {}, deadline));
    if (server.number(0, 0) == 0)
      return session.failure(ErrorCode::state_unavailable, "version 15 or later is required");
    if (server.number(0, 1) == 0)
      GOAKT_CHECK(execute(session, migration_statement(), {}, deadline));
  }
  // A backend that waits for a lock does not notice that its client has left, so each attempt
  // during a long migration would leave one behind. A pooler allows no setting beyond one
  // statement.
  GOAKT_CHECK(execute(
      session, "DO $$ BEGIN SET LOCAL lock_timeout = '1s'; PERFORM FROM {schema}.meta; END $$", {},
      deadline));
  GOAKT_TRY(
      const Table row,
      execute(session, "SELECT store, layout, to_jsonb(m) ->> 'system' <> '' FROM {schema}.meta m",
              {}, deadline));
  if (row.rows() != 1)
    return session.failure(ErrorCode::state_unavailable,
                           "the table " + schema_ + ".meta has no store id");
  return Meta{row.uuid(0, 0), row.number(0, 1), row.number(0, 2) != 0};
}

Status Store::prepare(Session& session, std::string_view system, Purpose purpose,
                      TimePoint deadline) {
  GOAKT_TRY(const Meta meta, find_or_create(session, deadline));
  const auto is_expected = [&](Uuid expected) -> Status {
    if (expected.is_none() || expected == meta.store) return {};
    return session.failure(
        ErrorCode::state_unavailable,
        "the store has the id " + meta.store.to_string() + " instead of " + expected.to_string());
  };
  GOAKT_CHECK(is_expected(id()));
  if (meta.schema_version == 1 && purpose == Purpose::check) {
    // Only this schema version has another signature.
    const Parameter expected[] = {text(meta.store.to_string())};
    GOAKT_CHECK(execute(session, "SELECT {schema}.guard($1::uuid)", expected, deadline));
    return {};
  }
  std::int64_t schema_version = current_schema_version();
  if (purpose == Purpose::check)
    schema_version = std::min(schema_version, meta.schema_version);
  else if (meta.schema_version < schema_version)
    GOAKT_CHECK(execute(session, migration_statement(), {}, deadline));
  if (!meta.is_claimed && purpose == Purpose::check) system = {};
  if (!meta.is_claimed && !system.empty()) {
    const Parameter claim[] = {caller(meta.store, {}), text(system)};
    GOAKT_CHECK(execute(
        session, "UPDATE {schema}.meta SET system = $2 WHERE {schema}.guard($1) AND system = ''",
        claim, deadline));
  }
  const Parameter own[] = {caller(meta.store, system, schema_version)};
  GOAKT_CHECK(execute(session, "SELECT {schema}.guard($1)", own, deadline));
  MutexLock lock(mutex_);
  if (id_.is_none()) id_ = meta.store;
  return is_expected(id_);
}

}  // namespace goakt::storage::postgres
