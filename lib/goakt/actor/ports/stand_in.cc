#include "goakt/actor/ports/stand_in.h"

#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/watch.h"
#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/ports/remote_cell.h"
#include "goakt/actor/ports/remote_handles.h"
#include "goakt/base/errors.h"
#include "goakt/base/limits.h"

#include <utility>

namespace goakt::internal {

void StandIn::end_wait(const Pid& self, const std::string& moved_to) {
  is_waiting_ = false;
  for (const auto& [watcher, pinned] : std::exchange(watchers_, {}))
    notify_terminated({watcher}, self, address_.text(), system_.clock.wall(), moved_to);
}

void StandIn::hand_over(const Pid& self, Cell& child) {
  MutexLock lock(mutex_);
  child_ = pid_of(child);
  for (Message& message : std::exchange(messages_, {})) {
    if (message.type().is_control)
      internal::deliver_held(system_, child_, std::move(message));
    else
      extension_of(child).stash.push_back(message.release());
  }
  return_stash(child);
  end_wait(self, address_.text());
}

void StandIn::redirect(const Pid& self, RemoteActor child) {
  MutexLock lock(mutex_);
  elsewhere_ = std::move(child);
  for (Message& message : std::exchange(messages_, {}))
    static_cast<void>(route_or_dead_letter(system_, *elsewhere_.route, elsewhere_.address,
                                           message.release(), true));
  end_wait(self, elsewhere_.address.text());
}

std::size_t StandIn::discard(const Pid& self) {
  MutexLock lock(mutex_);
  std::vector<Message> messages = std::exchange(messages_, {});
  end_wait(self, {});
  lock.unlock();
  for (Message& message : messages)
    dead_letter(system_, address_.text(), message.release(), Error(ErrorCode::dead));
  return messages.size();
}

Status StandIn::deliver(const Address& /*to*/, Envelope* envelope) {
  Message message(envelope);
  MutexLock lock(mutex_);
  if (is_waiting_) {
    if (at_limit(Limit::awaited_children, messages_.size() >= kMaxMessages))
      return fail(ErrorCode::mailbox_full);
    messages_.push_back(std::move(message));
    return {};
  }
  lock.unlock();
  if (elsewhere_.route) return elsewhere_.route->deliver(elsewhere_.address, message.release());
  // A route may keep this handle beyond the end of the child.
  const Pid child =
      child_.is_running() ? child_ : LocalActors(system_).find(address_.qualified_name());
  if (!child) return fail(ErrorCode::dead);
  internal::deliver_held(system_, child, std::move(message));
  return {};
}

void StandIn::watch(const Address& /*actor*/, const Pid& watcher,
                    std::function<void(Status)> done) {
  MutexLock lock(mutex_);
  const bool is_waiting = is_waiting_;
  if (is_waiting) watchers_.emplace(watcher, pin(watcher));
  lock.unlock();
  if (!is_waiting) {
    if (elsewhere_.route)
      return elsewhere_.route->watch(elsewhere_.address, watcher, std::move(done));
    if (!child_) return done(unexpected(errors::actor_not_found(address_.text())));
    post_watch(child_, watcher);
  }
  done({});
}

void StandIn::unwatch(const Address& /*actor*/, const Pid& watcher) {
  MutexLock lock(mutex_);
  watchers_.erase(watcher);
  if (child_) post_unwatch(child_, watcher);
}

void StandIn::command(const Address& /*actor*/, RemoteCommand command, Duration timeout,
                      std::function<void(Status)> done) {
  MutexLock lock(mutex_);
  const Pid child = child_;
  const RemoteActor elsewhere = elsewhere_;
  lock.unlock();
  if (elsewhere.route)
    return elsewhere.route->command(elsewhere.address, command, timeout, std::move(done));
  if (child) return RemoteHandles(system_).command(child, command, timeout, std::move(done));
  if (!done) return;
  if (command == RemoteCommand::flush || command == RemoteCommand::probe) return done({});
  done(fail(ErrorCode::actor_not_found, "its parent has not spawned it again since their move"));
}

}  // namespace goakt::internal
