#include "goakt/durable/storage/marks/known_commits.h"

#include "goakt/base/assert.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace goakt::storage {

namespace {

// A URL has few hosts, and a server that was forgotten is examined again.
constexpr std::size_t kMaxHistories = 32;
// Peers differ in their server or generation only around a failover or an accepted loss, and the
// latest reports are those that matter.
constexpr std::size_t kMaxHeard = 16;

template <class Counters>
auto* find_counter(Counters& counters, const Mark& mark) {
  const auto found = std::ranges::find_if(counters, [&](const Mark& counter) {
    return counter.server == mark.server && counter.slot == mark.slot;
  });
  return found == counters.end() ? nullptr : &*found;
}

// Returns false if the counters had that mark.
bool raise_counter(std::vector<Mark>& counters, const Mark& mark) {
  Mark* const counter = find_counter(counters, mark);
  if (counter != nullptr && counter->commits >= mark.commits) return false;
  (counter != nullptr ? *counter : counters.emplace_back()) = mark;
  return true;
}

std::vector<ServerId> servers_of(const std::vector<Mark>& counters) {
  std::vector<ServerId> servers;
  for (const Mark& mark : counters)
    if (std::ranges::count(servers, mark.server) == 0) servers.push_back(mark.server);
  return servers;
}

std::int64_t last_commit_ms(const std::vector<Mark>& counters) {
  std::int64_t last = 0;
  for (const Mark& mark : counters) last = std::max(last, mark.at_ms);
  return last;
}

// The marks of the latest commit imply the earlier ones.
bool is_recent(const StoreHistory& history, const Mark& mark) {
  return mark.server == history.server || mark.server == history.latest;
}

}  // namespace

Status KnownCommits::examine(Uuid store, const std::function<Result<StoreHistory>()>& read) {
  MutexLock lock(mutex_);
  if (store != store_) {
    lock.unlock();
    KeptMarks kept = recall_(store);
    lock.lock();
    if (std::exchange(store_, store) != store) {
      has_memory_ = !kept.marks.counters.empty() && !kept.is_copied;
      marks_ = std::move(kept.marks);
      histories_.clear();
    }
  }
  const Marks before = marks_;
  lock.unlock();
  GOAKT_TRY(StoreHistory history, read());
  GOAKT_ASSERT(history.server != 0);
  lock.lock();
  // Other sessions have gone on committing there, possibly after the snapshot of this read.
  for (const Mark& mark : marks_.counters)
    if (mark.server == history.server && std::ranges::count(before.counters, mark) == 0)
      raise_counter(history.marks, mark);
  std::erase_if(histories_, [&](const auto& earlier) { return earlier.server == history.server; });
  if (histories_.size() == kMaxHistories) histories_.pop_front();
  const StoreHistory& examined = histories_.emplace_back(std::move(history));
  if (!has_memory_ && examined.served_at.empty()) {
    has_memory_ = true;
    if (marks_.counters.empty()) marks_.generation = examined.generation;
  }
  // A running server shows only commits that it has acknowledged. After a crash, it also shows
  // those that were still waiting for a synchronous standby, so earlier runs teach nothing.
  Marks own{examined.generation, examined.marks};
  std::erase_if(own.counters, [&](const Mark& mark) { return mark.server != examined.server; });
  learn_commits(own);
  for (const Heard& heard : std::exchange(heard_, {})) hear(heard.marks, heard.server);
  notify();
  return {};
}

const StoreHistory* KnownCommits::history_of(ServerId server) const {
  const auto found = std::ranges::find(histories_, server, &StoreHistory::server);
  return found == histories_.end() ? nullptr : &*found;
}

bool KnownCommits::lacks(const StoreHistory& history, const Mark& mark) const {
  if (std::ranges::count(history.forgiven, mark.server) != 0) return false;
  if (mark.commits == 0 && history.server == followed_) return false;
  const Mark* const stored = find_counter(history.marks, mark);
  return stored == nullptr || stored->commits < mark.commits;
}

std::vector<Mark> KnownCommits::known_missing_from(const StoreHistory& history) const {
  std::vector<Mark> missing;
  for (const Mark& mark : marks_.counters)
    if (lacks(history, mark)) missing.push_back(mark);
  for (const Heard& heard : heard_) {
    if (heard.marks.generation != history.generation) continue;
    if (!has_memory_ && heard.server != history.server) continue;
    // A server has all commits of its own run, also those that followed its examination.
    for (const Mark& mark : heard.marks.counters)
      if (mark.commits > 0 && mark.server != history.server && lacks(history, mark))
        raise_counter(missing, mark);
  }
  return missing;
}

// Of two servers that both have all known marks, each must have the commits of the other.
std::vector<Mark> KnownCommits::missing_from(const StoreHistory& history) const {
  std::vector<Mark> missing = known_missing_from(history);
  for (const StoreHistory& other : histories_) {
    if (&other == &history || !known_missing_from(other).empty()) continue;
    for (const Mark& mark : other.marks)
      if (mark.commits > 0 && is_recent(other, mark) && lacks(history, mark))
        raise_counter(missing, mark);
  }
  return missing;
}

Fitness KnownCommits::judge(ServerId server) const {
  const StoreHistory* const history = history_of(server);
  if (history == nullptr) return Fitness::unknown;
  if (!has_memory_ && marks_.counters.empty())
    return known_missing_from(*history).empty() ? Fitness::copy : Fitness::behind;
  if (!missing_from(*history).empty()) return Fitness::behind;
  return has_memory_ ? Fitness::complete : Fitness::copy;
}

