#include "goakt/net/internal/readiness.h"

#include "goakt/net/internal/loop_core.h"
#include "goakt/net/internal/reactor_core.h"

#include <atomic>
#include <cstdint>
#include <memory>
#include <sys/epoll.h>
#include <utility>

namespace goakt::net::internal {

namespace {

EventSet& events_of(const LoopCore& loop) {
  return loop.table->reactor->events;
}

}  // namespace

// Carries the events of one registration from the thread that polls to the loop. It does not own
// the loop, which owns the reactor.
struct PollableDescriptor::Watch final : EventSet::Observer, std::enable_shared_from_this<Watch> {
  explicit Watch(LoopCore& owner) : loop(owner.weak_from_this()) {}

  void on_events(std::uint32_t events) override {
    if (undelivered.fetch_or(events) != 0) return;
    if (const auto owner = loop.lock())
      owner->post([self = shared_from_this()] { self->deliver(); });
  }

  void deliver() {
    const std::uint32_t events = undelivered.exchange(0);
    if ((events & (EPOLLRDHUP | EPOLLHUP)) != 0) has_ended = true;
    if ((events & (EPOLLIN | EPOLLERR)) != 0) has_new_input = true;
    // The first callback may begin a wait for writing, which these events must not end.
    const bool can_write = on_writable && (events & (EPOLLOUT | EPOLLERR | EPOLLHUP)) != 0;
    if (on_readable && is_readable()) {
      has_new_input = false;
      std::exchange(on_readable, {})();
    }
    if (can_write && on_writable) std::exchange(on_writable, {})();
  }

  bool is_readable() const { return has_new_input || has_ended; }

  const std::weak_ptr<LoopCore> loop;
  std::atomic<std::uint32_t> undelivered{0};  // a task has been posted unless it is zero

  // Access these only on the loop.
  EventSet::Key key = 0;
  Function<void()> on_readable;
  Function<void()> on_writable;
  bool has_new_input = false;  // since on_readable was last called
  // It stays set, because the last bytes and the end may share one event, but take two reads.
  bool has_ended = false;
};

PollableDescriptor::~PollableDescriptor() {
  close();
}

bool PollableDescriptor::assign(Descriptor& descriptor) {
  auto watch = std::make_shared<Watch>(loop_);
  const auto key = events_of(loop_).add(descriptor.get(), watch);
  if (!key) return false;
  watch->key = *key;
  watch_ = std::move(watch);
  descriptor_ = std::move(descriptor);
  return true;
}

Descriptor PollableDescriptor::release() {
  Descriptor released = std::move(descriptor_);
  if (const auto watch = std::move(watch_)) {
    events_of(loop_).remove(released.get(), watch->key);
    loop_.discard(std::move(watch->on_readable));
    loop_.discard(std::move(watch->on_writable));
  }
  return released;
}

void PollableDescriptor::wait_readable(Function<void()> ready) {
  if (!watch_) return loop_.discard(std::move(ready));
  watch_->on_readable = std::move(ready);
  if (watch_->is_readable()) watch_->on_events(EPOLLIN);
}

void PollableDescriptor::wait_writable(Function<void()> ready) {
  if (!watch_) return loop_.discard(std::move(ready));
  watch_->on_writable = std::move(ready);
  events_of(loop_).report_writable(number(), watch_->key);
}

// What a timer shares with its expiry, which may be on its way to the loop when it is cancelled.
struct DeadlineTimer::Wait {
  Function<void()> due;
  TimerId timer;
  std::uint32_t round = 0;  // identifies the expiry to which `due` belongs
};

void DeadlineTimer::set(TimePoint at, Function<void()> due) {
  cancel();
  if (!wait_) wait_ = std::make_shared<Wait>();
  wait_->due = std::move(due);
  wait_->timer =
      events_of(loop_).at(at, [loop = loop_.weak_from_this(), wait = wait_, round = wait_->round] {
        const auto owner = loop.lock();
        if (!owner) return;
        owner->post([wait, round] {
          if (wait->round == round) std::exchange(wait->due, {})();
        });
      });
}

void DeadlineTimer::cancel() {
  if (!wait_ || !wait_->due) return;
  ++wait_->round;
  events_of(loop_).cancel(wait_->timer);
  loop_.discard(std::move(wait_->due));
}

}  // namespace goakt::net::internal
