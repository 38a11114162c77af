#include "goakt/actor/ports/move.h"

#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/base/checked_time.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

namespace goakt::internal {

namespace {

void poll_at_intervals(Cell& cell, std::function<bool(Cell&)> step, Duration interval) {
  constexpr Duration kMaxInterval = std::chrono::milliseconds(20);
  if (step(cell)) return;
  const Duration next = std::min(interval * 5 / 4, kMaxInterval);
  cell.system->timers.after(interval, [pid = pid_of(cell), step = std::move(step), next] {
    post(pid, [step, next](Cell& again) { poll_at_intervals(again, step, next); });
  });
}

Result<ActorSnapshot> call_save_snapshot(const Cell& cell) {
  try {
    ActorSnapshot snapshot = cell.actor->save_snapshot();
    const auto& flow = extension_or_null(cell)->flow;
    return flow ? flow->pack(std::move(snapshot)) : std::move(snapshot);
  } catch (...) {
    return unexpected(current_exception_error().while_doing("save_snapshot"));
  }
}

// Ends a move before the actor has been stopped for it.
void stay(Cell& cell, Error why) {
  cell.masked &= static_cast<std::uint8_t>(~kMaskDeparting);
  cell.flags.fetch_and(~std::uint32_t{kDeparting}, std::memory_order_release);
  enter_flow_phase(cell, FlowEndpoint::Phase::running);
  take_departure(cell)->finish(unexpected(std::move(why)));
}

// Returns true if the actor has no work left that cannot move. From `force_at` on, the rest of a
// long mailbox is left to the new node.
Result<bool> finish_work(Cell& cell, const MailboxMark& mark, TimePoint force_at) {
  const CellExtension& x = extension_of(cell);
  if (departure_of(cell)->is_done()) return fail(ErrorCode::request_timeout);
  if (cell.has(kStopping)) return fail(ErrorCode::dead);
  if (cell.has(kSuspended)) return fail(ErrorCode::suspended);
  const bool is_forced = cell.system->clock.now() >= force_at;
  if (mark.is_reached(cell) || is_forced) cell.masked |= kMaskDeparting;
  enter_flow_phase(cell, is_forced ? FlowEndpoint::Phase::forced : FlowEndpoint::Phase::settling);
  return cell.masked == kMaskDeparting && x.async == nullptr && x.requests == nullptr &&
         (!x.flow || is_forced || x.flow->is_settled());
}

// Each descendant holds `token` until it has had a turn.
void probe_descendants(Cell& cell, const std::shared_ptr<void>& token) {
  for (const Pid& child : pid_of(cell).children())
    post(child, [token](Cell& next) { probe_descendants(next, token); });
}

// Finds out whether the descendants of an actor can stop. A stop cannot be undone, so one that is
// stuck in a message would leave the actor without its other children and unable to continue.
class DescendantProbe {
 public:
  bool have_all_responded(Cell& cell) {
    if (!std::exchange(has_begun_, true)) {
      const auto token = std::make_shared<char>();
      token_ = token;
      probe_descendants(cell, token);
    }
    return token_.expired();
  }

