#pragma once

#include "goakt/durable/storage/engine.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <string_view>

namespace goakt::storage {

// The interface of a connection pool, which runs requests on the database connections of an Engine.
// Thread-safe.
class Pool {
 public:
  Pool() = default;
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;
  virtual ~Pool() = default;

  // Calls `request` with a connection, and then `done`. Calls neither before it returns.
  virtual void run(std::function<void(Connection&)> request, std::function<void()> done) = 0;

  // Waits for the functions that are running or about to run, and drops later ones.
  virtual void close() {}
};

// Returns a pool with one thread for each connection of the actor system.
std::shared_ptr<Pool> make_thread_pool(Engine& engine, std::string_view system,
                                       std::size_t connections);

}  // namespace goakt::storage
