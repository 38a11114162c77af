#pragma once

#include "tests/simulation/state/ledger.h"

#include <cstdint>
#include <memory>
#include <set>

namespace goakt {
class ActorSystem;
}

namespace sim::state {

struct Scene;

// Registers a projection that folds all events into one number. Its handler sometimes waits or
// fails.
Status register_projection(goakt::ActorSystem& system, Scene& scene);

// Operates that projection, and checks its invariant:
//
//   projection   After each save, its state has the events up to its stored position: each once, in
//                order, and without those that an operator has skipped.
class ProjectionAudit {
 public:
  ProjectionAudit(Ledger& ledger, db::Engine& engine)
      : ledger_(ledger), connection_(engine.connect()) {}

  void check();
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
};

}  // namespace sim::state
