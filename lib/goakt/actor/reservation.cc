#include "goakt/actor/reservation.h"

#include "goakt/actor/internal/admission.h"

#include <algorithm>
#include <utility>

namespace goakt {

bool Reservation::take(const std::shared_ptr<internal::Admission>& mailbox, const Pid& owner) {
  // A name or a grain may have another actor than in the last attempt.
  if (mailbox_ != mailbox) cancel();
  if (withdraw()) return true;
  mailbox_ = mailbox;
  owner_ = owner;
  return internal::take_place(*mailbox_);
}

void Reservation::request(std::function<void()> wake) {
  // The next attempt may destroy this object on another thread as soon as it is in the line.
  const auto mailbox = mailbox_;
  const Pid owner = owner_;
  {
    internal::SpinLockGuard lock(mailbox->queue_lock);
    state_ = State::waiting;
    wake_ = std::move(wake);
    position_ = mailbox->waiting.insert(mailbox->waiting.end(), this);
    mailbox->has_waiting.store(true);
  }
  // What the sender waits for may have happened since its attempt.
  const internal::Cell* const cell = internal::PidAccess::cell(owner);
  const bool is_refused =
      mailbox->closed.load(std::memory_order_acquire) ||
      (cell != nullptr && !cell->accepts(internal::PidAccess::generation(owner)));
  if (is_refused) return mailbox->wake_all();
  mailbox->grant_places();
}

void Reservation::cancel() {
  if (withdraw()) internal::free_places(*mailbox_, 1);
}

bool Reservation::withdraw() {
  if (!mailbox_) return false;
  // The lock is released before the function is destroyed.
  std::function<void()> dropped;
  internal::SpinLockGuard lock(mailbox_->queue_lock);
  dropped.swap(wake_);
  if (state_ == State::waiting) mailbox_->waiting.erase(position_);
  if (state_ == State::reserved) {
    auto& grants = mailbox_->grants;
    const auto own = std::ranges::find(grants, this, &internal::Admission::Grant::sender);
    if (own != grants.end()) grants.erase(own);
  }
  return std::exchange(state_, State::idle) == State::reserved;
}

}  // namespace goakt
