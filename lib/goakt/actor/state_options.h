#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>

namespace goakt::storage {

class Connection;
class Engine;
class Pool;

// The options that determine where and how an actor system stores the state of its durable grains.
struct Options {
  // If it is null, durable kinds cannot be registered.
  std::shared_ptr<Engine> engine = {};
  // The number of connections to the database, each with a thread. At least 1.
  std::size_t connections = 4;
  // If no request succeeds for this long, the database counts as unavailable. A stop waits this
  // long for the open commits of its actor.
  Timespan timeout = std::chrono::seconds(5);
  // The maximum size of a state plus the durable messages and events that one handler call
  // produces, in bytes.
  std::size_t max_size = 1 << 20;
  // How long an idempotency key is kept, unless the kind has its own Durable::key_retention.
  Timespan key_retention = std::chrono::hours(1);
  // The bytes per hour that the calls of one end user may add to the database through the grains of
  // this system. Further asks fail with budget_exhausted. Zero means no limit.
  std::size_t user_budget = 16 << 20;
  // Called before each request, on the thread of its connection. An error fails the request.
  std::function<Status(Connection&)> admit = {};
  // For simulations: runs the requests, in place of `engine` and the threads.
  std::shared_ptr<Pool> pool = {};
  // Runs the requests for indexes. If only `pool` is set, that runs them too.
  std::shared_ptr<Pool> index_pool = {};
};

}  // namespace goakt::storage
