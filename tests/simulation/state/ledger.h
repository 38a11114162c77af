#pragma once

#include "goakt/base/error_codes.h"
#include "goakt/base/result.h"
#include "goakt/base/uuid.h"
#include "goakt/durable/storage/engine.h"
#include "tests/simulation/world.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <iosfwd>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace sim::state {

using goakt::ErrorCode;
using goakt::Result;
using goakt::Status;
namespace db = goakt::storage;

// The number of a letter, a run or a life. Each begins at 1.
using Id = std::uint64_t;
using ActorIndex = std::size_t;

inline constexpr ActorIndex kMaxActors = 4;

inline bool has_cached_reads(ActorIndex actor) {
  return actor == 1;
}

// All letters with one idempotency key go to the same handler.
inline bool has_const_handler(Id key) {
  return key % 7 != 0;
}

inline constexpr Duration kTimeToLive = std::chrono::milliseconds(1'500);

inline bool has_time_to_live(ActorIndex actor) {
  return actor == 2;
}

inline std::string name_of(ActorIndex actor) {
  return {'a', static_cast<char>('0' + actor)};
}

inline std::string id_of(ActorIndex actor) {
  if (has_time_to_live(actor)) return "expiring/" + name_of(actor);
  return (has_cached_reads(actor) ? "cached/" : "verified/") + name_of(actor);
}

// The ledger ignores this grain. ProjectionAudit checks it.
inline constexpr std::string_view kProjectionId = "folder/main";

// The inverse of name_of() and id_of().
inline ActorIndex index_of(std::string_view id) {
  return static_cast<ActorIndex>(id.back() - '0');
}

// What a drill (cluster.h) prescribes for the handler of a letter.
struct Script {
  std::optional<std::vector<Id>> sends = {};  // durable letters, instead of random ones
  Duration takes{};                           // It waits for this long.
  bool throws = false;                        // at its first attempt
  bool may_be_late = false;                   // as part of a backlog
};

// A message for a durable actor. What is sent is only its number.
struct Letter {
  enum class Kind : std::uint8_t { ask, tell, message, reminder };

  Kind kind;
  ActorIndex to;
  ActorIndex from = 0;        // of a durable message
  std::string reminder = {};  // its name
  Duration delay{};           // of a reminder
  Id key = 0;                 // the first letter with the same idempotency key; 0 if it has none
  Script script = {};
  bool recurs = false;       // a reminder whose delay is its interval
  int max_attempts = 0;      // of a durable message
  Id notice = 0;             // the letter that its sender gets after the last one
  bool is_activity = false;  // a reminder that stands for an activity, and then for its outcome

  // For the Ledger.
  Id run = 0;  // the last one
  TimePoint due{};
  bool is_stored = false;
  std::string activity_id = {};
  bool is_applied = false;
  bool is_never_applied = false;  // its asker was told so
  bool has_output = false;        // of its handler before a wait, which has arrived
  bool has_side_effect = false;   // its handler has sent more than the reply
  bool has_failed = false;
  bool has_expired = false;
  bool is_dead_letter = false;
  std::optional<TimePoint> planned = {};  // the run of a recurring reminder that is stored
  int retries = 0;                        // by an operator

  bool is_durable() const { return kind == Kind::message || kind == Kind::reminder; }
};

// What one call of a handler, or an operator, has done, in this order. The state of an actor is the
// number of the run that has written it, or 0. A run with changes writes or records, so that the
// database shows its commit.
struct Run {
  Id letter = 0;  // 0 for an operator, and for the part of a handler before its wait
  Id before = 0;  // the letter whose handler waits after this part
  Id life = 0;
  Id saw = 0;  // the state
  bool erases = false;
  bool writes = false;
  bool records = false;
  std::string cancels = {};
  std::vector<Id> sends = {};  // durable messages and reminders
  std::optional<ErrorCode> refusal = {};
  bool forwards = false;         // its letter, to an actor that replies
  bool is_unreadable = false;    // the state that it writes
  bool may_be_outdated = false;  // the state that it shows

  bool has_changes() const { return writes || records; }
};

// Returns the number in a stored state, which may be unreadable for actors.
Id run_in(const db::Value& state);

// Knows what the actors have done and what their callers have seen. After each save it compares the
// database with the runs that are committed. The invariants:
//
//   durability     No reply, tell, publication or offloaded task shows a state that is not
//                  committed, or leaves before the changes of its message are.
//   atomicity      The state, the messages and the events in the database are exactly those of the
//                  committed runs. Those of a life are committed in order, each on the state that
//                  it has seen.
//   rollback       Neither changes nor output remain of a run that fails after a change.
//   fencing        The database serves the activation of the last load, and no other. No token is
//                  used again.
//   linearizable   The state that an output shows was the current one at some time since its
//                  handler ran. This does not apply to kinds with cached reads.
//   errors         An ask has the result of its handler, or an error of the store or of an
//                  activation. If that says that it was not applied, it never is, and no output of
//                  its handler leaves. No ask or tell is handled twice, and no ask after it has
//                  expired.
//   order          Asks and tells are handled, and output leaves, in order.
//   dead letters   A tell that has no effect because of the store becomes a dead letter.
//   messages       A durable message takes effect once, and overtakes only those of its sender that
//                  have failed.
//   reminders      The same, not early, and not after it was cancelled or replaced.
//   recurrence     Each run of a recurring reminder takes effect once, and stores the next one.
//   That
//                  is a multiple of the interval later, and at most one interval ahead.
//   activities     An attempt begins only after the commit of its activity, whose id is the same
//                  each time. The rules of reminders apply to the outcome.
//   slots          No process runs more attempts at a time than the concurrency of their kind.
//   request ids    The runs of one durable letter or key have one id, and no others have it.
//   attempts       A message is a dead letter exactly if it has used up its attempts. Its sender
//                  gets one notice, which the same save stores.
//   expiry         A state ends with its reminders at the first load after its time to live at
//                  which no work is owed to it, and never earlier. The life that has written it
//                  handles nothing after that time.
//   punctual       Without faults, both take effect within a second, unless they are a backlog.
//   keys           Of the letters with one idempotency key, at most one takes effect, and all get
//                  the reply or rejection of the same run. Until then, reads leave the key unused.
//   feed           The positions of events have no gaps. The numbers of an actor's events always
//                  increase, and have no gaps while the database remembers its history.
//   start          An actor starts with the state that is stored, and only if that is readable.
//   batches        The ids of a batch are distinct and ascending.
class Ledger {
 public:
  Ledger(const World& world, db::Engine& engine);

  // -- Callers

  Id add(Letter letter);
  // Adds an ask or tell with a key: that of an earlier letter, or a new one if `key` is 0.
  Id add_keyed(Letter letter);

  // Returns the keys that were used for an actor, the oldest first.
  const std::vector<Id>& keys_of(ActorIndex actor) const { return actors_[actor].keys; }

  // The letter has been sent to its actor in that process.
  void on_sent(Id letter, Id process);
  // `author` is the run that the reply or rejection names, or 0.
  void on_result(Id letter, const Status& result, Id author);
  void on_expiry(Id letter);

  void on_side_effect(Id letter) { letters_[letter - 1].has_side_effect = true; }

  void on_dead_letter(Id letter);
  // A tell or a publication has arrived.
  void on_output(Id run);
  // Checks an output that need not keep the order.
  void check_output(Id run);

  // -- Actors and operators

  // Returns the position of the current state in the history of the actor.
  std::size_t position(ActorIndex actor) const { return actors_[actor].history.size() - 1; }

  // Returns the new life. Its load has begun after `position`.
  Id on_start(ActorIndex actor, Id saw, std::size_t position);
  // The same for an operator, who can also read what actors cannot.
  Id add_life(ActorIndex actor, Id saw);
  // An activity is repeated if its outcome is lost unstored, so it can have a result and a failure.
  void on_handler(Id letter, const std::string& request_id, bool is_failure = false);
  void on_attempt(Id letter, const std::string& activity_id);
  Id add(Run run);

  const Letter& letter(Id id) const { return letters_[id - 1]; }

  // Returns true if an unreadable state was stored at that position or later.
  bool was_unreadable(ActorIndex actor, std::size_t position) const;

  // -- The database

  void on_loads(std::span<const std::string_view> ids, const std::vector<db::Loaded>& rows);
  // `sent` is when the request has left its node.
  void on_saves(std::span<const db::Save* const> saves, const std::vector<db::Saved>& saved,
                TimePoint sent);
  void on_verify(const db::Verify& verify, bool is_verified);
  void on_prune();
  // Retries the dead letters, as an operator does.
  void retry_dead_letters();

  // -- The end

  bool has_waiting_messages() const { return !waiting_.empty(); }

  // From now on the cluster is idle, except for a drill.
  void expect_punctuality() { is_idle_ = true; }

  // Call it when all systems have stopped.
  void check_tells();

  // Keeps the first violation. It cannot be thrown, because the runtime would catch it.
  void require(bool holds, const char* invariant, const char* what, Id number = 0);

  const std::optional<Violation>& violation() const { return violation_; }

  void log(const std::string& text);
  void print_history(std::ostream& out) const;

 private:
  struct RunRecord : Run {
    TimePoint time;
    std::size_t position;  // of the actor at that time
    bool is_committed = false;
  };

  struct Life {
    ActorIndex actor;
    Id state;
    std::deque<Id> uncommitted = {};
    Id last_output = 0;
  };

  struct Actor {
    std::vector<Id> history = {0};          // the state after each committed run
    std::optional<goakt::Uuid> token = {};  // of the last load, while the row exists
    std::set<std::string> tokens = {};      // of all loads
    std::int64_t version = 0;
    TimePoint loaded{};
    std::map<Id, Id> last_handled = {};  // the ask or tell, by process
    std::vector<Id> keys = {};
    std::optional<TimePoint> expiry = {};  // of the state
    bool is_delayed = false;               // A load after that time has found owed work.
    Id expired = 0;  // the state that a load has let expire, until a save removes it from the row
  };

  struct Key {
    Id last_run = 0;
    Id used_by = 0;  // the run that is committed, or whose result has left
  };

  Actor& actor_of(std::string_view id);
  bool has_had(ActorIndex actor, Id state, std::size_t position) const;
  void check_fence(const db::Save& save, bool is_saved, TimePoint sent);
  void commit_up_to(Id newest, std::vector<Id>& events);
  void commit(Id id);
  void cancel_reminders(ActorIndex actor, const std::string& name);
  bool is_work_owed(ActorIndex actor) const;
  void expire(ActorIndex actor);
  bool is_read(Id run) const;
  void use_key(Id key, Id run);
  void check_replay(Id letter, const Status& result, Id author);
  void consume(Id letter, const RunRecord& run);
  std::vector<db::EventRow> read_events();
  std::set<Id> read_messages();
  Id letter_in(const db::MessageRow& row) const;
  void check_recurrence(Id letter, const db::MessageRow& row);
  void check_attempts(Id letter, const db::MessageRow& row);

  const World& world_;
  const std::unique_ptr<db::Connection> connection_;
  std::deque<Letter> letters_;
  std::deque<RunRecord> runs_;
  std::deque<Life> lives_;
  std::vector<Actor> actors_{kMaxActors};
  std::map<Id, Id> process_of_;  // by letter
  std::map<Id, Key> keys_;
  std::set<Id> without_outcome_;                            // the stored activities
  std::map<std::pair<Id, bool>, std::string> request_ids_;  // by letter or key, and failure
  std::set<std::string> used_request_ids_;
  std::set<Id> notices_;     // that are stored, or have been
  std::vector<Id> waiting_;  // durable letters, in the order of their commits
  std::int64_t last_event_ = 0;
  std::map<std::string, std::int64_t> last_numbers_;  // of the histories, by actor
  bool is_idle_ = false;
  std::optional<Violation> violation_;
  std::vector<std::string> log_;
};

}  // namespace sim::state
