#include "goakt/state/memory.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/mutex.h"
#include "goakt/base/random.h"

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <utility>

namespace goakt::state {

namespace {

struct Actor {
  std::int64_t created = 0;
  Uuid token = {};
  std::int64_t version = 0;
  Value state = {};
};

struct WaitingMessage {
  MessageRow row;
  WallTime wake;
};

using MessageKey = std::pair<std::string, std::int64_t>;  // receiver and number

struct Reply {
  std::string body;
  WallTime expires;
};

using ReplyKey = std::pair<std::string, std::string>;  // actor and idempotency key

struct Tables {
  const std::shared_ptr<const Clock> clock;
  const EngineOptions options;
  const Uuid store = Uuid::random();
  Mutex mutex = {};
  std::map<std::string, Actor, std::less<>> actors = {};
  std::map<MessageKey, WaitingMessage> messages = {};
  std::deque<EventRow> events = {};
  std::map<ReplyKey, Reply> replies = {};
  std::set<std::pair<WallTime, ReplyKey>> expiries = {};  // of the replies
  std::map<std::int64_t, WallTime> tombstones = {};       // their expiries, by Actor::created
  std::int64_t forgotten = 0;  // the greatest key of a tombstone that has expired
  std::set<std::string> losses = {};
  std::int64_t last_created = 0;
  std::int64_t last_message = 0;
  std::int64_t last_event = 0;
};

// Each call is a transaction, because it holds the mutex.
class MemoryConnection final : public Connection {
 public:
  explicit MemoryConnection(std::shared_ptr<Tables> tables) : db_(std::move(tables)) {}

  Result<std::vector<Loaded>> load(std::span<const std::string_view> ids) override {
    MutexLock lock(db_->mutex);
    std::vector<Loaded> rows;
    for (const std::string_view id : ids) {
      Actor& actor = db_->actors[std::string(id)];
      if (actor.created == 0) actor.created = ++db_->last_created;
      actor.token = Uuid::random();
      rows.push_back({.token = actor.token,
                      .version = actor.version,
                      .state = actor.state,
                      .created = actor.created});
      read_keys(std::string(id), rows.back());
    }
    return rows;
  }

  Result<std::vector<Saved>> save(std::span<const Save* const> saves) override {
    MutexLock lock(db_->mutex);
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
      if (request->state) actor->state = *request->state;
      for (const Effect& effect : request->effects) apply(request->id, effect);
    }
    return saved;
  }

  Result<std::vector<Verified>> verify(std::span<const Verify* const> verifies) override {
    MutexLock lock(db_->mutex);
    std::vector<Verified> results;
    for (const Verify* request : verifies) {
      Verified& due = results.emplace_back();
      const Actor* const actor = find(request->id, request->token);
      if (actor == nullptr || actor->version != request->version) {
        due = refuse(request->id, request->created, request->version);
        continue;
      }
      std::size_t bytes = 0;
      for (auto it = first_of(request->id);
           is_of(it, request->id) && due->size() < request->limit && bytes < kMaxFetchedBytes; ++it)
        if (is_due(it->second.row)) bytes += due->emplace_back(it->second.row.message).body.size();
    }
    return results;
  }

  Result<std::vector<Found>> look_up(std::span<const Lookup* const> lookups) override {
    MutexLock lock(db_->mutex);
    std::vector<Found> results;
    for (const Lookup* request : lookups) {
      Found& body = results.emplace_back();
      const auto reply = db_->replies.find({request->id, request->key});
      if (reply != db_->replies.end() && reply->second.expires > now()) body = reply->second.body;
    }
    return results;
  }

