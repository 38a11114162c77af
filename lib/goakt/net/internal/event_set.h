#pragma once

#include "goakt/base/async/timer_queue.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/net/function.h"
#include "goakt/net/internal/socket.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <unordered_map>

namespace goakt::net::internal {

// The descriptors and deadlines for which a reactor waits. A descriptor is registered once, and
// epoll reports its changes (EPOLLET), so waiting for the next input needs no system call.
//
// Thread-safe, except that only one thread at a time may call dispatch(). Observers and timers are
// called on that thread without a lock, and therefore possibly just after their removal.
class EventSet {
 public:
  class Observer {
   public:
    // `events` has the flags of epoll.
    virtual void on_events(std::uint32_t events) = 0;

   protected:
    ~Observer() = default;
  };

  // Identifies a registration. Unlike the number of a descriptor, it is never used again, so a late
  // event cannot reach the wrong observer.
  using Key = std::uint64_t;

  // Throws std::system_error if the process has no free descriptors.
  EventSet();

  // Reports the input that the descriptor has now, and each later arrival.
  std::optional<Key> add(int descriptor, std::shared_ptr<Observer> observer);
  // Also reports that the descriptor is writable: at once if it is, and whenever it becomes so.
  void report_writable(int descriptor, Key key);
  // Call it before the descriptor is closed.
  void remove(int descriptor, Key key);

  TimerId at(TimePoint due, Function<void()> action);
  void cancel(TimerId timer);

  // Waits for events, and reports them. The timeout is rounded up to milliseconds.
  void dispatch(std::optional<Duration> timeout);
  // Ends the current wait or, if there is none, the next one.
  void interrupt();

 private:
  static constexpr Key kInterruptKey = 0;
  static constexpr Key kAlarmKey = 1;

  int control(int operation, int descriptor, std::uint32_t events, Key key);
  std::shared_ptr<Observer> find(Key key);
  void set_alarm(TimePoint due) GOAKT_REQUIRES(mutex_);
  void run_due_timers();

  const Descriptor epoll_;
  // An eventfd and a timerfd. They are never read, because each signal counts as a change.
  const Descriptor interrupt_;
  const Descriptor alarm_;

  Mutex mutex_;
  std::unordered_map<Key, std::shared_ptr<Observer>> observers_ GOAKT_GUARDED_BY(mutex_);
  Key last_key_ GOAKT_GUARDED_BY(mutex_) = kAlarmKey;
  TimerQueue<Function<void()>> timers_ GOAKT_GUARDED_BY(mutex_);
  TimePoint alarm_at_ GOAKT_GUARDED_BY(mutex_) = TimePoint::max();  // no timer is due earlier
};

}  // namespace goakt::net::internal
