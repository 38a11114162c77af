#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/dispatch/timers.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/message/moving_tree.h"
#include "goakt/actor/timers/cron_schedule.h"
#include "goakt/base/clock.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

// The timers that actors set for themselves (ReceiveContext::schedule_once and its siblings). All
// functions are for the thread that runs the actor's turn.
namespace goakt::internal {

struct OwnTimer {
  std::string reference;
  Message message;        // of a one-shot timer: empty while it is in the mailbox
  std::string_view type;  // the MessageType::name of the message
  TimePoint due{};
  Duration interval{};                // zero unless repeated at an interval
  std::optional<CronSchedule> times;  // if repeated at the times of a cron expression
  Timers::Id pending = 0;             // 0 while its message is in the mailbox

  bool is_repeated() const { return interval.count() != 0 || times; }
};

// Keeps the timers that one actor has set for itself.
class OwnTimers final : public TimerHooks {
 public:
  OwnTimers() = default;
  OwnTimers(const OwnTimers&) = delete;
  OwnTimers& operator=(const OwnTimers&) = delete;

  // Sets a timer. It replaces the one with the same reference.
  void set(Cell& cell, OwnTimer timer);
  void cancel(Cell& cell, std::string_view reference);
  void cancel_all(Cell& cell) override;

  bool contains(std::string_view reference) const { return by_reference_.contains(reference); }

  // Returns the timers for another node, also those whose messages wait in the mailbox.
  std::vector<MovingTimer> pack(Cell& cell) const;
  // Sets such a timer, unless there is one with its reference. Its time counts from `arrived_at`.
  Status adopt(Cell& cell, const MovingTimer& moved, TimePoint arrived_at);
  // The same for a grain, which may have handled messages already.
  void adopt_of_grain(Cell& cell, const MovedTimers& moved);
  // The grain cancels a timer that may still be on its way from the last activation.
  void note_cancelled(const Cell& cell, std::string_view reference);

  bool empty() const override { return by_id_.empty(); }

  std::optional<std::int64_t> undisturbed_since(const Cell& cell) const override;
  // Also sets the next time of a repeated timer.
  Message take(Cell& cell, TimerFired& fired) override;

 private:
  void arm(Cell& cell, std::uint64_t id, OwnTimer& timer);
  // Adds the message of a timer to the mailbox.
  void fire(Cell& cell, std::uint64_t id);

  // Lets the timers of a grain that must leave this node follow it, as far as they can.
  void send_after_grain(Cell& cell);

  std::vector<std::string> cancelled_early_;
  std::uint64_t processed_at_last_ = 0;  // Cell::processed with the last timer
  std::optional<std::int64_t> undisturbed_since_;
  // Ids are not used again, so that a late message of a former timer is recognised.
  std::uint64_t last_id_ = 0;
  std::unordered_map<std::uint64_t, OwnTimer> by_id_;
  std::map<std::string, std::uint64_t, std::less<>> by_reference_;
};

// Creates them if the actor has never set a timer.
OwnTimers& own_timers_of(Cell& cell);

// Returns true if the actor has a timer that can follow it to another node.
bool has_movable_timer(Cell& cell);

}  // namespace goakt::internal
