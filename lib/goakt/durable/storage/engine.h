#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/base/uuid.h"
#include "goakt/durable/storage/engine_options.h"
#include "goakt/durable/storage/event_cursor.h"
#include "goakt/durable/storage/failures/failure.h"
#include "goakt/durable/storage/index.h"
#include "goakt/durable/storage/lease/lease_connection.h"
#include "goakt/durable/storage/marks/assessment.h"
#include "goakt/durable/storage/record_rows.h"
#include "goakt/durable/storage/upkeep.h"

#include <algorithm>
#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// The contract between the runtime and the databases that keep the state of durable grains.
//
// An actor's id is KIND/NAME. Its row has a token, a version and its state. A load replaces the
// token, and all other requests of the actor are conditional on it, so the database alone decides
// which activation may write.
//
// The versions of a row only increase. A row that is removed leaves a tombstone, so a refused
// request also shows whether the database has lost a version that the activation saw committed.
//
// An actor with waiting messages has a wake-up, which says when a poll should look at them. The
// requests that change its messages keep it from being late, and never wait for each other to do
// so.
//
// Each event is in two sequences without gaps: the history of its actor, which gives it a number,
// and the feed of all actors, which gives it a position. Both outlive the actor's row, and both
// have a horizon: the cursor of their last event that has expired. A history that is deleted or
// abandoned (see retention.h) is forgotten. New histories begin above the numbers of all forgotten
// ones, so the numbers of an actor only increase.
namespace goakt::storage {

// A serialized protobuf message with the name of its type. The state of a durable grain is stored
// in this form, and so are its messages and events.
struct Value {
  std::string type;   // the protobuf full name; empty if the actor has no state
  std::string bytes;  // the protobuf encoding
};

// What a row of the table `messages` is (docs/internals/storage.md#waiting-work). SQLite stores
// these numbers, and rows are listed in this order.
enum class RowKind : std::uint8_t {
  message,   // Some actor has sent it. An actor sets the rows of all other kinds for itself.
  expiry,    // It is due when the time to live of the state ends; see expiry.h.
  position,  // Its body is the ProjectionPosition.
  activity,  // Its body has the request or, after the activity has ended, the outcome.
  reminder,
};

// Identifies a row among those that an actor has set for itself. All sent messages have one key.
struct RowKey {
  RowKind kind = RowKind::message;
  std::string name = {};  // of a reminder or an activity

  bool is_sent() const { return kind == RowKind::message; }

  auto operator<=>(const RowKey&) const = default;
};

// The content of a row of the kind RowKind::expiry.
struct StoredExpiry {
  // The state is kept beyond its time to live, because the grain still has outstanding work.
  struct Delay {
    WallTime end;    // of the time to live
    WallTime limit;  // of the wait
  };

  std::chrono::milliseconds time_to_live{};  // with which the row was set
  std::optional<Delay> delay = {};           // Without one, the row is due when that time ends.
};

// An operation that a save performs in the same transaction as the write of the state, such as
// sending a durable message or removing a reminder.
struct Effect {
  // Each operation says which of the other members it uses.
  enum class Op : std::uint8_t {
    send,     // Adds the message `body` for the actor `key`. It is due at once. If `number` is
              // not 0, the sender takes its wake-up for that many milliseconds, as a poll would.
    done,     // Removes the actor's message `number`.
    fail,     // Keeps the error `key` with the message `number`, which is due again after
              // retry_delay().
    give_up,  // Like `fail`, but the message becomes a dead letter, which is not due until
              // Connection::retry_message().
    forget,   // Removes the actor's row with that `kind` and the name `key`; see forgets_all().
    remind,   // Adds such a row with `body`, `schedule` and `expiry`, due in `number` milliseconds.
    remind_at,  // Like `remind`, but `number` is the due time, in milliseconds since 1970.
    event,      // Appends the event `body` of type `key`, with the tag `number`.
    reply,      // Keeps `body` under the idempotency key `key` for `number` milliseconds.
    release,    // Removes the actor's row if it has no state.
  };

  Op op;                      // what it does
  std::string key = {};       // an id, a name, a type, an error or an idempotency key
  std::int64_t number = 0;    // of a message, a delay, or a tag
  std::string body = {};      // of a message, an event or a reply
  std::string schedule = {};  // of a recurring reminder; the database does not interpret it
  RowKind kind = RowKind::reminder;
  StoredExpiry expiry = {};

