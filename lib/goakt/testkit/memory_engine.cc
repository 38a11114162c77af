#include "goakt/testkit/memory_engine.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/mutex.h"
#include "goakt/base/random.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/expiry.h"
#include "goakt/durable/storage/net_effects.h"
#include "goakt/durable/storage/retention.h"
#include "goakt/durable/storage/wake_ups/prefetch.h"
#include "goakt/testkit/internal/memory_copy.h"
#include "goakt/testkit/internal/memory_lease_server.h"
#include "goakt/testkit/internal/memory_messages.h"
#include "goakt/testkit/internal/memory_records.h"
#include "goakt/testkit/internal/memory_stored_actors.h"

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <utility>

namespace goakt::storage {

namespace {

struct Actor {
  std::int64_t created = 0;
  Uuid token = {};
  std::int64_t version = 0;
  Value state = {};
  std::int64_t state_version = 0;  // of the last save that had a state
  Indexed indexed = {};
  WallTime first_loaded{};
};

// Returns the position of an actor in the order of a query, or nothing if it does not match.
std::optional<IndexPosition> position_in(const IndexQuery& query, const std::string& id,
                                         const std::vector<IndexEntry>& entries) {
  for (const IndexEntry& equality : query.equal)
    if (!std::ranges::binary_search(entries, equality)) return {};
  const IndexRange& range = query.range;
  if (range.field.empty()) return IndexPosition{{}, id};
  const auto first = std::ranges::lower_bound(entries, IndexEntry{range.field, range.from});
  const auto last = std::ranges::lower_bound(entries, IndexEntry{range.field, range.to});
  if (first >= last) return {};
  return IndexPosition{(range.is_descending ? last - 1 : first)->value, id};
}

struct Reply {
  std::string body;
  WallTime expires;
};

// The history of an actor.
struct MemoryHistory {
  std::int64_t start = 0;  // the number before that of its first stored event
  EventCursor horizon = {};
  WallTime moved_at = {};                   // of the horizon
  std::deque<std::int64_t> positions = {};  // of its stored events

  std::int64_t last_number() const { return start + std::ssize(positions); }

  void remove_oldest(const EventRow& row, WallTime now) {
    horizon = {++start, row.tag};
    moved_at = now;
    positions.pop_front();
  }
};

using ActorMap = std::map<std::string, Actor, std::less<>>;

struct ActorSpan {
  ActorMap::const_iterator first, last;

  auto begin() const { return first; }

  auto end() const { return last; }
};

using PassPtr = std::shared_ptr<const SharedLeasePass>;
using ReplyKey = std::pair<std::string, std::string>;  // actor and idempotency key

struct Contents {
  const std::shared_ptr<const Clock> clock;
  const EngineOptions options;
  const Uuid store = Uuid::random();
  ActorMap actors = {};
  MemoryMessages messages = {};
  std::deque<EventRow> events = {};
  EventCursor last_expired = {};  // of the feed
  std::map<std::string, MemoryHistory, std::less<>> histories = {};
  std::int64_t forgotten_number = 0;  // New histories begin above it.
  std::map<ReplyKey, Reply> replies = {};
  std::set<std::pair<WallTime, ReplyKey>> expiries = {};  // of the replies
  std::map<std::int64_t, WallTime> tombstones = {};       // their expiries, by Actor::created
  std::int64_t forgotten = 0;  // the greatest key of a tombstone that has expired
  std::set<std::string> losses = {};
  std::map<std::string, std::vector<FailureRow>, std::less<>> failures = {};  // by `last_at`
  std::map<std::string, MemoryRecords> records = {};                          // by cluster
  std::map<std::string, MemoryStoredActors> stored = {};                      // by cluster
  std::int64_t last_created = 0;
  std::int64_t last_event = 0;
};

struct Tables : Contents {
  explicit Tables(Contents contents) : Contents(std::move(contents)) {}

