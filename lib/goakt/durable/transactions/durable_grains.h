#pragma once

#include "goakt/actor/internal/hooks.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <atomic>
#include <memory>
#include <string>
#include <string_view>

namespace goakt::storage {
class Client;
}

namespace goakt::internal {

class System;

// The state that all durable grains of one actor system share, mainly the client of their database.
// That client normally runs its requests on a dedicated thread pool. In a deterministic test system
// (one with a seed), the actor scheduler runs the requests instead.
class DurableGrains final : public DurabilityHooks {
 public:
  explicit DurableGrains(System& system) : system_(system) {}

  // Null before the start, and if SystemOptions::state has no engine.
  storage::Client* client() const { return client_.get(); }

  // Records the last time that a grain's stored state was unreadable, with the grain's id and the
  // reason. A state counts as unreadable if neither this node nor a member with a newer version of
  // the application can read it.
  struct Unreadable {
    TimePoint time = TimePoint::min();
    std::string id = {};
    std::string reason = {};
  };

  Guarded<Unreadable> last_unreadable{Unreadable()};

  // Until when the actors with backlogs have used up their common share of the workers.
  std::atomic<TimePoint> share_used_until{TimePoint::min()};

  void on_start() override;
  void on_stopped() override;
  Result<std::shared_ptr<const IndexSet>> admit(std::string_view name, const DurableKind& kind,
                                                const SpawnOptions& options) override;
  Status check_name(const DurableKind& kind, const GrainId& id) const override;
  std::unique_ptr<Transactions> attach(Cell& cell) override;

 private:
  System& system_;
  std::shared_ptr<storage::Client> client_;  // constant after the start
  std::atomic<bool> is_pruning_{false};      // since the first durable kind
};

}  // namespace goakt::internal
