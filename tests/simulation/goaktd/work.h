#pragma once

#include "tests/simulation/goaktd/node.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace goakt {
class Plugin;
}

// Durable grains whose handler occupies a worker, and records where it runs in the memory that all
// nodes share. Each has one caller, which repeats a call with the same idempotency key until it
// gets a reply. It is a violation if that is not the number of the call.
namespace sim::goaktd::work {

// It exists until the end of the simulation.
struct Grain {
  std::string name;
  Duration work{};  // of each call; with zero, the caller waits
  std::int64_t sent = 0;
  std::int64_t acknowledged = 0;
  const os::Host* host = nullptr;     // of the latest activation
  std::vector<TimePoint> moves = {};  // the first activation on each later host
  bool has_missed_target = false;     // in its first move; set by restless()
};

using Grains = std::vector<Grain*>;

void register_kind(goakt::Plugin& plugin);

// Makes the first calls of so many new grains through `first`. Later calls go through random
// `nodes`.
Grains activate(int count, const Node& first, const std::vector<Node*>& nodes);
// Lets their callers make one call after the other, each of which takes that time. Zero ends this.
void keep_busy(const Grains& grains, Duration work);
// Ends their calls. It is a violation if the last ones get no reply.
void finish(const Grains& grains);

// Returns those whose latest activation has begun on that node.
Grains on(const Node& node, Grains grains);

// These are Conditions.
// None of the nodes has more than `limit` of them.
std::string crowded(const Grains& grains, const std::vector<Node*>& nodes, std::size_t limit);
// None has moved.
std::string moved(const Grains& grains);
// None has moved more than twice, or twice within two minutes unless it had missed its target.
std::string restless(const Grains& grains, const std::vector<Node*>& nodes);
// The latest event of each one that has moved names the node on which it runs.
std::string misreported(const Grains& grains, const std::vector<Node*>& nodes);

}  // namespace sim::goaktd::work
