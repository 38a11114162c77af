#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/cluster/placement/known_singletons.h"
#include "goakt/remote/wire/member_requests.h"

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace goakt::cluster {

// Sends the list of this node's singletons to each peer that supports such reports (see
// KnownSingletons), and retries until the peer has the current list. Nothing is sent while the list
// and the members stay the same. Use it only in the strand that was passed to the constructor.
class SingletonReporter {
 public:
  SingletonReporter(coro::Strand& strand, wire::RpcClient& peers, const KnownSingletons& singletons,
                    Logger log)
      : strand_(strand), peers_(peers), singletons_(singletons), log_(std::move(log)) {}

  // Call it when the members or the singletons of this node have changed.
  void update(const ClusterView& view);

 private:
  using Process = std::pair<NodeAddress, WallTime>;

  struct Receiver {
    bool is_present = false;
    // While this is true, a coroutine refers to the receiver.
    bool is_being_informed = false;
    // The sequence of the last report that it has acknowledged.
    std::uint64_t sequence = 0;
  };

  coro::Task<> inform(NodeAddress node, Receiver& receiver);

  coro::Strand& strand_;
  wire::RpcClient& peers_;
  const KnownSingletons& singletons_;
  const Logger log_;
  std::map<Process, Receiver> receivers_;
};

}  // namespace goakt::cluster