Fitness KnownCommits::fitness_of(ServerId server) const {
  MutexLock lock(mutex_);
  return judge(server);
}

Assessment KnownCommits::assess(ServerId server) const {
  MutexLock lock(mutex_);
  const StoreHistory* const history = history_of(server);
  if (history == nullptr) return {};
  Assessment result{.fitness = judge(server),
                    .server = server,
                    .place = history->place,
                    .served_at = history->served_at,
                    .last_stored_ms = last_commit_ms(history->marks),
                    .last_known_ms = last_commit_ms(marks_.counters)};
  for (const Mark& mark : missing_from(*history)) {
    const Mark* const stored = find_counter(history->marks, mark);
    result.missing += mark.commits - (stored != nullptr ? stored->commits : 0);
    result.last_known_ms = std::max(result.last_known_ms, mark.at_ms);
  }
  return result;
}

void KnownCommits::adopt(const StoreHistory& history) {
  marks_ = {history.generation, history.marks};
  std::erase_if(marks_.counters, [&](const Mark& mark) { return !is_recent(history, mark); });
}

void KnownCommits::learn(const Mark& mark) {
  const bool is_new_server = std::ranges::none_of(marks_.counters, [&](const Mark& known) {
    return known.server == mark.server && known.commits != 0;
  });
  if (!raise_counter(marks_.counters, mark)) return;
  for (StoreHistory& history : histories_)
    if (history.server == mark.server) raise_counter(history.marks, mark);
  if ((std::exchange(is_watched_, false) || is_new_server) && listener_) listener_();
}

// That another node has served somewhere, without a commit, is no reason to stop this one.
bool KnownCommits::learn_commits(const Marks& others) {
  if (!has_memory_ || others.generation != marks_.generation) return false;
  for (const Mark& mark : others.counters)
    if (mark.commits > 0) learn(mark);
  return true;
}

void KnownCommits::hear(const Marks& theirs, ServerId server) {
  if (theirs.counters.empty() || learn_commits(theirs)) return;
  for (Heard& heard : heard_) {
    if (heard.server != server || heard.marks.generation != theirs.generation) continue;
    for (const Mark& mark : theirs.counters) raise_counter(heard.marks.counters, mark);
    return;
  }
  if (heard_.size() == kMaxHeard) heard_.erase(heard_.begin());
  heard_.push_back({server, theirs});
}

void KnownCommits::add(std::span<const Mark> marks) {
  MutexLock lock(mutex_);
  for (const Mark& mark : marks) learn(mark);
  notify();
}

void KnownCommits::add_visit(const Mark& mark) {
  add({&mark, 1});
  MutexLock lock(mutex_);
  visited_ = mark.server;
}

void KnownCommits::merge(const Marks& theirs, ServerId server) {
  MutexLock lock(mutex_);
  hear(theirs, server);
  notify();
}

void KnownCommits::choose(ServerId server) {
  MutexLock lock(mutex_);
  if (std::exchange(chosen_, server) != server) notified_ = Fitness::unknown;
  notify();
}

void KnownCommits::follow(ServerId server) {
  MutexLock lock(mutex_);
  followed_ = server;
}

void KnownCommits::notify() {
  const Fitness fitness = judge(chosen_);
  if (std::exchange(notified_, fitness) == fitness) return;
  if (fitness == Fitness::complete) adopt(*history_of(chosen_));
  if (listener_) listener_();
}

void KnownCommits::watch(std::function<void()> listener) {
  MutexLock lock(mutex_);
  listener_ = std::move(listener);
  is_watched_ = true;
}

Status KnownCommits::check_commit(ServerId server) const {
  const Fitness found = fitness_of(server);
  if (found == Fitness::complete) return {};
  return fail(found == Fitness::copy ? ErrorCode::permission_denied : ErrorCode::state_unavailable,
              refusal_of(server));
}

std::string KnownCommits::refusal_of(ServerId server) const {
  const std::string problem = assess(server).problem_and_remedy();
  return problem.empty() ? "the marks of this node have changed since it was examined" : problem;
}

Assessment KnownCommits::status() const {
  MutexLock lock(mutex_);
  const ServerId chosen = chosen_;
  lock.unlock();
  return assess(chosen);
}

Fitness KnownCommits::fitness() const {
  MutexLock lock(mutex_);
  return judge(chosen_);
}

bool KnownCommits::lacks_visit() const {
  MutexLock lock(mutex_);
  return judge(chosen_) == Fitness::complete && chosen_ != visited_;
}

// A node that was away may know later marks of the same servers.
Acceptance KnownCommits::acceptance() const {
  MutexLock lock(mutex_);
  const StoreHistory* const history = history_of(chosen_);
  if (history == nullptr || judge(chosen_) == Fitness::copy) return {.server = chosen_};
  std::vector<Mark> all = marks_.counters;
  for (const std::vector<Mark>& more : {history->marks, missing_from(*history)})
    all.insert(all.end(), more.begin(), more.end());
  return {.server = chosen_, .forgiven = servers_of(all)};
}

Uuid KnownCommits::store() const {
  MutexLock lock(mutex_);
  return store_;
}

Marks KnownCommits::marks() const {
  MutexLock lock(mutex_);
  return has_memory_ ? marks_ : Marks();
}

}  // namespace goakt::storage
