#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/log.h"
#include "goakt/base/logging/log_format.h"

#include <string>

namespace goakt::node {
class CrashLogStore;
}

// What the process does when it crashes
// (docs/internals/membership.md#actors-that-crash-their-node).
namespace goakt::daemon {

// From now on, a fatal signal logs the running actor and the stack to `log_file`, or to standard
// error if that is empty, and waits for the CrashReporter. Then an earlier handler is called, such
// as that of a sanitizer, and the process dies of the signal. After a SIGABRT outside of actors,
// which a violated invariant raises, it exits with code 70 instead, unless core dumps are enabled.
//
// Call it once, before any actor runs.
void handle_fatal_signals(LogFormat format, const std::string& log_file);

// A thread that finishes the handling of a fatal signal, by doing the work that is unsafe in a
// signal handler. If an actor was running, the thread adds that actor to the crash log
// (node::CrashLogStore), the persistent list of the actors that have crashed a process. It then
// flushes the node's ordinary log. In case this thread cannot run, the handler itself also leaves a
// node::SignalNote. At most one instance may exist, which must be created before any actor runs.
class CrashReporter {
 public:
  // `store` must outlive it.
  CrashReporter(node::CrashLogStore& store, Logger log);
  ~CrashReporter();
  CrashReporter(const CrashReporter&) = delete;
  CrashReporter& operator=(const CrashReporter&) = delete;

 private:
  BlockingPool thread_{"goakt-crashes", 1};
};

}  // namespace goakt::daemon
