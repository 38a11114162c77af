#include "goakt/actor/ports/forwarders.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/dispatch/turn.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/belongings.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/actor/ports/remote_cell.h"
#include "goakt/actor/timers/scheduler.h"
#include "goakt/base/limits.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::internal {

namespace {

// Takes the place of an actor that has moved to another node, and forwards the messages in the old
// mailbox to the actor's new address.
class Forwarder final : public Actor {
 public:
  Forwarder(Cell& cell, Address address, std::shared_ptr<RemoteRoute> route, bool is_back)
      : cell_(cell),
        address_(std::move(address)),
        route_(std::move(route)),
        trial_(is_back ? &top_of(cell) : nullptr) {}

  ~Forwarder() override {
    if (!next_) return;
    forwarders_of(*cell_.system).note_kept(false);
    dead_letter(cell_, next_.release(), Error(ErrorCode::dead));
  }

  static Forwarder& of(const Cell& cell) { return *static_cast<Forwarder*>(cell.actor); }

  const Address& address() const { return address_; }

  void receive(ReceiveContext& ctx) override {
    Envelope*& envelope = ReceiveAccess::envelope(ctx);
    // These concern the former object.
    if (envelope->type->is_control || envelope->type == &message_type<PostStart>() ||
        envelope->type == &message_type<TimerFired>() || is_from_trial(*envelope))
      return;
    next_ = Message(std::exchange(envelope, nullptr));
    ReceiveAccess::outcome(ctx) |= ReceiveAccess::kTaken | ReceiveAccess::kAnswered;
    if (in_flight_ < kWindow) return send_next();
    cell_.masked |= kMaskDeparting;
    forwarders_of(*cell_.system).note_kept(true);
    command(RemoteCommand::flush, [self = pid_of(cell_)](const Status&) {
      post(self, [](Cell& cell) { of(cell).on_flushed(); });
    });
  }

  void command(RemoteCommand what, std::function<void(Status)> done) {
    route_->command(address_, what, cell_.system->options.ask_timeout, std::move(done));
  }

  void reject_waiting(const Error& why) { route_->reject_waiting(why); }

  // Calls `done` when all messages that have left the mailbox have arrived.
  void flush(Duration timeout, std::function<void(Status)> done) {
    if (next_) return flushes_.push_back([this, timeout, done] { flush(timeout, done); });
    route_->command(address_, RemoteCommand::flush, timeout, std::move(done));
  }

 private:
  // The maximum number of messages between two flushes. A long mailbox would crowd other senders
  // out of remoting, and a route that holds messages has no limit of its own.
  static constexpr std::size_t kWindow = 256;

  bool is_from_trial(const Envelope& message) const {
    if (trial_ == nullptr) return false;
    const Pid sender = sender_of(message.origin);
    const Cell* const cell = PidAccess::cell(sender);
    // The other actors of that tree are forwarders too, or are about to be.
    return cell != nullptr && cell->has(kStoppedForMove) &&
           cell->is(PidAccess::generation(sender)) && &top_of(*cell) == trial_;
  }

  void on_flushed() {
    cell_.masked &= static_cast<std::uint8_t>(~kMaskDeparting);
    in_flight_ = 0;
    send_next();
    forwarders_of(*cell_.system).note_kept(false);
    for (const auto& next : std::exchange(flushes_, {})) next();
  }

  void send_next() {
    ++in_flight_;
    forwarders_of(*cell_.system).note_message(next_.get()->origin);
    static_cast<void>(
        route_or_dead_letter(*cell_.system, *route_, address_, next_.release(), true));
  }

