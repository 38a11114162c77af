#include "goakt/actor/ports/move.h"

#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/belongings.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/actor/ports/directory.h"
#include "goakt/actor/ports/tree_inventory.h"
#include "goakt/actor/ports/tree_walk.h"
#include "goakt/actor/timers/own_timers.h"
#include "goakt/actor/timers/scheduler.h"
#include "goakt/actor/topics/topics.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/mutex.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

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
  const auto departure = std::static_pointer_cast<Departure>(extension_of(cell).departure);
  end_departure(cell);
  enter_flow_phase(cell, FlowEndpoint::Phase::running);
  departure->finish(unexpected(std::move(why)));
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
  if (is_unstarted(cell)) {
    cell.masked |= kMaskDeparting;
    return true;
  }
  const bool is_forced = cell.system->clock.now() >= force_at;
  if (mark.is_reached(cell) || is_forced || (cell.masked & kMaskHeld) != 0)
    cell.masked |= kMaskDeparting;
  enter_flow_phase(cell, is_forced ? FlowEndpoint::Phase::forced : FlowEndpoint::Phase::settling);
  return (cell.masked & ~kMaskHeld) == kMaskDeparting && x.async == nullptr &&
         x.requests == nullptr && (!x.flow || is_forced || x.flow->is_settled());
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
      // Actors that were held early may have got messages from others, which may not be able to
      // move. Senders outside the tree need not cease, so the passes are limited.
      const TimePoint now = top.system->clock.now();
      if (repeats_++ == 0) repeats_end_ = now + kRepeatTime;
      if (repeats_ > kMaxRepeats || (repeats_ > kMinRepeats && now >= repeats_end_)) return true;
      if (!is_unstarted(top) && count_unsendable(top) != 0) {
        release();
        walk_.reset();
        mark_ = MailboxMark(top);
        top.masked &= static_cast<std::uint8_t>(~kMaskDeparting);
        return false;
      }
      if (walk_->is_current(top)) return true;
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
  Status add_to(Cell& top, MovingTree& tree) { return walk_->add_to(top, tree); }

  void release() {
    if (walk_) walk_->release();
  }

 private:
  static constexpr int kMinRepeats = 1;
  static constexpr int kMaxRepeats = 8;
  static constexpr Duration kRepeatTime = std::chrono::milliseconds(250);

  void begin_walk(Cell& top, TreeWalk::Mode mode) {
    release();
    walk_began_ = top.system->clock.now();
    walk_.emplace(top, mode, force_at_, departure_of(top)->tree);
  }

  TimePoint force_at_;
  MailboxMark mark_;
  std::optional<TreeWalk> walk_;
  TimePoint walk_began_;
  Duration patience_ = std::chrono::milliseconds(250);
  int repeats_ = 0;
  TimePoint repeats_end_;
};

// Calls the actor's post_stop after those of its descendants.
void stop_in_move(Cell& cell) {
  Departure& departure = join_departure(cell);
  departure.keeps_notices = true;
  departure.had_streams |= std::ranges::any_of(pid_of(cell).children(), [](const Pid& child) {
    return !moves_with_parent(*PidAccess::cell(child));
  });
  stop_for_move(cell);
}

