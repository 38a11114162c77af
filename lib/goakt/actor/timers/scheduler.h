#pragma once

#include "goakt/actor/internal/dispatch/timers.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/message/moving_tree.h"
#include "goakt/actor/ports/directory.h"
#include "goakt/actor/ref.h"
#include "goakt/actor/scheduler.h"
#include "goakt/actor/timers/cron_schedule.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

namespace goakt {
struct RemoteActor;
}

namespace goakt::internal {

class System;

// Sends messages later: once, at an interval, or at the times of a cron expression. Each schedule
// uses one timer. If the receiver was given as a handle, the schedule ends when that actor stops.
// Thread-safe.
class Scheduler final : public ScheduleHooks {
 public:
  // `directory` is null without a cluster.
  Scheduler(System& system, Clock& clock, Timers& timers, std::shared_ptr<Directory> directory)
      : system_(system), clock_(clock), timers_(timers), directory_(std::move(directory)) {}

  void on_start() override;
  // Removes all schedules.
  void on_stopping() override;

  // Return the reference of the new schedule. Errors: scheduler_not_started, undefined_actor, dead,
  // remoting_disabled, schedule_already_exists, schedule_reference_empty; invalid_message if a
  // repeated message cannot be copied.
  Result<std::string> once(RefView to, Message message, Duration delay, ScheduleOptions options);
  // Also: invalid_timer_interval.
  Result<std::string> every(RefView to, Message message, Duration interval,
                            ScheduleOptions options);
  // Also: invalid_cron, trigger_expired.
  Result<std::string> cron(RefView to, Message message, std::string_view expression,
                           ScheduleOptions options);

  // Errors: schedule_reference_not_found; schedule_suspended (pause), schedule_active (resume).
  Status cancel(std::string_view reference);
  Status pause(std::string_view reference);
  Status resume(std::string_view reference);
  // Error: schedule_reference_not_found.
  Result<ScheduleInfo> info(std::string_view reference) const;
  std::vector<ScheduleInfo> list() const;

  // A schedule belongs to the actor that has created it, or else to the one whose handle it sends
  // to, and moves with that actor. This returns them for another node, and keeps them from sending
  // until one of the next two functions is called. Those with a Cell are for the actor's turn.
  std::vector<MovingTimer> hold_owned(Cell& owner);
  void release_owned(const Pid& owner);
  void erase_owned(const Pid& owner);
  // See movable_schedules().
  std::set<std::string> movable() const;
  // Adds a schedule that has moved, unless the actor has created it again.
  Status adopt(Cell& owner, const MovingTimer& moved, TimePoint arrived_at);

 private:
  using Kind = ScheduleInfo::Kind;

  struct Job {
    std::string reference;
    Ref target;
    Pid sender;
    Pid owner;
    // Keep remote handles from being evicted between two runs.
    std::shared_ptr<const RemoteActor> pinned_target;
    std::shared_ptr<const RemoteActor> pinned_sender;
    Message message;
    Kind kind = Kind::once;
    Duration interval{};
    std::optional<CronSchedule> times;  // cron
    bool is_shared = false;             // one node of the cluster sends the message
    // The target runs on another member and may outlive it, so the messages go to its name.
    std::atomic<bool> is_by_name{false};
    TimePoint due{};  // once, interval
    Duration left{};  // remaining delay of a paused one-time schedule
    bool paused = false;
    bool is_held = false;  // while its owner moves
    bool is_adopted = false;
    bool ended = false;
    Timers::Id timer = 0;
    // Number of the current timer. A timer that was cancelled too late has another number.
    std::uint64_t epoch = 0;
  };

  using JobPtr = std::shared_ptr<Job>;

  Result<std::string> add(JobPtr job, ScheduleOptions options);
  ScheduleInfo describe(const Job& job) const GOAKT_REQUIRES(mutex_);
  Result<JobPtr> find(std::string_view reference) const GOAKT_REQUIRES(mutex_);
  std::vector<JobPtr> owned_by(const Pid& owner) const GOAKT_REQUIRES(mutex_);
  void arm(const JobPtr& job) GOAKT_REQUIRES(mutex_);
  void disarm(Job& job) GOAKT_REQUIRES(mutex_);
  void erase(const JobPtr& job) GOAKT_REQUIRES(mutex_);
  void fire(const JobPtr& job, std::uint64_t epoch);
  void send(const Job& job, Message message) const;
  // Sets the next time of a schedule. Returns false if there is none.
  bool advance(Job& job) GOAKT_REQUIRES(mutex_);
  void forget_target(const Pid& target) override;

  System& system_;
  Clock& clock_;
  Timers& timers_;
  const std::shared_ptr<Directory> directory_;
  mutable Mutex mutex_;  // also guards all jobs
  bool running_ GOAKT_GUARDED_BY(mutex_) = false;
  std::map<std::string, JobPtr, std::less<>> by_reference_ GOAKT_GUARDED_BY(mutex_);
  std::unordered_map<Pid, std::unordered_set<JobPtr>> by_target_ GOAKT_GUARDED_BY(mutex_);
  std::unordered_map<Pid, std::map<std::string_view, JobPtr>> by_owner_ GOAKT_GUARDED_BY(mutex_);
};

Scheduler& scheduler_of(const System& system);

}  // namespace goakt::internal
