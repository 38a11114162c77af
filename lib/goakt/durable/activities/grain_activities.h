#pragma once

#include "goakt/actor/internal/output.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/durable/activities/activity_kind.h"
#include "goakt/durable/storage/activation.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/message_body.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace goakt::internal {

struct Cell;

// Returns the message of the row of a new activity, whose id follows from the nonce.
storage::Value new_activity(std::string_view kind, std::string_view nonce, storage::Value request);

// An activity's outcome (its result or final failure) on its way directly to the grain's handler.
// The outcome is not stored in the database first, so the database shows the activity as running
// until that handler commits.
struct UnstoredOutcome {
  storage::DueMessage row;  // that it would become, except for the number

  // Completes the effects of that handler.
  void settle(bool is_refused, std::vector<storage::Effect>& effects) const;
};

// Runs the activities of one durable grain (docs/internals/storage.md#activities).
//
// Each activity has a row in the database, with a due time at which the grain must check the
// activity again. It is therefore safe to lose the in-memory state of this object at any time.
//
// The diagram shows the states of an activity. An activity is `waiting` while the concurrency limit
// of its kind leaves no slot free. Each arrow is a transaction of the grain that replaces the row:
//
//   started or due ---> waiting ---> running ---> outcome
//        ^    |                       ^   |
//        |    `------ a free slot ----'   | failure
//        `-------- after a back-off ------'
//
// While an activity waits for a slot or runs, its due time acts as a lease: whenever the row
// becomes due, this object moves the due time further ahead. If this object has been lost, for
// example in a crash, the grain's next activation finds the due row and continues the activity.
//
// The outcome of an activity (its result or final failure) usually goes straight to the grain's
// handler, whose transaction removes the row. If the handler cannot run at once, the outcome is
// stored in place of the row, and delivered like a reminder.
//
// Invariant: for each activity or outcome that this object holds, a row with the activity's name
// exists as of the grain's latest transaction. The activity or outcome is dropped from memory when
// a transaction removes that row, and whenever the contents of the database are uncertain.
//
// Only the thread that is running the grain may use this object.
class GrainActivities : public std::enable_shared_from_this<GrainActivities> {
 public:
  // The interface through which GrainActivities adds changes to the transactions of its grain. All
  // functions except is_served() may be called only while the grain is active.
  class Host {
   public:
    // Returns false if further steps should wait for a commit.
    virtual bool has_room() const = 0;
    // Returns false if the database has not served the grain for some time.
    virtual bool is_served() const = 0;
    // Runs the action when the next step is committed.
    virtual void after_commit(Action action) = 0;
    // Adds a step that belongs to no handler.
    virtual void add_step(storage::Transaction changes) = 0;
    // Completes the failure from the other arguments, and stores it. `context` may be null.
    virtual void record_failure(storage::Failure failure, const Error& error,
                                const MessageContext* context) = 0;

   protected:
    ~Host() = default;
  };

  // The interface through which GrainActivities coordinates with its grain's queue of due durable
  // messages and reminders. Both functions may be called only while the grain is active.
  class Queue {
   public:
    // Returns true if a handler can run now, and no stored message is known to be ahead of it.
    virtual bool is_ready_for_outcome() const = 0;
    // Fetches the due messages when the next step is committed.
    virtual void fetch_after_commit() = 0;

   protected:
    ~Queue() = default;
  };

  // Identifies all that has been saved for a grain: Loaded::created and Loaded::version.
  using Version = std::pair<std::int64_t, std::int64_t>;

  GrainActivities(Cell& cell, Host& host, Queue& queue);
  ~GrainActivities();

  bool is_busy() const { return !entries_.empty(); }

  // Call it with the effects of each step but those of Host::add_step, before it is added. Starts
  // and cancels activities as they say, and completes the rows of the new ones.
  void on_effects(std::vector<storage::Effect>& effects);
  // The row of an activity is due. After an error, the caller settles it as a failed message.
  Status on_due(const storage::DueMessage& due, storage::MessageBody body);
  // Stores the slots and outcomes that have arrived, as far as there is room.
  void proceed();

  // Returns the UnstoredOutcome::row of the outcome that awaits its handler, or is being handled.
  const std::optional<storage::DueMessage>& unstored_outcome() const { return unstored_outcome_; }

  // Stores that row with the next step, which must have these changes.
  void add_outcome_to(storage::Transaction& changes);
  // Likewise, in a step of its own. Does nothing if there is none.
  void store_outcome();

  // The grain stops, and no step may follow until resume(). Unless it `restarts`, its activities
  // are first made due for its next activation.
  void suspend(bool restarts);
  // The activation has ended, with all its steps saved as that version, or with some in doubt.
  void on_activation_end(std::optional<Version> saved);
  // The activation has ended because the database has rejected the save after that version.
  void on_rejected_save(Version saved);
  // The grain has loaded that version.
  void resume(Version loaded);

 private:
  struct Entry;
  using Entries = std::map<std::string, std::unique_ptr<Entry>, std::less<>>;  // by name
  using SlotPtr = std::unique_ptr<ActivityKind::Slot>;
  using Outcome = Result<storage::Value>;

  // A notification to a durable grain about one of its activities. It says either that the activity
  // may start, because its concurrency limit now allows it, or that an attempt has ended.
  struct Update {
    std::string name;
    std::uint64_t serial;
    std::variant<SlotPtr, Outcome> what;
  };

  Result<std::unique_ptr<Entry>> read(const std::string& name, storage::MessageBody body);
  bool leaves_for_newer_member(const Result<std::unique_ptr<Entry>>& entry);
  template <class What>
  auto reporter_for(const Entry& entry);

  // These return the new row.
  storage::Effect admit(std::unique_ptr<Entry> entry);
  storage::Effect begin_attempt(Entry& entry, SlotPtr slot);

  // The entry has been removed from `entries_`.
  void end_attempt(Entry& entry, Outcome outcome);
  void record_failure(const Entry& entry, const Error& error);
  void conclude(const Entry& entry, storage::Value message);

  void replace_row(const std::string& name, std::optional<storage::Effect> row,
                   const storage::DueMessage* fetched = nullptr);
  void receive(Update update);
  void store(Update update);
  void cancel(const storage::Effect& removal);
  void hand_back();
  void watch_for_stall();
  void check_for_stall();
  Entry* addressee_of(const Update& update) const;

  Cell& cell_;
  Host& host_;
  Queue& queue_;
  Entries entries_;
  std::deque<Update> updates_;  // at most one for each entry
  std::optional<storage::DueMessage> unstored_outcome_;
  // Unstored outcomes whose rows are removed by steps that await their commit, in that order.
  std::vector<storage::DueMessage> uncommitted_outcomes_;
  std::uint64_t serials_ = 0;
  bool is_suspended_ = false;
  bool is_watched_ = false;       // check_for_stall() will be called
  std::optional<Version> saved_;  // between two activations
};

}  // namespace goakt::internal