// After an error, nothing has stopped.
Status save_and_stop(Cell& cell, TreeAtRest& at_rest) {
  Departure& departure = *departure_of(cell);
  MovingTree tree{std::string(cell.name())};
  GOAKT_TRY(tree.belongings, save_actor(cell, tree.name, departure.tree, tree.losses));
  tree.snapshot_bytes = departure.snapshot ? departure.snapshot->size() : 0;
  GOAKT_CHECK(at_rest.add_to(cell, tree));
  // Descendants that still wait since the last move travel on.
  for (Descendant& waiting : moves_of(*cell.system).arrived.waiting_below(cell))
    tree.descendants.push_back(std::move(waiting));
  tree.belongings.has_backlog = cell.depth() != 0 && !tree.descendants.empty();
  tree.belongings.moving_receivers =
      moves_of(*cell.system).sent_tells.moving_receivers_of(tree.name);
  if (const auto& stored = cell.system->hooks.stored)
    tree.belongings.has_unread_row = stored->has_unread_row(tree.name);
  departure.topics = topics_of_tree(tree.belongings, tree.descendants);
  GOAKT_CHECK(departure.tree.review(tree));
  // Otherwise the snapshot is that of the last attempt, and has the flow already.
  if (!is_unstarted(cell)) {
    GOAKT_TRY(departure.snapshot, add_flow_state(cell, std::move(departure.snapshot)));
  }
  stop_in_move(cell);
  return {};
}

// Makes `departure` that of a top-level actor.
void attach_departure(Cell& cell, const std::shared_ptr<Departure>& departure) {
  // The actor has not started since its last move has failed.
  if (const auto earlier = take_departure(cell)) {
    departure->notices = std::exchange(earlier->notices, {});
    departure->has_state = earlier->has_state;
    departure->keeps_notices = true;
  }
  cell.flags.fetch_or(kDeparting, std::memory_order_release);
  extension_of(cell).departure = departure;
}

void depart(Cell& cell, const std::shared_ptr<Departure>& departure, TimePoint force_at) {
  if (cell.has(kDeparting)) {
    departure->finish(fail(ErrorCode::relocation_in_progress, "the actor is moving already"));
    return;
  }
  attach_departure(cell, departure);
  // Before the mark is taken, so that it includes the last message for a consumer.
  enter_flow_phase(cell, FlowEndpoint::Phase::settling);
  poll_in_turn(cell, [at_rest = std::make_shared<TreeAtRest>(cell, force_at)](Cell& actor) {
    Status proceeds = check_departure(actor);
    if (proceeds && !at_rest->advance(actor)) return false;
    if (proceeds) proceeds = save_and_stop(actor, *at_rest);
    if (proceeds) return true;
    at_rest->release();
    stay(actor, std::move(proceeds).error());
    return true;
  });
}

// Ends a move after the actor and its descendants have been stopped for it.
void continue_here(Cell& cell) {
  CellExtension& x = extension_of(cell);
  Departure* const departure = departure_of(cell);
  if (departure == nullptr || !departure->has_stopped || cell.has(kStopping)) return;
  if (departure->must_stop) return end_stopped(cell);
  departure->has_stopped = false;
  const std::vector<Pid> children = pid_of(cell).children();
  const bool has_own_children = std::ranges::any_of(
      children, [](const Pid& child) { return !PidAccess::cell(child)->has(kFromOutside); });
  const bool was_suspended = cell.has(kSuspended);
  const bool was_restarting = is_restarting(cell);
  const bool was_held = (cell.masked & kMaskHeld) != 0;
  const bool keeps_object =
      cell.actor != nullptr && (has_own_children || was_suspended || x.unread_snapshot != nullptr ||
                                (departure->has_state && !was_restarting));
  cell.masked &= static_cast<std::uint8_t>(~kMaskDeparting);
  cell.flags.fetch_and(~std::uint32_t{kDeparting}, std::memory_order_release);
  x.arrival = std::make_shared<Arrival>(Arrival{.snapshot = std::move(departure->snapshot)});
  x.stop_mode = StopMode::restart;
  // Before the parent, whose pre_start_async may ask them.
  for (const Pid& child : children) post(child, [](Cell& below) { continue_here(below); });
  // The failure from before the move has to take its course.
  if (was_suspended)
    post(pid_of(cell), [](Cell& again) { suspend(again, "it was suspended before its move"); });
  else if (was_restarting && keeps_object)
    request_stop(pid_of(cell), StopMode::restart, nullptr);
  else if (was_held)
    post(pid_of(cell), [](Cell& again) {
      static_cast<void>(hold_messages(again, "it was suspended before its move"));
    });
  begin_start(cell, keeps_object);
}

