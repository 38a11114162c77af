#include "goakt/node/state_engine.h"

#include "goakt/config/auto_values.h"
#include "goakt/config/data_directory.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/postgres/postgres.h"
#include "goakt/durable/storage/sqlite/sqlite.h"
#include "goakt/node/known_store.h"
#include "goakt/node/type_check.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

namespace goakt::node {

namespace {

std::filesystem::path sqlite_path(const config::Settings& settings) {
  const std::string& path = settings.get(config::kStateSqlitePath);
  return path.empty() ? config::data_directory(settings) + "/state.db" : path;
}

Result<std::shared_ptr<storage::Engine>> open_sqlite_file(const std::filesystem::path& path,
                                                          const storage::EngineOptions& options,
                                                          const Logger& log) {
  std::error_code ignored;  // SQLite reports a directory that is missing.
  std::filesystem::create_directories(path.parent_path(), ignored);
  auto engine = storage::open_sqlite(path, options, log);
  if (engine) return engine;
  return unexpected(
      Error(ErrorCode::state_unavailable, "state.sqlite.path: " + engine.error().message())
          .with_hint("the user that runs the node must be able to write " + path.string() +
                     " and its directory"));
}

}  // namespace

bool needs_state_engine(const config::Settings& settings, const Kinds& kinds) {
  return !config::is_auto(settings, config::kStateEngine) ||
         settings.get(config::kStateEngine) == "postgres" ||
         std::ranges::any_of(kinds.all(),
                             [](const Kind* kind) { return kind->durable.has_value(); });
}

Status check_state_engine(const config::Settings& settings, const Kinds& kinds) {
  const std::string& engine = settings.get(config::kStateEngine);
  const bool is_private = engine == "sqlite" && settings.get(config::kStateSqlitePath).empty();
  if (!is_private || !config::topology_of(settings).is_cluster ||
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
                                                           const Logger& log) {
  const storage::EngineOptions options{
      .timeout = settings.get(config::kStateTimeout),
      .event_retention = settings.get(config::kStateEventRetention),
      .event_max_age = settings.get(config::kStateEventMaxAge)};
  const std::string& engine = settings.get(config::kStateEngine);
  const auto accept = [known = std::move(known)](const std::string& id) {
    return known->accept(Uuid::parse(id).value_or(Uuid()));
  };
  if (engine == "postgres")
    return storage::open_postgres(std::move(url), options,
                                  settings.get(config::kStatePostgresSchema), log, accept);
  return open_sqlite_file(sqlite_path(settings), options, log);
}

Status try_state_engine(const config::Settings& settings, const Kinds& kinds) {
  if (!needs_state_engine(settings, kinds)) return {};
  const bool is_sqlite = settings.get(config::kStateEngine) == "sqlite";
  if (std::error_code error;
      is_sqlite && !std::filesystem::exists(sqlite_path(settings), error) && !error)
    return {};
  const auto known = std::make_shared<KnownStore>(settings);
  GOAKT_TRY(const auto engine,
            open_state_engine(
                settings, [&] { return settings.get(config::kStatePostgresUrl); }, known));
  auto checked = engine->check(settings.get(config::kSystemName));
  if (is_sqlite && checked && *checked) {
    GOAKT_TRY(const Uuid store, (*checked)->store_id());
    GOAKT_CHECK(known->check(store));
  }
  if (checked)
    return *checked ? TypeCheck(kinds, settings.get(config::kClusterAppVersion)).check(**checked)
                    : Status();
  return unexpected(std::move(checked).error().while_doing(is_sqlite ? "state.sqlite.path"
                                                                     : "state.postgres.url"));
}

}  // namespace goakt::node
