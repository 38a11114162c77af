#pragma once

#include "goakt/durable/storage/engine.h"
#include "goakt/testkit/memory_engine.h"
#include "tests/simulation/machine_clock.h"
#include "tests/simulation/state/ledger.h"
#include "tests/simulation/state/projection.h"
#include "tests/simulation/state/queries.h"
#include "tests/simulation/world.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>

namespace sim::state {

// What all parts of a run share. The seed also chooses the conditions, so that each fault is absent
// in some runs and frequent in others.
struct Scene {
  // Of the changes of one message.
  static constexpr std::size_t kMaxSize = 32 << 10;

  explicit Scene(std::uint64_t seed)
      : world(seed),
        retention(std::chrono::seconds(seed % 6 == 0 ? 1 : 0)),
        loaded_keys(seed % 4 == 1 ? 1 : 1'000) {
    if (seed % 3 == 0) projection.emplace(ledger, *engine);
  }

  bool chance(double probability) { return world.random().chance(probability); }

  // The same, but never after the faults have ended.
  bool trouble(double probability) { return !is_calm && chance(probability); }

  std::size_t below(std::size_t bound) { return world.random().below(bound); }

  template <class T>
  T one_of(std::initializer_list<T> values) {
    return values.begin()[below(values.size())];
  }

  World world;
  const Duration retention;       // of events, in every second run with a projection
  const std::size_t loaded_keys;  // In every fourth run, actors have to look up all keys.
  // Machine 0 has no process. It gives the database its clock.
  const std::shared_ptr<db::Engine> engine =
      db::open_memory(std::make_shared<MachineClock>(world, world.add({})),
                      {.event_retention = retention, .max_loaded_keys = loaded_keys});
  Ledger ledger{world, *engine};
  std::optional<ProjectionAudit> projection;  // if the run has one
  Queries queries{*this, *engine};
  bool is_calm = false;

  const ActorIndex actors = 1 + below(kMaxActors);
  const Duration timeout = std::chrono::seconds(one_of({1, 5}));
  // The usual limit for the way to the database, and for the way back.
  const Duration latency = std::chrono::milliseconds(one_of({2, 20, 200}));
  // Probabilities for each request, handler and wake-up.
  const double slow_requests = one_of({0.0, 0.03, 0.2});
  const double failed_requests = one_of({0.0, 0.03, 0.15});
  const double failed_handlers = one_of({0.0, 0.05, 0.25});
  const double lost_wakeups = one_of({0.0, 0.2, 1.0});
  // The share of asks and tells with an idempotency key.
  const double keyed_letters = one_of({0.0, 0.0, 0.3, 0.8});
};

}  // namespace sim::state
