#include "goakt/httpd/internal/session_table.h"

#include "goakt/base/limits.h"
#include "goakt/httpd/internal/session.h"

#include <algorithm>
#include <utility>

namespace goakt::httpd::internal {

bool SessionTable::add(const std::shared_ptr<Session>& session, TimePoint since) {
  MutexLock lock(mutex_);
  if (at_limit(Limit::http_connections, sessions_.size() >= limits_.connections) &&
      !evict_longest_waiting())
    return false;
  session->entry.since_ = since;
  session->entry.position_ = sessions_.emplace_hint(sessions_.end(), since, session);
  return true;
}

bool SessionTable::hold(Entry& entry, std::size_t bytes) {
  if (bytes == entry.held_) return true;
  MutexLock lock(mutex_);
  if (!entry.position_) return false;
  held_ = held_ - std::exchange(entry.held_, bytes) + bytes;
  const auto bytes_of = [](const Sessions::value_type& one) { return one.second->entry.held_; };
  while (at_limit(Limit::http_incomplete_requests, held_ > limits_.unfinished)) {
    Session& largest = *std::ranges::max_element(sessions_, {}, bytes_of)->second;
    // It is not busy, because it would have needed the mutex to give up its bytes first.
    largest.entry.since_ = Entry::kEvicted;
    evict(largest);
  }
  return entry.position_.has_value();
}

void SessionTable::remove(Entry& entry) {
  MutexLock lock(mutex_);
  if (entry.position_) erase(entry);
}

std::size_t SessionTable::size() const {
  MutexLock lock(mutex_);
  return sessions_.size();
}

std::vector<std::shared_ptr<Session>> SessionTable::select(bool is_busy) const {
  std::vector<std::shared_ptr<Session>> selected;
  MutexLock lock(mutex_);
  for (const auto& [key, session] : sessions_)
    if ((session->entry.since_.load() == Entry::kBusy) == is_busy) selected.push_back(session);
  return selected;
}

bool SessionTable::evict_longest_waiting() {
  const TimePoint now = SystemClock::instance().now();
  while (!sessions_.empty() && sessions_.begin()->first < now) {
    Session& session = *sessions_.begin()->second;
    TimePoint since = sessions_.begin()->first;
    if (session.entry.since_.compare_exchange_strong(since, Entry::kEvicted)) {
      evict(session);
      return true;
    }
    auto outdated = sessions_.extract(sessions_.begin());
    outdated.key() = std::min(since, now);
    session.entry.position_ = sessions_.insert(std::move(outdated));
  }
  return false;
}

// The connection keeps the session alive until it has been dropped.
void SessionTable::evict(Session& session) {
  session.post([](Session& evicted) { evicted.drop(); });
  erase(session.entry);
}

void SessionTable::erase(Entry& entry) {
  held_ -= entry.held_;
  sessions_.erase(*std::exchange(entry.position_, std::nullopt));
}

}  // namespace goakt::httpd::internal
