#pragma once

#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/system.h"
#include "goakt/durable/storage/expiry.h"

#include <atomic>

namespace goakt::internal {

// Enforces the time to live of a durable grain's state while the grain is active. The base class,
// storage::Expiry, decides whether the state has expired, but does so only when the state is
// loaded. If the grain is active at the expiry time, this class therefore restarts the grain, which
// loads the state again. This class also deactivates a grain at once if the grain was activated
// only to erase its expired state.
class GrainExpiry : public storage::Expiry {
 public:
  using Expiry::Expiry;

  // Like on_load(), during the start of the grain.
  storage::Transaction on_start(Cell& grain, storage::Loaded& row) {
    storage::Transaction changes = on_load(row, grain.system->clock.now());
    has_expired_inactive_ = changes.state && extension_of(grain).start->is_activation;
    return changes;
  }

  // Restarts the grain before its next message, so that a load decides whether the state has
  // expired.
  static void reload(Cell& grain) { request_stop(pid_of(grain), StopMode::restart, nullptr); }

  // Call it after each response. When a million states expire, their grains must not all stay in
  // memory until they are idle.
  void deactivate_if_unused(Cell& grain, const Transactions& transactions) {
    if (!has_expired_inactive_ || transactions.is_busy()) return;
    has_expired_inactive_ = false;
    if (grain.processed.load(std::memory_order_relaxed) == 0 && grain.depth() == 0 &&
        grain_options_of(grain).deactivate_after.count() > 0)
      grain.system->hooks.grains->deactivate(grain);
  }

 private:
  bool has_expired_inactive_ = false;  // The load of the activation has let the state expire.
};

}  // namespace goakt::internal
