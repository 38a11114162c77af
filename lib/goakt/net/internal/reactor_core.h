#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/async/poller.h"
#include "goakt/base/mutex.h"
#include "goakt/net/internal/event_set.h"
#include "goakt/net/reactor.h"

#include <atomic>
#include <optional>

namespace goakt::net::internal {

// The state of a Reactor, which its loops share. It is its own scheduler, with one thread, while no
// other is attached. Its events only post to loops, and own none of them.
class ReactorCore final : private polling::Scheduler, public polling::Poller {
 public:
  explicit ReactorCore(const ReactorOptions& options)
      : Poller(static_cast<polling::Scheduler&>(*this)), options_(options) {}

  void start();
  // Ends its own thread for good, after the jobs that are ready. Waits for that, unless it is
  // called on that thread.
  void stop();

  void poll() override { events.dispatch(Duration::zero()); }

  void wait(std::optional<Duration> timeout) override { events.dispatch(timeout); }

  void interrupt() override { events.interrupt(); }

  void attach(polling::Scheduler& scheduler) override;
  void detach() override;

  EventSet events;
  // Resolves host names, which blocks.
  BlockingPool lookups{"goakt-resolve", 1};

 private:
  bool keep(polling::Poller& poller, polling::Job& job) override;
  void wake() override;
  Lend lending() const override;

  void run_own_thread();
  void serve();

  const ReactorOptions options_;

  std::atomic<bool> is_waiting_{false};  // its own thread waits, and has not been interrupted
  std::atomic<bool> is_attached_{false};
  std::atomic<bool> is_stopped_{false};
  Mutex thread_mutex_;
  CondVar thread_changed_;
  bool is_serving_ GOAKT_GUARDED_BY(thread_mutex_) = false;
  // It sleeps while a scheduler is attached, so that a shutdown needs no new thread.
  BlockingPool thread_{options_.name, 1, ThreadRole::shared};
};

}  // namespace goakt::net::internal