// Turns the cells of a tree that has stopped into forwarders. It works from the bottom up, because
// an actor leaves the node after its children. The last owner reports the losses.
class TreeForwarding : public std::enable_shared_from_this<TreeForwarding> {
 public:
  enum class Way : std::uint8_t { onward, back };

  TreeForwarding(Destination destination, Way way, std::function<void(std::vector<Loss>)> done)
      : destination_(std::move(destination)), way_(way), done_(std::move(done)) {}

  TreeForwarding(const TreeForwarding&) = delete;
  TreeForwarding& operator=(const TreeForwarding&) = delete;

  ~TreeForwarding() {
    handover_.reset();
    done_(std::move(losses_));
  }

  // The tree gets publications on this node until all members have made their cuts.
  void begin(Cell& top) {
    Topics& topics = topics_of(*top.system);
    if (const Departure* const departure = departure_of(top))
      handover_ =
          topics.hand_over(std::string(top.name()), destination_.address.text(), departure->topics);
    const TimePoint limit = top.system->clock.now() + kCutTimeout;
    poll_in_turn(top, [self = shared_from_this(), &topics, limit](Cell& cell) {
      if (self->handover_ && topics.awaits_cuts(*self->handover_) &&
          cell.system->clock.now() < limit)
        return false;
      self->visit(cell, nullptr);
      return true;
    });
  }

  // The actor owns `parent` until it has left, and its children own the like of it.
  void visit(Cell& cell, const std::shared_ptr<void>& parent) {
    const auto self = shared_from_this();
    const std::shared_ptr<void> token(nullptr, [self, parent, actor = pid_of(cell)](void*) {
      post(actor, [self, parent](Cell& in_turn) { self->forward(in_turn); });
    });
    for (const Pid& child : pid_of(cell).children())
      post(child, [self, token](Cell& below) { self->visit(below, token); });
  }

 private:
  void forward(Cell& cell) {
    if (cell.has(kStopping) || departure_of(cell) == nullptr) return;
    const std::string path = tree_path_of(cell);
    const bool is_back = way_ == Way::back;
    if (is_top_level(cell))
      add(moves_of(*cell.system).arrived.send_on(path, destination_, is_back));
    else if (!is_back && !destination_.descendants.contains(path))
      return abandon(cell, path);
    const Address address = address_at(destination_, path);
    auto route = destination_.route(pid_of(cell), address);
    if (!route) return;
    if (const std::uint64_t count = count_unsendable(cell); count != 0)
      add({loss_of_unsendable(path, count)});
    forwarders_of(*cell.system).add(cell, address, std::move(route), is_back);
  }

  void abandon(Cell& cell, const std::string& path) {
    if (!departure_of(cell)->is_saved)
      add({{path, Loss::Kind::child, "it was spawned while its tree stopped"}});
    const std::size_t count =
        extension_of(cell).stash.size() + static_cast<std::size_t>(cell.depth());
    if (count != 0)
      add({{path, Loss::Kind::messages, std::to_string(count) + " in its mailbox and its stash"}});
    end_stopped(cell);
  }

  void add(const std::vector<Loss>& losses) {
    MutexLock lock(mutex_);
    losses_.insert(losses_.end(), losses.begin(), losses.end());
  }

  const Destination destination_;
  const Way way_;
  const std::function<void(std::vector<Loss>)> done_;
  std::shared_ptr<Handover> handover_;
  Mutex mutex_;
  std::vector<Loss> losses_;
};

