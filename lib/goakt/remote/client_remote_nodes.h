#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/remote/remote_nodes.h"

#include <memory>
#include <string_view>

namespace goakt::remote {

class Client;

// Implements the extension RemoteNodes, through which an actor obtains a handle to an actor on
// another node. This class also gives internal code access to the node's remoting client.
// Thread-safe.
class GOAKT_INTERNAL_API ClientRemoteNodes final : public RemoteNodes {
 public:
  // Returns null while the system has no remoting.
  static std::shared_ptr<Client> client_of(const ActorSystem& system);

  Result<Pid> pid_of(std::string_view address) const override;

  // Call it after remoting has started, and with null before the system is destroyed.
  void use(std::shared_ptr<Client> client);

 private:
  std::shared_ptr<Client> client() const;

  mutable Mutex mutex_;
  std::shared_ptr<Client> client_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::remote
