#include "goakt/durable/storage/sqlite/sqlite.h"

#include "goakt/base/async/poll_loop.h"
#include "goakt/base/checked_time.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/expiry.h"
#include "goakt/durable/storage/net_effects.h"
#include "goakt/durable/storage/retention.h"
#include "goakt/durable/storage/sqlite/internal/database.h"
#include "goakt/durable/storage/sqlite/internal/events.h"
#include "goakt/durable/storage/sqlite/internal/files.h"
#include "goakt/durable/storage/sqlite/internal/indexes.h"
#include "goakt/durable/storage/sqlite/internal/maintenance.h"
#include "goakt/durable/storage/sqlite/internal/marks.h"
#include "goakt/durable/storage/sqlite/internal/messages.h"
#include "goakt/durable/storage/sqlite/internal/migrations.h"
#include "goakt/durable/storage/sqlite/internal/writer_queue.h"
#include "goakt/durable/storage/wake_ups/prefetch.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <utility>

namespace goakt::storage {

namespace sqlite {
namespace {

constexpr std::int64_t kMaxExpired = 10'000;  // events, and tombstones, per poll

// What the connections of an engine share.
struct Store {
  const std::string path;
  const EngineOptions options;
  const Uuid id;
  Migrator migrator;
  WriterQueue writers = {};
};

TimePoint deadline_of(const EngineOptions& options) {
  return time_after(SystemClock::instance().now(), options.timeout);
}

// Returns the time of day after a delay, as it is stored.
std::int64_t stored_time(Duration delay = {}) {
  return time_after(SystemClock::instance().wall(), delay).time_since_epoch().count();
}

void apply_effect(Database& db, Messages& messages, const std::string& id, const NetEffect& net) {
  const Effect& effect = *net.effect;
  switch (effect.op) {
    case Effect::Op::send:
      return messages.send(effect);
    case Effect::Op::done:
      return messages.remove(id, effect.number);
    case Effect::Op::fail:
    case Effect::Op::give_up:
      return messages.postpone_failed(id, effect);
    case Effect::Op::forget:
      return messages.forget(id, effect);
    case Effect::Op::remind:
    case Effect::Op::remind_at:
      return messages.remind(id, effect, net.replaces);
    case Effect::Op::event:
      return Events(db).add(id, effect, stored_time());
    case Effect::Op::reply:
      db.run("replies.store", id, effect.key,
             stored_time(saturated(std::chrono::milliseconds(effect.number))), Blob{effect.body});
      return;
    case Effect::Op::release:
      db.run("losses.add_tombstone", id, stored_time(kTombstoneTime));
      db.run("actors.release", id);
      return;
  }
}

bool has_version(Database& db, const std::string& id, Uuid token, std::int64_t version) {
  return db.number("actors.has_version", id, token.to_string(), version) != 0;
}

// Refuses the request of an activation that has seen that version of that row committed.
tl::unexpected<Refusal> refuse_request(Database& db, const std::string& id, std::int64_t created,
                                       std::int64_t seen) {
  const bool is_lost = db.number("losses.is_lost", id, created, seen) != 0;
  return tl::unexpected(is_lost ? Refusal::lost : Refusal::fenced);
}

void record_loss(Database& db, const std::string& id, std::int64_t seen) {
  db.run("losses.record", id, seen, stored_time());
}

// Writes the version and the state, if the row has the token and the version before.
bool update_row(Database& db, const Save& save) {
  const std::string token = save.token.to_string();
  if (!save.state) return db.run("actors.write_version", save.id, token, save.version) != 0;
  const auto update = [&, digest = save.indexed.digest()](const char* sql) {
    return db.run(sql, save.id, token, save.version, Blob{save.state->bytes}, save.state->type,
                  save.indexed.stamp, digest) != 0;
  };
  if (update("actors.write_state")) return true;
  if (!update("actors.write_state_and_digest") && !update("actors.write_all")) return false;
  write_entries(db, save.id, save.indexed.entries);
  return true;
}

Saved save_one(Database& db, Messages& messages, const Save& save) {
  if (update_row(db, save)) {
    if (save.state && save.state->type.empty()) db.run("failures.remove_all", save.id);
    for (const NetEffect& effect : net_effects(save.effects))
      apply_effect(db, messages, save.id, effect);
  } else if (!has_version(db, save.id, save.token, save.version)) {
    const auto refusal = refuse_request(db, save.id, save.created, save.version - 1);
    if (refusal.value() == Refusal::lost) record_loss(db, save.id, save.version - 1);
    return refusal;
  }
  return {};
}

// `bytes` counts the response to the batch.
Verified verify_one(Database& db, const Verify& verify, std::size_t& bytes) {
  if (!has_version(db, verify.id, verify.token, verify.version))
    return refuse_request(db, verify.id, verify.created, verify.version);
  if (verify.limit == 0) return {};
  if (bytes >= kMaxResponseBytes) return tl::unexpected(Refusal::deferred);
  std::vector<DueMessage> due = Messages(db).fetch(verify);
  for (const DueMessage& message : due) bytes += message.body.size();
  return due;
}

std::size_t size_of_response(const Loaded& row) {
  std::size_t bytes = row.state.bytes.size() + row.waiting.size() * sizeof(WaitingMessage);
  if (row.lone_message) bytes += row.lone_message->body.size();
  for (const std::string& key : row.keys) bytes += sizeof(key) + key.size();
  for (const StoredReminder& reminder : row.reminders)
    bytes += sizeof(reminder) + reminder.name.size() + reminder.schedule.size();
  return bytes;
}

void read_keys(Database& db, std::string_view id, std::size_t limit, Loaded& loaded) {
  auto row = db.query("replies.keys", id, stored_time());
  while (!loaded.has_more_keys && row.next()) {
    loaded.has_more_keys = loaded.keys.size() == limit;
    if (!loaded.has_more_keys) loaded.keys.push_back(row.bytes(0));
  }
}

Found look_up_one(Database& db, const Lookup& lookup) {
  auto row = db.query("replies.look_up", lookup.id, lookup.key, stored_time());
  return row.next() ? Found(row.bytes(0)) : std::nullopt;
}

std::vector<Loaded> load_all(Database& db, std::span<const std::string_view> ids,
                             std::size_t max_keys) {
  std::vector<Loaded> rows;
  std::size_t bytes = 0;
  for (const std::string_view id : ids) {
    if (bytes >= kMaxResponseBytes) {
      rows.emplace_back().is_deferred = true;
      continue;
    }
    const Uuid token = Uuid::random();
    db.run("actors.fence", id, token.to_string(), stored_time());
    auto row = db.query("actors.read", id);
    if (!row.next()) continue;
    rows.push_back({.token = token,
                    .version = row.number(0),
                    .state = {row.bytes(1), row.bytes(2)},
                    .created = row.number(3),
                    .reminders = Messages(db).reminders_of(id),
                    .now = SystemClock::instance().wall(),
                    .has_due_messages = Messages(db).outlook_of(std::string(id)).has_due});
    if (rows.back().has_due_messages)
      rows.back().lone_message = Messages(db).lone_message_of(std::string(id));
    read_keys(db, id, max_keys, rows.back());
    if (Expiry::is_due(rows.back())) rows.back().waiting = Messages(db).waiting_for(id);
    bytes += size_of_response(rows.back());
  }
  return rows;
}

std::vector<Saved> save_all(Database& db, std::span<const Save* const> saves) {
  if (saves.empty()) return {};
  std::vector<Saved> saved;
  Messages messages(db);
  for (const Save* request : saves) saved.push_back(save_one(db, messages, *request));
  messages.update_wake_ups();
  for (const auto& [receiver, sender] : receivers_of_prefetches(saves))
    if (saved[sender]) messages.add_prefetch(std::string(receiver), *saved[sender]);
  return saved;
}

std::vector<Verified> verify_all(Database& db, std::span<const Verify* const> verifies,
                                 std::vector<const Verify*>& lost) {
  std::vector<Verified> all;
  std::size_t bytes = 0;
  for (const Verify* request : verifies) {
    all.push_back(verify_one(db, *request, bytes));
    if (!all.back() && all.back().error() == Refusal::lost) lost.push_back(request);
  }
  return all;
}

std::vector<Found> look_up_all(Database& db, std::span<const Lookup* const> lookups) {
  std::vector<Found> results;
  std::size_t bytes = 0;
  for (const Lookup* request : lookups) {
    const Found& body = results.emplace_back(look_up_one(db, *request));
    if (body && (bytes += body->size()) >= kMaxFetchedBytes) break;
  }
  return results;
}

void remove_expired_tombstones(Database& db) {
  std::int64_t newest = 0;
  for (auto row = db.query("losses.expire_tombstones", stored_time(), kMaxExpired); row.next();)
    newest = std::max(newest, row.number(0));
  db.run("losses.forget_rows_until", newest);
}

void add_failure(Database& db, const FailureRow& row) {
  if (row.count == 0) {
    db.run("failures.remove_all", row.id);
    return;
  }
  db.run("failures.add", row.id, row.failure.digest(), row.first_at.time_since_epoch().count(),
         row.last_at.time_since_epoch().count(), row.count, Blob{encode(row.failure)});
  db.run("failures.keep_latest", row.id, row_limit(kMaxFailuresOfGrain));
}

Status await_migration(Store& store, TimePoint deadline) {
  const auto migration = [&store]() -> Status {
    GOAKT_TRY(const auto db, Database::open(store.path, deadline_of(store.options)));
    return migrate(*db, store.id, store.migrator);
  };
  return store.migrator.await(migration, deadline);
}

class FileConnection final : public Connection {
 public:
  FileConnection(std::shared_ptr<Store> store, std::string_view system)
      : store_(std::move(store)), system_(system) {}

