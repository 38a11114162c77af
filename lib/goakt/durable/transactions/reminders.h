#pragma once

#include "goakt/base/clock.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/message_body.h"

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::internal {

// The in-memory copy of a durable grain's reminders. It is loaded when the grain is activated, and
// updated by the grain's own transactions. The copy cannot become stale, because any other writer
// would first have to fence this activation.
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

  // Prepares the body of a reminder for its handler. Fails if this node lacks its time zone,
  // because there would be no next run.
  static Status begin_run(const ActorSystem& system, std::string_view kind,
                          const storage::DueMessage& run, storage::MessageBody& body);
  // Returns true if the reminder continues with its next run after this attempt has failed.
  static bool skips_failed_run(const storage::DueMessage& run);

  // Call one of these before apply(). They ignore rows of other types. The first adds the next run
  // to the effects of the handler. The second notes the effect `fail` or `give_up`.
  void end_run(std::string_view grain, const storage::DueMessage& run,
               std::vector<storage::Effect>& effects, TimePoint now);
  void on_failure(const storage::DueMessage& run, storage::Effect::Op how, TimePoint now);
  // Notes the effects that add and remove reminders.
  void apply(std::span<const storage::Effect> effects, const Clock& clock);

  // Throws if the actor has had more than storage::kMaxLoadedReminders.
  std::vector<ReminderInfo> list(TimePoint now) const;
  // Likewise, as if a handler with these effects had ended. `run` is its row, and may be null.
  std::vector<ReminderInfo> list_after(const storage::DueMessage* run,
                                       std::span<const storage::Effect> effects,
                                       const Clock& clock) const;

 private:
  struct Entry {
    WallTime due;
    std::string schedule;
    bool is_dead_letter = false;
  };

  void add(const std::string& name, Entry entry);
  // Returns the effect that stores the next run of a recurring reminder, unless the effects of the
  // handler that has accepted it cancel or replace it.
  std::optional<storage::Effect> next_run(const storage::DueMessage& message,
                                          std::span<const storage::Effect> effects,
                                          TimePoint now) const;

  WallTime epoch_{};  // the time of the database at TimePoint()
  std::map<std::string, Entry, std::less<>> entries_;
  bool is_complete_ = true;
};

}  // namespace goakt::internal
