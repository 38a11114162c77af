#pragma once

#include "goakt/durable/storage/engine.h"
#include "tests/simulation/state/ledger.h"

#include <array>
#include <cstddef>
#include <memory>
#include <optional>
#include <vector>

namespace goakt {
class ActorSystem;
}

namespace sim::state {

struct Scene;

// Sends queries, and checks their results. Only some processes have an index of the kind
// `verified`, as in a rolling update, so its rows keep becoming stale and being backfilled.
//
//   query   A result is what a full scan has found at one moment between the call and its result.
//           So it has all changes that were acknowledged before, and is never partial.
class Queries {
 public:
  explicit Queries(Scene& scene, db::Engine& engine)
      : scene_(scene), connection_(engine.connect()) {}

  // Does nothing if the process lacks the index of that actor's kind.
  void send(const goakt::ActorSystem& system, ActorIndex actor);

  // The database serves a query now.
  void on_served() { scans_.push_back(scan()); }

  static bool has_index(const goakt::ActorSystem& system, ActorIndex actor);

  // Counts the results of send() for that actor.
  std::size_t results(ActorIndex actor) const { return results_[actor]; }

 private:
  using Scan = std::array<std::optional<db::ActorRow>, kMaxActors>;

  Scan scan() const;

  Scene& scene_;
  const std::unique_ptr<db::Connection> connection_;
  std::vector<Scan> scans_;
  std::array<std::size_t, kMaxActors> results_{};
};

}  // namespace sim::state