  Result<Responses> serve(const Requests& requests) override {
    std::vector<const Verify*> lost;
    const auto respond = [&](Database& db) {
      return Responses{save_all(db, requests.saves),
                       load_all(db, requests.loads, store_->options.max_loaded_keys),
                       verify_all(db, requests.verifies, lost), look_up_all(db, requests.lookups)};
    };
    if (!requests.writes()) {
      Result<Responses> responses = read<Responses>(respond);
      if (!responses || lost.empty()) return responses;
      lost.clear();  // Only a writer can record them.
    }
    return commit<Responses>(requests.changes_data(), [&](Database& db) {
      Responses responses = respond(db);
      for (const Verify* request : lost) record_loss(db, request->id, request->version);
      return responses;
    });
  }

  Result<std::vector<DueActor>> poll(const Poll& poll) override {
    const auto last_expired = [&](Database& db, std::int64_t limit) {
      const auto last_older_than = [&](Duration age) {
        return age > Duration::zero() ? Events(db).last_before(stored_time(-age), limit) : 0;
      };
      std::int64_t last = last_older_than(store_->options.event_retention);
      if (last != 0)
        last = Events(db).last_up_to(std::min(last, passed_by_all(Messages(db).positions(), poll)));
      return std::max(last, last_older_than(store_->options.event_max_age));
    };
    // An idle poll does not take the write lock.
    GOAKT_TRY(const bool has_work, read<bool>([&](Database& db) {
                return Messages(db).has_due_wake_up(poll) ||
                       db.number("replies.has_expired", stored_time()) != 0 ||
                       db.number("losses.has_expired_tombstone", stored_time()) != 0 ||
                       last_expired(db, 1) != 0;
              }));
    if (!has_work) return {};
    return write<std::vector<DueActor>>([&](Database& db) {
      if (const std::int64_t last = last_expired(db, kMaxExpired))
        Events(db).expire(last, stored_time(), horizon_time(store_->options));
      db.run("replies.expire", stored_time(), row_limit(kMaxExpiredKeys));
      remove_expired_tombstones(db);
      return Messages(db).take(poll);
    });
  }

