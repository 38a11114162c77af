#include "goakt/testkit/cluster/world.h"

#include "goakt/actor/inspection/virtual_time.h"
#include "goakt/actor/system.h"
#include "goakt/base/checked_time.h"

#include <chrono>

namespace goakt::testkit {

void World::after(Duration delay, Task task) {
  if (!is_closed_) events_.at(time_after(clock_.now(), delay), std::move(task));
}

Duration World::latency() {
  // The slow ones let messages on other connections overtake whole exchanges.
  const std::uint64_t spread = random_.chance(0.05) ? 20'000 : 2'000;
  return std::chrono::microseconds(100 + random_.below(spread));
}

bool World::run_until(const std::function<bool()>& done, Duration limit) {
  const TimePoint deadline = time_after(clock_.now(), limit);
  while (!done()) {
    if (step()) continue;
    if (done()) break;  // Timers may have fired without causing a turn.
    const TimePoint now = clock_.now();
    const TimePoint due = next();
    if (now >= deadline && due > now) return false;
    clock_.advance(std::max(std::min(due, deadline) - now, Duration::zero()));
  }
  return true;
}

void World::step_or_wait(Duration limit) {
  if (!step()) clock_.advance(std::max(std::min(next() - clock_.now(), limit), Duration::zero()));
}

bool World::step() {
  const std::size_t choices = systems_.size() + 1;
  const std::size_t first = random_.below(choices);
  for (std::size_t i = first; i < first + choices; ++i) {
    const std::size_t choice = i % choices;
    if (choice == systems_.size() ? run_event() : !systems_[choice]->run_until_idle(1)) return true;
  }
  return false;
}

bool World::run_event() {
  Task event = events_.take_due(clock_.now());
  if (!event) return false;
  event();
  return true;
}

TimePoint World::next() const {
  TimePoint due = events_.next().value_or(TimePoint::max());
  for (const ActorSystem* system : systems_) due = std::min(due, next_timer(*system));
  return due;
}

void World::disconnect(Machine a, Machine b) {
  if (a != b) cut_.insert(std::minmax(a, b));
}

void World::reconnect(Machine a, Machine b) {
  if (const auto cut = cut_.find(std::minmax(a, b)); cut != cut_.end()) cut_.erase(cut);
  release_held();
}

void World::heal() {
  cut_.clear();
  release_held();
}

void World::set_silent(Machine machine, bool is_silent) {
  if (is_silent)
    silent_.insert(machine);
  else if (silent_.erase(machine) > 0)
    release_held();
}

bool World::are_connected(Machine a, Machine b) const {
  const auto [low, high] = std::minmax(a, b);
  if (high >= kRegistryServer && cut_.contains({low, kServers})) return false;
  return !cut_.contains({low, high}) && !silent_.contains(a) && !silent_.contains(b);
}

void World::release_held() {
  for (Task& task : std::exchange(held_, {})) after(latency(), std::move(task));
}

void World::close() {
  is_closed_ = true;
  // Destructors of tasks may call this object.
  const auto events = std::exchange(events_, {});
  const auto held = std::exchange(held_, {});
}

void Channel::send(World::Task task) {
  if (is_closed_) return;
  tasks_.push_back(std::move(task));
  world_.after(world_.latency(), [self = shared_from_this()] { self->arrive(); });
}

void Channel::stall(Duration time) {
  stalled_until_ = std::max(stalled_until_, world_.clock().now() + time);
}

// There is one call for each task, but it takes the oldest, so that they keep their order.
void Channel::arrive() {
  const auto again = [self = shared_from_this()] { self->arrive(); };
  if (const TimePoint now = world_.clock().now(); now < stalled_until_)
    world_.after(stalled_until_ - now, again);
  else if (!deliver_now() && !tasks_.empty())
    world_.after_heal(again);
}

bool Channel::deliver_now() {
  if (tasks_.empty() || !world_.are_connected(from_, to_)) return false;
  World::Task task = std::move(tasks_.front());
  tasks_.pop_front();
  task();
  return true;
}

void Channel::close() {
  is_closed_ = true;
  const auto dropped = std::exchange(tasks_, {});
}

}  // namespace goakt::testkit
