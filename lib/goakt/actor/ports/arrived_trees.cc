#include "goakt/actor/ports/arrived_trees.h"

#include "goakt/actor/internal/completion.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/belongings.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/actor/ports/directory.h"
#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/ports/prepared_spawn.h"
#include "goakt/actor/topics/topics.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/type_names.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::internal {

namespace {

// If no actor of a tree on trial starts for this long, one may be waiting for another that is held.
constexpr Duration kTrialPatience = std::chrono::milliseconds(250);
// A coroutine that handles PostStart may wait for anything, even for the end of this move.
constexpr Duration kPostStartPatience = std::chrono::seconds(1);
// After so long without a start, a tree is judged by what is known.
constexpr Duration kTrialTimeout = std::chrono::seconds(5);
// Also the time for which the source may take to forward a backlog.
constexpr Duration kVerdictTimeout = std::chrono::seconds(60);

bool has_ended(const Pid& actor) {
  return !PidAccess::cell(actor)->is(PidAccess::generation(actor));
}

// Returns an upper bound of the memory for a waiting descendant. Its path is also its key.
std::size_t memory_of(const Descendant& descendant) {
  // The node of the map with the key and the ancestor, and the allocator's share of six blocks.
  constexpr std::size_t kOverhead = sizeof(Descendant) + 112 + std::size_t{6} * 24;
  return kOverhead + descendant.path.size() + descendant.bytes();
}

// A subscriber gets publications on the source until after its move.
bool may_have_backlog(const Belongings& belongings) {
  return belongings.has_backlog || !belongings.topics.empty();
}

Status spawn_again(const Pid& parent, const Descendant& child, const MakeChild& make_child) {
  try {
    GOAKT_TRY(PreparedSpawn spawn, make_child(child));
    const std::string name = child.path.substr(child.path.rfind('/') + 1);
    GOAKT_CHECK(spawn_child_from_outside(parent, name, std::move(spawn)));
    return {};
  } catch (...) {
    return unexpected(current_exception_error());
  }
}

void let_go(const Pid& actor) {
  post(actor, [](Cell& cell) { cell.masked &= static_cast<std::uint8_t>(~kMaskDeparting); });
}

}  // namespace

ArrivedTrees::Life ArrivedTrees::Life::of(Cell& cell) {
  Life life{pid_of(cell), std::nullopt};
  if (cell.factory != nullptr) life.restarts = life.actor.restart_count();
  return life;
}

bool ArrivedTrees::is_obsolete(const Waiting& descendant) const {
  const Life& life = descendant.ancestor;
  if (!life.actor) return false;
  const Cell& cell = *PidAccess::cell(life.actor);
  bool continues = false;
  system_.cells.unless_reused(cell, PidAccess::generation(life.actor), [&] {
    continues = !has_ended(life.actor) && !cell.has(kStopping | kRestarting) &&
                (!life.restarts || *life.restarts == life.actor.restart_count());
  });
  return !continues;
}

void ArrivedTrees::set_observer(LossObserver observer) {
  MutexLock lock(mutex_);
  observer_ = std::move(observer);
}

ArrivedTrees::TreePtr ArrivedTrees::tree_of(const Cell& cell) const {
  const Cell& top = top_of(cell);
  const auto found = trees_.find(top.name());
  if (found == trees_.end()) return nullptr;
  const Tree& tree = *found->second;
  const bool is_own =
      tree.top ? PidAccess::cell(tree.top) == &top && !has_ended(tree.top) : top.has(kStarting);
  return is_own ? found->second : nullptr;
}

// -- The request

