#include "goakt/cluster/members/io/internal/seed_search.h"

#include "goakt/base/clock.h"
#include "goakt/base/random.h"
#include "goakt/base/thread_role.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

SeedSearch::SeedSearch(const std::vector<std::string>& seeds, bool expects_seeds, Logger log)
    : log_(std::move(log)), policy_(seeds, Rng::entropy()), first_search_(expects_seeds) {}

void SeedSearch::start(Contact contact, std::function<void()> on_first_search_ended) {
  thread_ = std::thread(
      [this, contact = std::move(contact), on_ended = std::move(on_first_search_ended)] {
        name_thread("goakt-cluster", ThreadRole::application);
        run(contact, on_ended);
      });
}

void SeedSearch::stop() {
  {
    MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void SeedSearch::set_seeds(const std::vector<std::string>& seeds) {
  MutexLock lock(mutex_);
  policy_.set_seeds(seeds);
  first_search_.on_seeds();
  changed_.notify_all();
}

void SeedSearch::set_view(View view) {
  MutexLock lock(mutex_);
  view_ = view;
  changed_.notify_all();
}

void SeedSearch::member_joined(const std::string& address) {
  MutexLock lock(mutex_);
  policy_.member_joined(address);
  changed_.notify_all();
}

void SeedSearch::member_left(const std::string& address, bool has_failed) {
  MutexLock lock(mutex_);
  policy_.member_left(SystemClock::instance().now(), address, has_failed);
  changed_.notify_all();
}

void SeedSearch::give_up_first_search() {
  MutexLock lock(mutex_);
  if (!first_search_.has_ended()) end_first_search();
}

void SeedSearch::run(const Contact& contact, const std::function<void()>& on_first_search_ended) {
  MutexLock lock(mutex_);
  while (!is_stopping_) {
    const TimePoint now = SystemClock::instance().now();
    const std::vector<std::string> due = policy_.take_due(now);
    const bool ends = first_search_.is_over(now, policy_, {view_.present > 1, view_.has_obstacle});
    if (ends) end_first_search();
    if (ends || !due.empty()) {
      lock.unlock();
      for (const std::string& address : due)
        contact(address, [this, address](const Status& joined) { on_contacted(address, joined); });
      if (ends) on_first_search_ended();
      lock.lock();
      continue;
    }
    const TimePoint wakeup = std::min(policy_.wakeup().value_or(TimePoint::max()),
                                      first_search_.wakeup().value_or(TimePoint::max()));
    if (wakeup == TimePoint::max())
      changed_.wait(lock);
    else
      changed_.wait_until(lock, wakeup);
  }
}

void SeedSearch::on_contacted(const std::string& address, const Status& joined) {
  MutexLock lock(mutex_);
  if (is_stopping_) return;
  const bool has_responded = joined.has_value();
  const TimePoint now = SystemClock::instance().now();
  const bool is_news = policy_.contacted(now, address, has_responded);
  const LogLevel level = is_news ? LogLevel::info : LogLevel::debug;
  if (!has_responded)
    log_.log(level, "cannot join, trying again",
             {{"seed", address}, {"error", joined.error().message()}});
  else if (view_.present > 1)  // Otherwise the address is another one of this node.
    log_.log(level, "joined", {{"seed", address}, {"members", view_.present}});
  if (has_responded && view_.has_running_peer) first_search_.on_running_cluster(now);
  changed_.notify_all();
}

void SeedSearch::end_first_search() {
  first_search_.end();
  if (view_.present == 1 && (policy_.wakeup() || !policy_.has_tried_all(1)))
    log_.warn("no other node has responded; this node continues alone");
}

}  // namespace goakt::cluster
