#include "goakt/actor/ports/remote_watches.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/watch.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/ports/remote_cell.h"
#include "goakt/actor/ports/watch_losses.h"
#include "goakt/base/assert.h"
#include "goakt/base/limits.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>
#include <vector>

namespace goakt::internal {

namespace {

constexpr std::chrono::minutes kWatcherProbeInterval{10};
constexpr std::chrono::minutes kWatcherProbeTimeout{1};

constexpr std::chrono::seconds kOutsiderProbeInterval{10};
constexpr std::chrono::seconds kOutsiderProbeTimeout{5};
// A shorter outage ends no watch. It must be less than kDeathWatchLifetime, after which the other
// side forgets the watches.
constexpr std::chrono::seconds kToleratedOutage{60};

// Returns an address on the same node that no actor has, so that a flush waits for no mailbox.
Address probe_address(const Address& actor) {
  const std::string& text = actor.text();
  const std::string node = text.substr(0, text.find('/', text.find('@')));
  return Address::parse(node + "/" + std::string(kNodeProbeName)).value_or(actor);
}

// A node that has joined the cluster since its watches began counts as reachable.
void probe_nodes_of(const std::vector<std::shared_ptr<const RemoteActor>>& receivers,
                    const RemoteWatches::IsMember& is_member, RemoteCommand command,
                    Duration timeout,
                    const std::function<void(const std::string& node, bool is_reachable)>& done) {
  for (const auto& receiver : receivers) {
    const std::string node(receiver->address.host_port());
    if (is_member(node)) {
      done(node, true);
      continue;
    }
    receiver->route->command(
        probe_address(receiver->address), command, timeout,
        [done, node](const Status& probed) { done(node, probed || !is_silence(probed.error())); });
  }
}

void report_lost_actor(const Pid& watcher, const Pid& actor) {
  notify_terminated({watcher}, actor, actor.path(), PidAccess::cell(watcher)->system->clock.wall());
}

// Nothing would report the end of the actor, so it counts as ended, as when its node has failed.
void on_watch_failed(const Pid& actor, const Pid& watcher, const Error& error) {
  if (error.is(ErrorCode::actor_not_found)) return notify_missing(actor, watcher);
  const System& system = *PidAccess::cell(watcher)->system;
  system.options.logger.warn("cannot watch a remote actor",
                             {{"actor", actor.path()}, {"reason", error.message()}});
  report_lost_actor(watcher, actor);
}

// Some of the actors that one actor of this node watches.
struct WatchesOfActor {
  Pid watcher;
  std::vector<Pid> actors;
};

using WatchAction = void (*)(const Pid& watcher, const Pid& actor);

// Runs the action in the turn of the watcher, so that it cannot follow an unwatch.
void post_if_watched(std::vector<WatchesOfActor> watches, WatchAction action) {
  for (WatchesOfActor& each : watches) {
    post(each.watcher, [actors = std::move(each.actors), action](Cell& cell) {
      const CellExtension* const x = extension_or_null(cell);
      if (x == nullptr) return;
      for (const Pid& actor : actors)
        if (x->watched.contains(actor)) action(pid_of(cell), actor);
    });
  }
}

void log_ended_watches(const std::vector<WatchesOfActor>& watches, std::string_view node,
                       const char* reason) {
  std::size_t count = 0;
  for (const WatchesOfActor& each : watches) count += each.actors.size();
  if (count == 0) return;
  PidAccess::cell(watches.front().watcher)
      ->system->options.logger.warn("the watched actors of a node count as terminated",
                                    {{"peer", node}, {"watches", count}, {"reason", reason}});
}

// The node may only be cut off, and would then keep the watcher until the actor ends.
void give_up_watch(const Pid& watcher, const Pid& actor) {
  send_unwatch(actor, watcher);
  report_lost_actor(watcher, actor);
}

// Unlike a first watch, it reports a missing actor also without notify_watch_of_dead.
void renew_remote_watch(const Pid& watcher, const Pid& actor) {
  const auto remote = remote_actor(actor);
  if (!remote) return;
  const std::string node(remote->address.host_port());
  remote->route->watch(remote->address, watcher, [node, watcher, actor](const Status& watched) {
    if (watched) return;
    if (watched.error().is(ErrorCode::actor_not_found))
      return post_if_watched({WatchesOfActor{watcher, {actor}}}, report_lost_actor);
    remotes_of(*PidAccess::cell(watcher)->system).watches.renew_later(node);
  });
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

bool RemoteWatches::watch_outsider(System& system, const Pid& watcher, const Pid& actor,
                                   std::string_view activation) {
  const auto remote = remote_actor(actor);
  // The handles that stand in for local actors have the address of this node.
  if (!remote || remote->address.text().starts_with(system.address_prefix())) return false;
  const std::string node(remote->address.host_port());
  if (is_member_(node)) return false;
  bool is_scheduled = false;
  {
    MutexLock lock(mutex_);
    Outsider& outsider = outsiders_[node];
    if (!outsider.probed) outsider.probed = remote;
    outsider.watchers.insert(watcher);
    outsider.by_watcher[watcher].all.insert(actor);
    is_scheduled = std::exchange(is_outsider_probe_scheduled_, true);
  }
  if (!is_scheduled)
    system.timers.after(kOutsiderProbeInterval, [this, &system] { probe_outsiders(system); });
  const auto done = [this, node, watcher, actor](const Status& watched) {
    if (watched) return confirm_watch(node, watcher, actor);
    on_watch_failed(actor, watcher, watched.error());
  };
  remote->route->watch_activation(remote->address, activation, watcher, done);
  return true;
}

void RemoteWatches::confirm_watch(std::string_view node, const Pid& watcher, const Pid& actor) {
  MutexLock lock(mutex_);
  const auto found = outsiders_.find(node);
  if (found == outsiders_.end()) return;
  Outsider& outsider = found->second;
  outsider.failed_probes = 0;
  const auto watched = outsider.by_watcher.find(watcher);
  if (watched != outsider.by_watcher.end() && watched->second.all.contains(actor))
    watched->second.confirmed.insert(actor);
}

void RemoteWatches::forget_watch(std::string_view node, const Pid& watcher, const Pid& actor) {
  std::shared_ptr<const RemoteActor> released;  // destroyed without the lock
  MutexLock lock(mutex_);
  const auto found = outsiders_.find(node);
  if (found == outsiders_.end()) return;
  Outsider& outsider = found->second;
  const auto watched = outsider.by_watcher.find(watcher);
  if (watched == outsider.by_watcher.end()) return;
  watched->second.all.erase(actor);
  watched->second.confirmed.erase(actor);
  if (!watched->second.all.empty()) return;
  outsider.by_watcher.erase(watched);
  outsider.watchers.erase(watcher);
  if (!outsider.watchers.empty()) return;
  released = std::move(outsider.probed);
  outsiders_.erase(found);
}

void RemoteWatches::renew_later(std::string_view node) {
  MutexLock lock(mutex_);
  const auto found = outsiders_.find(node);
  if (found != outsiders_.end()) found->second.needs_renewal = true;
}

void RemoteWatches::on_node_response(std::string_view node, std::uint64_t process,
                                     std::uint64_t losses) {
  std::vector<WatchesOfActor> ended;
  {
    MutexLock lock(mutex_);
    const auto found = outsiders_.find(node);
    if (found == outsiders_.end()) return;
    Outsider& outsider = found->second;
    if (outsider.process == process) {
      // It waits for the next probe, because the responses to a renewal come here too.
      if (outsider.losses != losses) outsider.needs_renewal = true;
    } else if (outsider.process != 0) {
      // No renewal: an actor with the same name in the new process is another actor.
      for (const Pid& watcher : outsider.watchers.list())
        ended.push_back({watcher, outsider.by_watcher[watcher].confirmed.take()});
    }
    outsider.process = process;
    outsider.losses = losses;
  }
  log_ended_watches(ended, node, "it has restarted");
  post_if_watched(std::move(ended), report_lost_actor);
}

void RemoteWatches::probe_outsiders(System& system) {
  std::vector<std::shared_ptr<const RemoteActor>> receivers;
  {
    MutexLock lock(mutex_);
    is_outsider_probe_scheduled_ = !outsiders_.empty();
    if (outsiders_.empty()) return;
    const auto has_confirmed = [](const auto& one) { return !one.second.confirmed.empty(); };
    for (const auto& [node, outsider] : outsiders_)
      if (std::ranges::any_of(outsider.by_watcher, has_confirmed))
        receivers.push_back(outsider.probed);
  }
  system.timers.after(kOutsiderProbeInterval, [this, &system] { probe_outsiders(system); });
  probe_nodes_of(receivers, is_member_, RemoteCommand::probe, kOutsiderProbeTimeout,
                 std::bind_front(&RemoteWatches::on_outsider_probed, this));
}

void RemoteWatches::on_outsider_probed(std::string_view node, bool is_reachable) {
  std::vector<WatchesOfActor> watches;
  {
    MutexLock lock(mutex_);
    const auto found = outsiders_.find(node);
    if (found == outsiders_.end()) return;
    Outsider& outsider = found->second;
    // Probes are counted instead of time, so that a pause of this process is no outage.
    outsider.failed_probes = is_reachable ? 0 : outsider.failed_probes + 1;
    const bool is_due = is_reachable
                            ? std::exchange(outsider.needs_renewal, false)
                            : outsider.failed_probes > kToleratedOutage / kOutsiderProbeInterval;
    if (!is_due) return;
    outsider.failed_probes = 0;
    for (const Pid& watcher : outsider.watchers.list()) {
      PidSet& confirmed = outsider.by_watcher[watcher].confirmed;
      watches.push_back({watcher, is_reachable ? confirmed.list() : confirmed.take()});
    }
  }
  if (is_reachable) return post_if_watched(std::move(watches), renew_remote_watch);
  log_ended_watches(watches, node, "it has been unreachable for a minute");
  post_if_watched(std::move(watches), give_up_watch);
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
  probe_nodes_of(receivers, is_member_, RemoteCommand::flush, kWatcherProbeTimeout,
                 std::bind_front(&RemoteWatches::on_probed, this));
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
  count_loss();  // afterwards, so that a renewal is not dropped too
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

namespace goakt {

void report_node_response(ActorSystem& system, std::string_view node, std::uint64_t process,
                          std::uint64_t losses) {
  internal::remotes_of(internal::System::of(system))
      .watches.on_node_response(node, process, losses);
}

void count_watch_loss(ActorSystem& system) {
  internal::remotes_of(internal::System::of(system)).watches.count_loss();
}

std::uint64_t watch_losses(ActorSystem& system) {
  return internal::remotes_of(internal::System::of(system)).watches.losses();
}

}  // namespace goakt
