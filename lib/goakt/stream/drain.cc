#include "goakt/stream/drain.h"

#include <cstddef>
#include <utility>

namespace goakt::internal {

namespace {

// An element that the source has produced is never lost. The drain is constant, so that it does not
// count as what feeds this stream.
OpaqueStream until_drained(OpaqueStream source, std::shared_ptr<const Drain> drain) {
  ReceiveContext& ctx = co_await current_context;
  while (!drain->has_begun()) {
    while (!source.poll(ctx)) {
      if (drain->has_begun()) co_return Status();
      Wakeup change(ctx);
      source.notify(change.waker());
      drain->notify(change.waker());
      GOAKT_CO_CHECK(co_await change);
    }
    std::byte* const element = co_await source.next(ctx);
    if (element == nullptr) break;
    co_yield *element;
  }
  co_return source.status();
}

}  // namespace

void Drain::attach(StreamBase& pipeline, Ends ends) {
  const StreamFrame* const frame = frame_of(pipeline);
  if (frame == nullptr || (frame->is_finite && ends == Ends::endless_sources)) return;
  frame->visit_inputs([&](StreamBase& input) { attach(input, ends); });
  if (const auto follower = frame->drainable.lock())
    forward_to(follower);
  else if (frame->inputs == nullptr || frame->pacer.is_bound())
    pipeline = until_drained(opaque(std::move(pipeline)), shared_from_this());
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

void Drain::notify(Waker waker) const {
  MutexLock lock(mutex_);
  if (has_begun()) return waker.wake();
  sources_.add(waker);
}

}  // namespace goakt::internal
