#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/store.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

namespace goakt::cluster {

// Activates eager grains that have lost their node, and retries until each of them has responded or
// its record has been removed (docs/design/040-spreading-grains.md).
//
// A node keeps the grains that it has given up itself, and the Relocator adds those whose owners
// are gone. Nothing here has to survive: the record of a grain stays until a claim replaces it, so
// the coordinator continues if this node ends. Several nodes may keep the same grain. Thread-safe.
class GOAKT_INTERNAL_API GrainKeeper {
 public:
  // Why a grain has no node.
  enum class Cause : std::uint8_t {
    owner_gone,
    // It had to leave this node.
    displaced,
    // It could not start on this node. It still has a record only if it has run before.
    start_failed,
  };

  struct Options {
    NodeAddress self;
    // Asks the grain, wherever it is. Succeeds when it has started, and ends within a bounded time.
    std::function<void(const GrainId&, Callback<void>)> activate;
    RestartCheck check_restart = always_restart;
  };

  // A grain that has not been seen to run yet.
  struct Missing {
    GrainId id;
    bool has_left_here = false;
    unsigned failures = 0;
    std::string reason = "no member has confirmed the activation yet";
  };

  // `store` must exist until close().
  GrainKeeper(Clock& clock, Executor executor, Store& store, Options options);

  ~GrainKeeper() { close(); }

  // missing() has the grain when this returns. All further work runs on the executor.
  void keep(const GrainId& id, Cause cause);
  // In no particular order.
  std::vector<Missing> missing() const;
  // Returns true if a grain that has left this node is missing after fewer than `attempts`.
  bool is_handing_over(unsigned attempts) const;

  void close() { strand_->close(); }

 private:
  struct Kept {
    Missing grain;
    // The grain has lost a node again since the current attempt began, so a success proves nothing.
    bool is_outdated = false;
  };

  coro::Task<> pursue(GrainId id, Kept& kept, Cause cause);
  // Succeeds if the grain runs, or no longer has to. `was_silent` says that the last attempt has
  // timed out.
  coro::Task<Status> retry(const GrainId& id, bool was_silent);
  coro::Task<Result<bool>> needs_activation(const GrainId& id, bool was_silent);
  coro::Task<Status> activate(const GrainId& id);

  const std::shared_ptr<coro::Strand> strand_;
  Store& store_;
  const Options options_;

  // Each entry has one coroutine, which erases it.
  std::unordered_map<GrainId, Kept> kept_;
  std::size_t open_reads_ = 0;
  coro::Signal reads_ended_;
};

}  // namespace goakt::cluster