  Result<std::vector<std::string>> poll() override {
    MutexLock lock(db_->mutex);
    std::vector<std::string> ids;
    for (auto& [key, message] : db_->messages) {
      if (message.wake > now() || ids.size() == kMaxPolled) continue;
      message.wake = now() + kWakeInterval;
      ids.push_back(key.first);
    }
    const Duration retention = db_->options.event_retention;
    while (retention.count() > 0 && !db_->events.empty() &&
           db_->events.front().at < now() - retention)
      db_->events.pop_front();
    for (auto& expiries = db_->expiries; !expiries.empty() && expiries.begin()->first <= now();
         expiries.erase(expiries.begin()))
      db_->replies.erase(expiries.begin()->second);
    for (auto& tombstones = db_->tombstones;
         !tombstones.empty() && tombstones.begin()->second <= now();
         tombstones.erase(tombstones.begin()))
      db_->forgotten = std::max(db_->forgotten, tombstones.begin()->first);
    return ids;
  }

  Result<Uuid> store_id() override { return db_->store; }

  Result<std::string> owner() override { return std::string(); }

  Status reassign(std::string_view) override { return {}; }

  Result<std::int64_t> acknowledge_losses() override {
    MutexLock lock(db_->mutex);
    return std::ssize(std::exchange(db_->losses, {}));
  }

  Result<Backlog> backlog() override {
    MutexLock lock(db_->mutex);
    Backlog backlog{.lost_actors = std::ssize(db_->losses)};
    if (!db_->losses.empty()) backlog.first_lost = *db_->losses.begin();
    for (const auto& [key, message] : db_->messages) {
      if (message.row.attempts > 0) ++backlog.failed;
      backlog.delay = std::max(backlog.delay, now() - message.row.due);
    }
    return backlog;
  }

  Result<StoreStatus> status() override {
    MutexLock lock(db_->mutex);
    StoreStatus status{.store = db_->store, .version = "memory", .last_event = db_->last_event};
    status.keys = std::ssize(db_->replies);
    for (const auto& [id, actor] : db_->actors)
      ++(actor.state.type.empty() ? status.empty_rows : status.actors);
    for (const auto& [key, message] : db_->messages)
      ++(message.row.message.reminder.empty() ? status.messages : status.reminders);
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
    MutexLock lock(db_->mutex);
    const auto found = db_->actors.find(id);
    if (found == db_->actors.end() || found->second.state.type.empty()) return std::nullopt;
    const Actor& actor = found->second;
    return ActorRow{found->first, actor.version, actor.state.bytes.size(), actor.state};
  }

  Result<std::vector<MessageRow>> list_messages(const MessageQuery& query) override {
    MutexLock lock(db_->mutex);
    std::vector<MessageRow> rows;
    for (auto it = db_->messages.upper_bound({query.after_id, query.after_number});
         it != db_->messages.end() && rows.size() < query.limit; ++it) {
      const MessageRow& row = it->second.row;
      if ((query.id.empty() || row.id == query.id) && (!query.only_failed || row.attempts > 0) &&
          (!query.only_reminders || !row.message.reminder.empty()))
        rows.push_back(row);
    }
    return rows;
  }

  Result<bool> retry_message(std::string_view id, std::int64_t number) override {
    MutexLock lock(db_->mutex);
    const auto found = db_->messages.find({std::string(id), number});
    if (found == db_->messages.end()) return false;
    found->second.wake = found->second.row.due = now();
    return true;
  }

  Result<std::int64_t> last_event() override {
    MutexLock lock(db_->mutex);
    return db_->last_event;
  }

  Result<std::vector<EventRow>> list_events(std::int64_t after, std::size_t limit) override {
    MutexLock lock(db_->mutex);
    std::vector<EventRow> rows;
    for (auto it = std::ranges::upper_bound(db_->events, after, {}, &EventRow::position);
         it != db_->events.end() && rows.size() < limit; ++it)
      rows.push_back(*it);
    return rows;
  }

  Result<std::int64_t> delete_events(std::string_view id) override {
    MutexLock lock(db_->mutex);
    return std::erase_if(db_->events, [&](const EventRow& event) { return event.id == id; });
  }

