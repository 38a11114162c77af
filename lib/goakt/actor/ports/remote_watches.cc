#include "goakt/actor/ports/remote_watches.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/watch.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/ports/remote_cell.h"
#include "goakt/base/assert.h"
#include "goakt/base/limits.h"

#include <chrono>
#include <utility>
#include <vector>

namespace goakt::internal {

namespace {

constexpr std::chrono::minutes kWatcherProbeInterval{10};
constexpr std::chrono::minutes kWatcherProbeTimeout{1};

// Returns an address on the same node that no actor has, so that a flush waits for no mailbox.
Address probe_address(const Address& actor) {
  const std::string& text = actor.text();
  const std::string node = text.substr(0, text.find('/', text.find('@')));
  return Address::parse(node + "/GoAktProbe").value_or(actor);
}

// Nothing would report the end of the actor, so it counts as ended, as when its node has failed.
void on_watch_failed(const Pid& actor, const Pid& watcher, const Error& error) {
  if (error.is(ErrorCode::actor_not_found)) return notify_missing(actor, watcher);
  const System& system = *PidAccess::cell(watcher)->system;
  system.options.logger.warn("cannot watch a remote actor",
                             {{"actor", actor.path()}, {"reason", error.message()}});
  notify_terminated({watcher}, actor, actor.path(), system.clock.wall());
}

}  // namespace

bool is_silence(const Error& error) {
  return error.is(ErrorCode::unreachable) || error.is(ErrorCode::request_timeout);
}

void RemoteWatches::add(const Pid& watcher) {
  MutexLock lock(mutex_);
  if (watch_counts_[watcher]++ == 0) watchers_.insert(watcher);
}

void RemoteWatches::remove(const Pid& watcher) {
  MutexLock lock(mutex_);
  const auto count = watch_counts_.find(watcher);
  GOAKT_ASSERT(count != watch_counts_.end());
  if (--count->second != 0) return;
  watch_counts_.erase(count);
  watchers_.erase(watcher);
}

void RemoteWatches::end(const std::string& node, WallTime at) const {
  const std::vector<Pid> watchers = [&] {
    MutexLock lock(mutex_);
    return watchers_.list();
  }();
  for (const Pid& watcher : watchers) {
    post(watcher, [node, at](Cell& cell) {
      const CellExtension* x = extension_or_null(cell);
      if (x == nullptr) return;
      for (const Pid& target : x->watched.list())
        if (const auto remote = remote_actor(target); remote && remote->address.host_port() == node)
          notify_terminated({pid_of(cell)}, target, target.path(), at);
    });
  }
}

bool RemoteWatches::add_remote_watcher(const Pid& actor, const std::string& node) {
  MutexLock lock(mutex_);
  if (at_limit(Limit::remote_watches, remote_watchers_ == kMaxRemoteWatchers)) return false;
  NodeWatchers& watchers = by_node_[node];
  if (at_limit(Limit::remote_watches, watchers.sum == kMaxWatchersPerNode)) return false;
  ++remote_watchers_;
  ++watchers.sum;
  ++watchers.by_actor[actor];
  return true;
}

void RemoteWatches::remove_remote_watcher(const Pid& actor, const std::string& node) {
  MutexLock lock(mutex_);
  const auto watchers = by_node_.find(node);
  if (watchers == by_node_.end()) return;
  auto& by_actor = watchers->second.by_actor;
  const auto entry = by_actor.find(actor);
  if (entry == by_actor.end()) return;
  --remote_watchers_;
  if (--entry->second == 0) by_actor.erase(entry);
  if (--watchers->second.sum == 0) by_node_.erase(watchers);
}

std::size_t RemoteWatches::remote_watchers() const {
  MutexLock lock(mutex_);
  return remote_watchers_;
}

void RemoteWatches::drop_watchers_of(const std::string& node) const {
  std::vector<Pid> actors;
  {
    MutexLock lock(mutex_);
    const auto watchers = by_node_.find(node);
    if (watchers == by_node_.end()) return;
    for (const auto& [actor, count] : watchers->second.by_actor) actors.push_back(actor);
  }
  for (const Pid& actor : actors) {
    post(actor, [node](Cell& cell) {
      CellExtension* x = extension_or_null(cell);
      if (x == nullptr) return;
      for (const Pid& watcher : x->watchers.list())
        if (remote_node_of(watcher) == node) remove_watcher(cell, watcher);
    });
  }
}

void RemoteWatches::keep_probing(System& system, const Pid& watcher) {
  auto remote = remote_actor(watcher);
  if (!remote) return;
  {
    MutexLock lock(mutex_);
    const auto watchers = by_node_.find(std::string(remote->address.host_port()));
    if (watchers == by_node_.end()) return;
    watchers->second.probed.swap(remote);
    watchers->second.failed_probes = 0;
    if (std::exchange(is_probe_scheduled_, true)) return;
  }
  system.timers.after(kWatcherProbeInterval, [this, &system] { probe_nodes(system); });
}

void RemoteWatches::probe_nodes(System& system) {
  std::vector<std::shared_ptr<const RemoteActor>> receivers;
  {
    MutexLock lock(mutex_);
    for (const auto& [node, watchers] : by_node_)
      if (watchers.probed) receivers.push_back(watchers.probed);
    is_probe_scheduled_ = !receivers.empty();
  }
  if (receivers.empty()) return;
  system.timers.after(kWatcherProbeInterval, [this, &system] { probe_nodes(system); });
  for (const auto& receiver : receivers) {
    const std::string node(receiver->address.host_port());
    if (is_member_(node)) {
      on_probed(node, true);
      continue;
    }
    receiver->route->command(probe_address(receiver->address), RemoteCommand::flush,
                             kWatcherProbeTimeout, [this, node](const Status& flushed) {
                               on_probed(node, flushed || !is_silence(flushed.error()));
                             });
  }
}

void RemoteWatches::on_probed(const std::string& node, bool is_reachable) {
  {
    MutexLock lock(mutex_);
    const auto watchers = by_node_.find(node);
    if (watchers == by_node_.end()) return;
    int& failures = watchers->second.failed_probes;
    failures = is_reachable ? 0 : failures + 1;
    // Not earlier: a node that is alive may not have noticed anything, and relies on its watches.
    if (failures <= kDeathWatchLifetime / kWatcherProbeInterval) return;
  }
  drop_watchers_of(node);
}

std::string remote_node_of(const Pid& actor) {
  const auto remote = remote_actor(actor);
  return remote ? std::string(remote->address.host_port()) : std::string();
}

void send_watch(const Pid& actor, const Pid& watcher, std::string_view activation) {
  const auto remote = remote_actor(actor);
  if (!remote) return post_watch(actor, watcher);
  const auto done = [actor, watcher](const Status& watched) {
    if (!watched) on_watch_failed(actor, watcher, watched.error());
  };
  remote->route->watch_activation(remote->address, activation, watcher, done);
}

void send_unwatch(const Pid& actor, const Pid& watcher) {
  if (const auto remote = remote_actor(actor))
    return remote->route->unwatch(remote->address, watcher);
  post_unwatch(actor, watcher);
}

}  // namespace goakt::internal
