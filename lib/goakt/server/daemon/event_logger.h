#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/log.h"

#include <memory>

namespace goakt::daemon {

// Logs events of actors to the logger `actor`: suspensions, warnings, restarts and reinstatements
// always, starts and stops at level debug. Uses a thread of its own, so that actors never wait for
// the log. The system must outlive it.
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
