#include "goakt/remote/wire/belongings.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

namespace goakt::wire {

namespace {

void write_moving_timer(const MovingTimer& timer, internalpb::MovingBelongings::Timer& to) {
  to.set_reference(timer.reference);
  to.set_type(timer.type);
  if (timer.message) to.set_message(*timer.message);
  to.set_remaining_ns(timer.remaining.count());
  to.set_interval_ns(timer.interval.count());
  to.set_cron(timer.cron);
  to.set_zone(timer.zone);
  to.set_cron_due(timer.cron_due);
  to.set_receiver_name(timer.receiver_name);
  to.set_receiver(timer.receiver);
  to.set_sender(timer.sender);
  to.set_is_paused(timer.is_paused);
}

MovingTimer read_moving_timer(const internalpb::MovingBelongings::Timer& from) {
  constexpr std::int64_t kLongest = INT64_MAX / 2;
  constexpr std::int64_t kLatestSecond = INT64_MAX / 1'000'000'000;
  MovingTimer timer{from.reference(), from.type()};
  if (from.has_message()) timer.message = from.message();
  timer.remaining =
      std::chrono::nanoseconds(std::clamp<std::int64_t>(from.remaining_ns(), -kLongest, kLongest));
  timer.interval =
      std::chrono::nanoseconds(std::clamp<std::int64_t>(from.interval_ns(), 0, kLongest));
  timer.cron = from.cron();
  timer.zone = from.zone();
  timer.cron_due = std::clamp<std::int64_t>(from.cron_due(), 0, kLatestSecond);
  timer.receiver_name = from.receiver_name();
  timer.receiver = from.receiver();
  timer.sender = from.sender();
  timer.is_paused = from.is_paused();
  return timer;
}

}  // namespace

void write_belongings(const Belongings& belongings, internalpb::MovingBelongings& to) {
  for (const MovingTimer& timer : belongings.timers) write_moving_timer(timer, *to.add_timers());
  for (const MovingTimer& schedule : belongings.schedules)
    write_moving_timer(schedule, *to.add_schedules());
  for (const MovingWatch& watch : belongings.watches) {
    internalpb::MovingBelongings::Watch& added = *to.add_watches();
    added.set_name(watch.name);
    added.set_actor(watch.actor);
  }
  for (const std::string& topic : belongings.topics) to.add_topics(topic);
  for (const std::string& path : belongings.moving_receivers) to.add_moving_receivers(path);
  to.set_has_backlog(belongings.has_backlog);
  to.set_suspension(belongings.suspension);
  to.set_has_unread_row(belongings.has_unread_row);
}

Belongings read_belongings(const internalpb::MovingBelongings& from) {
  Belongings belongings{.has_backlog = from.has_backlog(),
                        .suspension = from.suspension(),
                        .has_unread_row = from.has_unread_row()};
  for (const auto& timer : from.timers()) belongings.timers.push_back(read_moving_timer(timer));
  for (const auto& schedule : from.schedules())
    belongings.schedules.push_back(read_moving_timer(schedule));
  for (const auto& watch : from.watches())
    belongings.watches.push_back({watch.name(), watch.actor()});
  belongings.topics.assign(from.topics().begin(), from.topics().end());
  belongings.moving_receivers.assign(from.moving_receivers().begin(),
                                     from.moving_receivers().end());
  return belongings;
}

}  // namespace goakt::wire