  const std::shared_ptr<MemoryLeaseServer> lease = std::make_shared<MemoryLeaseServer>(clock);
  Mutex mutex;
};

// Implements a database connection on in-memory tables, for tests. Each call holds the mutex of the
// tables, and is therefore atomic like a transaction.
class MemoryConnection final : public Connection {
 public:
  MemoryConnection(std::shared_ptr<Tables> tables, bool is_tool, PassPtr pass)
      : db_(std::move(tables)), is_tool_(is_tool), pass_(std::move(pass)) {}

  Result<Responses> serve(const Requests& requests) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    return Responses{save_all(requests.saves), load_all(requests.loads),
                     verify_all(requests.verifies), look_up_all(requests.lookups)};
  }

  std::vector<Loaded> load_all(std::span<const std::string_view> ids) GOAKT_REQUIRES(db_->mutex) {
    std::vector<Loaded> rows;
    for (const std::string_view id : ids) {
      Actor& actor = db_->actors[std::string(id)];
      if (actor.created == 0) actor = {.created = ++db_->last_created, .first_loaded = now()};
      actor.token = Uuid::random();
      rows.push_back(
          {.token = actor.token,
           .version = actor.version,
           .state = actor.state,
           .created = actor.created,
           .own_rows = db_->messages.own_rows_of(std::string(id)),
           .now = now(),
           .has_due_messages = db_->messages.outlook_of(std::string(id), now()).has_due});
      if (rows.back().has_due_messages) rows.back().lone_message = lone_message_of(std::string(id));
      read_keys(std::string(id), rows.back());
      if (Expiry::is_due(rows.back()))
        rows.back().waiting = db_->messages.waiting_for(std::string(id));
    }
    return rows;
  }

  std::vector<Saved> save_all(std::span<const Save* const> saves) GOAKT_REQUIRES(db_->mutex) {
    const WallTime time = now();
    std::vector<Saved> saved;
    for (const Save* request : saves) {
      Actor* const actor = find(request->id, request->token);
      const bool is_new = actor != nullptr && actor->version == request->version - 1;
      if (is_new || (actor != nullptr && actor->version == request->version))
        saved.emplace_back();
      else
        saved.push_back(refuse(request->id, request->created, request->version - 1));
      if (!is_new) continue;
      actor->version = request->version;
      if (request->state) {
        actor->state = *request->state;
        actor->state_version = request->version;
        actor->indexed = request->indexed;
        if (request->state->type.empty()) db_->failures.erase(request->id);
      }
      for (const NetEffect& effect : net_effects(request->effects))
        apply(request->id, effect, time);
    }
    db_->messages.update_wake_ups(time);
    for (const auto& [receiver, sender] : receivers_of_prefetches(saves))
      if (saved[sender]) add_prefetch(std::string(receiver), *saved[sender]);
    return saved;
  }

  std::vector<Verified> verify_all(std::span<const Verify* const> verifies)
      GOAKT_REQUIRES(db_->mutex) {
    std::vector<Verified> results;
    for (const Verify* request : verifies) {
      const Actor* const actor = find(request->id, request->token);
      if (actor == nullptr || actor->version != request->version)
        results.push_back(refuse(request->id, request->created, request->version));
      else
        results.push_back(db_->messages.fetch(*request, now()));
    }
    return results;
  }

  std::vector<Found> look_up_all(std::span<const Lookup* const> lookups)
      GOAKT_REQUIRES(db_->mutex) {
    std::vector<Found> results;
    std::size_t bytes = 0;
    for (const Lookup* request : lookups) {
      Found& body = results.emplace_back();
      const auto reply = db_->replies.find({request->id, request->key});
      if (reply != db_->replies.end() && reply->second.expires > now()) body = reply->second.body;
      if (body && (bytes += body->size()) >= kMaxFetchedBytes) break;
    }
    return results;
  }

