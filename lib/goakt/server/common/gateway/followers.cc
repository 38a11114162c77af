#include "goakt/server/common/gateway/followers.h"

#include "goakt/durable/storage/storage_client.h"

#include <algorithm>
#include <atomic>
#include <functional>
#include <iterator>
#include <memory>
#include <utility>

namespace goakt::server {

// The callbacks for other threads have their own handle of the loop, because they can outlive this
// object. The loop then runs none of their tasks.

Followers::Followers(const net::Loop& loop, ReadQueue& queue, storage::Client& client,
                     Quota& unsent)
    : loop_(loop), queue_(queue), client_(client), unsent_(unsent) {}

void Followers::add(const Place& place, LiveBody body, EventFilter filter) {
  const std::uint64_t number = ++last_number_;
  body.watch([this, loop = loop_, number] {
    loop.post([this, number] { on_changed(number, ReadQueue::Class::catch_up); });
  });
  const auto group = group_at(place);
  std::list<Follower>& followers = group->second.followers;
  followers.push_back({number, std::move(body), std::move(filter)});
  positions_.emplace(number, Position{group, std::prev(followers.end())});
  // Until a new group has read, it ignores notifications.
  on_changed(number, place.id.empty() ? ReadQueue::Class::catch_up : ReadQueue::Class::live);
  if (!std::exchange(is_polling_, true)) poll();
}

Followers::Groups::iterator Followers::group_at(const Place& place) {
  const auto [group, is_new] = groups_.try_emplace(place);
  if (!is_new || place.id.empty()) return group;
  auto sibling = std::next(group);
  if (group != groups_.begin() && std::prev(group)->first.id == place.id)
    sibling = std::prev(group);
  const bool has_sibling = sibling != groups_.end() && sibling->first.id == place.id;
  group->second.watch = has_sibling ? sibling->second.watch : watch(place.id);
  return group;
}

// The loop has at most one task for a grain, however long a read keeps it from running.
storage::EventWatchers::Watch Followers::watch(const std::string& id) {
  const auto is_posted = std::make_shared<std::atomic<bool>>(false);
  return client_.watchers().watch(id, [this, loop = loop_, id, is_posted] {
    if (is_posted->exchange(true)) return;
    loop.post([this, id, is_posted] {
      *is_posted = false;
      on_recorded(id);
    });
  });
}

void Followers::on_changed(std::uint64_t number, ReadQueue::Class of) {
  const auto found = positions_.find(number);
  if (found == positions_.end()) return;
  const auto [group, follower] = found->second;
  if (follower->body.is_open()) {
    if (group->second.state == Group::State::stalled) enqueue(group, of);
    return;
  }
  positions_.erase(found);
  group->second.followers.erase(follower);
  if (group->second.followers.empty()) groups_.erase(group);
}

void Followers::on_recorded(const std::string& id, std::optional<std::int64_t> number) {
  for (auto group = groups_.lower_bound(Place{.id = id});
       group != groups_.end() && group->first.id == id; ++group)
    if (group->second.state == Group::State::current &&
        (!number || *number > group->first.after->position))
      enqueue_current(group);
}

// The feed is background work.
void Followers::enqueue_current(Groups::iterator group) {
  enqueue(group, group->first.id.empty() ? ReadQueue::Class::catch_up : ReadQueue::Class::live);
}

void Followers::enqueue(Groups::iterator group, ReadQueue::Class of) {
  if (std::exchange(group->second.state, Group::State::queued) != Group::State::queued)
    queue_.add(of, [this, place = group->first] { return next_read(place); });
}

std::optional<ReadQueue::Read> Followers::next_read(const Place& place) {
  const auto found = groups_.find(place);
  if (found == groups_.end() || found->second.state != Group::State::queued) return {};
  if (std::ranges::any_of(found->second.followers, &LiveBody::has_room, &Follower::body))
    return ReadQueue::Read{place, std::bind_front(&Followers::on_read, this, place)};
  found->second.state = Group::State::stalled;
  return {};
}

void Followers::on_read(const Place& place, const OrProblem<PrintedPage>& page) {
  const auto found = groups_.find(place);
  if (found == groups_.end() || found->second.state != Group::State::queued) return;
  Group& group = found->second;
  group.state = Group::State::stalled;
  if (page) return deliver(found, *page);
  // A connection that a restart of the database has broken must not make all clients reconnect.
  if (page.error().code() != Problem::state_unavailable || std::exchange(group.has_failed, true))
    return end(found, page.error());
  group.state = Group::State::failed;
  failed_.push_back(place);
}

void Followers::deliver(Groups::iterator group, const PrintedPage& page) {
  group->second.has_failed = false;
  Place reached = group->first;
  reached.after = page.next;
  const auto next = group_at(reached);
  if (next != group) {
    SharedPage shared(page, unsent_);
    const std::string resume_id = page.next.text();
    std::list<Follower>& from = group->second.followers;
    std::list<Follower>& to = next->second.followers;
    for (auto rest = from.begin(); rest != from.end();) {
      const auto follower = rest++;
      LiveBody& body = follower->body;
      if (!body.has_room()) continue;
      body.put(shared.text(body.format(), follower->filter), resume_id);
      to.splice(to.end(), from, follower);
      positions_.at(follower->number).group = next;
    }
    if (from.empty()) groups_.erase(group);
  }
  if (next->second.followers.empty())
    groups_.erase(next);
  else if (page.has_more || page.is_late)
    enqueue(next, ReadQueue::Class::catch_up);
  else
    next->second.state = Group::State::current;
}

// A client that reconnects gets the problem as its response, if it lasts.
void Followers::end(Groups::iterator group, const ProblemDetails& problem) {
  for (Follower& follower : group->second.followers) {
    follower.body.end("failed", &problem);
    positions_.erase(follower.number);
  }
  groups_.erase(group);
}

// -- The poll

void Followers::poll() {
  if (groups_.empty()) {
    is_polling_ = false;
    polled_.reset();
    failed_.clear();
    failing_since_.reset();
    return;
  }
  client_.read_feed_end([this, loop = loop_](Result<storage::EventCursor> end) {
    loop.post([this, end = std::move(end)] { on_feed_end(end); });
  });
}

// Either the new events of the feed tell which groups are behind, or each group reads to find out.
// The poll takes the cheaper way, so its work is bounded both by the events and by the groups.
void Followers::on_feed_end(const Result<storage::EventCursor>& end) {
  if (!end) return fail_poll(end.error());
  const std::int64_t events = polled_ ? end->position - polled_->position : 0;
  // Apart from its events, a read of the feed costs as much as that of one history.
  if (events > 0 && 1 + events / kEventsPerHistoryRead < std::ssize(groups_))
    return client_.read_events({.after = polled_, .limit = kPolledEvents, .omits_bodies = true},
                               [this, loop = loop_](Result<storage::EventPage> page) {
                                 loop.post([this, page = std::move(page)] { on_feed_page(page); });
                               });
  if (std::exchange(polled_, *end) != *end)
    for (auto group = groups_.begin(); group != groups_.end(); ++group)
      if (group->second.state == Group::State::current) enqueue_current(group);
  finish_poll(storage::Client::kPollInterval);
}

void Followers::on_feed_page(const Result<storage::EventPage>& page) {
  if (!page) return fail_poll(page.error());
  polled_ = page->next;
  for (const storage::EventRow& row : page->events) on_recorded(row.id, row.number);
  if (!page->events.empty()) on_recorded({});
  finish_poll(page->has_more ? Duration::zero() : Duration(storage::Client::kPollInterval));
}

void Followers::finish_poll(Duration pause) {
  next_poll_.start(pause, [this] { poll(); });
  failing_since_.reset();
  for (const Place& place : std::exchange(failed_, {}))
    if (const auto group = groups_.find(place);
        group != groups_.end() && group->second.state == Group::State::failed)
      enqueue(group, ReadQueue::Class::catch_up);
}

void Followers::fail_poll(const Error& error) {
  next_poll_.start(storage::Client::kPollInterval, [this] { poll(); });
  if (error.is(ErrorCode::cursor_expired)) return polled_.reset();
  const TimePoint now = SystemClock::instance().now();
  if (!failing_since_) failing_since_ = now;
  if (now - *failing_since_ < kMaxOutage) return;
  // Another node may be able to serve the clients.
  const auto problem = ProblemDetails::from_error(error);
  while (!groups_.empty()) end(groups_.begin(), problem);
}

}  // namespace goakt::server