// The actor starts without its snapshot. Its tree goes back to the source if that is still
// possible, and otherwise the actor is suspended.
Status restore_or_report(Cell& cell, const std::string& snapshot) {
  Status restored;
  try {
    restored = cell.actor->restore_snapshot(snapshot);
  } catch (...) {
    restored = unexpected(current_exception_error());
  }
  if (restored) return {};
  count_failure(cell, &OutcomeCounts::failed_restores, restored.error());
  moves_of(*cell.system)
      .arrived.on_restore_failed(cell, snapshot,
                                 std::move(restored).error().while_doing("restore_snapshot"));
  if (cell.factory == nullptr) return {};
  delete std::exchange(cell.actor, nullptr);
  cell.actor = cell.factory->make().release();
  return {};
}

}  // namespace

Departure::~Departure() {
  for (Message& notice : notices) drop_control(notice.release());
}

void Departure::on_detach(Cell& cell) {
  scheduler_of(*cell.system).release_owned(pid_of(cell));
  finish(fail(ErrorCode::dead));
}

std::string UnreadSnapshot::explain() const {
  return error +
         "; move its tree to a node that can read the snapshot, or resume it without its state";
}

void UnreadSnapshot::on_detach(Cell& cell) {
  if (!has_post_start(cell)) send_post_start(cell);
  moves_of(*cell.system).arrived.report_late({tree_path_of(cell), Loss::Kind::state, error});
}

Moves& moves_of(const System& system) {
  return static_cast<Moves&>(*system.hooks.moves);
}

Departure& join_departure(Cell& cell) {
  CellExtension& x = extension_of(cell);
  if (!x.departure) x.departure = std::make_shared<Departure>();
  cell.masked |= kMaskDeparting;
  cell.flags.fetch_or(kDeparting, std::memory_order_release);
  return *departure_of(cell);
}

void end_departure(Cell& cell) {
  cell.masked &= static_cast<std::uint8_t>(~kMaskDeparting);
  cell.flags.fetch_and(~std::uint32_t{kDeparting}, std::memory_order_release);
  if (is_unstarted(cell)) return;
  scheduler_of(*cell.system).release_owned(pid_of(cell));
  const auto departure = take_departure(cell);
  if (!departure) return;
  for (Message& notice : std::exchange(departure->notices, {}))
    post_control(cell, PidAccess::generation(pid_of(cell)), notice.release(), nullptr);
}

Address address_at(const Destination& destination, std::string_view path) {
  if (top_level_path(path) == path) return destination.address;
  return destination.address.with_path(path);
}

Destination way_back(System& system, const Address& source) {
  return {source, [directory = system.ports.directory](const Pid& actor, const Address& to) {
            return directory ? directory->route_to_source(actor, to) : nullptr;
          }};
}

void send_back(const Pid& top, const Address& source, std::function<void()> done) {
  const auto forwarding = std::make_shared<TreeForwarding>(
      way_back(*PidAccess::cell(top)->system, source), TreeForwarding::Way::back,
      [done = std::move(done)](const std::vector<Loss>&) { done(); });
  // It succeeds in the actor's turn.
  const auto on_stopped = [top, forwarding](const Result<ActorSnapshot>& stopped) {
    if (!stopped) return;
    Cell& cell = *PidAccess::cell(top);
    if (has_cluster_name(cell)) cell.system->hooks.names->release(cell);
    forwarding->visit(cell, nullptr);
  };
  post(top, [departure = std::make_shared<Departure>(on_stopped)](Cell& cell) {
    if (cell.has(kStopping)) return;
    attach_departure(cell, departure);
    stop_in_move(cell);
  });
}

void poll_in_turn(Cell& cell, std::function<bool(Cell&)> step) {
  poll_at_intervals(cell, std::move(step), std::chrono::milliseconds(1));
}

void Moves::on_destroy() {
  for (const Pid& forwarder : forwarders.running()) discard_unstopped(*PidAccess::cell(forwarder));
}

bool has_post_start(const Cell& cell) {
  return cell.local_head != nullptr && cell.local_head->type == &message_type<PostStart>();
}