  Result<std::vector<DueActor>> poll(const Poll& poll) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    const auto has_event_older_than = [this](Duration age) {
      return age.count() > 0 && !db_->events.empty() && db_->events.front().at < now() - age;
    };
    const std::size_t stored_events = db_->events.size();
    while (has_event_older_than(db_->options.event_max_age)) expire_oldest_event();
    if (const Duration retention = db_->options.event_retention; has_event_older_than(retention)) {
      const std::int64_t passed = passed_by_all(db_->messages.list({.only_positions = true}), poll);
      while (has_event_older_than(retention) && db_->events.front().position <= passed)
        expire_oldest_event();
    }
    if (db_->events.size() < stored_events) forget_abandoned_histories();
    for (auto& expiries = db_->expiries; !expiries.empty() && expiries.begin()->first <= now();
         expiries.erase(expiries.begin()))
      db_->replies.erase(expiries.begin()->second);
    for (auto& tombstones = db_->tombstones;
         !tombstones.empty() && tombstones.begin()->second <= now();
         tombstones.erase(tombstones.begin()))
      db_->forgotten = std::max(db_->forgotten, tombstones.begin()->first);
    return db_->messages.poll(poll, now());
  }

  // Reads all actors of the kind.
  Result<IndexPage> query(const IndexQuery& query) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    const std::vector<std::string> fields = query.fields();
    const IndexPosition lower = query.lower_bound(), upper = query.upper_bound();
    std::vector<IndexPosition> found;
    for (const auto& [id, actor] : of_kind(query.kind, {})) {
      if (actor.state.type.empty()) continue;
      if (const std::string field = first_missing(actor.indexed.stamp, fields); !field.empty())
        return IndexPage{.incomplete_field = std::string(field)};
      if (auto at = position_in(query, id, actor.indexed.entries); at && lower < *at && *at < upper)
        found.push_back(*std::move(at));
    }
    if (query.output == IndexQuery::Output::count) return IndexPage{.count = std::ssize(found)};
    std::ranges::sort(found);
    if (!query.range.field.empty() && query.range.is_descending) std::ranges::reverse(found);
    return page_of(query, std::move(found));
  }

  Result<std::vector<StaleRow>> list_stale(const StaleQuery& query) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    std::vector<StaleRow> rows;
    std::size_t bytes = 0;
    for (const auto& [id, actor] : of_kind(query.kind, query.after)) {
      if (rows.size() == query.limit || bytes >= kMaxFetchedBytes) break;
      if (actor.state.type.empty() || !query.selects(actor.indexed.stamp)) continue;
      rows.push_back({id, actor.created, actor.state_version, actor.state.type, actor.state.bytes});
      bytes += actor.state.bytes.size();
    }
    return rows;
  }

  Result<std::int64_t> reindex(std::span<const Reindex> rows) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    std::int64_t written = 0;
    for (const Reindex& row : rows) {
      const auto found = db_->actors.find(row.id);
      if (found == db_->actors.end()) continue;
      Actor& actor = found->second;
      if (actor.created != row.created || actor.state.type.empty()) continue;
      if (actor.state_version != row.version) continue;
      actor.indexed = row.indexed;
      ++written;
    }
    return written;
  }

  Status add_failures(std::span<const FailureRow> rows) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    for (FailureRow row : rows) {
      if (row.count == 0) {
        db_->failures.erase(row.id);
        continue;
      }
      std::vector<FailureRow>& stored = db_->failures[row.id];
      const auto digest_of = [](const FailureRow& one) { return one.failure.digest(); };
      if (const auto same = std::ranges::find(stored, digest_of(row), digest_of);
          same != stored.end()) {
        row.first_at = same->first_at;
        row.count += same->count;
        stored.erase(same);
      }
      const auto later = std::ranges::upper_bound(stored, row.last_at, {}, &FailureRow::last_at);
      stored.insert(later, std::move(row));
      if (stored.size() > kMaxFailuresOfGrain) stored.erase(stored.begin());
    }
    return {};
  }

  Result<std::vector<FailureRow>> list_failures(std::string_view id) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    const auto found = db_->failures.find(id);
    return found == db_->failures.end() ? std::vector<FailureRow>() : found->second;
  }

  Result<std::int64_t> expire_failures() override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    const WallTime oldest = now() - kFailureRetention;
    std::int64_t removed = 0;
    for (auto& [id, rows] : db_->failures)
      for (; removed < kMaxExpiredFailures && !rows.empty() && rows.front().last_at < oldest;
           ++removed)
        rows.erase(rows.begin());
    return removed;
  }

  Result<Uuid> store_id() override {
    GOAKT_CHECK(guard());
    return db_->store;
  }

  Result<std::string> owner() override { return std::string(); }

  // The types of a process do not change, so a store in its memory needs no catalog.
  Result<std::string> read_catalog() override { return ""; }

  Result<bool> replace_catalog(std::string_view, std::string_view) override { return true; }

  Result<RecordPage> read_records(std::string_view cluster, RecordCursor known) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    return db_->records[std::string(cluster)].read(known);
  }

  Result<bool> append_records(std::string_view cluster, RecordCursor known, std::int64_t tag,
                              std::span<const RecordRow> rows) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    return db_->records[std::string(cluster)].append(known, tag, rows);
  }

  Result<std::vector<StoredRow>> read_stored(std::string_view cluster,
                                             std::span<const std::string> names) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    return db_->stored[std::string(cluster)].read(names);
  }

  Result<std::vector<StoredRow>> list_stored(std::string_view cluster,
                                             const StoredListing& listing) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    return db_->stored[std::string(cluster)].list(listing);
  }

  Result<std::vector<std::int64_t>> write_stored(std::string_view cluster,
                                                 const StoredBatch& batch) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    return db_->stored[std::string(cluster)].write(batch);
  }

  Result<std::int64_t> adopt_stored(std::string_view cluster, std::string_view former,
                                    std::size_t limit) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    return db_->stored[std::string(cluster)].adopt(db_->stored[std::string(former)], limit);
  }

  Status reassign(std::string_view) override { return {}; }

  Result<std::int64_t> acknowledge_losses() override {
    MutexLock lock(db_->mutex);
    return std::ssize(std::exchange(db_->losses, {}));
  }

  Result<Backlog> backlog() override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    Backlog backlog = db_->messages.backlog(now());
    backlog.event_retention = db_->options.event_retention;
    backlog.lost_actors = std::ssize(db_->losses);
    if (!db_->losses.empty()) backlog.first_lost = *db_->losses.begin();
    return backlog;
  }

  Result<StoreStatus> status() override {
    MutexLock lock(db_->mutex);
    StoreStatus status{.store = db_->store, .version = "memory", .last_event = db_->last_event};
    status.keys = std::ssize(db_->replies);
    for (const auto& entry : db_->stored) status.stored_actors += entry.second.size();
    for (const auto& [id, actor] : db_->actors)
      ++(actor.state.type.empty() ? status.empty_rows : status.actors);
    for (const auto& [key, row] : db_->messages.rows()) {
      const RowKind kind = row.message.key.kind;
      status.messages += kind == RowKind::message ? 1 : 0;
      status.reminders += kind == RowKind::reminder ? 1 : 0;
      status.activities += kind == RowKind::activity ? 1 : 0;
      status.expiries += kind == RowKind::expiry ? 1 : 0;
    }
    return status;
  }

  Result<std::vector<ActorRow>> list_actors(std::string_view prefix, std::string_view after,
                                            std::size_t limit) override {
    MutexLock lock(db_->mutex);
    std::vector<ActorRow> rows;
    for (const auto& [id, actor] : db_->actors)
      if (rows.size() < limit && id.starts_with(prefix) && id > after && !actor.state.type.empty())
        rows.push_back({id, actor.version, actor.state.bytes.size(), {actor.state.type, {}}});
    return rows;
  }

  Result<std::optional<ActorRow>> get_actor(std::string_view id) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    const auto found = db_->actors.find(id);
    if (found == db_->actors.end() || found->second.state.type.empty()) return std::nullopt;
    const Actor& actor = found->second;
    return ActorRow{found->first, actor.version, actor.state.bytes.size(), actor.state};
  }

  Result<std::vector<MessageRow>> list_messages(const MessageQuery& query) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    return db_->messages.list(query);
  }

  Result<bool> retry_message(const MessageRow& listed) override {
    MutexLock lock(db_->mutex);
    return db_->messages.retry(listed, now());
  }

  Result<EventRows> list_events(const EventRange& range) override {
    GOAKT_CHECK(guard());
    MutexLock lock(db_->mutex);
    if (range.id.empty())
      return list_range(range, db_->last_expired, db_->last_expired.position,
                        std::ssize(db_->events),
                        [&](std::size_t index) -> EventRow& { return db_->events[index]; });
    const auto found = db_->histories.find(range.id);
    if (found == db_->histories.end()) return EventRows();
    const MemoryHistory& history = found->second;
    return list_range(
        range, history.horizon, history.start, std::ssize(history.positions),
        [&](std::size_t index) -> EventRow& { return event_at(history.positions[index]); });
  }

  Result<std::int64_t> delete_events(std::string_view id) override {
    MutexLock lock(db_->mutex);
    const auto found = db_->histories.find(id);
    if (found == db_->histories.end()) return 0;
    MemoryHistory& history = found->second;
    std::int64_t deleted = 0;
    for (; deleted < kMaxDeletedEvents && !history.positions.empty(); ++deleted) {
      EventRow& row = event_at(history.positions.front());
      history.remove_oldest(row, now());
      row.id.clear();
      row.event = {};
    }
    if (deleted < kMaxDeletedEvents) forget_history(found);
    return deleted;
  }

  Result<std::vector<std::string>> list_last_replies(std::string_view id,
                                                     std::size_t limit) override {
    MutexLock lock(db_->mutex);
    std::vector<std::string> bodies;
    for (auto it = db_->expiries.rbegin(); it != db_->expiries.rend() && limit > 0; ++it) {
      const auto& [expires, key] = *it;
      if (key.first != id || expires <= now()) continue;
      --limit;
      const std::string& body = db_->replies.at(key).body;
      if (body.size() <= kMaxListedReplyBytes) bodies.push_back(body);
    }
    return bodies;
  }

  Result<ErasedReplies> erase_replies(std::string_view id, std::string_view after,
                                      std::size_t limit) override {
    MutexLock lock(db_->mutex);
    ErasedReplies erased;
    for (auto it = db_->replies.upper_bound(ReplyKey(id, after));
         it != db_->replies.end() && it->first.first == id && limit > 0; ++it) {
      if (!std::exchange(it->second.body, {}).empty()) ++erased.count;
      if (--limit == 0) erased.last_key = it->first.second;
    }
    return erased;
  }

  Result<std::vector<EmptyRow>> list_empty_rows(std::string_view after,
                                                std::size_t limit) override {
    MutexLock lock(db_->mutex);
    std::vector<EmptyRow> rows;
    for (const auto& [id, actor] : db_->actors)
      if (rows.size() < limit && id > after && actor.state.type.empty())
        rows.push_back({id, actor.token, actor.version, actor.created, now() - actor.first_loaded});
    return rows;
  }

  Result<Vitals> vitals() override { return Vitals(); }

  Status backup(const std::string&) override {
    return fail(ErrorCode::invalid_argument, "the memory engine makes no backups");
  }

 private:
  WallTime now() const { return (db_->clock ? *db_->clock : SystemClock::instance()).wall(); }

  Actor* find(const std::string& id, Uuid token) {
    const auto found = db_->actors.find(id);
    return found != db_->actors.end() && found->second.token == token ? &found->second : nullptr;
  }

  // Returns the rows of a kind whose ids are greater than `after`.
  ActorSpan of_kind(const std::string& kind, const std::string& after) const {
    const std::string from = std::max(kind + '/', after);
    return {db_->actors.upper_bound(from), db_->actors.upper_bound(std::max(kind + '0', from))};
  }

  IndexPage page_of(const IndexQuery& query, std::vector<IndexPosition> positions) const {
    IndexPage page;
    std::size_t bytes = 0;
    for (IndexPosition& position : positions) {
      page.has_more = page.rows.size() == query.limit || bytes >= kMaxFetchedBytes;
      if (page.has_more) break;
      const Actor& actor = db_->actors.at(position.id);
      if (query.output == IndexQuery::Output::ids)
        page.rows.push_back({std::move(position)});
      else
        page.rows.push_back(
            {std::move(position), actor.version, actor.state.type, actor.state.bytes});
      bytes += page.rows.back().state.size();
    }
    return page;
  }

  void add_tombstone(const Actor& actor) {
    db_->tombstones[actor.created] = now() + kTombstoneTime;
  }

  // Refuses the request of an activation that has seen that version of that row committed.
  tl::unexpected<Refusal> refuse(const std::string& id, std::int64_t created, std::int64_t seen) {
    const auto found = db_->actors.find(id);
    const bool is_lost =
        found != db_->actors.end() && found->second.created == created
            ? found->second.version < seen
            : seen > 0 && created > db_->forgotten && !db_->tombstones.contains(created);
    if (is_lost) db_->losses.insert(id);
    return tl::unexpected(is_lost ? Refusal::lost : Refusal::fenced);
  }

  std::optional<LoneMessage> lone_message_of(const std::string& id) const {
    return lone_message_in(db_->messages.fetch({.id = id, .token = {}, .limit = 2}, now()));
  }

  void add_prefetch(const std::string& id, std::vector<Prefetch>& prefetches) const {
    const auto row = db_->actors.find(id);
    if (auto message = lone_message_of(id); message && message->key.is_sent())
      prefetches.push_back(
          {id, row == db_->actors.end() ? Uuid() : row->second.token, *std::move(message)});
  }

  void read_keys(const std::string& id, Loaded& row) const {
    for (auto it = db_->replies.lower_bound({id, {}});
         it != db_->replies.end() && it->first.first == id && !row.has_more_keys; ++it) {
      if (it->second.expires <= now()) continue;
      row.has_more_keys = row.keys.size() == db_->options.max_loaded_keys;
      if (!row.has_more_keys) row.keys.push_back(it->first.second);
    }
  }

  void add_reply(const ReplyKey& key, Reply reply) {
    Reply& stored = db_->replies[key];
    db_->expiries.erase({stored.expires, key});
    stored = std::move(reply);
    db_->expiries.emplace(stored.expires, key);
  }

  EventRow& event_at(std::int64_t position) {
    return *std::ranges::lower_bound(db_->events, position, {}, &EventRow::position);
  }

  // Lists from a sequence in which `count` events follow the place `start`.
  template <class At>
  static EventRows list_range(const EventRange& range, EventCursor horizon, std::int64_t start,
                              std::int64_t count, At at) {
    const std::int64_t skipped = std::clamp<std::int64_t>(range.after - start, 0, count);
    auto index = static_cast<std::size_t>(skipped);
    EventRows found{horizon};
    if (index > 0) found.before = {start + skipped, at(index - 1).tag};
    for (std::size_t bytes = 0;
         std::cmp_less(index, count) && found.rows.size() < range.limit && bytes < kMaxFetchedBytes;
         ++index) {
      EventRow& row = found.rows.emplace_back(at(index));
      if (range.omits_bodies) row.event.bytes.clear();
      bytes += row.event.bytes.size();
    }
    return found;
  }

  void add_event(const std::string& id, const Effect& effect, WallTime time) {
    MemoryHistory& history =
        db_->histories.try_emplace(id, MemoryHistory{db_->forgotten_number}).first->second;
    history.positions.push_back(++db_->last_event);
    db_->events.push_back({db_->last_event, id, Value{effect.key, effect.body}, time,
                           history.last_number(), static_cast<std::uint32_t>(effect.number)});
  }

  void expire_oldest_event() {
    const EventRow& row = db_->events.front();
    db_->last_expired = {row.position, row.tag};
    if (!row.id.empty()) db_->histories.at(row.id).remove_oldest(row, now());
    db_->events.pop_front();
  }

  void forget_history(decltype(Tables::histories)::iterator history) {
    db_->forgotten_number = std::max(db_->forgotten_number, history->second.last_number());
    db_->histories.erase(history);
  }

  void forget_abandoned_histories() {
    for (auto rest = db_->histories.begin(); rest != db_->histories.end();) {
      const auto entry = rest++;
      const auto& [id, history] = *entry;
      if (history.positions.empty() && !db_->actors.contains(id) &&
          history.moved_at < now() - horizon_time(db_->options))
        forget_history(entry);
    }
  }

  void apply(const std::string& id, const NetEffect& net, WallTime time) {
    const Effect& effect = *net.effect;
    switch (effect.op) {
      case Effect::Op::send:
        return db_->messages.send(effect, time);
      case Effect::Op::done:
        return db_->messages.remove(id, effect.number);
      case Effect::Op::fail:
      case Effect::Op::give_up:
        return db_->messages.postpone_failed(id, effect, time);
      case Effect::Op::forget:
        return db_->messages.forget(id, effect);
      case Effect::Op::remind:
      case Effect::Op::remind_at:
        return db_->messages.remind(id, effect, net.replaces, time);
      case Effect::Op::event:
        return add_event(id, effect, time);
      case Effect::Op::reply:
        return add_reply({id, effect.key},
                         {effect.body, time_after(time, std::chrono::milliseconds(effect.number))});
      case Effect::Op::release:
        if (const Actor& actor = db_->actors[id]; actor.state.type.empty()) {
          // No activation sees the version that the release itself has written.
          if (actor.version > 1) add_tombstone(actor);
          db_->actors.erase(id);
        }
        return;
    }
  }

  Status guard() const { return is_tool_ ? Status() : db_->lease->guard(pass_.get()); }

  const std::shared_ptr<Tables> db_;
  const bool is_tool_;
  const PassPtr pass_;
};