  Result<IndexPage> query(const IndexQuery& query) override {
    GOAKT_CHECK(begin("BEGIN", deadline_of(store_->options)));
    Result<IndexPage> page = run_query(*db_, query);
    GOAKT_CHECK(db_->finish());
    return page;
  }

  Result<std::vector<StaleRow>> list_stale(const StaleQuery& query) override {
    return read<std::vector<StaleRow>>([&](Database& db) { return stale_rows(db, query); });
  }

  Result<std::int64_t> reindex(std::span<const Reindex> rows) override {
    return write<std::int64_t>([&](Database& db) {
      std::int64_t written = 0;
      for (const Reindex& row : rows) written += reindex_row(db, row) ? 1 : 0;
      return written;
    });
  }

  Result<Uuid> store_id() override {
    return read<Uuid>([&](Database&) { return store_->id; });
  }

  Result<std::string> owner() override {
    return read<std::string>(
        [&](Database& db) { return read_meta(db, store_->migrator.schema(), {}, {}).system; });
  }

  Result<std::string> read_catalog() override {
    return read<std::string>([](Database& db) {
      auto rows = db.query("type_catalog.read");
      return rows.next() ? rows.bytes(0) : std::string();
    });
  }

  Result<bool> replace_catalog(std::string_view expected, std::string_view replacement) override {
    return write<bool>(
        [&](Database& db) { return db.run("type_catalog.replace", expected, replacement) != 0; });
  }

