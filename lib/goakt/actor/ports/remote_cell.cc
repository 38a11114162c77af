#include "goakt/actor/ports/remote_cell.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/ports/handle_table.h"
#include "goakt/base/limits.h"

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

namespace goakt::internal {

namespace {

// The actor object of a cell with the flag kRemote. The cell has no children, so its
// System::children_lock guards this object and the end of the cell.
struct RemoteHandle final : Actor {
  explicit RemoteHandle(RemoteActor target)
      : actor(std::make_shared<const RemoteActor>(std::move(target))) {}

  ~RemoteHandle() override {
    if (is_kept && kept) --kept->count;
  }

  bool is_pinned() const { return actor.use_count() > 1 || !detached.expired(); }

  // Forgets the uses so far.
  bool check_unused() { return !std::exchange(is_used, false) && watches == 0 && !is_pinned(); }

  // Returns the previous value of `actor`.
  std::shared_ptr<const RemoteActor> set_route(const std::shared_ptr<RemoteRoute>& route) {
    return std::exchange(actor,
                         std::make_shared<const RemoteActor>(RemoteActor{actor->address, route}));
  }

  std::shared_ptr<const RemoteActor> actor;
  // The value of `actor` before attach_route(), whose owners still pin the handle.
  std::weak_ptr<const RemoteActor> detached;
  std::shared_ptr<KeptHandles> kept;  // null unless a table has the handle
  std::size_t watches = 0;
  bool is_used = false;
  bool is_kept = false;
};

// Calls `visit` under the lock, unless the handle is not remote or has been evicted.
template <class Visit>
void visit_handle(const Pid& pid, Visit visit) {
  Cell* const cell = PidAccess::cell(pid);
  if (cell == nullptr || !cell->has(kRemote)) return;
  SpinLockGuard lock(cell->system->children_lock(*cell));
  if (cell->is(PidAccess::generation(pid))) visit(*static_cast<RemoteHandle*>(cell->actor));
}

// A handle is not evicted while it is one end of a death watch.
void count_watch(const Pid& pid) {
  visit_handle(pid, [](RemoteHandle& handle) { ++handle.watches; });
}

void uncount_watch(const Pid& pid) {
  visit_handle(pid, [](RemoteHandle& handle) {
    --handle.watches;
    handle.is_used = true;  // Terminated is about to be sent or handled
  });
}

}  // namespace

std::shared_ptr<const RemoteActor> remote_actor(const Pid& pid) {
  std::shared_ptr<const RemoteActor> actor;
  visit_handle(pid, [&](RemoteHandle& handle) {
    handle.is_used = true;
    actor = handle.actor;
  });
  return actor;
}

bool mark_used(const Pid& pid) {
  bool exists = false;
  visit_handle(pid, [&](RemoteHandle& handle) { exists = handle.is_used = true; });
  return exists;
}

std::size_t affordable_handles(const System& system) {
  const std::uint64_t limit = system.evictor.memory_limit();
  return limit == 0 ? SIZE_MAX / 2 : limit / 4 / HandleTable::kBytesPerHandle;
}

void count_when_kept(const Pid& pid, std::shared_ptr<KeptHandles> kept) {
  visit_handle(pid, [&](RemoteHandle& handle) { handle.kept = std::move(kept); });
}

bool is_kept_handle(const Pid& pid) {
  bool is_kept = false;
  visit_handle(pid, [&](RemoteHandle& handle) { is_kept = handle.is_kept; });
  return is_kept;
}

std::optional<RemoteActor> unused_actor(const Pid& pid) {
  std::optional<RemoteActor> actor;
  visit_handle(pid, [&](RemoteHandle& handle) {
    if (handle.check_unused()) actor = *handle.actor;
  });
  return actor;
}

bool release_if_unused(const Pid& pid) {
  std::unique_ptr<Actor> released;  // destroyed without the lock
  visit_handle(pid, [&](RemoteHandle& handle) {
    if (!handle.check_unused()) return;
    Cell& cell = *PidAccess::cell(pid);
    released.reset(std::exchange(cell.actor, nullptr));
    cell.system->cells.release(cell);
  });
  return released != nullptr;
}

void detach_route(const Pid& pid, const std::unordered_set<const RemoteRoute*>& routes,
                  const std::shared_ptr<RemoteRoute>& stand_in) {
  std::shared_ptr<const RemoteActor> replaced;  // destroyed without the lock
  visit_handle(pid, [&](RemoteHandle& handle) {
    if (!handle.is_pinned() && routes.contains(handle.actor->route.get()))
      replaced = handle.set_route(stand_in);
  });
}

void attach_route(const Pid& pid, const RemoteRoute& stand_in,
                  const std::shared_ptr<RemoteRoute>& route) {
  visit_handle(pid, [&](RemoteHandle& handle) {
    if (handle.actor->route.get() == &stand_in) handle.detached = handle.set_route(route);
  });
}

Pid make_remote_handle(System& system, RemoteActor actor) {
  Cell& cell = system.cells.allocate(actor.address.name());
  cell.system = &system;
  cell.actor = new RemoteHandle(std::move(actor));
  // A remote actor has no turns: its control queue drops all tasks.
  cell.control.store(nullptr, std::memory_order_relaxed);
  close_control(cell);
  cell.flags.store(kRunning | kRemote, std::memory_order_release);
  return pid_of(cell);
}

Status route_or_dead_letter(System& system, RemoteRoute& route, const Address& to,
                            Envelope* message, bool was_held) {
  return send_or_dead_letter(system, route, to, message,
                             was_held ? std::optional(GrainSource::this_node) : std::nullopt);
}

Status send_or_dead_letter(System& system, RemoteRoute& route, const Address& to, Envelope* message,
                           std::optional<GrainSource> source) {
  const Pid sender = sender_of(message->origin);
  const std::uint64_t origin = message->origin;
  const MessageType& type = *message->type;
  __builtin_prefetch(to.text().data());  // as Remotes::deliver does
  Status sent = source ? route.pass_on(to, message, *source) : route.deliver(to, message);
  if (sent) return sent;
  if (origin_kind(origin) == OriginKind::slot) complete_with_error(origin, sent.error().clone());
  dead_letter(system, sender ? sender.path() : path_of(*system.no_sender), to.text(), type.name,
              sent.error());
  return sent;
}

std::shared_ptr<const void> Remotes::pin(const Pid& actor) {
  return remote_actor(actor);
}

Status Remotes::keep(const Pid& actor) {
  std::size_t limit = 0;
  std::shared_ptr<KeptHandles> full;  // null unless the handle is refused
  visit_handle(actor, [&](RemoteHandle& handle) {
    // The use saves it from an eviction that has just found that it is not kept.
    handle.is_used = true;
    if (!handle.is_kept && handle.kept) {
      limit = affordable_handles(system_) + handle.kept->allowance;
      if (at_limit(Limit::kept_handles, handle.kept->count >= limit))
        full = handle.kept;
      else
        ++handle.kept->count;
    }
    handle.is_kept = !full;
  });
  if (!full) return {};
  Error error = Error(ErrorCode::overloaded,
                      "no handle to " + actor.path() + " can be given out: the application has " +
                          std::to_string(limit) + " handles to remote actors, which is the limit")
                    .with_hint(
                        "reply with ctx.response(), address actors by their names, or give "
                        "the node more memory");
  if (!has_refused_handle_.exchange(true))
    system_.options.logger.log(
        LogLevel::error, "new handles to remote actors are refused, also in ctx.sender()", error);
  MutexLock lock(full->mutex);
  if (full->on_refusal) full->on_refusal();
  return unexpected(std::move(error));
}

std::string Remotes::address_of(const Pid& actor) {
  const auto remote = remote_actor(actor);
  return remote ? remote->address.text() : std::string();
}

Status Remotes::deliver(const Pid& to, Envelope* message, Refused then) {
  const auto remote = remote_actor(to);
  if (GOAKT_UNLIKELY(!remote)) {
    if (then == Refused::destroyed) {
      delete_envelope(message);
    } else {
      fail_ask(*message, Error(ErrorCode::dead));
      dead_letter(system_, to.path(), message, Error(ErrorCode::dead), then);
    }
    return fail(ErrorCode::dead);
  }
  if (then != Refused::destroyed)
    return route_or_dead_letter(system_, *remote->route, remote->address, message, false);
  // With many remote actors the address is not in the cache, and it is needed last: prefetch it.
  __builtin_prefetch(remote->address.text().data());
  return remote->route->deliver(remote->address, message);
}

void Remotes::command(const Pid& actor, Command command, Duration timeout,
                      CompletionPtr completion) {
  const auto remote = remote_actor(actor);
  std::function<void(Status)> done;
  if (completion) done = [completion](Status outcome) { completion->finish(std::move(outcome)); };
  const RemoteCommand sent = command == Command::stop      ? RemoteCommand::stop
                             : command == Command::restart ? RemoteCommand::restart
                                                           : RemoteCommand::reinstate;
  remote->route->command(remote->address, sent, timeout, std::move(done));
}

void Remotes::watch(Cell& watcher, const Pid& actor, std::string_view activation) {
  // A handle that is counted here is not evicted, so unwatch() takes the same branch.
  if (const auto pinned = remote_actor(actor)) {
    count_watch(actor);
    watches.add(pid_of(watcher));
    if (watches.watch_outsider(system_, pid_of(watcher), actor, activation)) return;
  }
  send_watch(actor, pid_of(watcher), activation);
}

void Remotes::unwatch(Cell& watcher, const Pid& actor, bool has_ended) {
  if (!has_ended) send_unwatch(actor, pid_of(watcher));
  const auto remote = remote_actor(actor);
  if (!remote) return;
  watches.remove(pid_of(watcher));
  watches.forget_watch(remote->address.host_port(), pid_of(watcher), actor);
  uncount_watch(actor);
}

bool Remotes::add_watcher(Cell& actor, const Pid& watcher) {
  if (!watches.add_remote_watcher(pid_of(actor), remote_node_of(watcher))) return false;
  count_watch(watcher);
  watches.keep_probing(system_, watcher);
  return true;
}

void Remotes::remove_watcher(Cell& actor, const Pid& watcher) {
  watches.remove_remote_watcher(pid_of(actor), remote_node_of(watcher));
  uncount_watch(watcher);
}

}  // namespace goakt::internal
