#pragma once

#include "goakt/actor/pid.h"
#include "goakt/base/formats/cron.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace goakt {

// The options for sending a message later or repeatedly, with ActorSystem::schedule_once, schedule
// or schedule_cron.
struct ScheduleOptions {
  // The sender of the messages. None by default.
  Pid sender = {};
  // Identifies the schedule, to cancel, pause and resume it. A new UUID by default. The nodes of a
  // cluster share cron schedules with the same reference.
  std::optional<std::string> reference = {};
  // The time zone of a cron expression. By default that of the machine, but UTC for a schedule that
  // the nodes of a cluster share.
  std::optional<Zone> zone = {};
};

// Describes a schedule, which sends a message once at a later time, or repeatedly. The schedule may
// be active or paused.
struct ScheduleInfo {
  // Whether schedule_once, schedule or schedule_cron has created the schedule.
  enum class Kind : std::uint8_t { once, interval, cron };

  std::string reference;   // identifies the schedule; see ScheduleOptions::reference
  std::string target;      // the path of a handle, or Ref::to_string of a name or a grain
  Kind kind = Kind::once;  // determines whether `interval` or `cron` is set
  bool paused = false;     // true between pause_schedule and resume_schedule
  // Time until the next message. For a paused one-time schedule, the remaining delay.
  std::chrono::nanoseconds due_in{0};
  std::chrono::nanoseconds interval{0};  // zero unless kind is interval
  std::string cron = {};                 // empty unless kind is cron
  std::string zone = {};                 // Zone::name(); empty unless kind is cron
};

}  // namespace goakt
