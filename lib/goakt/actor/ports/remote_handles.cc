#include "goakt/actor/ports/remote_handles.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/watch.h"
#include "goakt/actor/ports/remote_cell.h"
#include "goakt/actor/ports/remote_watches.h"
#include "goakt/base/names.h"

#include <utility>

namespace goakt {

using internal::Cell;

RemoteHandles::RemoteHandles(ActorSystem& system) : system_(internal::System::of(system)) {}

Result<Pid> RemoteHandles::make_pid(Address address, std::shared_ptr<RemoteRoute> route) const {
  const std::string_view name = address.name();
  if (name.empty() || name.size() > names::kMaxLength)
    return fail(ErrorCode::invalid_argument, "invalid actor name in the address " + address.text());
  return internal::make_remote_handle(system_, {std::move(address), std::move(route)});
}

std::shared_ptr<const RemoteActor> RemoteHandles::pin(const Pid& pid) {
  return internal::remote_actor(pid);
}

Result<Pid> RemoteHandles::keep(const Pid& pid) {
  return internal::keep_handle(pid);
}

bool RemoteHandles::renew(const Pid& pid) {
  if (!pid.is_local()) return internal::mark_used(pid);
  const Cell& cell = *internal::PidAccess::cell(pid);
  return !cell.has(internal::kDeparting) && cell.accepts(internal::PidAccess::generation(pid));
}

void RemoteHandles::append_path(const Pid& pid, std::string& out) {
  if (const auto remote = internal::remote_actor(pid))
    out += remote->address.text();
  else if (pid.is_local() && !internal::name_view(pid).empty())
    internal::append_path(*internal::PidAccess::cell(pid), out);
}

void RemoteHandles::watch(const Pid& actor, const Pid& watcher) const {
  internal::send_watch(actor, watcher);
}

std::string RemoteHandles::activation_of(const Pid& actor) {
  return internal::activation_of(actor);
}

std::size_t RemoteHandles::remote_watchers() const {
  return remotes_of(system_).watches.remote_watchers();
}

void RemoteHandles::unwatch(const Pid& actor, const Pid& watcher) const {
  internal::send_unwatch(actor, watcher);
}

}  // namespace goakt
