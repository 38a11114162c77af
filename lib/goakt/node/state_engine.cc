#include "goakt/node/state_engine.h"

#include "goakt/config/auto_values.h"
#include "goakt/config/data_directory.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/postgres/postgres.h"
#include "goakt/durable/storage/sqlite/sqlite.h"
#include "goakt/node/known_store.h"
#include "goakt/node/marks_keeper.h"
#include "goakt/node/type_check.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

namespace goakt::node {

namespace {

Result<std::shared_ptr<storage::Engine>> open_sqlite_file(const std::filesystem::path& path,
                                                          const storage::EngineOptions& options,
                                                          const Logger& log) {
  std::error_code ignored;  // SQLite reports a directory that is missing.
  if (options.creates_store) std::filesystem::create_directories(path.parent_path(), ignored);
  auto engine = storage::open_sqlite(path, options, log);
  if (engine) return engine;
  const bool is_missing = !options.creates_store && !std::filesystem::exists(path, ignored);
  return unexpected(
      Error(ErrorCode::state_unavailable, "state.sqlite.path: " + engine.error().message())
          .with_hint(is_missing
                         ? "the file does not exist, and a node creates none outside data.dir"
                         : "the user that runs the node must be able to write " + path.string() +
                               " and its directory"));
}

storage::EngineOptions engine_options_of(const config::Settings& settings) {
  return {.timeout = settings.get(config::kStateTimeout),
          .event_retention = settings.get(config::kStateEventRetention),
          .event_max_age = settings.get(config::kStateEventMaxAge),
          .creates_store =
              settings.get(config::kStateCreate) || keeps_store_in_data_directory(settings)};
}

Result<std::shared_ptr<storage::Engine>> open_engine_with(const storage::EngineOptions& options,
                                                          const config::Settings& settings,
                                                          std::function<Result<std::string>()> url,
                                                          std::shared_ptr<KnownStore> known,
                                                          const Logger& log) {
  if (settings.get(config::kStateEngine) != "postgres")
    return open_sqlite_file(sqlite_path(settings), options, log);
  const auto accept = [known = std::move(known)](const std::string& id) {
    return known->accept(Uuid::parse(id).value_or(Uuid()));
  };
  return storage::open_postgres(std::move(url), options, settings.get(config::kStatePostgresSchema),
                                log, accept);
}

// Returns a connection for tools, or null; see Engine::check(). `known` checks the store.
Result<std::unique_ptr<storage::Connection>> check_store(const storage::EngineOptions& options,
                                                         const config::Settings& settings,
                                                         std::string_view system,
                                                         const std::shared_ptr<KnownStore>& known) {
  const bool is_sqlite = settings.get(config::kStateEngine) == "sqlite";
  const auto url = [text = settings.get(config::kStatePostgresUrl)] { return text; };
  GOAKT_TRY(const auto engine, open_engine_with(options, settings, url, known, {}));
  auto checked = engine->check(system);
  if (!checked)
    return unexpected(std::move(checked).error().while_doing(is_sqlite ? "state.sqlite.path"
                                                                       : "state.postgres.url"));
  if (is_sqlite && *checked) {
    GOAKT_TRY(const Uuid store, (*checked)->store_id());
    GOAKT_CHECK(known->accept(store));
  }
  return checked;
}

// The package starts its service before anybody has named the system, and that start claims the
// store. Once it holds anything, a mistyped name must be refused instead of finding nothing.
Status take_unused_store(const config::Settings& settings) {
  storage::EngineOptions options = engine_options_of(settings);
  options.creates_store = false;
  GOAKT_TRY(const auto database,
            check_store(options, settings, {}, std::make_shared<KnownStore>(settings)));
  if (!database) return {};
  const std::string& system = settings.get(config::kSystemName);
  GOAKT_TRY(const std::string owner, database->owner());
  if (owner.empty() || owner == system) return {};
  GOAKT_TRY(const storage::StoreStatus held, database->status());
  GOAKT_TRY(const storage::RecordPage records, database->read_records(owner, {}));
  const bool is_used = !records.rows.empty() ||
                       std::max({held.actors, held.empty_rows, held.messages, held.reminders,
                                 held.activities, held.last_event, held.stored_actors}) > 0;
  return is_used ? Status() : database->reassign(system);
}

bool has_durable_kind(const Kinds& kinds) {
  return std::ranges::any_of(kinds.all(),
                             [](const Kind* kind) { return kind->durable.has_value(); });
}

}  // namespace

std::filesystem::path sqlite_path(const config::Settings& settings) {
  const std::string& path = settings.get(config::kStateSqlitePath);
  return path.empty() ? config::data_directory(settings) + "/state.db" : path;
}

bool needs_state_engine(const config::Settings& settings, const Kinds& kinds) {
  if (settings.get(config::kStateEngine) == "none") return false;
  // The programs that share a directory would start each other's actors.
  return config::has_private_database(settings) ||
         !config::is_auto(settings, config::kStateEngine) ||
         settings.get(config::kStateEngine) == "postgres" ||
         !settings.get(config::kStateSqlitePath).empty() || has_durable_kind(kinds);
}

Status check_state_engine(const config::Settings& settings, const Kinds& kinds) {
  if (settings.get(config::kStateEngine) == "none" && has_durable_kind(kinds))
    return fail(ErrorCode::invalid_argument,
                "state.engine: is \"none\", but durable kinds need a database");
  if (!config::has_default_sqlite_file(settings) || !config::topology_of(settings).is_cluster ||
      !needs_state_engine(settings, kinds))
    return {};
  return unexpected(
      Error(ErrorCode::invalid_argument,
            "state.engine: the members of a cluster must share the database of their "
            "durable grains, but each would have its own in data.dir")
          .with_hint("set state.engine = \"postgres\" and state.postgres.url; members on one "
                     "machine can use SQLite with the same state.sqlite.path"));
}

Result<std::shared_ptr<storage::Engine>> open_state_engine(const config::Settings& settings,
                                                           std::function<Result<std::string>()> url,
                                                           std::shared_ptr<KnownStore> known,
                                                           storage::KnownCommits& marks,
                                                           const Logger& log) {
  // The node reports a store that it cannot use when it connects.
  if (config::has_private_database(settings)) static_cast<void>(take_unused_store(settings));
  storage::EngineOptions options = engine_options_of(settings);
  options.known_commits = &marks;
  return open_engine_with(options, settings, std::move(url), std::move(known), log);
}

Result<InitializedStore> initialize_store(const config::Settings& settings) {
  if (settings.get(config::kStateEngine) == "none")
    return fail(ErrorCode::state_unavailable, "state.engine: is \"none\", so there is no store");
  const auto known = std::make_shared<KnownStore>(settings);
  storage::EngineOptions options = engine_options_of(settings);
  options.creates_store = false;
  auto existing = check_store(options, settings, {}, known);
  if (existing) return InitializedStore{known->presumed_id()};
  if (!known->id().is_none())
    return unexpected(std::move(existing).error().with_hint(
        "this node has used the store " + known->id().to_string() +
        ", so no other one is created; to begin anew without its data, add --state.store-id=any"));
  options.creates_store = true;
  GOAKT_CHECK(check_store(options, settings, {}, known));
  return InitializedStore{known->presumed_id(), /*is_new=*/true};
}

Status try_state_engine(const config::Settings& settings, const Kinds& kinds, bool compares_marks) {
  if (!needs_state_engine(settings, kinds)) return {};
  storage::EngineOptions options = engine_options_of(settings);
  if (std::error_code error; settings.get(config::kStateEngine) == "sqlite" &&
                             options.creates_store &&
                             !std::filesystem::exists(sqlite_path(settings), error) && !error)
    return {};
  const auto marks = recall_marks(settings);
  if (compares_marks) options.known_commits = marks.get();
  GOAKT_TRY(const auto database, check_store(options, settings, settings.get(config::kSystemName),
                                             std::make_shared<KnownStore>(settings)));
  if (!database) return {};
  GOAKT_CHECK(TypeCheck(kinds, settings.get(config::kClusterAppVersion)).check(*database));
  if (!compares_marks) return {};
  GOAKT_CHECK(database->store_id());
  const storage::Assessment found = marks->status();
  if (found.fitness != storage::Fitness::behind) return {};
  return fail(ErrorCode::state_unavailable, found.problem_and_remedy());
}

}  // namespace goakt::node