  RowKey row_key() const { return {kind, key}; }

  // Returns true for a `forget` of no particular row, which removes all but the sent messages.
  bool forgets_all() const { return op == Op::forget && kind == RowKind::reminder && key.empty(); }
};

// Returns the bytes that a state and effects take.
inline std::size_t size_of(const std::optional<Value>& state, const std::vector<Effect>& effects) {
  std::size_t bytes = state ? state->bytes.size() : 0;
  for (const Effect& effect : effects) bytes += effect.key.size() + effect.body.size();
  return bytes;
}

// The maximum number of expired idempotency keys that one poll removes.
inline constexpr std::size_t kMaxExpiredKeys = 10'000;
// How long no poll returns an actor again, unless another of its messages becomes due.
inline constexpr auto kWakeInterval = std::chrono::seconds(5);

// How long the tombstone of a removed row is kept. Afterwards, the absence of any row that was
// created before that one no longer counts as a loss.
inline constexpr std::chrono::seconds kTombstoneTime = std::chrono::hours(1);

// The delay of a message that fails after `earlier_failures`: 1 second, doubling up to 10 minutes.
inline std::chrono::seconds retry_delay(int earlier_failures) {
  return std::chrono::seconds(earlier_failures < 10 ? 1 << earlier_failures : 600);
}

// A load returns all reminders of a grain, or more than this, which shows that there are too many.
inline constexpr std::size_t kMaxLoadedReminders = 10'000;
// Likewise for its activities.
inline constexpr std::size_t kMaxLoadedActivities = 10'000;
// The limit of the rows whose kinds precede RowKind::reminder. It has room for an expiry, a
// position and one activity too many.
inline constexpr std::size_t kMaxLoadedOthers = kMaxLoadedActivities + 3;

// Describes a row that a durable grain has set for itself, as a load returns it.
struct OwnRow {
  RowKey key;
  WallTime due{};               // see MessageRow::due
  std::string schedule = {};    // Effect::schedule
  bool is_dead_letter = false;  // see MessageRow::is_dead_letter
  StoredExpiry expiry = {};     // Effect::expiry
  std::string body = {};        // only that of a position
};

// Describes a durable message or a reminder that is waiting to be handled, without its body. Dead
// letters do not count as waiting.
struct WaitingMessage {
  // Of one load.
  static constexpr std::size_t kMaxLoaded = 2 * kMaxLoadedReminders;

  std::int64_t number = 0;  // see DueMessage
  RowKey key;               // likewise
  WallTime due{};           // see MessageRow::due
  bool has_failed = false;  // in an earlier attempt
};

// A durable message or a reminder that is the only due row of its receiving grain. The database
// returns it when it loads that grain (see Loaded), or when it saves the message's sender (see
// Prefetch), so that the receiver needs no separate fetch. The database does so only if it is
// small, and has not failed before.
struct LoneMessage {
  static constexpr std::size_t kMaxSize = 8 << 10;  // of the body

