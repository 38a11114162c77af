#pragma once

#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/base/uuid.h"
#include "goakt/config/settings.h"
#include "goakt/plugin/kinds.h"

#include <filesystem>
#include <functional>
#include <memory>
#include <string>

namespace goakt::storage {
class Engine;
class KnownCommits;
}  // namespace goakt::storage

// The database of durable actors that the settings state.* name.
namespace goakt::node {

class KnownStore;

// Returns the file of the engine "sqlite".
GOAKT_INTERNAL_API std::filesystem::path sqlite_path(const config::Settings& settings);

// Returns true if a kind is durable, if a setting names an engine or a database, or if the node is
// standalone in a data.dir of its own. Returns false if state.engine is "none".
GOAKT_INTERNAL_API bool needs_state_engine(const config::Settings& settings, const Kinds& kinds);

// Error: invalid_argument if the node needs an engine, and has none or one that other members could
// not share.
[[nodiscard]] GOAKT_INTERNAL_API Status check_state_engine(const config::Settings& settings,
                                                           const Kinds& kinds);

// Opens the engine. Opens the file of SQLite, but does not connect to PostgreSQL yet: `url` is
// called for each connection, and `known` checks the store that it finds. `marks` must outlive it.
// A private database that holds nothing yet passes to a renamed system. Error: state_unavailable.
[[nodiscard]] Result<std::shared_ptr<storage::Engine>> open_state_engine(
    const config::Settings& settings, std::function<Result<std::string>()> url,
    std::shared_ptr<KnownStore> known, storage::KnownCommits& marks, const Logger& log = {});

struct InitializedStore {
  Uuid id;  // none for an SQLite file of an earlier release
  bool is_new = false;
};

// Creates a store unless the database has one, which it neither migrates nor claims. Blocks.
// Error: state_unavailable, also if the node remembers a store that the database lacks.
[[nodiscard]] GOAKT_INTERNAL_API Result<InitializedStore> initialize_store(
    const config::Settings& settings);

// Connects to the database, if the node needs one, and checks that the node could use it. Creates
// no file, and neither migrates nor claims a store. Blocks. The error is state_unreadable if
// TypeCheck refuses the application. With `compares_marks`, a database that is behind is an error.
[[nodiscard]] GOAKT_INTERNAL_API Status try_state_engine(const config::Settings& settings,
                                                         const Kinds& kinds,
                                                         bool compares_marks = false);

}  // namespace goakt::node