class MemoryEngine final : public Engine {
 public:
  MemoryEngine(std::shared_ptr<Tables> tables, PassPtr pass)
      : tables_(std::move(tables)), pass_(std::move(pass)) {}

  std::unique_ptr<Connection> connect(std::string_view system) override {
    return std::make_unique<MemoryConnection>(tables_, system.empty(), pass_);
  }

  Result<std::unique_ptr<Connection>> check(std::string_view) override { return connect({}); }

  std::unique_ptr<LeaseConnection> connect_lease(std::string_view, Duration) override {
    return tables_->lease->connect();
  }

  std::shared_ptr<Engine> for_member(const PassPtr& pass) override {
    return std::make_shared<MemoryEngine>(tables_, pass);
  }

  std::shared_ptr<Engine> copy() const {
    MutexLock lock(tables_->mutex);
    const Contents& contents = *tables_;
    return std::make_shared<MemoryEngine>(std::make_shared<Tables>(contents), nullptr);
  }

 private:
  const std::shared_ptr<Tables> tables_;
  const PassPtr pass_;
};

}  // namespace

std::shared_ptr<Engine> open_memory(std::shared_ptr<const Clock> clock,
                                    const EngineOptions& options) {
  const auto tables = std::make_shared<Tables>(Contents{std::move(clock), options});
  return std::make_shared<MemoryEngine>(tables, nullptr);
}

std::shared_ptr<Engine> copy_memory(const Engine& engine) {
  return dynamic_cast<const MemoryEngine&>(engine).copy();
}

}  // namespace goakt::storage
