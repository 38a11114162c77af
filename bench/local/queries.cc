// D4: pages of 100 from a million durable grains, beside the same queries in plain SQL.

#include "bench/local/support.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/storage/postgres/postgres.h"
#include "goakt/durable/storage/sqlite/sqlite.h"

#include <google/protobuf/type.pb.h>

#include <fmt/format.h>
#include <functional>
#include <libpq-fe.h>
#include <map>
#include <sqlite3.h>
#include <string_view>

namespace goakt::bench {

namespace {

using google::protobuf::Field;

// These grains are saved by their actors, and SQL then copies their rows.
constexpr int kOriginals = 1'000;
constexpr std::uint64_t kGrains = 1'000'000;
constexpr std::uint64_t kPages = 1'000;
constexpr std::size_t kPageSize = 100;

class Item final : public Durable<Field> {
  Empty put(const Field& field) {
    change() = field;
    return {};
  }

 public:
  static constexpr std::string_view kind = "item";
  static constexpr auto indexes = goakt::indexes("name", "json_name", "number");
  static constexpr auto handles = handlers(&Item::put);
};

// Runs a statement, and returns the first column of its rows.
using Sql = std::function<std::vector<std::string>(const std::string&)>;

struct Database {
  std::shared_ptr<storage::Engine> engine;
  Sql run;
  std::string_view value_literal;  // an expression that quotes the column `value`
};

// A quarter of the items has each name, and a fifth each JSON name.
void fill(ActorSystem& system, const Database& db, std::uint64_t copies) {
  for (int i = 0; i < kOriginals; ++i) {
    Field field;
    field.set_name("status-" + std::to_string(i % 4));
    field.set_json_name("region-" + std::to_string(i % 5));
    field.set_number(i);
    field.set_default_value(std::string(170, 'x'));
    must(system.ask<Empty>(GrainOf<Item>(std::to_string(i)), field, std::chrono::seconds(30)));
  }
  // The number of the copy comes first in a name, so that equal values are not next to each other.
  const std::string numbers = fmt::format(
      "WITH RECURSIVE copies (c) AS (SELECT 1001 UNION ALL SELECT c + 1 FROM copies WHERE c < {}) ",
      999 + copies);
  const char* const id = "'item/' || c || '-' || substr(id, 6)";
  db.run(fmt::format(
      "{}INSERT INTO actors (id, token, version, type, state, created, stamp, digest) SELECT {}, "
      "token, version, type, state, created, stamp, digest FROM copies CROSS JOIN actors",
      numbers, id));
  db.run(
      fmt::format("{}INSERT INTO index_entries (id, field, value, kind) "
                  "SELECT {}, field, value, kind FROM copies CROSS JOIN index_entries",
                  numbers, id));
}

// Returns the condition that the entry `alias` has the value that the original 501 has in a field.
std::string condition(const Database& db, char alias, std::string_view path,
                      std::string_view comparison = "=") {
  const std::string entry =
      fmt::format(" FROM index_entries WHERE id = 'item/501' AND field LIKE '{}%'", path);
  return fmt::format("{0}.kind = 'item' AND {0}.field = '{1}' AND {0}.value {2} {3}", alias,
                     db.run("SELECT field" + entry).at(0), comparison,
                     db.run(fmt::format("SELECT {}{}", db.value_literal, entry)).at(0));
}

void require_full_page(std::size_t rows) {
  if (rows != kPageSize) give_up(Error(ErrorCode::internal, "a page is not full"));
}

// The statement `settle` follows the filling.
void measure(Run& run, const Database& db, const std::string& settle) {
  SystemOptions options;
  options.state.engine = db.engine;
  const auto system = start_system(std::move(options));
  must(system->register_grain<Item>());
  fill(*system, db, run.count(kGrains) / kOriginals);
  db.run(settle);

  const auto compare = [&](const std::string& metric, const Query& query, const std::string& sql) {
    run.report_nanoseconds(metric, kPages, [&](std::uint64_t count) {
      for (std::uint64_t i = 0; i < count; ++i)
        require_full_page(must(system->query<Item>(query)).items.size());
    });
    run.report_nanoseconds(metric.empty() ? "bare" : "bare-" + metric, kPages,
                           [&](std::uint64_t count) {
                             for (std::uint64_t i = 0; i < count; ++i)
                               require_full_page(db.run(sql).size());
                           });
  };
  const auto select = [&](std::string_view join, const std::string& conditions,
                          std::string_view order) {
    return fmt::format(
        "SELECT a.id, version, type, state FROM (SELECT e.id FROM index_entries e {} WHERE {} "
        "ORDER BY {}e.id LIMIT 100) page JOIN actors a ON a.id = page.id",
        join, conditions, order);
  };
  // Both are written so that PostgreSQL takes its best plan; a plain join can be far slower.
  const std::string probe = " AND EXISTS (SELECT 1 FROM index_entries o WHERE o.id = e.id AND " +
                            condition(db, 'o', "name") + " LIMIT 1 OFFSET 0)";
  const std::string merge = "JOIN index_entries o ON o.id = e.id";
  const Query by_status = where("name", "status-1").with_states();
  compare("", by_status, select("", condition(db, 'e', "name"), ""));
  compare(
      "two", Query(by_status).where("json_name", "region-1"),
      select(merge, condition(db, 'e', "json_name") + " AND " + condition(db, 'o', "name"), ""));
  compare("range", Query(by_status).where("number", Comparison::gte, 501),
          select("", condition(db, 'e', "number", ">=") + probe, "e.value, "));
  compare("names", where("name", "status-1"),
          fmt::format("SELECT id FROM index_entries e WHERE {} ORDER BY id LIMIT 100",
                      condition(db, 'e', "name")));
  must(system->stop());
}

// It prepares each statement once, and copies all columns.
class SqliteClient {
 public:
  explicit SqliteClient(const std::string& path) { sqlite3_open(path.c_str(), &handle_); }