  std::int64_t number = 0;    // see DueMessage
  std::string body = {};      // likewise
  RowKey key = {};            // likewise
  std::string schedule = {};  // likewise
};

// The result of loading a durable grain's row from the database. If the row did not exist before,
// it has version 0 and no state.
struct Loaded {
  Uuid token;                // that this load has written
  std::int64_t version = 0;  // of the last save
  Value state = {};          // as of that version
  // The idempotency keys that have not expired, up to EngineOptions::max_loaded_keys.
  std::vector<std::string> keys = {};
  bool has_more_keys = false;  // than that
  // Distinguishes the row from earlier and later ones of the actor. It is greater for newer rows.
  std::int64_t created = 0;
  // In the order of their keys, with names compared bytewise; see kMaxLoadedReminders.
  std::vector<OwnRow> own_rows = {};
  WallTime now{};  // by the database's clock
  // The actor's messages with the lowest numbers. They are read only if Expiry::is_due().
  std::vector<WaitingMessage> waiting = {};
  bool has_due_messages = true;                  // A Verify would fetch something.
  std::optional<LoneMessage> lone_message = {};  // spares the activation that fetch
  // The row was not loaded, for the reason of Refusal::locked. The other members mean nothing.
  bool is_locked = false;
  bool is_deferred = false;  // likewise for Refusal::deferred, but the row may have a new token
};

// Why the database refuses a Save or a Verify.
enum class Refusal : std::uint8_t {
  // The row was loaded again or removed.
  fenced,
  // The row is below the version that the request builds on, or is missing without a tombstone. The
  // database keeps a record of this; see Backlog::lost_actors.
  lost,
  // Another transaction holds a lock that this request needs, so nothing of it was applied. A
  // Verify is never refused for this, nor is a request that is alone in its batch: that one waits
  // for the lock.
  locked,
  // It must be sent again, because the response to its type of requests has reached
  // kMaxResponseBytes, or because reading has failed after the commit. A Save is never deferred.
  deferred,
};

inline constexpr std::size_t kMaxResponseBytes = 8 << 20;

// A request to write a durable grain's state and its effects, such as sent messages, in one
// transaction. The write is applied only if the grain's row has the fencing token `token` and the
// version `version - 1`. If the row already has that token and `version`, the request is a retry of
// a save that was applied, so it succeeds and changes nothing.
struct Save {
  std::string id;                    // of the actor
  Uuid token;                        // of its load
  std::int64_t version = 0;          // the new one
  std::optional<Value> state = {};   // no value: the state is unchanged
  std::vector<Effect> effects = {};  // in the order in which they are applied
  std::int64_t created = 0;          // of its load
  Indexed indexed = {};              // of `state`, if it has a value; only changes are written

  // Of the state, its index entries and the effects, in bytes.
  std::size_t size() const { return size_of(state, effects) + indexed.size(); }

  // Returns false if it only removes an empty row, which no caller would miss.
  bool changes_data() const {
    return state || std::ranges::any_of(effects, [](const Effect& effect) {
             return effect.op != Effect::Op::release;
           });
  }
};

// A durable message that its sender has read back from the database right after committing it. The
// sender attaches it to the notification that wakes the receiving grain, so that the receiver need
// not fetch the message.
struct Prefetch {
  std::string receiver;  // KIND/NAME
  Uuid token;            // of the receiver's row at that moment; none if it had no row
  LoneMessage message;   // of the receiver at that moment; never a reminder
};

// The result of a Save. Any prefetch may be missing; see receivers_of_prefetches() in prefetch.h.
using Saved = tl::expected<std::vector<Prefetch>, Refusal>;

// A fetch ends after the message with which the bodies reach this size.
inline constexpr std::size_t kMaxFetchedBytes = 1 << 20;

// A read request with two purposes. It checks that the activation of a durable grain has not been
// fenced, meaning that the grain's row still has this token and version. It also fetches the
// grain's due messages. These are taken from three separate queues, so that a backlog in one queue
// does not delay the others:
//
//   1. reminders that have not failed, in the order of their due times;
//   2. other durable messages that have not failed, in the order in which they were sent;
//   3. messages and reminders that have failed, in the order of their due times.
struct Verify {
  std::string id;               // of the actor
  Uuid token;                   // of its load
  std::int64_t version = 0;     // of its last save
  std::size_t limit = 0;        // of messages from each queue; 0 fetches nothing
  std::int64_t created = 0;     // of its load
  bool only_reminders = false;  // fetches from the first queue alone
};

// A durable message or a reminder that is due, as its receiving grain has read it from the
// database.
struct DueMessage {
  std::int64_t number = 0;    // increases in the order of the sends; see also NetEffect
  RowKey key = {};            // what it is
  std::string body = {};      // see message_body.h
  std::string schedule = {};  // Effect::schedule
  int attempts = 0;           // that have failed
  WallTime fetched_at{};      // by the database's clock; only a Verify sets it
};

// Returns true if the effect removes the row with that key.
inline bool forgets(const Effect& effect, const RowKey& row) {
  if (effect.forgets_all()) return !row.is_sent();
  return effect.op == Effect::Op::forget && effect.kind == row.kind && effect.key == row.name;
}

// The result of a Verify: the messages of one queue after the other.
using Verified = tl::expected<std::vector<DueMessage>, Refusal>;

// A request to read the reply that a durable grain has stored under an idempotency key.
//
// Unlike other requests, a Lookup needs no fencing token, because either result is safe for an
// activation that has been fenced. If a reply is found, it has been committed, and is valid for any
// activation. If none is found, the fenced activation may go on to handle the message that has this
// key, but the database then refuses to save its changes.
struct Lookup {
  std::string id;   // of the actor
  std::string key;  // of the message
};

// A request to read the stored replies for several idempotency keys of one durable grain.
struct Lookups {
  static constexpr std::size_t kMaxKeys = 256;

