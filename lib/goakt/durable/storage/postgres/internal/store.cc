#include "goakt/durable/storage/postgres/internal/store.h"

#include "goakt/base/host_port.h"
#include "goakt/base/text.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/marks/known_commits.h"
#include "goakt/durable/storage/marks/place.h"
#include "goakt/durable/storage/postgres/internal/marks.h"
#include "goakt/durable/storage/postgres/internal/migrations.h"

#include <algorithm>
#include <chrono>

namespace goakt::storage::postgres {

namespace {

Array caller_parts(Uuid store, std::string_view system, std::int64_t schema_version) {
  Array parts(Type::text);
  parts.add(text(store.to_string()));
  parts.add(text(system));
  parts.add(text(std::to_string(schema_version)));
  return parts;
}

Parameter caller_of(Uuid store, std::string_view system, std::int64_t schema_version) {
  return caller_parts(store, system, schema_version).finish();
}

// Calls choose_host(), and gives `open` each target with its share of the time, so that one that
// hangs leaves time for the others.
template <class Open>
auto choose_target(const std::vector<Target>& targets, std::atomic<std::size_t>& last_used,
                   const ServerRule& rule, TimeLimit limit, const Open& open) {
  const TimePoint deadline = limit.deadline();
  const auto open_one = [&](std::size_t index, std::size_t left) {
    const Duration share =
        (deadline - SystemClock::instance().now()) / static_cast<Duration::rep>(left);
    return open(targets[index], limit.for_one_of(targets.size(), share));
  };
  return choose_host(targets.size(), last_used, rule, open_one);
}

// Returns how the store remembers that it was reached through this host.
std::string name_of_place(Target host) {
  const std::string& name = host["host"].empty() ? host["hostaddr"] : host["host"];
  const std::string address =
      (name.empty() ? "socket" : name) + ":" + (host["port"].empty() ? "5432" : host["port"]);
  return is_unix_socket(name) || is_loopback(name) ? local_place(address) : lower_case(address);
}

}  // namespace

std::string Store::recent_warning() const {
  MutexLock lock(mutex_);
  return SystemClock::instance().now() < warning_expiry_ ? warning_ : std::string();
}

void Store::keep_warning(std::string warning) {
  MutexLock lock(mutex_);
  warning_ = std::move(warning);
  warning_expiry_ = SystemClock::instance().now() + std::chrono::minutes(1);
}

ServerRule Store::rule_for(const Caller& caller) const {
  using User = ServerRule::User;
  ServerRule rule = caller.pass ? caller.pass->get().servers : ServerRule();
  rule.user = caller.is_lease ? User::lease : caller.system.empty() ? User::tool : User::requests;
  rule.known = options_.known_commits;
  return rule;
}

Parameter Store::identify(const Caller& caller, Access access, ServerId server) const {
  Array parts = caller_parts(id(), caller.system, migrator_.schema().version);
  parts.add(text(std::to_string(static_cast<std::int64_t>(server))));
  const LeasePass pass =
      caller.pass ? caller.pass->get().as_of(SystemClock::instance().now()) : LeasePass();
  if (caller.is_subject_to_lease) {
    parts.add(text(std::to_string(static_cast<std::int64_t>(pass.ticket))));
    if (caller.pass) parts.add(text(std::to_string(pass.epoch)));
    if (pass.may_read && access == Access::read) parts.add(text("standby"));
  }
  return std::move(parts).finish();
}

std::shared_ptr<Store> Store::without_migration() const {
  const auto sql = migrator_.schema().limited_to(found_version_);
  return sql ? std::make_shared<Store>(*sql, url_, schema_, options_, Logger()) : nullptr;
}

// The row of the table `meta`, in any schema version.
struct Store::Meta {
  Uuid store;
  std::int64_t schema_version = 0;
  std::string system;  // empty until the store is claimed
};

Result<Table> Store::execute(Session& session, std::string_view statement,
                             std::span<const Parameter> parameters, TimePoint deadline) const {
  return session.execute(in_schema(schema_, statement).c_str(), parameters, deadline);
}

Result<std::unique_ptr<Session>> Store::open_session(const Caller& caller, Purpose purpose,
                                                     TimeLimit limit) {
  GOAKT_CHECK(check_schema_name(schema_));
  const Result<std::string> url = url_();
  if (!url) return fail(ErrorCode::state_unavailable, url.error().message());
  GOAKT_TRY(const auto hosts, find_targets(*url, limit.deadline()));
  std::vector<std::string> names;
  for (const Target& host : hosts) names.push_back(name_of_place(host));
  hosts_.set(std::move(names));
  const ServerRule rule = purpose == Purpose::check ? ServerRule() : rule_for(caller);
  const auto open = [&](const Target& host, TimeLimit share) {
    return open_at_host(host, caller, purpose, share);
  };
  return choose_target(hosts, last_target_, rule, limit, open).take(rule);
}

// Each host is resolved in its own turn, so a silent name server does not delay a host that works.
// An address has only its share of the time to respond. Its login may then take all that is left,
// and if that fails, the next address goes first. Addresses are remembered by their values, because
// name servers rotate their answers.
Result<std::unique_ptr<Session>> Store::open_at_host(const Target& host, const Caller& caller,
                                                     Purpose purpose, TimeLimit limit) {
  GOAKT_TRY(const auto addresses, resolve_target(host, limit.deadline()));
  const std::string name = host.contains("host") ? host.at("host") : "";
  MutexLock lock(mutex_);
  const auto remembered = std::ranges::find(addresses, first_addresses_[name]);
  std::atomic<std::size_t> first =
      static_cast<std::size_t>(remembered - addresses.begin()) % addresses.size();
  lock.unlock();
  const auto open = [&](const Target& address,
                        TimeLimit share) -> Result<std::unique_ptr<Session>> {
    GOAKT_TRY(auto session, Session::open(address, limit, share));
    GOAKT_CHECK(prepare(*session, address, caller.system, purpose, limit));
    if (purpose == Purpose::requests) GOAKT_CHECK(identify_server(*session, host, limit));
    return session;
  };
  const ServerRule rule = purpose == Purpose::check ? ServerRule() : rule_for(caller);
  auto chosen = choose_target(addresses, first, rule, limit, open);
  if (!chosen.session || !rule.refusal(chosen.session->server()).empty()) ++first;
  lock.lock();
  first_addresses_[name] = addresses[first.load() % addresses.size()];
  if (!chosen.session) return fail(ErrorCode::state_unavailable, std::move(chosen.failures));
  return std::move(chosen.session);
}

Status Store::identify_server(Session& session, const Target& host, TimeLimit limit) const {
  ServerIdentity identity;
  const auto read = [&]() -> Result<StoreHistory> {
    const Statement statement{Access::read,
                              in_schema(schema_, "SELECT * FROM {schema}.read_history($1, $2)"),
                              {identify({}, Access::read, 0), text(name_of_place(host))}};
    GOAKT_TRY(const Table rows,
              std::move(session.execute_all({&statement, 1}, limit.deadline()).front()));
    const auto id_in = [&](int column) { return static_cast<ServerId>(rows.number(0, column)); };
    StoreHistory history{.server = id_in(4),
                         .generation = id_in(5),
                         .latest = id_in(6),
                         .place = rows.text(0, 7),
                         .served_at = rows.text(0, 8)};
    identity = {.store = id_in(9),
                .id = history.server,
                .is_superseded = rows.number(0, 10) != 0,
                .is_served = rows.number(0, 11) != 0};
    for (int i = 1; i < rows.rows(); ++i) {
      const Mark mark = mark_in(rows, i);
      if (rows.is_null(i, 1))
        history.forgiven.push_back(mark.server);
      else
        history.marks.push_back(mark);
    }
    return history;
  };
  if (options_.known_commits != nullptr)
    GOAKT_CHECK(options_.known_commits->examine(id(), read));
  else
    GOAKT_CHECK(read());
  session.set_server(identity);
  return {};
}

Statement Store::named_read(std::string_view name) const {
  return {Access::read, in_schema(schema_, migrator_.schema().statement(name).value().sql), {}};
}

Status Store::await_migration(const Target& server, TimePoint deadline) {
  return migrator_.await([this, server] { return migrate(server, schema_, migrator_); }, deadline);
}

// Only the first store may be created. A later one would replace a store that is missing.
Result<Store::Meta> Store::find_or_create(Session& session, const Target& server, TimeLimit limit) {
  if (id().is_none()) {
    GOAKT_TRY(const Table found, session.execute(named_read("setup.describe_server").sql.c_str(),
                                                 {}, limit.deadline()));
    if (found.number(0, 0) == 0)
      return session.failure(ErrorCode::state_unavailable, "version 15 or later is required");
    if (found.number(0, 1) == 0 && !options_.creates_store)
      return session.failure(ErrorCode::state_unavailable, kNoStore);
    if (found.number(0, 1) == 0) GOAKT_CHECK(await_migration(server, limit.deadline()));
  }
  const Statement reads[] = {named_read("setup.wait_for_meta"), named_read("setup.read_meta")};
  std::vector<Result<Table>> results = session.execute_all(reads, limit.deadline());
  if (!results.back() && is_locked_by_migration(results.back().error())) migrator_.count_wait();
  GOAKT_TRY(const Table row, std::move(results.back()));
  if (row.rows() != 1)
    return session.failure(ErrorCode::state_unavailable,
                           "the table " + schema_ + ".meta has no store id");
  return Meta{row.uuid(0, 0), row.number(0, 1), row.text(0, 2)};
}

Status Store::prepare(Session& session, const Target& server, std::string_view system,
                      Purpose purpose, TimeLimit limit) {
  GOAKT_TRY(const Meta meta, find_or_create(session, server, limit));
  const auto is_expected = [&](Uuid expected) -> Status {
    if (expected.is_none() || expected == meta.store) return {};
    return session.failure(
        ErrorCode::state_unavailable,
        "the store has the id " + meta.store.to_string() + " instead of " + expected.to_string());
  };
  GOAKT_CHECK(is_expected(id()));
  if (const Status accepted = accept_ ? accept_(meta.store.to_string()) : Status(); !accepted)
    return session.failure(ErrorCode::state_unavailable, accepted.error().message());
  found_version_ = meta.schema_version;
  if (purpose == Purpose::check && meta.schema_version < migrator_.schema().version)
    GOAKT_CHECK(session.execute(named_read("setup.check_right_to_migrate").sql.c_str(), {},
                                limit.deadline()));
  if (meta.schema_version == 1 && purpose == Purpose::check) {
    // Only this schema version has another signature.
    const Parameter expected[] = {text(meta.store.to_string())};
    GOAKT_CHECK(execute(session, "SELECT {schema}.guard($1::uuid)", expected, limit.deadline()));
    return {};
  }
  // The store of another system is not migrated either. Its own `guard` says what is wrong.
  const bool is_foreign = !system.empty() && !meta.system.empty() && system != meta.system;
  std::int64_t schema_version = migrator_.schema().version;
  if (purpose == Purpose::check || is_foreign)
    schema_version = std::min(schema_version, meta.schema_version);
  else if (meta.schema_version < schema_version)
    GOAKT_CHECK(await_migration(server, limit.deadline()));
  if (meta.system.empty() && purpose == Purpose::check) system = {};
  if (meta.system.empty() && !system.empty()) {
    const Parameter claim[] = {caller_of(meta.store, {}, schema_version), text(system)};
    GOAKT_CHECK(execute(session, "SELECT {schema}.claim_store($1, $2)", claim, limit.deadline()));
  }
  const Parameter own[] = {caller_of(meta.store, system, schema_version)};
  const char* const admission =
      schema_version < 6 ? "SELECT {schema}.guard($1)" : "SELECT {schema}.guard_session($1)";
  GOAKT_CHECK(execute(session, admission, own, limit.deadline()));
  MutexLock lock(mutex_);
  if (id_.is_none()) id_ = meta.store;
  return is_expected(id_);
}

}  // namespace goakt::storage::postgres
