#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/placement/loss_report.h"
#include "goakt/node/operations/dependencies.h"
#include "goakt/node/operations/drainer.h"
#include "goakt/node/operations/operation_runner.h"
#include "goakt/node/operations/own_state.h"

#include <atomic>
#include <optional>
#include <stop_token>
#include <string>

namespace goakt::operations {

// Returns how long an actor that remains on a stopping node may work before its snapshot is stored.
GOAKT_INTERNAL_API Duration grace_before_storing(const config::Settings& settings);

// Adds the operation "node.shutdown", which has failed to keep these. Does nothing without a loss.
void record_losses_of_stop(Operations& operations, const std::string& node,
                           const cluster::LossReport& losses);

// Takes this node out of the cluster before its actors stop, as the settings shutdown.* say: it
// drains the node, lingers for clients, and forwards the last messages. Thread-safe, except that
// the coroutines must run on the strand of the OperationRunner.
class GOAKT_INTERNAL_API NodeShutdown {
 public:
  // The arguments must outlive it, and the runner must be closed before it is destroyed.
  NodeShutdown(const Dependencies& deps, OperationRunner& runner, OwnState& state, Drainer& drainer)
      : deps_(deps), runner_(runner), state_(state), drainer_(drainer) {}

  // Prepares the stop of the node. Replaces a drain that is running.
  coro::Task<> prepare();
  // The last step before the actors stop. Refuses further moves, and waits while messages arrive
  // for actors that have moved, or tells depend on this node. The latter ends at
  // shutdown.drain-timeout, which counts from the call of prepare().
  coro::Task<> finish_forwarding();
  // Makes both return as soon as the moves in progress have ended and their messages have had a few
  // seconds. Returns false if that changes nothing.
  bool skip_drain();

  // Returns true if the drain of prepare() has left actors that should have moved, although
  // another member was in service. They are relocated without their state and messages. Also
  // returns true if finish_forwarding() has left tells.
  bool is_drain_incomplete() const { return is_drain_incomplete_; }

 private:
  // Returns false if there has been no drain.
  coro::Task<bool> drain(const Cause& cause);
  bool is_another_in_service() const;

  const Dependencies& deps_;
  OperationRunner& runner_;
  OwnState& state_;
  Drainer& drainer_;
  std::atomic<bool> is_drain_incomplete_{false};
  std::stop_source skipped_;
  // These belong to the strand.
  std::optional<TimePoint> began_;
  // What no drain has reported. It becomes the result of an operation "node.shutdown".
  cluster::LossReport losses_;
};

}  // namespace goakt::operations