  Status add_failures(std::span<const FailureRow> rows) override {
    GOAKT_CHECK(write<std::size_t>([&](Database& db) {
      for (const FailureRow& row : rows) add_failure(db, row);
      return rows.size();
    }));
    return {};
  }

  Result<std::vector<FailureRow>> list_failures(std::string_view id) override {
    return read<std::vector<FailureRow>>([&](Database& db) {
      std::vector<FailureRow> rows;
      for (auto row = db.query("failures.list", id); row.next();)
        rows.push_back({std::string(id), decode_failure(row.bytes(0)),
                        WallTime(Duration(row.number(1))), WallTime(Duration(row.number(2))),
                        row.number(3)});
      return rows;
    });
  }

  Result<std::int64_t> expire_failures() override {
    return write<std::int64_t>([](Database& db) {
      return db.run("failures.expire", stored_time(-kFailureRetention), kMaxExpiredFailures);
    });
  }

  Status reassign(std::string_view system) override {
    GOAKT_CHECK(write<std::int64_t>([&](Database& db) { return db.run("meta.reassign", system); }));
    return {};
  }

  Result<std::int64_t> acknowledge_losses() override {
    return write<std::int64_t>([](Database& db) {
      db.run("losses.acknowledge_commits");
      return db.run("losses.acknowledge");
    });
  }

  Status record_visit() override {
    GOAKT_TRY(const Mark mark, write<Mark>([this](Database&) { return marks_->record_visit(); }));
    known_->add_visit(mark);
    return {};
  }

  Status begin_generation(const Acceptance& acceptance) override {
    GOAKT_CHECK(write<bool>([&](Database&) {
      marks_->begin_generation(acceptance);
      return true;
    }));
    return {};
  }

  Result<Backlog> backlog() override {
    return read<Backlog>([&](Database& db) {
      Backlog backlog = Messages(db).backlog();
      backlog.event_retention = store_->options.event_retention;
      if (auto row = db.query("losses.summary", Backlog::kMaxRows); row.next()) {
        backlog.lost_actors = row.number(0);
        backlog.first_lost = row.bytes(1);
        backlog.lost_commits = row.number(2);
      }
      return backlog;
    });
  }

  Result<StoreStatus> status() override {
    return read<StoreStatus>([&](Database& db) { return Maintenance(db).status(store_->id); });
  }

  Result<Vitals> vitals() override {
    return read<Vitals>([&](Database& db) { return Maintenance(db).vitals(); });
  }

  Result<std::vector<ActorRow>> list_actors(std::string_view prefix, std::string_view after,
                                            std::size_t limit) override {
    return read<std::vector<ActorRow>>(
        [&](Database& db) { return Maintenance(db).list_actors(prefix, after, limit); });
  }

  Result<std::optional<ActorRow>> get_actor(std::string_view id) override {
    return read<std::optional<ActorRow>>(
        [&](Database& db) { return Maintenance(db).get_actor(id); });
  }

  Result<std::vector<MessageRow>> list_messages(const MessageQuery& query) override {
    return read<std::vector<MessageRow>>([&](Database& db) { return Messages(db).list(query); });
  }

  Result<bool> retry_message(const MessageRow& listed) override {
    return commit<bool>(/*changes_data=*/true, [&](Database& db) {
      Messages messages(db);
      const bool is_due = messages.retry(listed);
      messages.update_wake_ups();
      return is_due;
    });
  }

  Result<EventRows> list_events(const EventRange& range) override {
    return read<EventRows>([&](Database& db) { return Events(db).list(range); });
  }

  Result<std::int64_t> delete_events(std::string_view id) override {
    return write<std::int64_t>(
        [&](Database& db) { return Events(db).delete_oldest(id, stored_time()); });
  }