Status ArrivedTrees::expect(const Arrival& arrival) {
  if (LocalActors(system_).find(arrival.source.name()))
    return unexpected(errors::actor_already_exists(arrival.source.name()));
  const auto tree = std::make_shared<Tree>();
  tree->name = arrival.source.name();
  tree->arrived_at = system_.clock.now();
  tree->source = arrival.source;
  tree->make_child = arrival.make_child;
  tree->on_confirmed = arrival.on_confirmed;
  tree->is_from_database = arrival.on_confirmed != nullptr;
  tree->requires_lossless = arrival.requires_lossless;
  tree->is_last_resort = arrival.is_last_resort;
  tree->arrival = &arrival;
  tree->verdict = std::make_shared<Verdict>();
  if (may_have_backlog(arrival.belongings)) tree->backlogged.push_back(tree->name);
  // Topics do not reach across datacenters, and a tree from the database has no source.
  if (!arrival.is_foreign && !tree->is_from_database)
    tree->handover = topics_of(system_).take_over(
        tree->name, arrival.source.text(), topics_of_tree(arrival.belongings, arrival.descendants));
  if (const auto& directory = system_.ports.directory)
    for (const std::string& path : arrival.belongings.moving_receivers)
      directory->follow_tells(arrival.source, path);
  MutexLock lock(mutex_);
  if (const auto found = trees_.find(tree->name); found != trees_.end()) {
    const TreePtr earlier = found->second;
    if (!earlier->top || !has_ended(earlier->top))
      return unexpected(errors::actor_already_exists(tree->name));
    expire(*earlier, {});
  }
  for (const Descendant& descendant : arrival.descendants) {
    if (!tree->waiting.emplace(descendant.path, Waiting{descendant}).second) continue;
    bytes_ += memory_of(descendant);
    if (may_have_backlog(descendant.belongings)) tree->backlogged.push_back(descendant.path);
  }
  tree->id = ++last_id_;
  trees_.emplace(tree->name, tree);
  awaited_.emplace(&arrival, tree);
  has_trees_ = true;
  return {};
}

Result<std::vector<Loss>> ArrivedTrees::await(const Arrival& arrival, Status spawned) {
  MutexLock lock(mutex_);
  const TreePtr tree = std::move(awaited_.extract(&arrival).mapped());
  lock.unlock();
  if (spawned) return await_completion(system_, *tree->verdict, kVerdictTimeout);
  if (tree->is_from_database)
    refuse(tree, spawned.error().clone());
  else
    static_cast<void>(send_on(tree->name, way_back(system_, arrival.source), /*takes_all=*/true));
  return unexpected(std::move(spawned).error());
}

void ArrivedTrees::hold_when_confirmed(std::string_view name,
                                       std::function<void(std::shared_ptr<void>)> take) {
  MutexLock lock(mutex_);
  const auto found = trees_.find(name);
  if (found != trees_.end() && found->second->phase == Phase::expected)
    found->second->on_confirmed = std::move(take);
}

bool ArrivedTrees::is_on_trial(std::string_view name) const {
  if (!has_trees_) return false;
  MutexLock lock(mutex_);
  const auto found = trees_.find(name);
  if (found == trees_.end()) return false;
  const Tree& tree = *found->second;
  return tree.phase != Phase::catching_up && tree.phase != Phase::open;
}

bool ArrivedTrees::is_held(const Cell& top) const {
  MutexLock lock(mutex_);
  const TreePtr tree = tree_of(top);
  return tree && tree->phase != Phase::open;
}

// -- Starts

std::shared_ptr<const Arrival> ArrivedTrees::arrival_for(const Cell& child) const {
  MutexLock lock(mutex_);
  const TreePtr tree = tree_of(child);
  if (!tree) return nullptr;
  auto arrival = std::make_shared<Arrival>();
  // Another kind would misread the snapshot.
  if (const auto found = tree->waiting.find(tree_path_of(child));
      found != tree->waiting.end() && !is_obsolete(found->second) &&
      names::is_same_type(found->second.kind, child.kind->name))
    arrival->snapshot = found->second.snapshot;
  return arrival;
}

