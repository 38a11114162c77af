#include "goakt/node/operations/internal/waiting_tells.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/remote/peer_client.h"

#include <chrono>

namespace goakt::operations {

coro::Task<std::uint64_t> await_waiting_tells(
    const Dependencies& deps, const std::function<bool(std::uint64_t)>& keep_waiting) {
  constexpr std::chrono::milliseconds kInterval{25};
  // A tell that waits for a lookup or an acknowledgement may still reach a backlog. But this node
  // may never be without such tells, so they count only for a while after the last move or backlog.
  const Duration flight_time = remote::ClientOptions().tell_timeout;
  coro::Strand& strand = coro::Strand::current();
  ActorSystem& system = deps.system;
  const auto& directory =
      static_cast<const cluster::ActorDirectory&>(*RemoteAccess(system).ports().directory);
  TimePoint acknowledged_at = strand.now();
  if (is_forwarding(system, flight_time)) acknowledged_at += flight_time;
  for (;;) {
    // In the order of the queues, so that a tell that advances meanwhile is not missed.
    const std::uint64_t at_senders = deps.tells_for_former_actors();
    const std::uint64_t in_mailboxes = messages_to_forward(system);
    const std::uint64_t in_routes = directory.held_messages();
    const bool is_resolving = directory.is_resolving();
    const remote::ClientStats sent = deps.client.stats();
    const std::uint64_t waiting = at_senders + in_mailboxes + in_routes + sent.backlogged_tells;

    const TimePoint now = strand.now();
    if (at_senders + sent.backlogged_tells != 0) acknowledged_at = now + flight_time;
    const bool is_in_flight = is_resolving || sent.pending_tells != 0;
    if (waiting == 0 && (!is_in_flight || now >= acknowledged_at)) co_return waiting;
    const cluster::ClusterView view = deps.view.get();
    if (view.peers().empty() || !keep_waiting(waiting)) co_return waiting;
    co_await strand.sleep(kInterval);
  }
}

}  // namespace goakt::operations