Status Moves::restore(Cell& cell, const Arrival& arrival) {
  if (!arrival.snapshot) return {};
  CellExtension& x = extension_of(cell);
  ActorSnapshot unpacked;
  if (x.flow) {
    GOAKT_TRY(unpacked, x.flow->unpack(*arrival.snapshot));
  }
  const ActorSnapshot& snapshot = x.flow ? unpacked : arrival.snapshot;
  if (!snapshot || (x.start && x.start->keeps_object)) return {};
  // After a move that has failed, the core handles the error.
  if (!x.start && (arrival.is_last_resort || !is_top_level(cell)))
    return restore_or_report(cell, *snapshot);
  return cell.actor->restore_snapshot(*snapshot);
}

void Moves::on_arrived(Cell& cell, const Arrival& arrival) {
  const Departure* const departure = departure_of(cell);
  if (departure == nullptr && is_top_level(cell)) previous.on_arrived(cell, arrival);
  if (departure == nullptr) return arrived.on_started(cell, arrival);
  // The streams that PostStart has begun have ended with post_stop.
  if (departure->had_streams && !has_post_start(cell)) send_post_start(cell);
  if (cell.has(kDeparting)) return;  // The next move has begun.
  end_departure(cell);
  if (const UnreadSnapshot* const unread = unread_snapshot_of(cell))
    static_cast<void>(hold_messages(cell, unread->explain()));
}

bool Moves::take_notice(Cell& cell, Envelope* notice) {
  if (const auto* moved = notice->as<MovedTimers>()) {
    own_timers_of(cell).adopt_of_grain(cell, *moved);
    drop_control(notice);
    return true;
  }
  const CellExtension* const x = extension_or_null(cell);
  if (x == nullptr || !x->departure || !departure_of(cell)->keeps_notices) return false;
  departure_of(cell)->notices.emplace_back(notice);
  return true;
}

Pid Moves::find_moved(Cell& watcher, std::string_view address) {
  return unpack_handle(*watcher.system, address);
}

void Moves::stop(Cell& cell, StopMode mode, CompletionPtr completion) {
  if (mode == StopMode::move) {
    if (cell.has(kStopping | kMoved)) return;
    return moves_with_parent(cell) ? stop_in_move(cell) : begin_stop(cell, StopMode::stop, nullptr);
  }
  if (cell.has(kMoved))
    return forward_command(cell,
                           mode == StopMode::restart ? RemoteCommand::restart : RemoteCommand::stop,
                           std::move(completion));
  if (mode != StopMode::stop) {
    if (completion) completion->finish(fail(ErrorCode::relocation_in_progress));
    return;
  }
  // The stop waits until it is known which node has the actor, unless its parent or its node ends.
  if (completion) extension_of(cell).completions.push_back(std::move(completion));
  Departure& departure = *departure_of(cell);
  departure.must_stop = true;
  departure.forwards_stop = true;
  const bool is_final = is_top_level(cell) ? !cell.system->running() : cell.parent->has(kStopping);
  if (departure.has_stopped && is_final && !cell.has(kStopping)) end_stopped(cell);
}

void Moves::on_stopped_for_move(Cell& cell) {
  Departure& departure = *departure_of(cell);
  departure.has_stopped = true;
  if (!is_top_level(cell)) return;
  // The tree's next tells take other connections. A full mailbox can hold up the earlier ones for
  // any time, which must not keep a node that shuts down from moving the tree.
  const TimePoint now = cell.system->clock.now();
  const TimePoint limit = now + (departure.deadline.value_or(now) - now) / 2;
  poll_in_turn(cell, [limit, tells = TellMark(cell)](Cell& top) mutable {
    if (top.has(kStopping)) return true;
    Departure& stopped = *departure_of(top);
    if (stopped.must_stop) {
      end_stopped(top);
      return true;
    }
    if (!stopped.is_done() && top.system->clock.now() < limit && !tells.is_reached()) return false;
    if (!stopped.finish(stopped.snapshot)) continue_here(top);
    return true;
  });
}

}  // namespace goakt::internal