void ArrivedTrees::on_restore_failed(Cell& cell, const std::string& snapshot, const Error& error) {
  MutexLock lock(mutex_);
  const TreePtr tree = tree_of(cell);
  if (!tree) return;
  const bool is_confirmed = tree->phase == Phase::catching_up || tree->phase == Phase::open;
  if (!is_confirmed || tree->is_last_resort)
    return report(*tree, {{tree_path_of(cell), Loss::Kind::state, error.message()}});
  const auto unread = std::make_shared<UnreadSnapshot>();
  unread->snapshot = snapshot;
  unread->error = error.message();
  extension_of(cell).unread_snapshot = unread;
}

void ArrivedTrees::report_late(const Loss& loss) {
  MutexLock lock(mutex_);
  if (observer_) observer_(std::string(top_level_path(loss.what)), {loss});
}

void ArrivedTrees::on_started(Cell& cell, const Arrival& arrival) {
  if (is_top_level(cell))
    on_top_started(cell, arrival);
  else
    on_child_started(cell);
}

void ArrivedTrees::on_top_started(Cell& top, const Arrival& arrival) {
  MutexLock lock(mutex_);
  const auto found = trees_.find(top.name());
  if (found == trees_.end() || found->second->arrival != &arrival) return;
  const TreePtr tree = found->second;
  tree->arrival = nullptr;
  tree->top = pid_of(top);
  tree->phase = Phase::on_trial;
  const Belongings& belongings = arrival.belongings;
  if (tree->waiting.empty() && belongings.timers.empty() && belongings.schedules.empty() &&
      belongings.suspension.empty() && belongings.topics.empty()) {
    tree->backlogged.clear();
    lock.unlock();
    unpack_before_post_start(top, belongings, tree->arrived_at);
    if (tree->on_confirmed) hold(top, *tree);
    return confirm(tree);
  }
  std::shared_ptr<void> trial(nullptr,
                              [this, weak = std::weak_ptr<Tree>(tree), actor = pid_of(top)](void*) {
                                if (const TreePtr tried = weak.lock())
                                  post(actor, [this, tried](Cell&) { judge(tried); });
                              });
  tree->trial = trial;
  lock.unlock();
  welcome(top, tree, belongings, trial);
  watch_trial(tree, 0, Duration::zero());
  start_children(top, tree, tree->name);
}

void ArrivedTrees::on_child_started(Cell& child) {
  const std::string path = tree_path_of(child);
  MutexLock lock(mutex_);
  const TreePtr tree = tree_of(child);
  if (!tree) return;
  ++tree->starts;
  const std::shared_ptr<void> trial = tree->trial.lock();
  // A null pointer can have owners.
  const bool is_in_trial = trial.use_count() != 0;
  Belongings belongings;
  std::shared_ptr<StandIn> stand_in;
  Pid handle;
  std::shared_ptr<const void> subscribed;
  std::vector<std::string> topics;
  std::vector<Loss> losses;
  const auto found = tree->waiting.find(path);
  const bool is_awaited = found != tree->waiting.end() && !is_obsolete(found->second);
  if (is_awaited) {
    Waiting& former = found->second;
    bytes_ -= memory_of(former);
    subscribed = former.subscribed;
    if (subscribed) topics = former.belongings.topics;
    if (names::is_same_type(former.kind, child.kind->name))
      belongings = std::move(former.belongings);
    else if (former.snapshot || !former.belongings.timers.empty())
      losses.push_back({path, Loss::Kind::state, "it was of the kind " + former.kind});
    stand_in = std::move(former.stand_in);
    if (stand_in) handle = handle_of(stand_in);
    tree->waiting.erase(found);
  } else if (found != tree->waiting.end()) {
    drop(*tree, found, {}, losses);
  }
  report(*tree, std::move(losses));
  lock.unlock();
  if (is_awaited || is_in_trial) welcome(child, tree, std::move(belongings), trial);
  if (stand_in) stand_in->hand_over(handle, child);
  if (subscribed) topics_of(system_).remove_stand_in(handle, topics);
  if (is_awaited) forwarders_of(system_).forget(path);
  start_children(child, tree, path);
}

