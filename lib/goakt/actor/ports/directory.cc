#include "goakt/actor/ports/directory.h"

#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/output.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/actor/ports/forwarders.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/ports/remote_cell.h"
#include "goakt/actor/system.h"
#include "goakt/base/address.h"
#include "goakt/base/host_port.h"
#include "goakt/base/names.h"

#include <utility>

// The members of ActorSystem and of the classes in this folder that concern the cluster.

namespace goakt {

Result<Pid> ActorSystem::spawn_on(std::string_view name, std::string_view kind,
                                  const SpawnOnOptions& options) const {
  if (!system_->running()) return fail(ErrorCode::actor_system_not_started);
  GOAKT_CHECK(names::check_user_actor(name));
  GOAKT_CHECK(internal::check_spawn_on_options(options));
  if (!remotes_of(*system_).placer) return fail(ErrorCode::type_not_registered);
  internal::emit(internal::Immediate());
  GOAKT_TRY(const Pid pid, remotes_of(*system_).placer->spawn(name, kind, options));
  return internal::keep_handle(pid);
}

ClusterState ActorSystem::cluster_state() const {
  if (const auto& read = remotes_of(*system_).cluster_state) return read();
  const std::string address = join_host_port(system_->options.host, system_->options.port);
  const ClusterMember self{address, address, address};
  return {self, {self}, self};
}

void RemoteAccess::set_cluster_state(std::function<ClusterState()> read) const {
  remotes_of(system_).cluster_state = std::move(read);
}

Pid LocalActors::find_moved(std::string_view name) const {
  internal::Moves& moves = moves_of(system_);
  if (top_level_path(name) != name) {
    if (const Pid waiting = moves.arrived.find_stand_in(name)) return waiting;
    if (const Pid redirected = moves.arrived.find_redirected(name)) return redirected;
  }
  return moves.forwarders.find(name);
}

void RemoteHandles::command(const Pid& actor, RemoteCommand command, Duration timeout,
                            std::function<void(Status)> done) const {
  if (const auto remote = internal::remote_actor(actor))
    return remote->route->command(remote->address, command, timeout, std::move(done));
  if (command == RemoteCommand::flush)
    return internal::flush_local(actor, timeout, std::move(done));
  if (command == RemoteCommand::probe)
    return done(internal::PidAccess::cell(actor)->is(internal::PidAccess::generation(actor))
                    ? Status()
                    : fail(ErrorCode::actor_not_found));
  system_.dispatcher.submit(
      ThreadPool::requests, [actor, command, timeout, done = std::move(done)] {
        Status outcome = command == RemoteCommand::stop      ? actor.stop_blocking(timeout)
                         : command == RemoteCommand::restart ? actor.restart_blocking(timeout)
                                                             : actor.reinstate();
        if (done) done(std::move(outcome));
      });
}

void RemoteHandles::node_left(const std::string& node) const {
  if (const auto& directory = system_.ports.directory) directory->forget_node(node);
  remotes_of(system_).watches.end(node, system_.clock.wall());
}

}  // namespace goakt
