#pragma once

#include "goakt/base/clock.h"

#include <chrono>
#include <cstddef>

namespace goakt::storage {

// A database that keeps the state of durable grains. An application opens one with open_postgres(),
// open_sqlite() or open_memory(), and passes it to its actor system in SystemOptions::state.
class Engine;
// What a node knows to be committed. Applications do not use it.
class KnownCommits;

// The options that all database backends (see Engine) have in common.
struct EngineOptions {
  // How long a call of a connection waits for the database.
  Timespan timeout = std::chrono::seconds(5);
  // Older events are removed when all projections have passed them. Zero keeps them for ever.
  Timespan event_retention{};
  // Older events are removed even if a projection has not passed them. Zero means no limit.
  Timespan event_max_age{};
  // The idempotency keys that the load of an actor reads. If it has more, it looks keys up instead.
  std::size_t max_loaded_keys = 100;
  // A database without a store gets one. Otherwise it is refused, because it may be a wrong one.
  bool creates_store = false;
  // A node sets this, so that the engine refuses a database that lacks acknowledged commits. It
  // must outlive the engine and its connections.
  KnownCommits* known_commits = nullptr;
};

}  // namespace goakt::storage