void ArrivedTrees::welcome(Cell& cell, const TreePtr& tree, Belongings belongings,
                           std::shared_ptr<void> trial) {
  unpack_before_post_start(cell, belongings, tree->arrived_at);
  const Pid actor = pid_of(cell);
  Message post_start(has_post_start(cell) ? take_next(cell) : nullptr);
  if (UnreadSnapshot* const unread = unread_snapshot_of(cell)) {
    unread->suspension = belongings.suspension;
    static_cast<void>(hold_messages(cell, unread->explain()));
  } else if (post_start) {
    // Through the control queue, so that the next task comes between it and the mailbox.
    post_control(cell, PidAccess::generation(actor), post_start.release(), nullptr);
  }
  const auto step = [this, tree, trial = std::move(trial),
                     brought = std::make_shared<const Belongings>(std::move(belongings)),
                     limit = std::optional<TimePoint>()](Cell& started) mutable {
    const TimePoint now = system_.clock.now();
    if (!limit) {
      limit = now + kPostStartPatience;
      // It fails only if PostStart has failed or stopped the actor.
      if (!brought->suspension.empty())
        static_cast<void>(hold_messages(started, brought->suspension));
      hold(started, *tree);
    }
    const CellExtension* const x = extension_or_null(started);
    if (x != nullptr && x->async != nullptr && now < *limit) return false;
    std::vector<Loss> losses = unpack_after_post_start(started, *brought, tree->arrived_at);
    MutexLock lock(mutex_);
    ++tree->starts;
    report(*tree, std::move(losses));
    remove_if_complete(*tree);
    return true;
  };
  post(actor, [step](Cell& started) { poll_in_turn(started, step); });
}

void ArrivedTrees::hold(Cell& cell, Tree& tree) {
  MutexLock lock(mutex_);
  if (tree.phase == Phase::open || !(tree.holds_descendants || is_top_level(cell))) return;
  cell.masked |= kMaskDeparting;
  tree.held.push_back(pid_of(cell));
}

void ArrivedTrees::start_children(Cell& parent, const TreePtr& tree, const std::string& path) {
  std::vector<Descendant> children;
  {
    MutexLock lock(mutex_);
    const Life life = Life::of(parent);
    const std::string prefix = path + "/";
    std::vector<Loss> none;
    for (auto next = tree->waiting.lower_bound(prefix);
         next != tree->waiting.end() && next->first.starts_with(prefix);) {
      Waiting& below = next->second;
      if (is_obsolete(below)) {
        next = drop(*tree, next, {}, none);
        continue;
      }
      ++next;
      below.ancestor = life;
      if (below.options && below.path.find('/', prefix.size()) == std::string::npos)
        children.push_back({below.path, below.kind, below.options});
    }
  }
  for (const Descendant& child : children)
    if (const Status started = spawn_again(pid_of(parent), child, tree->make_child); !started)
      give_up(*tree, child.path, started.error());
}

// -- The trial

void ArrivedTrees::watch_trial(const TreePtr& tree, std::uint64_t starts, Duration idle) {
  system_.timers.after(kTrialPatience, [this, tree, starts, idle] {
    MutexLock lock(mutex_);
    if (tree->phase != Phase::on_trial) return;
    const Pid top = tree->top;
    const std::uint64_t now = tree->starts;
    const Duration longer = now == starts ? idle + kTrialPatience : Duration::zero();
    if (now == starts && std::exchange(tree->holds_descendants, false))
      for (const Pid& actor : tree->held)
        if (actor != top) let_go(actor);
    lock.unlock();
    if (has_ended(top))
      return refuse(tree, Error(ErrorCode::dead, "the actor has stopped at once on the new node"));
    if (longer >= kTrialTimeout) judge(tree);
    watch_trial(tree, now, longer);
  });
}

