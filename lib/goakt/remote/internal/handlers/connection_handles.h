#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/ports/remote.h"

#include <cstdint>
#include <vector>

namespace goakt::remote {

// The handles to which the entries in a connection's table of addresses have led. The size of that
// table bounds it. Entry 0 stands for an address outside the table. Not thread-safe.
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

// They are apart, because the handle of a remote sender must not become a receiver.
struct ConnectionHandles {
  HandlesByEntry receivers;
  HandlesByEntry senders;
};

}  // namespace goakt::remote
