#pragma once

#include "goakt/base/clock.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/storage/engine.h"

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace goakt::internal {

// What an activation knows of its reminders: those that it has loaded, with the effects of its
// steps. Nothing else can add or remove one without fencing it.
class Reminders {
 public:
  Reminders() = default;
  Reminders(const storage::Loaded& row, TimePoint now);

  // A response that has arrived by `now` shows that time of the database.
  void observe_clock(WallTime database, TimePoint now) {
    epoch_ = database - now.time_since_epoch();
  }

  // Returns the time of the database. The result is too early by the latency of that response.
  WallTime database_time(TimePoint now) const { return epoch_ + now.time_since_epoch(); }

  // Notes the effect `done`, `fail` or `give_up` for a message. Call it before apply().
  void settle(const storage::DueMessage& message, storage::Effect::Op how, TimePoint now);
  // Notes the effects that add and remove reminders.
  void apply(std::span<const storage::Effect> effects, const Clock& clock);

  // Returns the effect that stores the next run of a recurring reminder, unless the effects of the
  // handler that has accepted it cancel or replace it.
  std::optional<storage::Effect> next_run(const storage::DueMessage& message,
                                          std::span<const storage::Effect> effects,
                                          TimePoint now) const;

  // Throws if the actor has had more than storage::kMaxLoadedReminders.
  std::vector<ReminderInfo> list(TimePoint now) const;

 private:
  struct Entry {
    WallTime due;
    std::string schedule;
    bool is_dead_letter = false;
  };

  void add(const std::string& name, Entry entry);

  WallTime epoch_{};  // the time of the database at TimePoint()
  std::map<std::string, Entry, std::less<>> entries_;
  bool is_complete_ = true;
};

}  // namespace goakt::internal
