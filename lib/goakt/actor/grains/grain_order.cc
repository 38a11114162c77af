#include "goakt/actor/grains/grains.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/ports/sent_tells.h"
#include "goakt/actor/system.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// The members of Grains that keep tells in order when a grain changes its node
// (docs/internals/moves.md#the-order-of-tells-to-a-grain).

namespace goakt::internal {

namespace {

using Purpose = FlushGrain::Purpose;

// A flush ends at once if its node fails. Otherwise it may wait for a full mailbox, or for the
// handover of a store to another datacenter. It is then sent again, with twice the timeout.
constexpr Duration kGrainFlushTimeout = std::chrono::minutes(3);
constexpr Duration kGrainFlushRetryDelay = std::chrono::milliseconds(50);
constexpr Duration kSendingPollInterval = std::chrono::milliseconds(1);
// A full mailbox can hold up the tells of a grain for any time, during which it handles nothing.
constexpr Duration kOwnTellsTimeout = std::chrono::seconds(5);
// After this time, a grain that waits for its tells lets the senders of its own waiting messages
// go, because it may be waiting for one of them.
constexpr Duration kOwnTellsPatience = std::chrono::milliseconds(250);

// Returns goakt://SYSTEM@HOST:PORT/.
std::string_view node_prefix_of(const Address& actor) {
  const std::string_view text = actor.text();
  return text.substr(0, text.size() - actor.qualified_name().size());
}

// Returns true if a flush was refused for its own sake, so that tells may still be on their way.
bool has_met_full_queue(const Error& error) {
  return error.is(ErrorCode::mailbox_full) || error.is(ErrorCode::overloaded) ||
         error.is(ErrorCode::remote_send_backpressure);
}

}  // namespace

bool Grains::leaves_trail(const Message& message) {
  return !RemoteAccess::is_ask(*message.get()) && !message.type().is_control &&
         !message.is<ActivateGrain>();
}

bool Grains::needs_activation(const Message& message) {
  const auto* const flush = message.as<FlushGrain>();
  return flush == nullptr || flush->purpose == Purpose::new_route;
}

std::shared_ptr<const void> Grains::note_departure(Shard& shard, const GrainId& id,
                                                   const Address& to, Message& message,
                                                   GrainSource source) {
  if (auto* const flush = message.as<FlushGrain>()) flush->source = next_hop(source);
  GrainTrails::Trail* trail = shard.trails.find(id);
  if (!leaves_trail(message)) return trail != nullptr ? trail->to : nullptr;
  if (trail == nullptr) {
    if (const TimePoint now = system_.clock.now(); shard.trails.needs_room(now))
      shard.trails.make_room(now, mark_tells());
    trail = &shard.trails.add(id, to);
  }
  trail->sources.set(static_cast<std::size_t>(source));
  return trail->to;
}

GrainTrails::Mark Grains::mark_tells() const {
  return [this, is_acknowledged = system_.ports.grains->mark_tells()](const Address& grain) {
    // In this order, because remoting calls follow_tells() before a tell counts as acknowledged.
    if (!is_acknowledged(grain)) return false;
    const MutexLock lock(arrivals_mutex_);
    return !next_arrivals_.contains(grain.text());
  };
}

bool Grains::is_held(const GrainId& id, const Queue& queue, const Message& message,
                     GrainSource source) const {
  // A flush holds only what has come no further than its own tells. It counts one more on each
  // node, as they do, so it waits only for flushes with higher counts, and never in a circle.
  if (source != GrainSource::left_over)
    return queue.predecessors != 0 || (!queue.flushed.empty() && source <= *queue.flushed.rbegin());
  // A grain that has ended in its start has not waited for the leftovers of its own predecessor.
  const auto* const flush = message.as<FlushGrain>();
  return flush != nullptr && flush->purpose == Purpose::leftovers && queue.predecessors != 0 &&
         flush->node == system_.address_prefix() && !find(id);
}

bool Grains::answer_flush(const Message& message) const {
  const auto* const flush = message.as<FlushGrain>();
  if (flush == nullptr) return false;
  if (flush->purpose == Purpose::new_route && flush->node != system_.address_prefix()) return false;
  RemoteAccess::answer(message.get()->origin, Message::make<Ack>());
  return true;
}

bool Grains::has_leftovers(const GrainId& id) {
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  const auto queue = shard.queues.find(id);
  if (queue == shard.queues.end() || !system_.running()) return false;
  const auto is_leftover = [](const Waiting& one) {
    return one.source == GrainSource::left_over && leaves_trail(one.message);
  };
  return queue->second.predecessors != 0 ||
         std::ranges::any_of(queue->second.messages, is_leftover);
}

void Grains::await_leftovers(const GrainId& id, const Address& predecessor) {
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  ++shard.queues[id].predecessors;
  const auto end = [](Queue& queue) { --queue.predecessors; };
  begin_flush(
      {id,
       predecessor,
       {Purpose::leftovers, GrainSource::left_over, std::string(node_prefix_of(predecessor))},
       [this, id, end] { end_flush(id, end); }});
}

bool Grains::awaits_leftovers(const GrainId& id) {
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  const auto queue = shard.queues.find(id);
  return queue != shard.queues.end() && queue->second.predecessors != 0;
}

void Grains::follow_tells(const Address& grain, const std::set<std::string_view>& senders) {
  const auto id = GrainId::from_path(grain.qualified_name());
  if (!id || !system_.ports.grains) return;
  Holds holds;
  for (const std::string_view sender : senders)
    holds.insert(moves_of(system_).sent_tells.hold_address(sender));
  const MutexLock lock(arrivals_mutex_);
  const auto [next, is_first] = next_arrivals_.try_emplace(std::string(grain.text()));
  if (!is_first) return next->second.merge(holds);
  begin_arrival_flush(*id, grain, std::move(holds));
}

void Grains::begin_arrival_flush(const GrainId& id, const Address& grain, Holds holds) {
  begin_flush(
      {id, grain, {Purpose::arrival}, [this, id, grain, holds = std::move(holds)]() mutable {
         holds.clear();
         end_arrival_flush(id, grain);
       }});
}

void Grains::end_arrival_flush(const GrainId& id, const Address& grain) {
  const MutexLock lock(arrivals_mutex_);
  const std::string& address = grain.text();
  if (Holds next = std::exchange(next_arrivals_[address], {}); !next.empty())
    return begin_arrival_flush(id, grain, std::move(next));
  next_arrivals_.erase(address);
}

void Grains::follow_trail(Shard& shard, const GrainId& id, const Message& flush) {
  const GrainTrails::Trail* const trail = shard.trails.find(id);
  FlushGrain next = *flush.as<FlushGrain>();
  // Outdated trails can form a circle. Without a node to ask, the flush ends at once.
  const bool leads_on =
      trail != nullptr && next.node.find(node_prefix_of(*trail->to)) == std::string::npos;
  next.source = next_hop(next.source);
  next.node += system_.address_prefix();
  begin_flush(
      {id, leads_on ? std::optional(*trail->to) : std::nullopt, std::move(next),
       [origin = flush.get()->origin] { RemoteAccess::answer(origin, Message::make<Ack>()); }});
}

void Grains::flush_if_moved(Shard& shard, const GrainId& id, const RemoteActor* owner) {
  const GrainTrails::Trail* const known = shard.trails.find(id);
  if (known == nullptr) return;
  if (owner != nullptr && known->to->host_port() == owner->address.host_port()) return;
  const GrainTrails::Trail trail = *shard.trails.take(id);
  const std::string node =
      owner != nullptr ? std::string(node_prefix_of(owner->address)) : system_.address_prefix();
  for (std::size_t hops = 0; hops < trail.sources.size(); ++hops) {
    if (!trail.sources.test(hops)) continue;
    const auto source = static_cast<GrainSource>(hops);
    shard.queues[id].flushed.insert(source);
    const auto end = [source](Queue& queue) { queue.flushed.extract(source); };
    begin_flush({id,
                 *trail.to,
                 {Purpose::new_route, next_hop(source), node},
                 [this, id, end] { end_flush(id, end); },
                 trail.to});
  }
  // The earlier tells are about to arrive there, and the grain may move again before the next one.
  if (owner != nullptr) shard.trails.add(id, owner->address).sources = trail.sources;
}

void Grains::begin_flush(Flush flush) {
  send_flush_after(Duration::zero(), std::make_shared<const Flush>(std::move(flush)),
                   kGrainFlushTimeout);
}

void Grains::send_flush_after(Duration delay, std::shared_ptr<const Flush> flush,
                              Duration timeout) {
  const RemoteAccess runtime(*system_.facade);
  runtime.tasks().after(delay, [this, runtime, timeout, flush = std::move(flush)] {
    if (!flush->sending.expired()) return send_flush_after(kSendingPollInterval, flush, timeout);
    const Pid former = flush->former ? system_.ports.grains->former_handle(*flush->former) : Pid();
    if (!former) return flush->on_end();
    // Each node on the way may end the ask a little before its deadline.
    const TimePoint overdue = system_.clock.now() + timeout / 2;
    const auto on_reply = [this, flush, timeout, overdue](const Result<Message>& reply) {
      if (!reply && has_met_full_queue(reply.error()))
        return send_flush_after(kGrainFlushRetryDelay, flush, timeout);
      // Two nodes on which the grain has ended in its start can wait for each other's leftovers.
      const bool may_wait_in_circle = flush->message.purpose == Purpose::leftovers &&
                                      flush->message.node == node_prefix_of(*flush->former) &&
                                      !find(flush->id);
      if (!reply && system_.clock.now() >= overdue && !may_wait_in_circle)
        return send_flush_after(kGrainFlushRetryDelay, flush, 2 * timeout);
      flush->on_end();
    };
    runtime.ask_async(former, Message::make<FlushGrain>(flush->message), activator_of(flush->id),
                      timeout, on_reply);
  });
}

bool Grains::awaits_tells(Cell& cell) {
  if (!system_.ports.grains || !system_.running()) return false;
  const GrainId id = grain_id_of(cell);
  TellMark tells(cell);
  // If it left before its predecessor's leftovers are here, the rest of them would go straight to
  // the next activation, ahead of those that this one passes on.
  if (tells.is_reached() && !awaits_leftovers(id)) return false;
  const TimePoint began = system_.clock.now();
  const auto step = [this, id, began, tells = std::move(tells)](Cell& grain) mutable {
    const Duration waited = system_.clock.now() - began;
    const bool has_sent_all = waited >= kOwnTellsTimeout || tells.is_reached();
    if (!system_.running() || (has_sent_all && !awaits_leftovers(id))) {
      end_stopped(grain);
      return true;
    }
    if (waited >= kOwnTellsPatience) let_senders_go(id);
    return false;
  };
  post(pid_of(cell), [step](Cell& grain) { poll_in_turn(grain, step); });
  return true;
}

void Grains::let_senders_go(const GrainId& id) {
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  const auto queue = shard.queues.find(id);
  if (queue == shard.queues.end()) return;
  std::vector<Waiting>& messages = queue->second.messages;
  for (Waiting& waiting : messages) waiting.hold.reset();
  if (queue->second.is_flushing()) return;
  // Senders on other nodes wait for these flushes.
  std::vector<Message> flushes;
  for (Waiting& waiting : messages) {
    waiting.source = GrainSource::left_over;
    if (!needs_activation(waiting.message)) flushes.push_back(std::move(waiting.message));
  }
  waiting_ -= std::erase_if(messages, [](const Waiting& one) { return !one.message; });
  lock.unlock();
  for (const Message& flush : flushes) answer_flush(flush);
}

void Grains::end_flush(const GrainId& id, const std::function<void(Queue&)>& end) {
  Shard& shard = shard_of(id);
  MutexLock lock(shard.mutex);
  const auto queue = shard.queues.find(id);
  if (queue == shard.queues.end()) return;  // The system has stopped.
  // What the flush has followed may still be here, if the grain is ending or a node has failed.
  std::ranges::stable_partition(queue->second.messages, [&](const Waiting& one) {
    return !is_held(id, queue->second, one.message, one.source);
  });
  end(queue->second);
  const Pid actor = find(id);
  const bool is_waiting = RemoteAccess::held_grain(actor).has_value();
  lock.unlock();
  if (is_waiting) open_mailbox_soon(id, actor);
  resume(id);
}

}  // namespace goakt::internal