  SqliteClient(const SqliteClient&) = delete;
  SqliteClient& operator=(const SqliteClient&) = delete;

  ~SqliteClient() {
    for (const auto& [sql, statement] : statements_) sqlite3_finalize(statement);
    sqlite3_close(handle_);
  }

  std::vector<std::string> operator()(const std::string& sql) {
    sqlite3_busy_timeout(handle_, 30'000);
    sqlite3_stmt*& statement = statements_[sql];
    if (statement == nullptr) sqlite3_prepare_v2(handle_, sql.c_str(), -1, &statement, nullptr);
    std::vector<std::string> rows;
    while (sqlite3_step(statement) == SQLITE_ROW) {
      rows.emplace_back();
      for (int column = sqlite3_column_count(statement); column-- > 0;) {
        const auto* const bytes = static_cast<const char*>(sqlite3_column_blob(statement, column));
        rows.back() = std::string(bytes, bytes + sqlite3_column_bytes(statement, column));
      }
    }
    if (statement == nullptr || sqlite3_reset(statement) != SQLITE_OK)
      give_up(Error(ErrorCode::internal, sqlite3_errmsg(handle_)));
    return rows;
  }

 private:
  sqlite3* handle_ = nullptr;
  std::map<std::string, sqlite3_stmt*> statements_;
};

// Like the engine, it prepares nothing, and gets binary results.
std::vector<std::string> run_on_postgres(PGconn* connection, const std::string& sql) {
  const std::unique_ptr<PGresult, decltype(&PQclear)> result(
      PQexecParams(connection, sql.c_str(), 0, nullptr, nullptr, nullptr, nullptr, 1), &PQclear);
  if (*PQerrorMessage(connection) != '\0')
    give_up(Error(ErrorCode::internal, PQerrorMessage(connection)));
  std::vector<std::string> rows;
  for (int i = 0; i < PQntuples(result.get()); ++i)
    rows.emplace_back(PQgetvalue(result.get(), i, 0));
  return rows;
}

GOAKT_BENCHMARK("query-sqlite", "D4: pages of 100 from a million durable grains") {
  const ScratchFolder folder;
  const auto engine = must(storage::open_sqlite(folder.file("state.db"), {.creates_store = true}));
  SqliteClient client(folder.file("state.db"));
  // The filling gets a large cache, and the queries the default, as in the engine.
  client("PRAGMA cache_size = -500000");
  measure(run, {engine, std::ref(client), "quote(value)"}, "PRAGMA cache_size = -2000");
}

// This workload exists only if there is a database for it.
[[maybe_unused]] const bool has_postgres = [] {
  static const char* const url = std::getenv("GOAKT_BENCH_POSTGRES");
  if (url == nullptr) return false;
  Registration("query-postgres", "D4: the same on PostgreSQL", [](Run& run) {
    const std::unique_ptr<PGconn, decltype(&PQfinish)> client(PQconnectdb(url), &PQfinish);
    const Sql sql = std::bind_front(&run_on_postgres, client.get());
    sql("SET client_min_messages = warning");
    sql("DROP SCHEMA IF EXISTS goakt_query_bench CASCADE");
    sql("SET search_path = goakt_query_bench");
    const auto engine = storage::open_postgres([] { return std::string(url); },
                                               {.creates_store = true}, "goakt_query_bench");
    measure(run, {engine, sql, "quote_literal(value)"}, "VACUUM ANALYZE actors, index_entries");
    sql("DROP SCHEMA goakt_query_bench CASCADE");
  });
  return true;
}();

}  // namespace

}  // namespace goakt::bench
