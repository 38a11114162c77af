#include "goakt/node/operations/node_shutdown.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/system.h"
#include "goakt/base/async/cancellation.h"
#include "goakt/base/checked_time.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/placement/io/actor_mover.h"
#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/timing.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/node/operations/internal/waiting_tells.h"
#include "goakt/node/operations/move_operation.h"

#include <algorithm>
#include <cstdint>
#include <functional>

namespace goakt::operations {

Duration grace_before_storing(const config::Settings& settings) {
  return std::min<Duration>(settings.get(config::kShutdownActorGrace),
                            settings.get(config::kShutdownDrainTimeout));
}

void record_losses_of_stop(Operations& operations, const std::string& node,
                           const cluster::LossReport& losses) {
  if (losses.empty()) return;
  const OperationPtr stop = operations.begin({"node.shutdown", node, "shutdown", ""});
  report_losses(*stop, losses);
  operations.finish(*stop, failure_of_lossy_stop());
}

bool NodeShutdown::is_another_in_service() const {
  const cluster::ClusterView view = deps_.view.get();
  return std::ranges::any_of(view.peers(), cluster::is_in_service);
}

coro::Task<bool> NodeShutdown::drain(const Cause& cause) {
  const config::Settings settings = deps_.settings();
  const cluster::ClusterView view = deps_.view.get();
  if (!settings.get(config::kShutdownDrain) || !deps_.system.is_running() || view.peers().empty())
    co_return false;
  if (LocalActors(deps_.system).are_actors_paused() || !view.has_quorum() ||
      !is_another_in_service()) {
    if (deps_.system.num_actors() != 0)
      deps_.log.warn("the node stops without a drain, because no member can take its actors now",
                     {{"remaining", drainer_.count_movable_actors()}});
    co_return false;
  }
  const cluster::MoveLimits limits{.grace = settings.get(config::kShutdownActorGrace),
                                   .deadline = settings.get(config::kShutdownDrainTimeout),
                                   .accepted = cluster::AcceptedLosses::all};
  const bool drains = !skipped_.stop_requested();
  bool has_succeeded = false;
  if (drains) has_succeeded = co_await drainer_.drain_for_shutdown(cause, limits);
  // If all other members stop too, there was no place for the actors.
  is_drain_incomplete_ =
      !has_succeeded && is_another_in_service() && drainer_.count_movable_actors() != 0;
  co_return drains;
}

coro::Task<> NodeShutdown::prepare() {
  if (began_) co_return;
  began_ = deps_.clock.now();
  co_await drainer_.begin_shutdown();

  const Cause cause{.by = "shutdown"};
  const bool was_requested = drainer_.has_decided_to_leave();
  const GrainAccess grains(deps_.system);
  const bool had_grains = grains.count() != 0;
  if (!was_requested) {
    const bool has_drained = co_await drain(cause);
    if (!has_drained && deps_.system.is_running()) losses_ = drainer_.forecast_stop(losses_).losses;
  }
  // Other members send to the former grains of this node until it has forwarded a message of
  // theirs.
  const bool has_drained_grains = had_grains && grains.count() == 0;
  // Any member can be a gateway. Other datacenters choose another one when they next ask for its
  // state.
  const bool may_be_gateway =
      config::topology_of(deps_.settings()).is_datacenter && is_another_in_service();
  co_await state_.enter(cluster::NodeState::leaving, cause);
  // A tree that was accepted just before must have arrived when the snapshots are stored.
  const Duration grace = grace_before_storing(deps_.settings());
  co_await drainer_.await_starting_actors(grace, std::stop_token());

  // Clients need time to finish their requests, and to fetch the result of the operation.
  const Duration linger = deps_.settings().get(config::kShutdownLinger);
  if (was_requested || has_drained_grains || may_be_gateway || deps_.placement.is_forwarding())
    co_await coro::sleep_unless_stopped(skipped_.get_token(), linger);
}

coro::Task<> NodeShutdown::finish_forwarding() {
  Status quiet = co_await deps_.mover.close(cluster::kForwardingTimeout);
  const TimePoint deadline =
      time_after(*began_, deps_.settings().get(config::kShutdownDrainTimeout));
  const std::function<bool(std::uint64_t)> keep_waiting = [&](std::uint64_t) {
    return deps_.system.is_running() && !skipped_.stop_requested() && deps_.clock.now() < deadline;
  };
  const std::uint64_t tells = co_await await_waiting_tells(deps_, keep_waiting);
  if (tells != 0) {
    deps_.log.warn("the node stops before all tells were delivered; they may be lost",
                   {{"tells", tells}});
    losses_.add(cluster::LossReport::Item{cluster::LossReport::Kind::messages, "",
                                          "the node stopped before it had delivered them", tells});
    const cluster::ClusterView view = deps_.view.get();
    if (!view.peers().empty()) is_drain_incomplete_ = true;
  } else if (!quiet) {
    quiet = co_await deps_.mover.close(2 * cluster::kForwardingQuietPeriod);
    if (!quiet)
      deps_.log.warn(
          "this node still forwards messages to actors that have moved; some may be lost");
  }
  record_losses_of_stop(deps_.operations, state_.name(), losses_);
  skipped_.request_stop();  // Nothing is left to skip.
}

bool NodeShutdown::skip_drain() {
  if (!skipped_.request_stop()) return false;
  runner_.strand().dispatch([this] { drainer_.cancel(); });
  return true;
}

}  // namespace goakt::operations