void ArrivedTrees::judge(const TreePtr& tree) {
  MutexLock lock(mutex_);
  if (tree->phase != Phase::on_trial || has_ended(tree->top) || tree->top.is_stopping()) return;
  std::vector<Loss> faults = tree->losses;
  std::erase_if(faults, [&](const Loss& loss) {
    return !tree->requires_lossless && (tree->is_last_resort || !loss.concerns_state());
  });
  // Nothing promises that a parent which has started without a child spawns it later.
  if (tree->requires_lossless)
    for (const auto& [path, descendant] : tree->waiting)
      faults.push_back({path, Loss::Kind::child, "its parent does not spawn it when it starts"});
  if (faults.empty()) {
    lock.unlock();
    return confirm(tree);
  }
  tree->phase = Phase::going_back;
  lock.unlock();
  const auto on_gone = [this, tree, lost = describe_losses(faults)] {
    refuse(tree, Error(ErrorCode::init_failure, "the new node would lose " + lost));
  };
  if (!tree->is_from_database) return send_back(tree->top, tree->source, on_gone);
  const Callback<void> on_stopped = [on_gone](const Status&) { on_gone(); };
  request_stop(tree->top, StopMode::stop, std::make_shared<Completion<>>(on_stopped));
}

void ArrivedTrees::refuse(const TreePtr& tree, Error why) {
  {
    MutexLock lock(mutex_);
    expire(*tree, {});
  }
  tree->verdict->finish(unexpected(std::move(why)));
}

void ArrivedTrees::confirm(const TreePtr& tree) {
  forwarders_of(system_).forget_below(tree->name);
  MutexLock lock(mutex_);
  if (tree->phase != Phase::on_trial) return;
  // The text that follows all paths below the name ends with the character after the slash.
  redirected_.erase(redirected_.lower_bound(tree->name + "/"),
                    redirected_.lower_bound(tree->name + "0"));
  tree->phase = Phase::catching_up;
  std::vector<Loss> losses = shorten(std::exchange(tree->losses, {}));
  const std::vector<std::string> backlogged = std::exchange(tree->backlogged, {});
  // A backlog might not fit into a bounded mailbox that nobody empties.
  for (const Pid& actor : tree->held)
    if (PidAccess::cell(actor)->has(kAdmission)) let_go(actor);
  for (auto& [path, late] : tree->waiting) {
    if (late.belongings.topics.empty()) continue;
    const Pid handle = handle_of(stand_in_of(late));
    late.subscribed = pin(handle);
    if (late.subscribed) topics_of(system_).add_stand_in(handle, late.belongings.topics);
  }
  const bool has_waiting = !tree->waiting.empty();
  if (has_waiting) make_room();
  lock.unlock();
  {
    const std::shared_ptr<void> flushes(nullptr, [this, tree](void*) { open(*tree); });
    if (tree->on_confirmed) tree->on_confirmed(flushes);
    for (const std::string& path : backlogged)
      if (const Pid former =
              unpack_handle(system_, tree->source.text() + path.substr(tree->name.size())))
        RemoteHandles(system_).command(former, RemoteCommand::flush, kVerdictTimeout,
                                       [flushes](const Status&) {});
  }
  tree->verdict->finish(std::move(losses));
  if (!has_waiting) return;
  system_.timers.after(kSnapshotLifetime, [this, weak = std::weak_ptr<Tree>(tree)] {
    MutexLock expiring(mutex_);
    if (const TreePtr late = weak.lock())
      expire(*late, "its parent has not spawned it again in time");
  });
}

void ArrivedTrees::open(Tree& tree) {
  MutexLock lock(mutex_);
  if (const auto handover = std::exchange(tree.handover, nullptr))
    topics_of(system_).deliver_waiting(handover);
  // Children first, in case that the parent asks them at once.
  std::ranges::reverse(tree.held);
  for (const Pid& actor : std::exchange(tree.held, {})) let_go(actor);
  tree.phase = Phase::open;
  remove_if_complete(tree);
}

// -- Descendants that have not started