  std::string id;                      // of the actor
  std::vector<std::string> keys = {};  // of its waiting messages
};

// The result of a Lookup: the body, or no value if the key is unknown or has expired.
using Found = std::optional<std::string>;

// The database requests of one batch, grouped by type. A grain's id may appear only once, except in
// `lookups`. Within each type, the requests are sorted by id, so that concurrent batches lock rows
// in the same order.
struct Requests {
  // Each gives its row a new random token, creating it if necessary, and then reads it.
  std::span<const std::string_view> loads = {};
  std::span<const Save* const> saves = {};
  std::span<const Verify* const> verifies = {};  // They only read, except to record a loss.
  std::span<const Lookup* const> lookups = {};

  std::size_t size() const {
    return loads.size() + saves.size() + verifies.size() + lookups.size();
  }

  bool writes() const { return !loads.empty() || !saves.empty(); }

  // Returns true if the transaction raises a mark; see marks/marks.h.
  bool changes_data() const { return std::ranges::any_of(saves, &Save::changes_data); }
};

// The database's responses to one batch of Requests. Each vector is in the order of the
// corresponding requests.
struct Responses {
  std::vector<Saved> saved = {};
  std::vector<Loaded> loaded = {};
  std::vector<Verified> verified = {};
  // These end after the one with which the bodies reach kMaxFetchedBytes. The others are deferred.
  std::vector<Found> found = {};
};

// A periodic database request that finds durable grains with due messages or reminders, and claims
// them, so that this node activates them and other nodes skip them.
//
// At most `limit` grains are returned. The limit is divided evenly among `kinds`, and any remainder
// goes to the first kinds. Half of a kind's share goes to the grains whose reminders have become
// due most recently, so that a backlog does not delay new reminders. The other half goes to the
// grains that have waited longest.
struct Poll {
  std::vector<std::string> kinds = {};  // in any case; others are neither read nor written
  std::size_t limit = 0;                // of actors; may be 0
  // The ids of the node's projections. One that has no stored position yet retains all events.
  std::vector<std::string> projections = {};
};

// A durable grain that must be woken because it has a due message or reminder.
struct DueActor {
  std::string id;  // KIND/NAME
  // A poll or a sender has taken its wake-up before, and it has had due messages ever since.
  bool is_repeated = false;
  std::string prefetch = {};  // encoded; a poll has none
};

// Statistics that tell an operator whether a store needs attention. They cover durable messages and
// reminders that are delayed or failing. They also count the grains whose committed changes the
// database has lost (Refusal::lost), until an operator acknowledges the loss.
struct Backlog {
  // These bound the cost of reading it. Beyond them, the values can be too low.
  static constexpr std::int64_t kMaxRows = 10'000;   // that are counted
  static constexpr std::int64_t kMaxKinds = 1'000;   // with waiting messages
  static constexpr std::int64_t kMaxActors = 1'000;  // of each kind, whose delay is read

  // A kind of durable grain whose due messages are waiting for a node to pick them up. It records
  // how long the oldest of these messages has waited.
  struct Kind {
    std::string first_id;  // of the actor with the oldest one
    Duration delay{};      // how long that has been due
  };

