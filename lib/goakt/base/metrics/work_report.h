#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace goakt {

// Says how busy the worker threads of a node have been in the last few seconds. Both `load` and
// `utilization` are moving averages. Plain value.
struct NodeWork {
  // A node is saturated from this utilization on.
  static constexpr double kSaturation = 0.8;

  // The number of running and runnable actors for each worker. It can exceed 1, so it tells two
  // saturated nodes apart.
  double load = 0;
  // The fraction of the workers' time in which they ran actors, from 0 to 1.
  double utilization = 0;

  bool is_saturated() const { return utilization >= kSaturation; }

  bool operator==(const NodeWork&) const = default;
};

// A grain or a top-level actor that keeps the workers of a node busy. The work of an actor includes
// that of its descendants.
struct BusyActor {
  // Of a grain: its GrainId::text().
  std::string name = {};
  std::string kind = {};
  bool is_grain = false;
  // The average number of workers that run it: 0.25 is a quarter of the time of one worker.
  double workers = 0;

  bool operator==(const BusyActor&) const = default;
};

// Says how busy a node is, and which actors and grains cause the most work. Plain value.
struct WorkReport {
  static constexpr std::size_t kMaxBusiest = 256;

  NodeWork work = {};
  // The number of the node's workers.
  std::size_t workers = 0;
  // The busiest first. Those that have stopped or left are not listed.
  std::vector<BusyActor> busiest = {};

  bool operator==(const WorkReport&) const = default;
};

}  // namespace goakt
