#include "goakt/actor/ports/move.h"

#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/actor/ports/tree_walk.h"
#include "goakt/base/checked_time.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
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

ArrivedTrees& arrived_trees_of(const System& system) {
  return static_cast<Moves&>(*system.hooks.moves).arrived;
}

Result<ActorSnapshot> add_flow_state(const Cell& cell, ActorSnapshot snapshot) {
  try {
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

// Returns why an actor cannot continue its move.
Status check_departure(Cell& cell) {
  if (departure_of(cell)->is_done()) return fail(ErrorCode::request_timeout);
  if (cell.has(kStopping)) return fail(ErrorCode::dead);
  if (cell.has(kSuspended)) return fail(ErrorCode::suspended);
  return {};
}

// Returns true if the actor has no work left that cannot move. From `force_at` on, the rest of a
// long mailbox is left to the new node.
bool finish_work(Cell& cell, const MailboxMark& mark, TimePoint force_at) {
  const CellExtension& x = extension_of(cell);
  const bool is_forced = cell.system->clock.now() >= force_at;
  if (mark.is_reached(cell) || is_forced) cell.masked |= kMaskDeparting;
  enter_flow_phase(cell, is_forced ? FlowEndpoint::Phase::forced : FlowEndpoint::Phase::settling);
  return cell.masked == kMaskDeparting && x.async == nullptr && x.requests == nullptr &&
         (!x.flow || is_forced || x.flow->is_settled());
}

// Pauses an actor and its descendants, from the top down, in preparation for a move. Stopping an
// actor cannot be undone, so none is stopped until all of them are known to be ready to move.
class TreeAtRest {
 public:
  TreeAtRest(const Cell& top, TimePoint force_at) : force_at_(force_at), mark_(top) {}

  // Returns true when all actors of the tree are held, and the descendants have saved snapshots.
  bool advance(Cell& top) {
    if (walk_ && walk_->mode() == TreeWalk::Mode::flush) {
      if (!walk_->has_ended()) return false;
      walk_.reset();
      mark_ = MailboxMark(top);
    }
    const bool is_idle = finish_work(top, mark_, force_at_);
    if (!walk_ && !is_idle) return false;
    if (!walk_) begin_walk(top, TreeWalk::Mode::hold);
    if (is_idle && walk_->has_ended()) {
      // Actors that were held early may have got messages from others. Senders outside the tree
      // need not cease, so the number of passes is limited.
      if (walk_->is_current(top) || ++repeats_ > kMaxRepeats) return true;
      begin_walk(top, TreeWalk::Mode::hold);
    } else if (top.system->clock.now() - walk_began_ >= patience_) {
      // A descendant may be waiting for the reply of an actor that is held. So may the top-level
      // actor, which still handles notices.
      patience_ *= 2;
      top.masked &= static_cast<std::uint8_t>(~kMaskDeparting);
      begin_walk(top, TreeWalk::Mode::flush);
    }
    return false;
  }

  // Requires that advance() has returned true.
  void add_to(Cell& top, MovingTree& tree) { walk_->add_to(top, tree); }

  void release() {
    if (walk_) walk_->release();
  }

 private:
  static constexpr int kMaxRepeats = 8;

  void begin_walk(Cell& top, TreeWalk::Mode mode) {
    release();
    walk_began_ = top.system->clock.now();
    walk_.emplace(top, mode, force_at_, departure_of(top)->tree.encode_options);
  }

  TimePoint force_at_;
  MailboxMark mark_;
  std::optional<TreeWalk> walk_;
  TimePoint walk_began_;
  Duration patience_ = std::chrono::milliseconds(250);
  int repeats_ = 0;
};

// Returns a tree without descendants.
MovingTree tree_of(const Cell& top, const ActorSnapshot& snapshot) {
  MovingTree tree{std::string(top.name()), snapshot ? snapshot->size() : 0};
  if (!snapshot) tree.losses.push_back({tree.name, Loss::Kind::state, kSavesNoSnapshot});
  return tree;
}

// After an error, nothing has stopped.
Status stop_for_move(Cell& cell, TreeAtRest& at_rest) {
  Departure& departure = *departure_of(cell);
  ArrivedTrees& arrived = arrived_trees_of(*cell.system);
  GOAKT_TRY(ActorSnapshot snapshot, call_save_snapshot(cell));
  MovingTree tree = tree_of(cell, snapshot);
  at_rest.add_to(cell, tree);
  // Snapshots that still wait since the last move travel on.
  for (Descendant& waiting : arrived.waiting_below(cell))
    tree.descendants.push_back(std::move(waiting));
  GOAKT_CHECK(departure.tree.review(tree));
  GOAKT_TRY(departure.snapshot, add_flow_state(cell, std::move(snapshot)));
  departure.descendants = std::move(tree.descendants);
  arrived.forget(cell);
  // The new object subscribes again. Both at once would get a published message twice.
  detach(cell, &CellExtension::subscriptions);
  begin_stop(cell, StopMode::move, nullptr);
  return {};
}

// Takes what an actor has had since its last move, if it has not started since.
Status take_arrival(const Cell& cell, const Arrival& arrival, Departure& departure) {
  MovingTree tree = tree_of(cell, arrival.snapshot);
  tree.descendants = arrival.descendants;
  GOAKT_CHECK(departure.tree.review(tree));
  departure.snapshot = arrival.snapshot;
  departure.descendants = std::move(tree.descendants);
  return {};
}

// An actor that has not started since its last move has failed is stopped already.
void move_unstarted(Cell& cell) {
  CellExtension& x = extension_of(cell);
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
  CellExtension& x = extension_of(cell);
  const bool is_unstarted = x.start && x.start->after_move;
  if (is_unstarted) {
    if (Status taken = take_arrival(cell, *x.start->after_move, *departure); !taken) {
      departure->finish(unexpected(std::move(taken).error()));
      return;
    }
  }
  cell.flags.fetch_or(kDeparting, std::memory_order_release);
  x.departure = departure;
  if (is_unstarted) return move_unstarted(cell);
  // Before the mark is taken, so that it includes the last message for a consumer.
  enter_flow_phase(cell, FlowEndpoint::Phase::settling);
  poll_in_turn(cell, [at_rest = std::make_shared<TreeAtRest>(cell, force_at)](Cell& actor) {
    Status proceeds = check_departure(actor);
    if (proceeds && !at_rest->advance(actor)) return false;
    if (proceeds) proceeds = stop_for_move(actor, *at_rest);
    if (proceeds) return true;
    at_rest->release();
    stay(actor, std::move(proceeds).error());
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
  x.arrival = std::make_shared<Arrival>(Arrival{.snapshot = std::move(departure->snapshot),
                                                .descendants = std::move(departure->descendants),
                                                .make_child = departure->tree.make_child});
  x.stop_mode = StopMode::restart;
  begin_start(cell);
}

// Its tree has moved already, so a child that cannot read its snapshot starts without it.
Status restore_child(Cell& cell, const std::string& snapshot) {
  Status restored;
  try {
    restored = cell.actor->restore_snapshot(snapshot);
  } catch (...) {
    restored = unexpected(current_exception_error());
  }
  if (restored) return {};
  arrived_trees_of(*cell.system)
      .on_restore_failed(cell, std::move(restored).error().while_doing("restore_snapshot"));
  if (cell.factory == nullptr) return {};
  delete std::exchange(cell.actor, nullptr);
  cell.actor = cell.factory->make().release();
  return {};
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
  if (!is_top_level(cell)) return restore_child(cell, *arrival.snapshot);
  const auto& flow = extension_of(cell).flow;
  if (!flow) return cell.actor->restore_snapshot(*arrival.snapshot);
  GOAKT_TRY(const ActorSnapshot snapshot, flow->unpack(*arrival.snapshot));
  return snapshot ? cell.actor->restore_snapshot(*snapshot) : Status();
}

void Moves::on_arrived(Cell& cell, const Arrival& arrival) {
  if (is_top_level(cell))
    arrived.add(cell, arrival);
  else
    arrived.on_child_started(cell);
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

void observe_losses(ActorSystem& system, LossObserver observer) {
  internal::arrived_trees_of(internal::System::of(system)).set_observer(std::move(observer));
}

std::function<void()> begin_move(const Pid& actor, Duration grace,
                                 std::function<void(Result<ActorSnapshot>)> done, TreeMove tree) {
  internal::System& system = internal::System::of(*actor.system());
  const auto departure = std::make_shared<internal::Departure>(std::move(done));
  departure->tree = std::move(tree);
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
