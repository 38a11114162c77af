#pragma once

#include "tests/simulation/state/ledger.h"

#include <cstdint>
#include <memory>
#include <set>
#include <vector>

namespace goakt {
class ActorSystem;
}

namespace sim::state {

struct Scene;

// Registers a projection that folds all events into one number. Its handler sometimes waits or
// fails.
Status register_projection(goakt::ActorSystem& system, Scene& scene);

// Operates that projection, and checks its invariants:
//
//   projection   After each save, its state has the events up to its stored position: each once, in
//                order, and without those that an operator has skipped.
//   retention    No event is removed before the projection has passed it.
class ProjectionAudit {
 public:
  ProjectionAudit(Ledger& ledger, db::Engine& engine)
      : ledger_(ledger), connection_(engine.connect()) {}

  void check();
  // Call the first before each poll, which may remove events, and the second after it.
  void copy_new_events();
  void check_retention();
  bool has_caught_up();

  // Does nothing unless the projection has stopped.
  void skip();
  void reset();

  // The machine on which it belongs. Earlier ones may still run it.
  MachineId host = 0;

 private:
  Ledger& ledger_;
  const std::unique_ptr<db::Connection> connection_;
  std::set<std::int64_t> skipped_;
  std::vector<db::EventRow> feed_;
  std::int64_t expired_ = 0;  // the events that polls have removed
  std::int64_t start_ = 0;    // that number at the last reset
};

}  // namespace sim::state