  Cell& cell_;
  const Address address_;
  const std::shared_ptr<RemoteRoute> route_;
  // The top-level actor, if the tree has gone back to its source.
  const Cell* const trial_;
  std::size_t in_flight_ = 0;
  // The message that waits until those in flight have arrived, and the flushes behind it.
  Message next_;
  std::vector<std::function<void()>> flushes_;
};

CompletionPtr stop_forwarder(const Pid& forwarder) {
  auto stopped = std::make_shared<Completion<>>();
  post(forwarder, [waiter = Waiter(stopped)](Cell& cell) {
    // In a running system, the route continues to search for the actor.
    if (!cell.system->running())
      Forwarder::of(cell).reject_waiting(Error(ErrorCode::system_shutting_down));
    end_forwarder(cell);
  });
  return stopped;
}

}  // namespace

void Forwarders::convert(Cell& cell, const Address& address, std::shared_ptr<RemoteRoute> route,
                         bool is_back) {
  const std::string path = tree_path_of(cell);
  end_life(cell);
  scheduler_of(system_).erase_owned(pid_of(cell));
  delete_object(cell);
  cell.actor = new Forwarder(cell, address, std::move(route), is_back);
  cell.behaviour = &behaviour_of<Forwarder>();
  cell.masked = 0;
  // On the workers, each turn would wait for the handlers of all other busy actors.
  cell.flags.fetch_or(kMoved | kBlockingPool, std::memory_order_release);
  // A message that is left in a lane would bring the cell back to the workers.
  system_.dispatcher.normal().drain_lanes();
  cell.flags.fetch_and(
      ~std::uint32_t{kCountPassivation | kSuspended | kRestarting | kAwaitsRestart},
      std::memory_order_release);
  return_stash(cell);
  Pid oldest;
  {
    // Before the name is given up, so that the address always leads somewhere.
    MutexLock lock(mutex_);
    last_use_ = system_.clock.now();
    // After a failed return of the actor, the earlier forwarder keeps the address: it has got the
    // messages of other nodes, and their flushes must follow those.
    Pid& named = by_name_[path];
    if (!named.is_running()) named = pid_of(cell);
    all_.emplace_back(pid_of(cell), path);
    if (at_limit(Limit::forwarders, all_.size() > kMaxForwarders)) {
      oldest = all_.front().first;
      const auto entry = by_name_.find(all_.front().second);
      all_.pop_front();
      if (entry != by_name_.end() && entry->second == oldest) by_name_.erase(entry);
    }
  }
  if (oldest) stop_forwarder(oldest);
}

void Forwarders::add_unstarted(Cell& cell, const Address& source,
                               std::shared_ptr<RemoteRoute> route) {
  detach(cell, &CellExtension::subscriptions);
  extension_of(cell).arrival.reset();
  cell.flags.fetch_or(kDeparting | kStoppedForMove | kRunning, std::memory_order_release);
  convert(cell, source, std::move(route), /*is_back=*/false);
  system_.names.erase(cell);
  cell.flags.fetch_and(~std::uint32_t{kStarting}, std::memory_order_release);
  release_turn(cell);
}

void Forwarders::add(Cell& cell, const Address& address, std::shared_ptr<RemoteRoute> route,
                     bool is_back) {
  CellExtension& x = extension_of(cell);
  const auto departure = take_departure(cell);
  departure->snapshot.reset();
  convert(cell, address, std::move(route), is_back);
  leave_after_move(cell);
  this_thread.ends_turn = true;
  if (!departure->forwards_stop) return;
  if (x.completions.empty()) x.completions.emplace_back();
  for (auto& completion : std::exchange(x.completions, {}))
    forward_command(cell, RemoteCommand::stop, std::move(completion));
}

Pid Forwarders::find(std::string_view name) const {
  MutexLock lock(mutex_);
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? Pid() : found->second;
}

void Forwarders::forget(std::string_view name) {
  MutexLock lock(mutex_);
  if (const auto found = by_name_.find(name); found != by_name_.end()) by_name_.erase(found);
}

void Forwarders::forget_below(const std::string& name) {
  MutexLock lock(mutex_);
  // The digit is the character after the slash.
  by_name_.erase(by_name_.lower_bound(name + "/"), by_name_.lower_bound(name + "0"));
}