  std::int64_t failed = 0;        // those that wait for another attempt
  Duration delay{};               // how long the oldest due one has been due
  std::int64_t lost_actors = 0;   // with a Refusal::lost that has not been acknowledged
  std::string first_lost = {};    // the lowest of their ids
  std::int64_t dead_letters = 0;  // They count neither as failed nor as due.
  std::int64_t lost_commits = 0;  // see Acceptance::unacknowledged
  std::vector<Kind> kinds = {};   // in the order of their names in lower case
  Duration event_retention{};     // that of the EngineOptions
};

// The identity of a state database, and counts of what it contains.
struct StoreStatus {
  Uuid store;                   // random; made with the tables
  std::string version;          // of the database, for example "SQLite 3.40.1"
  std::int64_t actors = 0;      // rows with a state
  std::int64_t empty_rows = 0;  // rows without one
  std::int64_t messages = 0;    // that were sent
  std::int64_t reminders = 0;   // including those that are not due
  std::int64_t activities = 0;  // including outcomes that await their handlers
  std::int64_t expiries = 0;    // states with a time to live
  std::int64_t last_event = 0;  // the highest position that was assigned
  std::int64_t keys = 0;        // idempotency keys, including expired ones that are still stored
  bool is_estimate = false;     // A table is too large to be counted.
  // Spawned ones, of all clusters that share the store.
  std::int64_t stored_actors = 0;
};

// The database row of a durable grain that has a stored state, as it is returned for inspection.
struct ActorRow {
  std::string id;            // KIND/NAME
  std::int64_t version = 0;  // of the last save
  std::size_t size = 0;      // of the state, in bytes
  Value state = {};          // Connection::list_actors leaves the bytes empty
};

// The database row of a durable message or a reminder that has not been handled yet, as it is
// returned for inspection.
struct MessageRow {
  std::string id;               // of the receiver
  DueMessage message;           // as the receiver fetches it
  WallTime due{};               // by the database's clock; for a dead letter, when it became one
  std::string error = {};       // of the last attempt
  bool is_dead_letter = false;  // It was given up, and has not been retried since.
  // The query has reached MessageQuery::kMaxExamined or kMaxResponseBytes with this row, which is
  // returned as the place to continue, whether or not it passes the filters.
  bool ends_scan = false;
};

// A query for stored durable messages and reminders. The results are ordered by grain id, and then
// by the sequence number that each message and reminder has (DueMessage::number). With
// `only_reminders`, they are ordered by grain id and RowKey instead, because a reminder can
// get a new number when it is set again.
struct MessageQuery {
  std::string id = {};  // empty: of all actors
  // With `only_reminders`, only the rows of that kind. Without `id`, only activities have an index.
  std::optional<RowKind> kind = {};
  std::string name = {};           // with `only_reminders`, only the rows of that name
  bool only_failed = false;        // those with a failed attempt
  bool only_sent = false;          // those of RowKind::message
  bool only_reminders = false;     // those of all other kinds
  bool only_dead_letters = false;  // see MessageRow::is_dead_letter
  // Selects the positions of all projections instead, with work in proportion to the kinds.
  bool only_positions = false;
  std::string after_id = {};      // of the last row of the previous page
  std::int64_t after_number = 0;  // of that row, unless `only_reminders` is set
  RowKey after_key = {};          // of that row, if it is set
  std::string last_id = {};       // unless it is empty, no later actors are examined
  std::size_t limit = 100;        // of rows

  // Bounds the work for filters that few rows pass; see MessageRow::ends_scan. While fewer messages
  // than this have failed, `only_failed` and `only_dead_letters` examine no others.
  static constexpr std::int64_t kMaxExamined = 10'000;

  bool selects(const RowKey& key) const {
    if (key.is_sent()) return !only_reminders;
    return !only_sent && kind.value_or(key.kind) == key.kind && (name.empty() || key.name == name);
  }

