#pragma once

#include "goakt/base/export.h"

#include <memory>
#include <string>

namespace goakt::polling {
class Poller;
}

namespace goakt::net {

namespace internal {
class ReactorCore;
}

struct ReactorOptions {
  std::string name = "goakt-io";  // of its own thread; the kernel stores at most 15 characters
  // Lets a thread that waits for a response run a loop (base/async/sending_scope.h), also while no
  // actor system serves the reactor. The callbacks must then not depend on their thread; in
  // particular, tells from them would lose their order.
  bool lends_turns = false;
};

// Drives any number of event loops: it waits for the events of their sockets and timers, and runs
// the loops that are ready.
//
// By default, the reactor does this on a thread of its own, on which all signals are blocked. If
// poller() is passed to an actor system, the worker threads of that system do the work instead, for
// as long as the system runs. Thread-safe.
class GOAKT_INTERNAL_API Reactor {
 public:
  explicit Reactor(const ReactorOptions& options = {});
  ~Reactor();
  Reactor(const Reactor&) = delete;
  Reactor& operator=(const Reactor&) = delete;

  // For ClusterPorts::poller. One system at a time may have it.
  std::shared_ptr<polling::Poller> poller() const;

  // For the classes of this folder.
  const std::shared_ptr<internal::ReactorCore>& core() const noexcept { return core_; }

 private:
  const std::shared_ptr<internal::ReactorCore> core_;
};

}  // namespace goakt::net