void Forwarders::note_message(std::uint64_t origin) {
  MutexLock lock(mutex_);
  last_use_ = system_.clock.now();
  if (origin_kind(origin) != OriginKind::slot) return;
  if (asks_.size() == asks_.capacity()) {
    std::erase_if(asks_, [](std::uint64_t ask) { return !is_waiting(ask); });
    asks_.reserve(2 * asks_.size());
  }
  asks_.push_back(origin);
}

std::uint64_t Forwarders::waiting_messages() const {
  MutexLock lock(mutex_);
  std::uint64_t waiting = 0;
  for (const auto& [forwarder, path] : all_) waiting += forwarder.mailbox_depth();
  return waiting + static_cast<std::uint64_t>(kept_.load());
}

bool Forwarders::is_busy(Duration period) const {
  if (waiting_messages() != 0) return true;
  MutexLock lock(mutex_);
  return (last_use_ && system_.clock.now() - *last_use_ < period) ||
         std::any_of(asks_.begin(), asks_.end(), is_waiting);
}

std::vector<Pid> Forwarders::running() const {
  MutexLock lock(mutex_);
  std::vector<Pid> forwarders;
  for (const auto& [forwarder, path] : all_)
    if (forwarder.is_running()) forwarders.push_back(forwarder);
  return forwarders;
}

void Forwarders::stop(TimePoint deadline) {
  // The address of a forwarder needs the cells above it, so the deepest ones stop first.
  std::map<std::ptrdiff_t, std::vector<Pid>, std::greater<>> by_depth;
  {
    MutexLock lock(mutex_);
    for (const auto& [forwarder, path] : all_)
      by_depth[std::ranges::count(path, '/')].push_back(forwarder);
  }
  for (const auto& [depth, forwarders] : by_depth) {
    std::vector<CompletionPtr> stops;
    for (const Pid& forwarder : forwarders) stops.push_back(stop_forwarder(forwarder));
    for (const CompletionPtr& stopped : stops)
      static_cast<void>(await_completion(system_, *stopped, deadline - system_.clock.now()));
  }
}

Forwarders& forwarders_of(const System& system) {
  return moves_of(system).forwarders;
}

const std::string& new_address_of(const Cell& forwarder) {
  return Forwarder::of(forwarder).address().text();
}

void forward_command(Cell& forwarder, RemoteCommand command, CompletionPtr completion) {
  Forwarder::of(forwarder).command(command, [completion = std::move(completion)](Status outcome) {
    if (completion) completion->finish(std::move(outcome));
  });
}

void flush_local(const Pid& actor, Duration timeout, std::function<void(Status)> done) {
  const Cell& target = *PidAccess::cell(actor);
  target.system->dispatcher.normal().drain_lanes();
  if (!target.has(kDeparting)) return done({});
  const auto outcome = std::make_shared<Completion<>>(std::move(done));
  const auto report = Completion<>::callback_of(outcome);
  target.system->timers.after(timeout, [report, system = target.system] {
    // A paused node may never pass on its messages.
    report(fail(system->pause.has_begun() ? ErrorCode::request_timeout
                                          : ErrorCode::remote_send_backpressure));
  });
  const auto step = [outcome, report, timeout,
                     mark = std::optional<MailboxMark>()](Cell& cell) mutable {
    if (!cell.has(kDeparting)) report({});
    if (!cell.has(kMoved)) return outcome->is_done();
    // Only now, because the stash has returned to the mailbox.
    if (!mark) mark.emplace(cell);
    if (!mark->is_reached(cell)) return outcome->is_done();
    // If the next node is silent, this fails before the timer can report waiting messages.
    Forwarder::of(cell).flush(timeout / 2, report);
    return true;
  };
  if (!post(actor, [step](Cell& cell) { poll_in_turn(cell, step); })) report(fail(ErrorCode::dead));
}

}  // namespace goakt::internal