 private:
  bool has_begun_ = false;
  std::weak_ptr<void> token_;
};

void stop_for_move(Cell& cell) {
  auto snapshot = call_save_snapshot(cell);
  if (!snapshot) return stay(cell, std::move(snapshot).error());
  departure_of(cell)->snapshot = *std::move(snapshot);
  // The new object subscribes again. Both at once would get a published message twice.
  detach(cell, &CellExtension::subscriptions);
  begin_stop(cell, StopMode::move, nullptr);
}

// An actor that has not started since its last move has failed is stopped already.
void move_unstarted(Cell& cell) {
  CellExtension& x = extension_of(cell);
  departure_of(cell)->snapshot = x.start->after_move->snapshot;
  x.start.reset();
  cancel_async(cell);
  finish_all(std::exchange(x.completions, {}), Error(ErrorCode::relocation_in_progress));
  x.stop_mode = StopMode::move;
  cell.masked |= kMaskDeparting;
  detach(cell, &CellExtension::subscriptions);
  end_life(cell);
  cell.system->hooks.moves->on_stopped_for_move(cell);
}

void depart(Cell& cell, const std::shared_ptr<Departure>& departure, TimePoint force_at) {
  if (cell.has(kDeparting)) {
    departure->finish(fail(ErrorCode::relocation_in_progress, "the actor is moving already"));
    return;
  }
  cell.flags.fetch_or(kDeparting, std::memory_order_release);
  CellExtension& x = extension_of(cell);
  x.departure = departure;
  if (x.start && x.start->after_move) return move_unstarted(cell);
  // Before the mark is taken, so that it includes the last message for a consumer.
  enter_flow_phase(cell, FlowEndpoint::Phase::settling);
  poll_in_turn(
      cell, [mark = MailboxMark(cell), force_at, probe = DescendantProbe()](Cell& actor) mutable {
        auto is_ready = finish_work(actor, mark, force_at);
        if (is_ready && !(*is_ready && probe.have_all_responded(actor))) return false;
        if (is_ready)
          stop_for_move(actor);
        else
          stay(actor, std::move(is_ready).error());
        return true;
      });
}

// Ends a move after the actor has been stopped for it.
void continue_here(Cell& cell) {
  CellExtension& x = extension_of(cell);
  const auto departure = take_departure(cell);
  if (departure->must_stop) return end_stopped(cell);
  cell.masked &= static_cast<std::uint8_t>(~kMaskDeparting);
  cell.flags.fetch_and(~std::uint32_t{kDeparting}, std::memory_order_release);
  x.arrival = std::make_shared<Arrival>(Arrival{.snapshot = std::move(departure->snapshot)});
  x.stop_mode = StopMode::restart;
  begin_start(cell);
}

}  // namespace

void poll_in_turn(Cell& cell, std::function<bool(Cell&)> step) {
  poll_at_intervals(cell, std::move(step), std::chrono::milliseconds(1));
}

void Moves::on_destroy() {
  for (const Pid& forwarder : forwarders.running()) discard_unstopped(*PidAccess::cell(forwarder));
}

Status Moves::restore(Cell& cell, const Arrival& arrival) {
  if (!arrival.snapshot) return {};
  const auto& flow = extension_of(cell).flow;
  if (!flow) return cell.actor->restore_snapshot(*arrival.snapshot);
  GOAKT_TRY(const ActorSnapshot snapshot, flow->unpack(*arrival.snapshot));
  return snapshot ? cell.actor->restore_snapshot(*snapshot) : Status();
}

void Moves::stop(Cell& cell, StopMode mode, CompletionPtr completion) {
  if (cell.has(kMoved))
    return forward_command(cell,
                           mode == StopMode::restart ? RemoteCommand::restart : RemoteCommand::stop,
                           std::move(completion));
  if (mode != StopMode::stop) {
    if (completion) completion->finish(fail(ErrorCode::relocation_in_progress));
    return;
  }
  // The stop waits until it is known which node has the actor, unless this node stops.
  if (completion) extension_of(cell).completions.push_back(std::move(completion));
  Departure& departure = *departure_of(cell);
  departure.must_stop = true;
  departure.forwards_stop = true;
  if (departure.has_stopped && !cell.system->running()) end_stopped(cell);
}

void Moves::on_stopped_for_move(Cell& cell) {
  Departure& departure = *departure_of(cell);
  departure.has_stopped = true;
  if (departure.must_stop) return end_stopped(cell);
  if (!departure.finish(departure.snapshot)) continue_here(cell);
}

}  // namespace goakt::internal

namespace goakt {

using internal::Cell;

const Arrival* arrival_of(const Pid& actor) {
  const auto* x = internal::extension_or_null(*internal::PidAccess::cell(actor));
  return x == nullptr ? nullptr : x->arrival.get();
}

std::function<void()> begin_move(const Pid& actor, Duration grace,
                                 std::function<void(Result<ActorSnapshot>)> done) {
  internal::System& system = internal::System::of(*actor.system());
  const auto departure = std::make_shared<internal::Departure>(std::move(done));
  const TimePoint now = system.clock.now();
  system.timers.at(time_after(now, grace), [departure] {
    departure->finish(fail(ErrorCode::request_timeout,
                           "the actor has not finished its work within the grace period"));
  });
  system.dispatcher.normal().drain_lanes();
  // An actor that has ended, or ends first, destroys the task without running it.
  std::shared_ptr<void> finally(nullptr, [departure](void*) {
    if (!departure->has_begun) departure->finish(fail(ErrorCode::dead));
  });
  internal::post(actor, [departure, finally = std::move(finally),
                         force_at = time_after(now, grace / 2)](Cell& cell) {
    departure->has_begun = true;
    internal::depart(cell, departure, force_at);
  });
  return [departure] { departure->finish(fail(ErrorCode::request_canceled)); };
}

void finish_move(const Pid& actor, std::string address, std::shared_ptr<RemoteRoute> route,
                 std::function<void()> done) {
  // Calls `done` when the task is destroyed, also if the actor has stopped with the system.
  const std::shared_ptr<void> finally(nullptr, [done = std::move(done)](void*) { done(); });
  internal::post(actor, [address = std::move(address), route = std::move(route), finally](
                            Cell& cell) { forwarders_of(*cell.system).add(cell, address, route); });
}

void cancel_move(const Pid& actor) {
  internal::post(actor, [](Cell& cell) { internal::continue_here(cell); });
}

bool is_moving(const Pid& actor) {
  return internal::PidAccess::cell(actor)->has(internal::kDeparting);
}

void stop_on_this_node(const Pid& actor) {
  internal::post(actor, [](Cell& cell) {
    if (cell.has(internal::kMoved)) return;
    if (cell.has(internal::kStoppedForMove) && departure_of(cell))
      departure_of(cell)->must_stop = true;
    else
      begin_stop(cell, internal::StopMode::stop, nullptr);
  });
}

std::uint64_t messages_to_forward(ActorSystem& system) {
  return forwarders_of(internal::System::of(system)).waiting_messages();
}

}  // namespace goakt
