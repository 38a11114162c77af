#include "goakt/net/loop.h"

#include "goakt/net/internal/loop_core.h"
#include "goakt/net/internal/readiness.h"

#include <utility>

namespace goakt::net {

bool Loop::post(Task task) const {
  return core_->post(std::move(task));
}

bool Loop::is_current() const noexcept {
  return core_->is_current();
}

LoopGroup::LoopGroup(std::shared_ptr<Reactor> reactor)
    : reactor_(std::move(reactor)), table_(std::make_shared<internal::LoopTable>(*reactor_)) {}

LoopGroup::LoopGroup(const ReactorOptions& options)
    : LoopGroup(std::make_shared<Reactor>(options)) {}

LoopGroup::~LoopGroup() {
  stop();
}

Loop LoopGroup::make() const {
  return Loop(table_->make());
}

void LoopGroup::stop() {
  table_->stop();
}

struct Timer::Impl final : internal::LoopResource, std::enable_shared_from_this<Timer::Impl> {
  explicit Impl(std::shared_ptr<internal::LoopCore> owner) : core(std::move(owner)), timer(*core) {}

  void start(Duration delay, Function<void()> next) {
    cancel();
    if (core->is_stopping) return;
    core->resources.insert(this);
    task = std::move(next);
    const TimePoint at = SystemClock::instance().now() + delay;
    timer.set(at, [self = shared_from_this()] {
      auto due = std::move(self->task);
      self->cancel();
      due();
    });
  }

  void cancel() {
    if (core->resources.erase(this) == 0) return;
    task = {};
    timer.cancel();
  }

  void on_loop_stop() override { cancel(); }

  std::shared_ptr<internal::LoopCore> core;
  internal::DeadlineTimer timer;
  Function<void()> task;
};

Timer::Timer(const Loop& loop) : impl_(std::make_shared<Impl>(loop.core())) {}

Timer::~Timer() {
  impl_->cancel();
}

void Timer::start(Duration delay, Function<void()> task) {
  impl_->start(delay, std::move(task));
}

void Timer::cancel() {
  impl_->cancel();
}

}  // namespace goakt::net
