#include "goakt/net/internal/event_set.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <limits>
#include <span>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <system_error>
#include <utility>

namespace goakt::net::internal {

namespace {

// The kernel keeps further events for the next call.
constexpr int kMaxEventsPerDispatch = 256;
constexpr std::uint32_t kInputEvents = EPOLLIN | EPOLLRDHUP;

int or_throw(int result) {
  if (result < 0) throw std::system_error(errno, std::system_category(), "cannot wait for sockets");
  return result;
}

int epoll_timeout(std::optional<Duration> timeout) {
  if (!timeout) return -1;
  const auto rounded = std::chrono::ceil<std::chrono::milliseconds>(*timeout).count();
  return static_cast<int>(std::clamp<std::int64_t>(rounded, 0, std::numeric_limits<int>::max()));
}

}  // namespace

EventSet::EventSet()
    : epoll_(or_throw(::epoll_create1(EPOLL_CLOEXEC))),
      interrupt_(or_throw(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK))),
      alarm_(or_throw(::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC))) {
  or_throw(control(EPOLL_CTL_ADD, interrupt_.get(), EPOLLIN, kInterruptKey));
  or_throw(control(EPOLL_CTL_ADD, alarm_.get(), EPOLLIN, kAlarmKey));
}

int EventSet::control(int operation, int descriptor, std::uint32_t events, Key key) {
  epoll_event event{.events = events | EPOLLET, .data = {.u64 = key}};
  return ::epoll_ctl(epoll_.get(), operation, descriptor, &event);
}

std::optional<EventSet::Key> EventSet::add(int descriptor, std::shared_ptr<Observer> observer) {
  MutexLock lock(mutex_);
  const Key key = ++last_key_;
  observers_.emplace(key, std::move(observer));
  lock.unlock();
  if (control(EPOLL_CTL_ADD, descriptor, kInputEvents, key) == 0) return key;
  lock.lock();
  observers_.erase(key);
  return std::nullopt;
}

void EventSet::report_writable(int descriptor, Key key) {
  control(EPOLL_CTL_MOD, descriptor, kInputEvents | EPOLLOUT, key);
}

void EventSet::remove(int descriptor, Key key) {
  control(EPOLL_CTL_DEL, descriptor, 0, key);
  MutexLock lock(mutex_);
  observers_.erase(key);
}

std::shared_ptr<EventSet::Observer> EventSet::find(Key key) {
  MutexLock lock(mutex_);
  const auto found = observers_.find(key);
  return found != observers_.end() ? found->second : nullptr;
}

TimerId EventSet::at(TimePoint due, Function<void()> action) {
  MutexLock lock(mutex_);
  set_alarm(due);
  return timers_.at(due, std::move(action));
}

// The alarm stays set, so the timeout of the next request, which is later, needs no system call.
void EventSet::cancel(TimerId timer) {
  MutexLock lock(mutex_);
  timers_.cancel(timer);
}

void EventSet::set_alarm(TimePoint due) {
  if (due >= alarm_at_) return;
  alarm_at_ = due;
  const TimePoint now = SystemClock::instance().now();
  const Duration delay = due > now ? due - now : Duration(1);  // Zero would stop the timerfd.
  const auto seconds = std::chrono::floor<std::chrono::seconds>(delay);
  itimerspec setting{};
  setting.it_value = {.tv_sec = seconds.count(), .tv_nsec = (delay - seconds).count()};
  ::timerfd_settime(alarm_.get(), 0, &setting, nullptr);
}

void EventSet::run_due_timers() {
  const TimePoint now = SystemClock::instance().now();
  MutexLock lock(mutex_);
  while (auto action = timers_.take_due(now)) {
    lock.unlock();
    action();
    lock.lock();
  }
  alarm_at_ = TimePoint::max();
  if (const auto next = timers_.next()) set_alarm(*next);
}

void EventSet::dispatch(std::optional<Duration> timeout) {
  std::array<epoll_event, kMaxEventsPerDispatch> events;
  const int count =
      ::epoll_wait(epoll_.get(), events.data(), kMaxEventsPerDispatch, epoll_timeout(timeout));
  if (count <= 0) return;
  bool has_rung = false;
  for (const epoll_event& event : std::span(events).first(static_cast<std::size_t>(count))) {
    const Key key = event.data.u64;
    if (key == kInterruptKey) continue;
    if (key == kAlarmKey)
      has_rung = true;
    else if (const auto observer = find(key))
      observer->on_events(event.events);
  }
  // Timers come last, so that after a pause of the process a response precedes its timeout.
  if (has_rung) run_due_timers();
}

void EventSet::interrupt() {
  ::eventfd_write(interrupt_.get(), 1);
}

}  // namespace goakt::net::internal