Pid ArrivedTrees::handle_of(const std::shared_ptr<StandIn>& stand_in) {
  constexpr std::size_t kCapacity = 1'024;
  if (!handles_)
    handles_.emplace(RemoteAccess(*system_.facade), kCapacity, HandleTable::Use::receivers);
  // The handle owns the stand-in, so no other one has that place in memory.
  const std::string key = std::to_string(reinterpret_cast<std::uintptr_t>(stand_in.get()));
  const auto make = [&]() -> Result<RemoteActor> {
    return RemoteActor{stand_in->address(), stand_in};
  };
  return handles_->find_or_add(key, make).value_or(Pid());
}

const std::shared_ptr<StandIn>& ArrivedTrees::stand_in_of(Waiting& descendant) {
  if (!descendant.stand_in)
    descendant.stand_in = std::make_shared<StandIn>(
        system_, Address::parse(system_.address_prefix() + descendant.path).value_or(Address()));
  return descendant.stand_in;
}

void ArrivedTrees::unsubscribe(const Waiting& descendant) {
  if (descendant.subscribed)
    topics_of(system_).remove_stand_in(handle_of(descendant.stand_in),
                                       descendant.belongings.topics);
}

Pid ArrivedTrees::find_stand_in(std::string_view path) {
  if (!has_trees_) return {};
  MutexLock lock(mutex_);
  const auto tree = trees_.find(top_level_path(path));
  if (tree == trees_.end()) return {};
  const auto found = tree->second->waiting.find(path);
  if (found == tree->second->waiting.end()) return {};
  if (!is_obsolete(found->second)) return handle_of(stand_in_of(found->second));
  std::vector<Loss> none;
  drop(*tree->second, found, {}, none);
  return {};
}

Pid ArrivedTrees::find_redirected(std::string_view path) {
  MutexLock lock(mutex_);
  // The tree has returned.
  if (const auto tree = trees_.find(top_level_path(path));
      tree != trees_.end() && tree->second->phase != Phase::going_back)
    return {};
  const auto found = redirected_.find(path);
  return found == redirected_.end() ? Pid() : handle_of(found->second);
}

std::vector<Descendant> ArrivedTrees::waiting_below(const Cell& top) const {
  std::vector<Descendant> descendants;
  MutexLock lock(mutex_);
  const TreePtr tree = tree_of(top);
  if (!tree) return descendants;
  const Duration waited = system_.clock.now() - tree->arrived_at;
  for (const auto& [path, waiting] : tree->waiting) {
    if (is_obsolete(waiting)) continue;
    Belongings& belongings = descendants.emplace_back(waiting).belongings;
    belongings.has_backlog = waiting.stand_in != nullptr;
    for (MovingTimer& timer : belongings.timers) timer.remaining -= waited;
    for (MovingTimer& timer : belongings.schedules)
      if (!timer.is_paused) timer.remaining -= waited;
  }
  return descendants;
}

std::vector<Loss> ArrivedTrees::send_on(const std::string& name, const Destination& destination,
                                        bool takes_all) {
  std::vector<Loss> losses;
  MutexLock lock(mutex_);
  const auto found = trees_.find(name);
  if (found == trees_.end()) return losses;
  const TreePtr tree = found->second;
  std::vector<std::pair<Pid, std::shared_ptr<StandIn>>> leaving;
  std::vector<std::string> paths;
  for (auto next = tree->waiting.begin(); next != tree->waiting.end();) {
    if (is_obsolete(next->second) ||
        !(takes_all || destination.descendants.contains(next->first))) {
      next = drop(*tree, next, {}, losses);
      continue;
    }
    const std::shared_ptr<StandIn> stand_in = stand_in_of(next->second);
    leaving.emplace_back(handle_of(stand_in), stand_in);
    redirected_.insert_or_assign(next->first, stand_in);
    paths.push_back(next->first);
    unsubscribe(next->second);
    bytes_ -= memory_of(next->second);
    next = tree->waiting.erase(next);
  }
  // A tree that goes back stays on trial until it has left.
  if (tree->phase != Phase::going_back) remove(*tree);
  lock.unlock();
  for (std::size_t i = 0; i < paths.size(); ++i) {
    const auto& [handle, stand_in] = leaving[i];
    const Address address = address_at(destination, paths[i]);
    if (auto route = destination.route(handle, address))
      stand_in->redirect(handle, {address, std::move(route)});
    else
      stand_in->discard(handle);
  }
  if (paths.empty()) return losses;
  system_.timers.after(kSnapshotLifetime, [this, paths, leaving] {
    MutexLock expiring(mutex_);
    for (std::size_t i = 0; i < paths.size(); ++i)
      if (const auto old = redirected_.find(paths[i]);
          old != redirected_.end() && old->second == leaving[i].second)
        redirected_.erase(old);
  });
  return losses;
}