  Result<std::vector<std::string>> list_last_replies(std::string_view id,
                                                     std::size_t limit) override {
    return read<std::vector<std::string>>(
        [&](Database& db) { return Maintenance(db).list_last_replies(id, limit, stored_time()); });
  }

  Result<ErasedReplies> erase_replies(std::string_view id, std::string_view after,
                                      std::size_t limit) override {
    auto erased = commit<ErasedReplies>(/*changes_data=*/true, [&](Database& db) {
      return Maintenance(db).erase_replies(id, after, limit);
    });
    // The last page ends the erasure of a grain.
    if (erased && erased->last_key.empty()) GOAKT_CHECK(empty_log());
    return erased;
  }

  Result<std::vector<EmptyRow>> list_empty_rows(std::string_view after,
                                                std::size_t limit) override {
    return read<std::vector<EmptyRow>>(
        [&](Database& db) { return Maintenance(db).list_empty_rows(after, limit); });
  }

  Status backup(const std::string& path) override {
    GOAKT_CHECK(store_id());
    std::error_code error;
    const std::string target = std::filesystem::absolute(path, error);
    // SQLite would take such a file for a part of the store, and delete it.
    for (const char* suffix : {"-journal", "-wal", "-shm"})
      if (path.ends_with(suffix))
        return fail(ErrorCode::invalid_argument,
                    std::string("the name of a backup must not end with ") + suffix);
    if (!error) error = create_private_file(target);
    if (error)
      return fail(ErrorCode::invalid_argument, "cannot create " + path + ": " + error.message());
    db_->run("maintenance.back_up", target);
    const Status copied = db_->finish();
    if (copied) error = sync_file(target);
    if (copied && !error) return {};
    std::remove(target.c_str());
    return fail(ErrorCode::internal, "cannot write " + path + ": " +
                                         (copied ? error.message() : copied.error().message()));
  }

 private:
  template <class T, class Body>
  Result<T> read(Body body) {
    return transact<T>("BEGIN", deadline_of(store_->options), body);
  }

  template <class T, class Body>
  Result<T> write(Body body) {
    const TimePoint deadline = deadline_of(store_->options);
    WriterQueue::Place place(store_->writers);
    if (!place.wait_for_turn(deadline))
      return fail(ErrorCode::state_unavailable, store_->path + ": database is locked");
    return transact<T>("BEGIN IMMEDIATE", deadline, body);
  }

  // Like write(), but raises the mark.
  template <class T, class Body>
  Result<T> commit(bool changes_data, Body body) {
    if (known_ == nullptr || !changes_data) return write<T>(body);
    Mark mark;
    const auto marked = [&](Database& db) -> Result<T> {
      GOAKT_CHECK(known_->check_commit(examined_));
      mark = marks_->raise(1);
      return body(db);
    };
    GOAKT_TRY(Result<T> result, write<Result<T>>(marked));
    if (result) known_->add({&mark, 1});
    return result;
  }

  template <class T, class Body>
  Result<T> transact(const char* begin_sql, TimePoint deadline, Body body) {
    GOAKT_CHECK(begin(begin_sql, deadline));
    T result = body(*db_);
    GOAKT_CHECK(db_->finish());
    return result;
  }

  // Removes the earlier versions of all pages from the file and its write-ahead log. A checkpoint
  // holds up the writers while it waits for a reader, so each attempt is short.
  Status empty_log() {
    constexpr std::chrono::milliseconds kAttempt(100);
    const TimePoint deadline = deadline_of(store_->options);
    PollLoop attempts(kAttempt, store_->options.timeout);
    do {
      WriterQueue::Place place(store_->writers);
      if (!place.wait_for_turn(deadline)) break;
      db_->set_deadline(SystemClock::instance().now() + kAttempt);
      const bool is_busy = db_->number("PRAGMA wal_checkpoint(TRUNCATE)") != 0;
      GOAKT_CHECK(db_->finish());
      if (!is_busy) return {};
    } while (attempts.pause());
    return fail(ErrorCode::state_unavailable,
                store_->path +
                    ": the erased rows remain in the file while another connection, such as that "
                    "of a backup, uses them");
  }

  // Needs a transaction of its own, whose snapshot is later than the marks of the node.
  Status examine() {
    ServerId server = 0;
    GOAKT_CHECK(known_->examine(store_->id, [&]() -> Result<StoreHistory> {
      db_->run("BEGIN");
      StoreHistory history = marks_->history();
      server = history.server;
      GOAKT_CHECK(db_->finish());
      return history;
    }));
    known_->choose(examined_ = server);
    return {};
  }

