#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/async/poller.h"
#include "goakt/base/mutex.h"
#include "goakt/net/abandonable_pool.h"
#include "goakt/net/reactor.h"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include <atomic>
#include <cstdint>
#include <optional>

namespace goakt::net::internal {

// The implementation of a Reactor, on top of Boost.Asio. It runs the reactor's event loops on a
// thread of its own, unless the scheduler of an actor system is attached and runs them instead. The
// loops share the ownership of this object. Asio's completion handlers only post tasks to loops,
// and never own a loop.
//
// Include this header only in reactor.cc, readiness.cc and resolve.cc, because every file that
// includes Asio takes seconds to compile.
class ReactorCore final : private polling::Scheduler, public polling::Poller {
 public:
  using Executor = boost::asio::io_context::executor_type;

  explicit ReactorCore(const ReactorOptions& options)
      : Poller(static_cast<polling::Scheduler&>(*this)), options_(options) {}

  void start();
  // Ends its own thread for good, after the jobs that are ready. Waits for that, unless it is
  // called on that thread.
  void stop();

  void poll() override { poll_all(); }

  void wait(std::optional<Duration> timeout) override;
  void interrupt() override;
  void attach(polling::Scheduler& scheduler) override;
  void detach() override;

  boost::asio::io_context context{1};
  // A request to a datacenter may look up 32 names at once. The limit is four times that, so that
  // other peers still get a thread while several datacenters have a silent name server.
  static constexpr std::size_t kMaxLookups = 128;
  AbandonablePool lookups{kMaxLookups};

 private:
  bool keep(polling::Poller& poller, polling::Job& job) override;
  void wake() override;
  Lend lending() const override;

  // Returns false if there was no event.
  bool poll_all();
  void run_own_thread();
  void serve();

  const ReactorOptions options_;
  const boost::asio::executor_work_guard<Executor> work_{context.get_executor()};
  std::uint32_t waits_until_poll_ = 1;  // belongs to the thread that polls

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
