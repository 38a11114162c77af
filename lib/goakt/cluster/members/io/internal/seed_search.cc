#include "goakt/cluster/members/io/internal/seed_search.h"

#include "goakt/base/clock.h"
#include "goakt/base/random.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

SeedSearch::SeedSearch(const std::vector<std::string>& seeds, FirstSearch first_search, Logger log)
    : log_(std::move(log)), policy_(seeds, Rng::entropy()), first_search_(first_search) {}

void SeedSearch::start(Contact contact, std::function<void()> on_first_search_ended) {
  thread_.repeat(std::bind_front(&SeedSearch::step, this, std::move(contact),
                                 std::move(on_first_search_ended)));
}

void SeedSearch::stop() {
  thread_.stop();
}

void SeedSearch::set_seeds(const std::vector<std::string>& seeds) {
  MutexLock lock(mutex_);
  policy_.set_seeds(seeds);
  first_search_.on_seeds();
  thread_.wake();
}

void SeedSearch::set_view(View view) {
  MutexLock lock(mutex_);
  view_ = view;
  thread_.wake();
}

void SeedSearch::member_joined(const std::string& address) {
  MutexLock lock(mutex_);
  policy_.member_joined(address);
  thread_.wake();
}

void SeedSearch::member_left(const std::string& address, bool has_failed) {
  MutexLock lock(mutex_);
  policy_.member_left(SystemClock::instance().now(), address, has_failed);
  thread_.wake();
}

void SeedSearch::give_up_first_search() {
  MutexLock lock(mutex_);
  if (!first_search_.has_ended()) end_first_search();
}

StartEvidence SeedSearch::evidence() {
  MutexLock lock(mutex_);
  return {.seeds = policy_.seeds(),
          .reached_seeds = policy_.reached_seeds(),
          .knows_seeds = !first_search_.expects_seeds()};
}

Duration SeedSearch::step(const Contact& contact,
                          const std::function<void()>& on_first_search_ended) {
  MutexLock lock(mutex_);
  const TimePoint now = SystemClock::instance().now();
  const std::vector<std::string> due = policy_.take_due(now);
  const bool ends = first_search_.is_over(now, policy_, {view_.present > 1, view_.has_obstacle});
  if (!ends && due.empty()) {
    const TimePoint never = now + kLongestTimespan;
    const TimePoint next =
        std::min(policy_.wakeup().value_or(never), first_search_.wakeup().value_or(never));
    return std::max(next, now) - now;
  }
  if (ends) end_first_search();
  lock.unlock();
  for (const std::string& address : due)
    contact(address, [this, address](const Status& joined) { on_contacted(address, joined); });
  if (ends) on_first_search_ended();
  return Duration::zero();
}

void SeedSearch::on_contacted(const std::string& address, const Status& joined) {
  MutexLock lock(mutex_);
  if (thread_.is_stop_requested()) return;
  const bool has_responded = joined.has_value();
  const TimePoint now = SystemClock::instance().now();
  const bool has_changed = policy_.contacted(now, address, has_responded);
  const LogLevel level = has_changed ? LogLevel::info : LogLevel::debug;
  if (!has_responded)
    log_.log(level, "cannot join, trying again",
             {{"seed", address}, {"error", joined.error().message()}});
  else if (view_.present > 1)  // Otherwise the address is another one of this node.
    log_.log(level, "joined", {{"seed", address}, {"members", view_.present}});
  if (has_responded && view_.has_running_peer) first_search_.on_running_cluster(now);
  thread_.wake();
}

void SeedSearch::end_first_search() {
  first_search_.end();
  if (view_.present == 1 && (policy_.wakeup() || !policy_.has_tried_all(1)))
    log_.warn("no other node has responded; this node continues alone");
}

}  // namespace goakt::cluster
