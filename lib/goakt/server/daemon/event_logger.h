#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/log.h"

#include <memory>

namespace goakt::daemon {

// Writes the lifecycle events of actors to the logger `actor`. Suspensions, warnings, restarts and
// reinstatements are always logged. Starts and stops are logged at the level debug. It uses a
// thread of its own, so that actors never wait for the log. The actor system must outlive this
// object.
class EventLogger {
 public:
  EventLogger(ActorSystem& system, const Logger& log);
  ~EventLogger();

 private:
  ActorSystem& system_;
  Logger log_;
  std::shared_ptr<Subscriber> events_;
  BlockingPool thread_{"goakt-log", 1};
};

}  // namespace goakt::daemon