  Result<std::int64_t> prune() override {
    MutexLock lock(db_->mutex);
    return std::erase_if(db_->actors, [&](const auto& entry) {
      const Actor& actor = entry.second;
      if (actor.state.type.empty() && actor.version > 0) add_tombstone(actor);
      return actor.state.type.empty();
    });
  }

  Status backup(const std::string&) override {
    return fail(ErrorCode::invalid_argument, "the memory engine makes no backups");
  }

 private:
  using Messages = std::map<MessageKey, WaitingMessage>;

  WallTime now() const { return (db_->clock ? *db_->clock : SystemClock::instance()).wall(); }

  // A sent message is due even if the clock has stepped back, so that no later one overtakes it.
  bool is_due(const MessageRow& row) const {
    return row.due <= now() || (row.message.reminder.empty() && row.attempts == 0);
  }

  Actor* find(const std::string& id, Uuid token) {
    const auto found = db_->actors.find(id);
    return found != db_->actors.end() && found->second.token == token ? &found->second : nullptr;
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

  Messages::iterator first_of(const std::string& id) { return db_->messages.lower_bound({id, 0}); }

  bool is_of(Messages::iterator it, const std::string& id) const {
    return it != db_->messages.end() && it->first.first == id;
  }

  void add_message(const std::string& id, std::string reminder, std::string body, WallTime due,
                   WallTime wake) {
    const std::int64_t number = ++db_->last_message;
    db_->messages[{id, number}] = {{id, {number, std::move(reminder), std::move(body)}, due}, wake};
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

  void apply(const std::string& id, const Effect& effect) {
    switch (effect.op) {
      case Effect::Op::send:
        return add_message(effect.key, {}, effect.body, now(), now() + kWakeInterval);
      case Effect::Op::done:
        db_->messages.erase({id, effect.number});
        return;
      case Effect::Op::fail:
      case Effect::Op::quarantine:
        if (const auto it = db_->messages.find({id, effect.number}); it != db_->messages.end()) {
          MessageRow& row = it->second.row;
          it->second.wake = row.due =
              now() + (effect.op == Effect::Op::fail ? retry_delay(row.attempts) : kQuarantineTime);
          ++row.attempts;
          row.error = effect.key;
        }
        return;
      case Effect::Op::forget:
        for (auto it = first_of(id); is_of(it, id);)
          it = forgets(effect, it->second.row.message) ? db_->messages.erase(it) : std::next(it);
        return;
      case Effect::Op::remind: {
        const WallTime due = time_after(now(), std::chrono::milliseconds(effect.number));
        return add_message(id, effect.key, effect.body, due, due);
      }
      case Effect::Op::event:
        db_->events.push_back({++db_->last_event, id, {effect.key, effect.body}, now()});
        return;
      case Effect::Op::reply:
        return add_reply(
            {id, effect.key},
            {effect.body, time_after(now(), std::chrono::milliseconds(effect.number))});
      case Effect::Op::release:
        if (const Actor& actor = db_->actors[id]; actor.state.type.empty()) {
          // No activation sees the version that the release itself has written.
          if (actor.version > 1) add_tombstone(actor);
          db_->actors.erase(id);
        }
        return;
    }
  }

  const std::shared_ptr<Tables> db_;
};

class MemoryEngine final : public Engine {
 public:
  MemoryEngine(std::shared_ptr<const Clock> clock, const EngineOptions& options)
      : tables_(new Tables{std::move(clock), options}) {}

  std::unique_ptr<Connection> connect(std::string_view) override {
    return std::make_unique<MemoryConnection>(tables_);
  }

  Status check(std::string_view) override { return {}; }

 private:
  const std::shared_ptr<Tables> tables_;
};

}  // namespace

std::shared_ptr<Engine> open_memory(std::shared_ptr<const Clock> clock,
                                    const EngineOptions& options) {
  return std::make_shared<MemoryEngine>(std::move(clock), options);
}

}  // namespace goakt::state
