#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/ports/remote.h"

#include <cstdint>
#include <vector>

namespace goakt::remote {

// Caches the actor handles for the addresses that arrive on one duplex connection. In that
// protocol, the peer sends an address once, and afterwards refers to it by its index in a string
// table. The cache uses the same index, so it is never larger than that table. Index 0 means that
// the address is not in the table. Not thread-safe.
class HandlesByEntry {
 public:
  // Returns an empty handle unless the address still leads to the one that was kept.
  Pid find(std::uint32_t entry) const {
    return entry < handles_.size() && RemoteHandles::renew(handles_[entry]) ? handles_[entry]
                                                                            : Pid();
  }

  void keep(std::uint32_t entry, const Pid& handle) {
    if (entry == 0) return;
    if (entry >= handles_.size()) handles_.resize(entry + 1);
    handles_[entry] = handle;
  }

 private:
  std::vector<Pid> handles_;
};

// The actor handles that are cached for the addresses in the messages of one incoming connection.
// Receivers and senders have separate caches, because the handle of a remote sender must not be
// used as a receiver.
struct ConnectionHandles {
  HandlesByEntry receivers;
  HandlesByEntry senders;
};

}  // namespace goakt::remote