  // Returns true if a row passes the filters for which a database may have no index.
  bool passes(const RowKey& key, int attempts, bool is_dead_letter) const {
    return selects(key) && (!only_failed || attempts > 0) && (!only_dead_letters || is_dead_letter);
  }
};

// An event that a durable grain has recorded, as it is read from the database.
struct EventRow {
  std::int64_t position = 0;  // in the feed, from 1; the read of a history may leave it 0
  std::string id;             // of the actor; empty if Connection::delete_events has emptied it
  Value event;                // what it has recorded
  WallTime at{};              // by the database's clock
  std::int64_t number = 0;    // in the history of the actor
  std::uint32_t tag = 0;      // see EventCursor
};

// A query for consecutive events, either from the feed or from the history of one grain. The result
// has at most `limit` events, and ends early once the total size of their bodies reaches
// kMaxFetchedBytes.
struct EventRange {
  std::string id = {};        // of the actor whose history is read; empty for the feed
  std::int64_t after = 0;     // a number in that history, or a position in the feed
  std::size_t limit = 100;    // of rows; may be 0
  bool omits_bodies = false;  // leaves the bytes of the events empty
};

// A request for several ranges ends after the one with which the rows reach this number.
inline constexpr std::size_t kMaxBatchedEvents = 1'024;
// The maximum number of events that one call of Connection::delete_events empties.
inline constexpr std::int64_t kMaxDeletedEvents = 1'000;

// The result of a database query for the events of durable grains (an EventRange). All events are
// read from the same snapshot of the database.
struct EventRows {
  // The last stored event that is not behind `after`. If there is none, the last expired event.
  EventCursor before = {};
  std::vector<EventRow> rows = {};
};

// The interface of one connection to the database that stores durable grains. Each backend (see
// Engine) implements it. A call connects first if necessary, and blocks for at most
// EngineOptions::timeout. Use a connection from one thread at a time.
//
// Errors:
//   state_unavailable       The database cannot serve requests now. Nothing was applied.
//   state_outcome_unknown   There was no response. The request may be applied, even later.
//   request_timeout         Another transaction is in the way: a lock timeout, a deadlock, a
//                           serialization failure or a cancelled statement. Nothing was applied.
//   any other               The database has rejected this request. Nothing was applied.
class Connection {
 public:
  Connection() = default;
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  virtual ~Connection() = default;

  // -- Requests of actors

  // Applies the saves and then the loads in one transaction, and answers the other requests.
  virtual Result<Responses> serve(const Requests& requests) = 0;

  // These serve requests of one type.
  Result<std::vector<Loaded>> load(std::span<const std::string_view> loads) {
    GOAKT_TRY(Responses responses, serve({.loads = loads}));
    return std::move(responses.loaded);
  }

  Result<std::vector<Saved>> save(std::span<const Save* const> saves) {
    GOAKT_TRY(Responses responses, serve({.saves = saves}));
    return std::move(responses.saved);
  }

  Result<std::vector<Verified>> verify(std::span<const Verify* const> verifies) {
    GOAKT_TRY(Responses responses, serve({.verifies = verifies}));
    return std::move(responses.verified);
  }

  Result<std::vector<Found>> look_up(std::span<const Lookup* const> lookups) {
    GOAKT_TRY(Responses responses, serve({.lookups = lookups}));
    return std::move(responses.found);
  }

  // Returns distinct actors. If they are fewer than the limit, no others are due, except for those
  // that concurrent requests hold. Also gives new events their positions, and removes some expired
  // events (see retention.h), keys and tombstones.
  virtual Result<std::vector<DueActor>> poll(const Poll& poll) = 0;

  // -- Requests for indexes; see index.h. They neither fence an actor nor change its version.

  // Reads only.
  virtual Result<IndexPage> query(const IndexQuery& query) = 0;

  // Answers the first query, and as many of the next ones as succeed in the same round trip. All
  // their timeouts begin together. An error is that of the first.
  virtual Result<std::vector<IndexPage>> query_some(std::span<const IndexQuery> queries) {
    GOAKT_TRY(IndexPage page, query(queries.front()));
    std::vector<IndexPage> pages;
    pages.push_back(std::move(page));
    return pages;
  }

  // Reads only the rows that it returns.
  virtual Result<std::vector<StaleRow>> list_stale(const StaleQuery& query) = 0;
  // Skips the rows that have changed, and those that another transaction has locked. Returns the
  // number of the others.
  virtual Result<std::int64_t> reindex(std::span<const Reindex> rows) = 0;

  // -- Requests for the catalog of types; see catalog/type_catalog.h

  // Returns an empty text if none is stored.
  virtual Result<std::string> read_catalog() = 0;
  // Returns false, and changes nothing, if another catalog than `expected` is stored.
  virtual Result<bool> replace_catalog(std::string_view expected, std::string_view replacement) = 0;

  // -- Requests for the records of a cluster; see record_rows.h

  // Returns the rows that later batches than `known` have written, as of one moment.
  virtual Result<RecordPage> read_records(std::string_view cluster, RecordCursor known) = 0;
  // Writes the rows in their order, as the next batch. Returns false, and changes nothing, unless
  // `known` is the last one.
  virtual Result<bool> append_records(std::string_view cluster, RecordCursor known,
                                      std::int64_t tag, std::span<const RecordRow> rows) = 0;

  // -- Requests for the stored actors of a cluster; see record_rows.h

