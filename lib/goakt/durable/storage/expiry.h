#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/durable/storage/activation.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/engine.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::storage {

// Implements the time to live of one durable grain's state. It does no I/O.
//
// The expiry time is stored in a row (StoredExpiry) that is never delivered to a handler.
// Each change of the state restarts the time to live. Whether a state has expired is decided only
// when the state is loaded, by the clock of the database. A grain that is active at its expiry time
// therefore reloads its state, so active and inactive grains behave alike.
//
// The expiry is postponed, by at most kLongestDelay, while the grain has outstanding work, which
// the code calls "owed". Unfinished activities are owed work. So are the messages and reminders
// that were due before the expiry or are waiting for a retry.
class Expiry {
 public:
  // It counts from the first load that finds owed work, so an outage before does not use it up. No
  // retry_delay() is longer.
  static constexpr std::chrono::minutes kLongestDelay{10};
  static constexpr std::chrono::milliseconds kLongestTimeToLive = std::chrono::years(100);

  // Returns true if the stored time to live has ended, so that on_load() needs Loaded::waiting.
  GOAKT_INTERNAL_API static bool is_due(const Loaded& row);

  // A time of zero stands for a kind whose state does not expire.
  explicit Expiry(Duration time_to_live);

  // Returns the first changes of an activation. If the state has expired, they erase it, and it is
  // removed from `row`. Otherwise they adapt the row to a delay, or to a kind whose time has
  // changed.
  Transaction on_load(Loaded& row, TimePoint now);
  // Notes the effect `done`, `fail` or `give_up` for a message. Call it before on_step().
  void settle(const DueMessage& message, Effect::Op how);

  // Notes the changes of a step. If they finish the owed work, it adds those that end the delay.
  void on_step(Transaction& changes, const Clock& clock) {
    if (changes.state) on_write(*changes.state, clock);
    if (delay_) follow_owed_work(changes.effects);
  }

  // Sets the row again if the save has a state, once for all the steps that it covers.
  void renew(Save& save) const;

  // Returns true if the actor must load its state again before it handles a message.
  bool has_passed(const Clock& clock) const {
    return deadline_ != TimePoint::max() && clock.now() >= deadline_;
  }

  // Returns true while the mailbox must wait: for that load, or for the first attempts of owed
  // work.
  bool blocks_mailbox(const Clock& clock) const {
    return deadline_ != TimePoint::max() && (clock.now() >= deadline_ || has_untried_work());
  }

  // Returns true if the message delays the expiry, and a retry would come too late for the state.
  bool is_last_attempt(const DueMessage& message, TimePoint now) const;

 private:
  // Identifies a sent message by its number, and any other row by its key.
  using WorkKey = std::pair<RowKey, std::int64_t>;

  // The state of an expiry that has been postponed. The time to live of the grain's state has run
  // out, but the grain must first finish its outstanding messages, reminders and activities.
  struct Delay {
    StoredExpiry stored;
    std::set<WorkKey> owed;
    std::set<WorkKey> untried;  // those of them that are due, and have not failed
  };

  static WorkKey key_of(const RowKey& row, std::int64_t number) {
    return {row, row.is_sent() ? number : 0};
  }

  bool has_untried_work() const { return delay_ && !delay_->untried.empty(); }

  bool applies_to(const Value& state) const {
    return time_to_live_.count() != 0 && !state.type.empty();
  }

  void on_write(const Value& state, const Clock& clock);
  void begin_delay(const Loaded& row, const StoredExpiry& stored);
  void follow_owed_work(std::vector<Effect>& effects);
  void set_row(std::vector<Effect>& effects, Duration left) const;

  const std::chrono::milliseconds time_to_live_;
  TimePoint deadline_ = TimePoint::max();
  std::unique_ptr<Delay> delay_;
};

}  // namespace goakt::storage
