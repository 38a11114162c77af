#include "goakt/actor/internal/long_waits.h"

#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/system.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

namespace goakt::internal {

namespace {

// A handler has waited for the whole limit when it is reviewed for the fifth time.
constexpr std::uint8_t kReviewsPerLimit = 4;
// How soon a listed wait disappears after its end.
constexpr Duration kListedReviewInterval = std::chrono::seconds(1);

// Starts are left out, because they have timeouts of their own.
AsyncReceive* waiting_handler_of(const CellExtension& x) {
  AsyncReceive* const receive = x.async;
  return receive != nullptr && receive->holds_messages && !receive->after_start ? receive : nullptr;
}

}  // namespace

void LongWaits::watch(Cell& cell) {
  const System& system = *cell.system;
  CellExtension& x = extension_of(cell);
  if (waiting_handler_of(x) == nullptr) return;
  x.is_wait_watched = true;
  // The reviews would change the order of the turns in a deterministic test.
  if (system.options.wait_warning.count() != 0 && !system.dispatcher.seeded())
    review_after(cell, Duration(system.options.wait_warning) / kReviewsPerLimit, nullptr);
}

void LongWaits::review_after(Cell& cell, Duration delay, Listing listing) {
  cell.system->timers.after(delay, [this, actor = pid_of(cell), listing = std::move(listing)] {
    post(actor, [this, listing](Cell& in_turn) { review(in_turn, listing); });
  });
}

void LongWaits::review(Cell& cell, Listing listing) {
  System& system = *cell.system;
  CellExtension& x = extension_of(cell);
  AsyncReceive* const receive = waiting_handler_of(x);
  if (receive == nullptr) {
    x.is_wait_watched = false;
    return;
  }
  const Duration interval = Duration(system.options.wait_warning) / kReviewsPerLimit;
  if (receive->reviews < kReviewsPerLimit) {
    ++receive->reviews;
    return review_after(cell, interval, nullptr);
  }
  const Envelope* const message = ReceiveAccess::envelope(receive->ctx);
  const Wait wait{pid_of(cell), message != nullptr ? message->type : nullptr};
  if (receive->reviews == kReviewsPerLimit) {
    ++receive->reviews;
    system.publish([&] {
      return ActorWarning{path_of(cell), system.clock.wall(),
                          "waiting: at " + (wait.message ? wait.message->name : "a message") +
                              " for more than " +
                              std::to_string(system.options.wait_warning.count()) + " ms"};
    });
  }
  if (!listing) listing = add(wait);
  const Duration delay = listing ? std::min(interval, kListedReviewInterval) : interval;
  review_after(cell, delay, std::move(listing));
}

LongWaits::Listing LongWaits::add(const Wait& wait) {
  MutexLock lock(mutex_);
  std::erase_if(listed_, [](const auto& one) { return one.expired(); });
  if (listed_.size() == kMaxListed) return nullptr;
  Listing listing = std::make_shared<const Wait>(wait);
  listed_.push_back(listing);
  return listing;
}

std::vector<LongWaits::Wait> LongWaits::list() const {
  std::vector<Wait> waits;
  MutexLock lock(mutex_);
  for (const auto& one : listed_)
    if (const Listing listing = one.lock()) waits.push_back(*listing);
  return waits;
}

}  // namespace goakt::internal