  // Returns the rows that exist, in any order. No name may occur twice.
  virtual Result<std::vector<StoredRow>> read_stored(std::string_view cluster,
                                                     std::span<const std::string> names) = 0;
  virtual Result<std::vector<StoredRow>> list_stored(std::string_view cluster,
                                                     const StoredListing& listing) = 0;
  // Returns the token that each row has afterwards. A write that fails affects no other.
  virtual Result<std::vector<std::int64_t>> write_stored(std::string_view cluster,
                                                         const StoredBatch& batch) = 0;
  // Gives the cluster at most `limit` rows of another one, whose names it lacks. Returns their
  // number.
  virtual Result<std::int64_t> adopt_stored(std::string_view cluster, std::string_view former,
                                            std::size_t limit) = 0;

  // -- Requests for failures; see failures/failure.h. They lock no row of an actor. A save that
  // removes the state of an actor also removes its failures.

  // Adds the rows, whose ids ascend. One with the id and the digest of a stored row adds to its
  // count, and replaces all else but `first_at`. One with the count 0 instead removes all failures
  // of its actor.
  virtual Status add_failures(std::span<const FailureRow> rows) = 0;
  // Returns the failures of an actor, at most kMaxFailuresOfGrain, in the order of `last_at`.
  virtual Result<std::vector<FailureRow>> list_failures(std::string_view id) = 0;
  // Removes up to kMaxExpiredFailures that are older than kFailureRetention. Returns their number.
  virtual Result<std::int64_t> expire_failures() = 0;

  // -- Requests for marks; see marks/marks.h. They require EngineOptions::known_commits.

  // Records that the store is served by this server, and at this place.
  virtual Status record_visit() { return {}; }

  // Accepts the store as it is. On a server that is behind, only a connection for tools can do so.
  virtual Status begin_generation(const Acceptance&) { return {}; }

  // -- Requests of operators

  // Returns the id of the store, without reading its tables.
  virtual Result<Uuid> store_id() = 0;
  // Returns the name of the actor system that the store belongs to. It is empty if there is none.
  virtual Result<std::string> owner() = 0;
  // Gives the store to that actor system. Later requests of all others are refused.
  virtual Status reassign(std::string_view system) = 0;
  // Removes the records of losses. Returns the number of the actors among them.
  virtual Result<std::int64_t> acknowledge_losses() = 0;
  // Reads only indexed rows, so nodes call it regularly.
  virtual Result<Backlog> backlog() = 0;
  // Counts the rows of small tables, and estimates those of large ones.
  virtual Result<StoreStatus> status() = 0;
  // Waits for no lock on the tables that it describes.
  virtual Result<Vitals> vitals() = 0;
  // Returns the first actors whose ids begin with `prefix` and are greater than `after`.
  virtual Result<std::vector<ActorRow>> list_actors(std::string_view prefix, std::string_view after,
                                                    std::size_t limit) = 0;
  // Returns no value if the actor has no state. Does not fence it.
  virtual Result<std::optional<ActorRow>> get_actor(std::string_view id) = 0;
  // Returns the waiting messages and reminders that match.
  virtual Result<std::vector<MessageRow>> list_messages(const MessageQuery& query) = 0;
  // Makes a listed message or dead letter due at once. Returns false, and changes nothing, if it
  // has since been removed, got another body under the same number, or become or ceased to be a
  // dead letter. Further failed attempts do not count as a change.
  virtual Result<bool> retry_message(const MessageRow& listed) = 0;
  // Reads only the rows that it returns. Readers use read_events() of feed.h.
  virtual Result<EventRows> list_events(const EventRange& range) = 0;

  // Lists the first of these ranges, at least one, until they reach kMaxBatchedEvents or
  // kMaxFetchedBytes. An engine overrides it if that saves round trips.
  virtual Result<std::vector<EventRows>> list_event_ranges(std::span<const EventRange> ranges) {
    std::vector<EventRows> found;
    std::size_t events = 0, bytes = 0;
    for (const EventRange& range : ranges) {
      GOAKT_TRY(found.emplace_back(), list_events(range));
      events += found.back().rows.size();
      for (const EventRow& row : found.back().rows) bytes += row.event.bytes.size();
      if (events >= kMaxBatchedEvents || bytes >= kMaxFetchedBytes) break;
    }
    return found;
  }

