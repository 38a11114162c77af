#include "goakt/actor/internal/admission.h"

#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/limits.h"
#include "goakt/base/thread_role.h"

#include <chrono>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

// Bounded mailboxes and their overflow policies.

namespace goakt::internal {

namespace {

constexpr std::chrono::milliseconds kPlaceReservedFor{10};

void expire_grants_later(System& system, const std::shared_ptr<Admission>& mailbox) {
  system.timers.at(system.clock.now() + kPlaceReservedFor,
                   [&system, mailbox] { Admission::expire_grants(system, mailbox); });
}

// Overflow::drop_old: adds a message to the shared queue; if that is full, drops its oldest one.
Status replace_oldest(Cell& cell, CellExtension& x, std::uint32_t generation, Envelope* message) {
  Admission& admission = *x.admission;
  Envelope* dropped = nullptr;
  {
    SpinLockGuard lock(admission.queue_lock);
    if (admission.closed.load(std::memory_order_relaxed) || !cell.is(generation)) {
      message = nullptr;
    } else {
      const bool has_place = take_place(admission);
      if (!has_place) dropped = x.queue->pop();
      if (dropped == nullptr) cell.local_count.fetch_add(1, std::memory_order_relaxed);
      // Messages that were stashed before a restart may have taken all places.
      if (!has_place && dropped == nullptr) admission.room.fetch_sub(1, std::memory_order_acq_rel);
      x.queue->push(message);
    }
  }
  if (message == nullptr) {
    return fail(ErrorCode::dead);
  }
  if (dropped != nullptr) dead_letter(cell, dropped, Error(ErrorCode::mailbox_full));
  if (cell.inbox.try_activate(generation)) cell.system->dispatcher.schedule(cell);
  return {};
}

// Blocks until there is a place. Returns false if the actor has stopped, or if it will never free a
// place (seeded systems). For threads outside the runtime only.
bool wait_for_place(Cell& cell, const std::shared_ptr<Admission>& admission) {
  Dispatcher& dispatcher = cell.system->dispatcher;
  Reservation place;
  while (!admission->closed.load(std::memory_order_acquire)) {
    if (place.take(admission, Pid())) return true;
    // An atomic spins briefly before it blocks, which is often enough for a busy receiver.
    const auto woken = std::make_shared<std::atomic<int>>(0);
    place.request([woken] {
      woken->store(1);
      woken->notify_one();
    });
    while (dispatcher.seeded() && *woken == 0)
      if (!dispatcher.run_one()) return false;
    woken->wait(0);
  }
  return false;
}

// With Overflow::drop_old, a notice waits in the actor's private list, where no sender can drop it.
void keep_notice(Cell& cell, Envelope* notice) {
  if (!cell.has(kSharedQueue)) return add_to_mailbox(cell, notice);
  extension_or_null(cell)->admission->room.fetch_sub(1, std::memory_order_acq_rel);
  cell.local_count.fetch_add(1, std::memory_order_relaxed);
  notice->next = nullptr;
  (cell.local_head == nullptr ? cell.local_head : cell.local_tail->next) = notice;
  cell.local_tail = notice;
}

}  // namespace

void Admission::grant_places() {
  for (;;) {
    std::function<void()> wake;
    System* system = nullptr;
    std::shared_ptr<Admission> needs_timer;
    {
      SpinLockGuard lock(queue_lock);
      if (waiting.empty()) return has_waiting.store(false);
      if (room.load() <= 0 || !take_place(*this)) return;
      Reservation& sender = *waiting.front();
      waiting.pop_front();
      sender.state_ = Reservation::State::reserved;
      wake.swap(sender.wake_);
      // A blocked thread names no owner. It has nothing else to do, so its place need not expire.
      if (const Cell* const owner = PidAccess::cell(sender.owner_); owner != nullptr && !closed) {
        system = owner->system;
        grants.push_back({&sender, system->clock.now() + kPlaceReservedFor});
        if (!std::exchange(has_expiry_timer, true)) needs_timer = sender.mailbox_;
      }
    }
    if (needs_timer) expire_grants_later(*system, needs_timer);
    wake();
  }
}

void Admission::expire_grants(System& system, const std::shared_ptr<Admission>& mailbox) {
  const TimePoint now = system.clock.now();
  bool has_freed = false;
  bool has_more = false;
  {
    SpinLockGuard lock(mailbox->queue_lock);
    std::list<Grant>& open = mailbox->grants;
    for (; !open.empty() && open.front().expiry <= now; open.pop_front()) {
      open.front().sender->state_ = Reservation::State::idle;
      mailbox->room.fetch_add(1);
      has_freed = true;
    }
    has_more = mailbox->has_expiry_timer = !open.empty();
  }
  if (has_more) expire_grants_later(system, mailbox);
  // The next senders in line may be just as slow, so the places go to those that run first.
  if (has_freed) mailbox->wake_all();
}

void Admission::wake_all() {
  std::vector<std::function<void()>> wakes;
  {
    SpinLockGuard lock(queue_lock);
    for (Reservation* sender : waiting) {
      sender->state_ = Reservation::State::idle;
      wakes.emplace_back().swap(sender->wake_);
    }
    waiting.clear();
  }
  for (const auto& wake : wakes) wake();
}

Status reserve_room(Cell& cell, std::uint32_t generation, Envelope* message, bool& accepted) {
  CellExtension& x = *cell.extension.load(std::memory_order_acquire);
  const std::shared_ptr<Admission> admission = x.admission;
  accepted = false;
  if (admission->shares_queue()) return replace_oldest(cell, x, generation, message);
  if (take_place(*admission)) {
    accepted = true;
    return {};
  }
  switch (admission->overflow) {
    case Overflow::drop_new:
      dead_letter(cell, message, Error(ErrorCode::mailbox_full));
      return {};
    case Overflow::block:
      if (this_thread.worker == nullptr && this_thread.running == nullptr &&
          thread_role == ThreadRole::application) {
        // Messages that this thread has sent to other actors may be what makes room here.
        cell.system->dispatcher.normal().flush_lane();
        if (wait_for_place(cell, admission)) {
          accepted = true;
          return {};
        }
        if (admission->closed.load(std::memory_order_acquire)) return fail(ErrorCode::dead);
      }
      break;
    case Overflow::fail:
    case Overflow::drop_old:
      break;
  }
  return fail(ErrorCode::mailbox_full);
}

bool take_place_for_held(Admission& admission) {
  return !at_limit(Limit::held_messages, !take_place(admission, std::int64_t{kMaxHeldMessages}));
}

void free_places(Admission& admission, std::int64_t places) {
  admission.room.fetch_add(places);
  if (GOAKT_UNLIKELY(admission.has_waiting.load())) admission.grant_places();
}

void close_admission(Cell& cell) {
  CellExtension* x = extension_or_null(cell);
  if (x == nullptr || x->admission == nullptr) return;
  Admission& admission = *x->admission;
  {
    SpinLockGuard lock(admission.queue_lock);
    admission.closed.store(true, std::memory_order_release);
  }
  admission.wake_all();
  // A sender that has just missed the stop then fails with dead instead of mailbox_full.
  if (admission.overflow == Overflow::block) free_places(admission, admission.capacity);
}

void return_to_mailbox(Cell& cell, Envelope* message) {
  if (message->type->is_control) return keep_notice(cell, message);
  if (cell.has(kAdmission)) {
    Admission& admission = *extension_or_null(cell)->admission;
    if (!admission.shares_queue()) {
      if (!take_place(admission)) return dead_letter(cell, message, Error(ErrorCode::mailbox_full));
      free_places(admission, 1);  // add_to_mailbox() takes it again
    }
  }
  add_to_mailbox(cell, message);
}

void add_to_mailbox(Cell& cell, Envelope* message) {
  const std::uint32_t generation = cell.generation.load(std::memory_order_relaxed);
  message->next = nullptr;
  if (cell.has(kAdmission)) {
    CellExtension& x = *extension_or_null(cell);
    if (x.admission->shares_queue()) {
      if (!replace_oldest(cell, x, generation, message)) delete_envelope(message);
      return;
    }
    x.admission->room.fetch_sub(1, std::memory_order_acq_rel);
  }
  // Through the inbox, so that it follows the messages that have arrived.
  static_cast<void>(cell.inbox.push(message, message, 1, generation));
}

}  // namespace goakt::internal
