#include "goakt/stream/runtime/wakeup.h"

#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/base/thread_role.h"

namespace goakt {

void Waker::wake() const {
  if (origin_ != 0) internal::complete(origin_, Message::make<Ack>().release());
}

bool Waker::is_waiting() const {
  return origin_ != 0 && internal::is_waiting(origin_);
}

Wakeup::Wakeup(ReceiveContext& ctx) {
  waker_.origin_ = open(ctx, "a wait");
}

Wakeup::Wakeup(ReceiveContext& ctx, TimePoint deadline) : Wakeup(ctx) {
  if (!waker_ || deadline == TimePoint::max()) return;
  state_->timer =
      internal::System::of(ctx.system()).timers.at(deadline, [waker = waker_] { waker.wake(); });
}

Status Wakeup::outcome() {
  GOAKT_CHECK(take());
  return {};
}

void WaitList::add(Waker waker) {
  // Ended waits are removed only when the list would grow, so that adding takes constant time.
  if (wakers_.size() == wakers_.capacity()) {
    std::erase_if(wakers_, [](const Waker& one) { return !one.is_waiting(); });
    wakers_.reserve(2 * wakers_.size());
  }
  wakers_.push_back(waker);
}

bool internal::is_canceled(ReceiveContext& ctx) {
  const AsyncReceive* const receive = ReceiveAccess::async(ctx);
  return receive != nullptr && receive->canceled;
}

std::function<void(Error)> internal::rejection_at_end(ReceiveContext& ctx) {
  std::shared_ptr<IgnoredFailure>& ignored = ReceiveAccess::async(ctx)->ignored;
  if (!ignored) ignored = std::make_shared<IgnoredFailure>();
  return [ignored](Error error) {
    MutexLock lock(ignored->mutex);
    ignored->error = std::move(error);
  };
}

bool internal::may_wait_for_room() {
  return this_thread.worker == nullptr && this_thread.running == nullptr &&
         thread_role == ThreadRole::application;
}

}  // namespace goakt