  // Removes the oldest events from the history of an actor, and returns their number. If it is
  // below kMaxDeletedEvents, none are left and the history is forgotten. In the feed, the events
  // keep their positions and tags, and lose all else.
  virtual Result<std::int64_t> delete_events(std::string_view id) = 0;
  // Reads the `limit` stored replies of an actor that expire last, and returns the bodies of those
  // with at most kMaxListedReplyBytes, the last to expire first.
  virtual Result<std::vector<std::string>> list_last_replies(std::string_view id,
                                                             std::size_t limit) = 0;
  // Empties the bodies of an actor's first stored replies whose keys are greater than `after`. The
  // keys remain until they expire.
  virtual Result<ErasedReplies> erase_replies(std::string_view id, std::string_view after,
                                              std::size_t limit) = 0;
  // Returns the first rows without a state whose ids are greater than `after`, and reads no others.
  virtual Result<std::vector<EmptyRow>> list_empty_rows(std::string_view after,
                                                        std::size_t limit) = 0;
  // Copies the store to a new file. Error: invalid_argument if the engine cannot do that.
  virtual Status backup(const std::string& path) = 0;
};

// Returns true for the errors of a Connection that a retry of the request would get again.
inline bool is_rejection(const Error& error) {
  return !error.is(ErrorCode::state_unavailable) && !error.is(ErrorCode::state_outcome_unknown) &&
         !error.is(ErrorCode::request_timeout);
}

// Why a database is refused without EngineOptions::creates_store.
inline constexpr std::string_view kNoStore =
    "the database has no store; correct the settings state.*, or, if this cluster is new, create "
    "its store with goaktd state init (without a node, with the option creates_store)";

class SharedLeasePass;

// Does what Engine::connect() does. Thread-safe.
using Connector = std::function<std::unique_ptr<Connection>(std::string_view system)>;

// The interface of a database backend for durable grains (PostgreSQL or SQLite), which creates the
// connections to one store.
//
// Each store has a random id, and the Engine remembers the first id that one of its connections
// sees. If a connection later finds a store with a different id, it fails with state_unavailable.
// Thread-safe.
class Engine {
 public:
  Engine() = default;
  Engine(const Engine&) = delete;
  Engine& operator=(const Engine&) = delete;
  virtual ~Engine() = default;

  // Returns a connection for the actor system of that name. Does no I/O. The connection may outlive
  // the engine.
  //
  // A request first migrates a store with an older schema version. A store belongs to the first
  // system that uses it, and refuses the requests of others with state_unavailable. A connection
  // without a name is for tools: it neither claims a store nor is refused by one.
  virtual std::unique_ptr<Connection> connect(std::string_view system = {}) = 0;

  // Returns a source of connections that together occupy at most `limit` sessions of a server,
  // including those whose requests have timed out. It must not be called after the engine's end.
  virtual Connector share_sessions([[maybe_unused]] std::size_t limit) {
    return [this](std::string_view system) { return connect(system); };
  }

  // Returns an error if that system could not use the store. Neither migrates nor claims it, so the
  // nodes that use it are not affected. Blocks. The result is a connection for tools that leaves
  // the schema version as it is, or null if the store is too old for that.
  virtual Result<std::unique_ptr<Connection>> check(std::string_view system) = 0;

  // Returns how many requests have failed because this node or another one was migrating the store.
  // A caller whose request has failed compares this with the number before it.
  virtual std::uint64_t migration_waits() const { return 0; }

  // See EngineOptions.
  virtual KnownCommits* known_commits() const { return nullptr; }

  // -- The store lease; see lease/lease_record.h. An engine that has none returns null.

  // Returns a connection whose calls wait at most for `timeout`, and is otherwise like connect().
  virtual std::unique_ptr<LeaseConnection> connect_lease([[maybe_unused]] std::string_view system,
                                                         [[maybe_unused]] Duration timeout) {
    return nullptr;
  }

  // Returns this database as a member of a cluster uses it: each request presents the current pass.
  // The requests of an actor system without a pass are refused while a cluster renews the lease.
  // The lease refuses neither tools nor check().
  virtual std::shared_ptr<Engine> for_member(const std::shared_ptr<const SharedLeasePass>&) {
    return nullptr;
  }
};

}  // namespace goakt::storage