  // Begins a transaction on a store that is migrated, claimed and examined.
  Status begin(const char* sql, TimePoint deadline) {
    // What is committed to a deleted file is lost.
    if (db_ && db_->has_moved()) db_.reset();
    if (!db_) {
      GOAKT_TRY(db_, Database::open(store_->path, deadline));
      marks_.emplace(*db_, store_->path);
      examined_ = 0;
    }
    db_->set_deadline(deadline);
    const SqlSchema& schema = store_->migrator.schema();
    while (true) {
      db_->run(sql);
      const Meta meta = read_meta(*db_, schema, store_->id, system_);
      if (db_->has_failed()) break;
      const bool is_old = meta.schema_version < schema.version;
      const bool is_claimed = system_.empty() || !meta.system.empty();
      if (!is_old && is_claimed && (known_ == nullptr || marks_->server() == examined_)) {
        if (known_ == nullptr || system_.empty() || known_->fitness_of(examined_) > Fitness::behind)
          return {};
        db_->refuse(known_->assess(examined_).problem_and_remedy());
        break;
      }
      db_->run("ROLLBACK");
      if (is_old) {
        GOAKT_CHECK(await_migration(*store_, deadline));
      } else if (is_claimed) {
        GOAKT_CHECK(examine());
      } else {
        db_->run("meta.claim", system_);
      }
    }
    const Status failed = db_->finish();
    db_.reset();
    return fail(ErrorCode::state_unavailable, failed.error().message());
  }

  const std::shared_ptr<Store> store_;
  const std::string system_;
  KnownCommits* const known_ = store_->options.known_commits;
  std::unique_ptr<Database> db_;
  std::optional<FileMarks> marks_;  // of `db_`
  ServerId examined_ = 0;
};

class FileEngine final : public Engine {
 public:
  explicit FileEngine(std::shared_ptr<Store> store) : store_(std::move(store)) {}

  std::unique_ptr<Connection> connect(std::string_view system) override {
    return std::make_unique<FileConnection>(store_, system);
  }

  Result<std::unique_ptr<Connection>> check(std::string_view system) override {
    GOAKT_TRY(const auto db, Database::open(store_->path, deadline_of(store_->options)));
    const Meta meta = read_meta(*db, store_->migrator.schema(), store_->id, system);
    GOAKT_CHECK(db->finish());
    const auto schema = store_->migrator.schema().limited_to(meta.schema_version);
    if (!schema) return nullptr;
    GOAKT_TRY(const auto unmigrated, open_engine(*schema, store_->path, store_->options));
    return unmigrated->connect();
  }

  std::uint64_t migration_waits() const override { return store_->migrator.waits(); }

  KnownCommits* known_commits() const override { return store_->options.known_commits; }

 private:
  const std::shared_ptr<Store> store_;
};

}  // namespace

Result<std::shared_ptr<Engine>> open_engine(const SqlSchema& schema, const std::string& path,
                                            const EngineOptions& options, const Logger& log) {
  // SQLite gives names such as ":memory:" a meaning of their own, but not absolute paths.
  std::error_code error;
  std::string file = std::filesystem::absolute(path, error);
  if (!error && !options.creates_store && !std::filesystem::exists(file, error) && !error)
    return fail(ErrorCode::state_unavailable, path + ": " + std::string(kNoStore));
  if (!error) error = create_private_file(file);
  if (error && error != std::errc::file_exists)
    return fail(ErrorCode::state_unavailable, "cannot create " + path + ": " + error.message());
  GOAKT_TRY(const auto db, Database::open(file, deadline_of(options)));
  GOAKT_TRY(const Uuid id, set_up(*db, schema, options.creates_store));
  return std::make_shared<FileEngine>(
      std::shared_ptr<Store>(new Store{std::move(file), options, id, Migrator(schema, log)}));
}

}  // namespace sqlite

Result<std::shared_ptr<Engine>> open_sqlite(const std::string& path, const EngineOptions& options,
                                            const Logger& log) {
  return sqlite::open_engine({sqlite::sql_files()}, path, options, log);
}

}  // namespace goakt::storage
