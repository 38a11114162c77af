#include "goakt/stream/detail/drain.h"

#include "goakt/stream/stream_base.h"

#include <utility>

namespace goakt::internal {

void Drain::attach(StreamBase& pipeline, Ends ends) {
  StreamFrame* const frame = frame_of(pipeline);
  if (frame == nullptr || (frame->is_finite && ends == Ends::endless_sources)) return;
  frame->visit_inputs([&](StreamBase& input) { attach(input, ends); });
  if (const auto follower = frame->drainable.lock())
    forward_to(follower);
  else if (frame->inputs == nullptr || frame->pacer.is_bound())
    frame->drain = shared_from_this();
}

void Drain::forward_to(const std::shared_ptr<Drainable>& follower) {
  MutexLock lock(mutex_);
  std::erase_if(followers_, [](const auto& one) { return one.expired(); });
  if (!has_begun()) return followers_.push_back(follower);
  lock.unlock();
  follower->drain();
}

void Drain::drain() {
  MutexLock lock(mutex_);
  has_begun_.store(true, std::memory_order_release);
  sources_.wake_all();
  const auto followers = std::exchange(followers_, {});
  lock.unlock();
  for (const auto& one : followers)
    if (const auto follower = one.lock()) follower->drain();
}

void Drain::on_transfer() {
  if (is_transferred_.exchange(true)) return;
  MutexLock lock(mutex_);
  const auto followers = followers_;
  lock.unlock();
  for (const auto& one : followers)
    if (const auto follower = one.lock()) follower->on_transfer();
}

void Drain::notify(Waker waker) {
  MutexLock lock(mutex_);
  if (has_begun()) return waker.wake();
  sources_.add(waker);
}

}  // namespace goakt::internal
