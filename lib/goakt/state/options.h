#pragma once

#include "goakt/base/clock.h"

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string_view>

namespace goakt::state {

class Engine;
class Pool;

// Where and how an actor system keeps the state of its durable actors.
struct Options {
  // If it is null, durable actors cannot be spawned.
  std::shared_ptr<Engine> engine = {};
  // The number of connections to the database, each with a thread. At least 1.
  std::size_t connections = 4;
  // If a request has no result for this long, the database counts as unavailable. A stop waits this
  // long for the open commits of its actor.
  Duration timeout = std::chrono::seconds(5);
  // The limit for the state and the effects of one message together, in bytes.
  std::size_t max_size = 1 << 20;
  // Called with the id of an actor that has due messages and does not run on this node. It is
  // called on any thread and must not block. A lost call delays the messages by five seconds.
  std::function<void(std::string_view id)> wake_remote = {};
  // For simulations: runs the requests, in place of `engine` and the threads.
  std::shared_ptr<Pool> pool = {};
};

}  // namespace goakt::state