namespace goakt {

using internal::Cell;

const Arrival* arrival_of(const Pid& actor) {
  const auto* x = internal::extension_or_null(*internal::PidAccess::cell(actor));
  return x == nullptr ? nullptr : x->arrival.get();
}

void observe_losses(ActorSystem& system, LossObserver observer) {
  moves_of(internal::System::of(system)).arrived.set_observer(std::move(observer));
}

void set_move_services(ActorSystem& system, std::shared_ptr<const MoveServices> services) {
  moves_of(internal::System::of(system)).set_services(std::move(services));
}

Status expect_arrival(ActorSystem& system, const Arrival& arrival) {
  return moves_of(internal::System::of(system)).arrived.expect(arrival);
}

void hold_arrival(ActorSystem& system, std::string_view name,
                  std::function<void(std::shared_ptr<void> hold)> on_confirmed) {
  moves_of(internal::System::of(system)).arrived.hold_when_confirmed(name, std::move(on_confirmed));
}

Result<std::vector<Loss>> await_arrival(ActorSystem& system, const Arrival& arrival,
                                        Status spawned) {
  return moves_of(internal::System::of(system)).arrived.await(arrival, std::move(spawned));
}

bool is_on_trial(ActorSystem& system, std::string_view name) {
  return moves_of(internal::System::of(system)).arrived.is_on_trial(name);
}

std::function<void()> begin_move(const Pid& actor, Duration grace,
                                 std::function<void(Result<ActorSnapshot>)> done, TreeMove tree) {
  internal::System& system = internal::System::of(*actor.system());
  const auto departure = std::make_shared<internal::Departure>(std::move(done));
  departure->tree = std::move(tree);
  const TimePoint now = system.clock.now();
  departure->deadline = time_after(now, grace);
  system.timers.at(*departure->deadline, [departure] {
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
    internal::poll_in_turn(cell, [departure, finally, force_at](Cell& top) {
      // The last move has not ended yet.
      if (moves_of(*top.system).arrived.is_held(top)) return departure->is_done();
      departure->has_begun = true;
      internal::depart(top, departure, force_at);
      return true;
    });
  });
  return [departure] { departure->finish(fail(ErrorCode::request_canceled)); };
}

void finish_move(const Pid& actor, Destination destination,
                 std::function<void(std::vector<Loss>)> done) {
  using internal::TreeForwarding;
  // Its destructor calls `done`, also if the actor has stopped with the system.
  const auto forwarding = std::make_shared<TreeForwarding>(
      std::move(destination), TreeForwarding::Way::onward, std::move(done));
  internal::post(actor, [forwarding](Cell& cell) { forwarding->begin(cell); });
}

void cancel_move(const Pid& actor) {
  internal::post(actor, [](Cell& cell) { internal::continue_here(cell); });
}

bool is_moving(const Pid& actor) {
  return internal::PidAccess::cell(actor)->has(internal::kDeparting);
}

std::shared_ptr<const void> hold_sender(ActorSystem& system, const Message& message) {
  return moves_of(internal::System::of(system)).sent_tells.hold(message);
}

void note_moving_receiver(const Message& message, const Pid& receiver) {
  moves_of(*internal::PidAccess::cell(receiver)->system)
      .sent_tells.note_moving_receiver(*message.get(), receiver);
}

void stop_on_this_node(const Pid& actor) {
  internal::post(actor, [](Cell& cell) {
    if (cell.has(internal::kMoved)) return;
    if (cell.has(internal::kStoppedForMove) &&
        extension_of(cell).stop_mode == internal::StopMode::move)
      departure_of(cell)->must_stop = true;
    else
      begin_stop(cell, internal::StopMode::stop, nullptr);
  });
}

std::uint64_t messages_to_forward(ActorSystem& system) {
  return forwarders_of(internal::System::of(system)).waiting_messages();
}

}  // namespace goakt
