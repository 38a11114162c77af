#include "goakt/remote/client_remote_nodes.h"

#include "goakt/actor/ports/remote_handles.h"
#include "goakt/base/address.h"
#include "goakt/remote/peer_client.h"

namespace goakt::remote {

std::shared_ptr<Client> ClientRemoteNodes::client_of(const ActorSystem& system) {
  const auto nodes = std::dynamic_pointer_cast<ClientRemoteNodes>(of(system));
  return nodes ? nodes->client() : nullptr;
}

Result<Pid> ClientRemoteNodes::pid_of(std::string_view address) const {
  GOAKT_TRY(const Address parsed, Address::parse(address));
  const std::shared_ptr<Client> current = client();
  if (!current) return fail(ErrorCode::remoting_disabled);
  GOAKT_TRY(const Pid pid, current->pid_of(parsed));
  return RemoteHandles::keep(pid);
}

// The previous client is destroyed with the argument, after the mutex has been released.
void ClientRemoteNodes::use(std::shared_ptr<Client> client) {
  MutexLock lock(mutex_);
  client_.swap(client);
}

std::shared_ptr<Client> ClientRemoteNodes::client() const {
  MutexLock lock(mutex_);
  return client_;
}

}  // namespace goakt::remote
