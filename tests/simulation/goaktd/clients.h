#pragma once

#include "tests/simulation/goaktd/node.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace sim::goaktd {

// Each client counts in a durable grain of its own. It repeats a call with the same idempotency key
// at random nodes until it gets a reply, which must be its own count. So it notices an acknowledged
// write that was lost, one that was applied twice, and an outdated state.
//
// It must exist until the end of the simulation.
class Clients {
 public:
  void start(std::vector<Node*> nodes);
  // Returns when all calls have been acknowledged.
  void stop();

  // Of each client, between two calls.
  void set_max_pause(Duration pause) { max_pause_ = pause; }

  // A Condition: reads all grains through that node.
  std::string unserved_by(const Node& node) const;

 private:
  void run(std::size_t client);

  std::vector<Node*> nodes_;
  std::vector<std::int64_t> acknowledged_ = std::vector<std::int64_t>(6);
  std::vector<pthread_t> threads_;
  Duration max_pause_ = std::chrono::seconds(1);
  bool is_stopping_ = false;
};

}  // namespace sim::goaktd