ArrivedTrees::WaitingByPath::iterator ArrivedTrees::drop(Tree& tree,
                                                         WaitingByPath::iterator descendant,
                                                         const std::string& reason,
                                                         std::vector<Loss>& losses) {
  const Waiting& waiting = descendant->second;
  unsubscribe(waiting);
  if (!reason.empty()) losses.push_back({waiting.path, Loss::Kind::child, reason});
  if (waiting.stand_in)
    if (const std::size_t count = waiting.stand_in->discard(handle_of(waiting.stand_in));
        count != 0)
      losses.push_back({waiting.path, Loss::Kind::messages,
                        std::to_string(count) + " that were waiting for it"});
  bytes_ -= memory_of(waiting);
  return tree.waiting.erase(descendant);
}

void ArrivedTrees::give_up(Tree& tree, const std::string& path, const Error& error) {
  MutexLock lock(mutex_);
  std::vector<Loss> losses;
  // The tree is going to take the messages back.
  if (tree.phase == Phase::on_trial && !tree.is_last_resort)
    return report(tree, {{path, Loss::Kind::child, error.message()}});
  if (const auto child = tree.waiting.find(path); child != tree.waiting.end())
    drop(tree, child, error.message(), losses);
  const std::string prefix = path + "/";
  for (auto next = tree.waiting.lower_bound(prefix);
       next != tree.waiting.end() && next->first.starts_with(prefix);)
    next = drop(tree, next, "its parent has not started", losses);
  report(tree, std::move(losses));
}

void ArrivedTrees::expire(Tree& tree, const std::string& reason) {
  std::vector<Loss> losses;
  std::vector<Loss> none;
  for (auto next = tree.waiting.begin(); next != tree.waiting.end();)
    next =
        is_obsolete(next->second) ? drop(tree, next, {}, none) : drop(tree, next, reason, losses);
  report(tree, std::move(losses));
  remove(tree);
}

void ArrivedTrees::make_room() {
  while (bytes_ > kMaxBytes) {
    TreePtr oldest;
    for (const auto& [name, tree] : trees_)
      if (tree->phase == Phase::open && (!oldest || tree->id < oldest->id)) oldest = tree;
    if (!oldest) return;
    expire(*oldest, "too many snapshots were waiting on the node");
  }
}

void ArrivedTrees::remove(const Tree& tree) {
  // The name may belong to a later tree.
  if (const auto found = trees_.find(tree.name);
      found != trees_.end() && found->second.get() == &tree) {
    found->second->handover.reset();
    trees_.erase(found);
  }
  has_trees_ = !trees_.empty();
}

void ArrivedTrees::remove_if_complete(const Tree& tree) {
  if (tree.phase == Phase::open && tree.waiting.empty()) remove(tree);
}

void ArrivedTrees::report(Tree& tree, std::vector<Loss> losses) {
  if (tree.phase != Phase::catching_up && tree.phase != Phase::open)
    tree.losses.insert(tree.losses.end(), losses.begin(), losses.end());
  else if (observer_ && !losses.empty())
    observer_(tree.name, shorten(std::move(losses)));
}

}  // namespace goakt::internal
