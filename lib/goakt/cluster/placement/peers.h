#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/cluster/names/moving_name.h"
#include "goakt/cluster/store/node_address.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace goakt::cluster {

// The requests that placement sends to members. RemotePeers sends them over the network, and the
// simulator in memory.
//
// Every call returns at once, and calls `done` exactly once, on any thread, at the latest after
// `timeout`. A request that has timed out may still be executed.
class Peers {
 public:
  template <class T>
  using Callback = std::function<void(Result<T>)>;

  // An actor that a member could not start.
  struct Failure {
    std::string name;
    std::string reason;
  };

  // An actor that this node has stopped so that a member continues it.
  struct MovingActor {
    MovingName name;
    std::optional<std::string> snapshot;
  };

  virtual ~Peers() = default;

  // Gets the number of actors on the node. Fails if it accepts no more.
  virtual void load(const NodeAddress& node, Duration timeout, Callback<std::uint64_t> done) = 0;
  // Gets the kinds of actors that it can run.
  virtual void kinds(const NodeAddress& node, Duration timeout,
                     Callback<std::vector<std::string>> done) = 0;

  // Lets a goaktd start actors of the node `departed` from their encoded records. An actor that
  // already runs, on any node, counts as started.
  virtual void relocate(const NodeAddress& node, const NodeAddress& departed,
                        const std::vector<std::string>& records, Duration timeout,
                        Callback<std::vector<Failure>> done) = 0;
  // Lets a goaktd continue actors of this node. Gets for each of them whether it has started.
  virtual void take_over(const NodeAddress& node, const std::vector<MovingActor>& actors,
                         Duration timeout, Callback<std::vector<Status>> done) = 0;
  // Lets a goaktd look up these names again.
  virtual void forget_names(const NodeAddress& node, const std::vector<std::string>& names,
                            Duration timeout, Callback<void> done) = 0;
  // Passes a report to KnownSingletons::receive of a goaktd.
  virtual void report_singletons(const NodeAddress& node, const std::string& report,
                                 Duration timeout, Callback<void> done) = 0;

  // Lets a GoAkt (Go) node start an actor from its encoded record, whose name must be free. GoAkt
  // chooses the node of a singleton itself, so a singleton remains one only with
  // `may_run_elsewhere`.
  virtual void spawn_on_go_node(const NodeAddress& node, const std::string& record,
                                bool may_run_elsewhere, Duration timeout, Callback<void> done) = 0;
  // Lets a GoAkt (Go) node activate grains of the node `departed` from their encoded records. A
  // grain whose record names another node by now counts as activated. The failures have the grains'
  // ids.
  virtual void activate_grains(const NodeAddress& node, const NodeAddress& departed,
                               const std::vector<std::string>& records, Duration timeout,
                               Callback<std::vector<Failure>> done) = 0;
  // Gets the top-level actors and singletons that run on a GoAkt (Go) node. That takes two
  // requests, each with the timeout.
  virtual void go_actors(const NodeAddress& node, Duration timeout,
                         Callback<std::vector<Address>> done) = 0;
};

}  // namespace goakt::cluster
