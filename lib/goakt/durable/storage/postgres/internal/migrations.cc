#include "goakt/durable/storage/postgres/internal/migrations.h"

#include "goakt/base/errors.h"
#include "goakt/base/names.h"
#include "goakt/durable/storage/postgres/internal/libpq_session.h"

#include <chrono>
#include <cstddef>
#include <memory>
#include <utility>

namespace goakt::storage::postgres {

namespace {

// Returns a script that creates what sql/functions defines, the types first. It drops nothing and
// keeps existing types, because older nodes may be using them.
std::string function_definitions(const SqlSchema& sql) {
  constexpr std::string_view kCommon = "functions/common.sql", kCreate = "\nCREATE ";
  std::string text = std::string("\n").append(sql.file(kCommon));
  for (const EmbeddedFile& file : sql.files)
    if (file.name.starts_with("functions/") && file.name != kCommon) text += file.content;
  std::string types, functions;
  for (std::size_t next = text.find(kCreate); next != std::string::npos;) {
    const std::size_t begin = next + kCreate.size();
    next = text.find(kCreate, begin);
    const std::string definition = text.substr(begin, next - begin);
    if (definition.starts_with("TYPE"))
      types += "BEGIN CREATE " + definition + "\nEXCEPTION WHEN duplicate_object THEN NULL; END;\n";
    else
      functions += "CREATE OR REPLACE " + definition + "\n";
  }
  return types + functions;
}

// Creates or upgrades the database schema in a single transaction. If run() fails, the transaction
// is rolled back when the destructor closes the database connection.
class MigrationTransaction {
 public:
  MigrationTransaction(std::unique_ptr<Session> session, std::string_view schema,
                       Migrator& migrator)
      : session_(std::move(session)),
        schema_(schema),
        migrator_(migrator),
        sql_(migrator.schema()) {
    session_->continue_while([&migrator] { return migrator.goes_on(); });
  }

  Status run() {
    GOAKT_CHECK(execute("migration.begin"));
    GOAKT_CHECK(execute("migration.configure"));
    GOAKT_CHECK(execute("migration.wait_for_turn"));
    GOAKT_TRY(const Table found, execute("migration.find_store"));
    if (found.number(0, 0) != 0) {
      GOAKT_TRY(const Table meta, execute("migration.read_version"));
      stored_version_ = meta.number(0, 0);
    }
    if (stored_version_ < sql_.version)
      if (const Status changed = change(); !changed)
        return explain(changed.error(), found.text(0, 1));
    GOAKT_CHECK(execute("migration.commit"));
    return {};
  }

 private:
  Status change() {
    const bool is_new = stored_version_ == 0;
    GOAKT_CHECK(execute(is_new                                  ? "migration.create_schema"
                        : stored_version_ < sql_.oldest_version ? "migration.exclude_old_nodes"
                                                                : "migration.spare_old_nodes"));
    GOAKT_CHECK(run_script(sql_.file("server_check.sql")));
    GOAKT_CHECK(migrator_.run_scripts(
        stored_version_, [this](std::string_view script) { return run_script(script); }));
    GOAKT_CHECK(run_script(function_definitions(sql_)));
    GOAKT_CHECK(run_script(sql_.file("function_settings.sql")));
    const Parameter versions[] = {bigint(sql_.version), bigint(sql_.oldest_version)};
    GOAKT_CHECK(execute(is_new ? "migration.insert_meta" : "migration.update_meta", versions));
    return {};
  }

  tl::unexpected<Error> explain(const Error& error, const std::string& role) const {
    std::string message = error.message();
    if (is_lock_timeout(error)) {
      message +=
          "; the migration waits for a table that another session uses, such as that of a backup";
      return unexpected(
          ErrorTags::add(Error(error.code(), std::move(message)), ErrorTag::sql_lock_timeout));
    }
    if (is_denied(error))
      message +=
          "; the role " + role +
          in_schema(schema_, stored_version_ == 0
                                 ? " cannot create a store in the schema {schema}; grant it CREATE "
                                   "on the database, or make it the owner of the schema"
                                 : " cannot migrate the store in the schema {schema}; start one "
                                   "node with the role that owns the schema and its tables");
    return fail(error.code(), std::move(message));
  }

  Result<Table> execute(std::string_view name, std::span<const Parameter> parameters = {}) {
    return send(sql_.statement(name).value().sql, parameters);
  }

  Status run_script(std::string_view script) {
    GOAKT_CHECK(
        send(std::string("DO $script$ BEGIN\n").append(script).append("\nEND $script$"), {}));
    return {};
  }

  Result<Table> send(std::string_view statement, std::span<const Parameter> parameters) {
    return session_->execute(in_schema(schema_, statement).c_str(), parameters, TimePoint::max());
  }

  const std::unique_ptr<Session> session_;
  const std::string_view schema_;
  Migrator& migrator_;
  const SqlSchema& sql_;
  std::int64_t stored_version_ = 0;
};

}  // namespace

Status migrate(Target server, std::string_view schema, Migrator& migrator) {
  constexpr auto kConnectTimeout = std::chrono::seconds(10);
  constexpr auto kPauseForOlderNodes = std::chrono::seconds(1);
  // Without a deadline, nothing else notices a server that has vanished.
  server.try_emplace("keepalives_idle", "10");
  server.try_emplace("keepalives_interval", "5");
  server.try_emplace("tcp_user_timeout", "60000");
  GOAKT_TRY(auto session, Session::open(server, TimeLimit::for_each_step(kConnectTimeout)));
  Status migrated = MigrationTransaction(std::move(session), schema, migrator).run();
  // Each attempt delays the requests for the table that it waits for.
  if (!migrated && is_lock_timeout(migrated.error())) migrator.pause(kPauseForOlderNodes);
  return migrated;
}

Status check_schema_name(std::string_view schema) {
  constexpr std::size_t kMaxLength = 63;
  if (names::check_system(schema) && schema.size() <= kMaxLength && !schema.starts_with("pg_"))
    return {};
  return fail(
      ErrorCode::state_unavailable,
      "the name of the schema must have at most 63 letters, digits, '-' and '_', start with a "
      "letter or digit, and not start with pg_");
}

std::string in_schema(std::string_view schema, std::string_view statement) {
  constexpr std::string_view kPlaceholder = "{schema}";
  std::string sql;
  for (std::size_t at; (at = statement.find(kPlaceholder)) != std::string_view::npos;
       statement.remove_prefix(at + kPlaceholder.size()))
    sql.append(statement.substr(0, at)).append("\"").append(schema).append("\"");
  return sql.append(statement);
}

}  // namespace goakt::storage::postgres
