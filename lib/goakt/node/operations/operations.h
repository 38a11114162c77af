#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/mutex.h"
#include "goakt/base/problem/problem.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::operations {

// The history stores these numbers.
enum class OperationState : std::uint8_t {
  pending,
  running,
  cancelling,
  succeeded,
  failed,
  partial,  // some items failed
  cancelled,
  unknown,  // its node has ended first
};

// The state as the admin API writes it: "running".
GOAKT_INTERNAL_API std::string_view to_string(OperationState state);
GOAKT_INTERNAL_API bool is_finished(OperationState state);

// A record of one item, such as an actor or a message, that an Operation has failed to process.
struct OperationFailure {
  std::string id;    // path or name of the item
  std::string kind;  // "actor", "message"
  Problem code = Problem::internal;
  std::string detail;
};

// A snapshot of the state and progress of an Operation.
struct OperationStatus {
  std::string id;
  std::string type;    // "debug.bundle", "deadletter.replay"
  std::string target;  // the actor or node that the operation is about
  std::string by;      // the caller who started it
  std::string request_id;
  std::string node;  // the name of the node that ran it; set only by the OperationHistory
  OperationState state = OperationState::pending;
  std::string phase;
  WallTime created;
  std::optional<WallTime> started;
  std::optional<WallTime> finished;
  std::optional<WallTime> deadline;
  std::uint64_t total = 0;  // items; 0 if unknown
  std::uint64_t done = 0;
  std::uint64_t failed = 0;
  std::uint64_t skipped = 0;
  std::vector<OperationFailure> failures;  // the first Operations::kFailuresShown
  std::uint64_t failure_count = 0;
  std::shared_ptr<const Json> result;  // an object, or null
  std::optional<Error> problem;        // why the operation failed as a whole
  std::uint64_t version = 0;           // incremented by each change

  OperationStatus() = default;
  OperationStatus(const OperationStatus& other);
  OperationStatus& operator=(const OperationStatus&) = delete;
  OperationStatus(OperationStatus&&) = default;
  OperationStatus& operator=(OperationStatus&&) = default;
};

class Operations;

// A long-running task of a node, such as a drain or a backup. The code that does the work reports
// its progress here, and operators inspect and cancel it. Thread-safe.
class GOAKT_INTERNAL_API Operation {
 public:
  // Returns an operation that has ended in another process.
  static std::shared_ptr<Operation> restore(OperationStatus status);

  const std::string& id() const { return id_; }

  // -- for the work

  // Returns true if the operation was cancelled: the work should return soon.
  bool is_cancelled() const { return cancelled_.stop_requested(); }

  // Lets the cancellation end a wait.
  std::stop_token stop_token() const { return cancelled_.get_token(); }

  // Refuses later attempts to cancel, before a step that cannot be undone. Returns false if the
  // operation has been cancelled.
  [[nodiscard]] bool commit();
  void set_phase(std::string_view name);
  // Sets the expected number of items.
  void set_total(std::uint64_t total);
  void item_done(std::uint64_t count = 1);
  void item_skipped(std::uint64_t count = 1);
  void item_failed(OperationFailure failure);
  // Sets the members of that object in the result, which keeps its other members.
  void add_result(Json members);
  // Attaches a file that clients can download.
  void attach(std::string content_type, std::string bytes);

  // -- for observers

  OperationStatus status() const;
  bool has_finished() const;
  // Up to `most` failures, beginning with number `from`.
  std::vector<OperationFailure> failures(std::size_t from, std::size_t most) const;

  struct Attachment {
    std::string content_type;
    std::string bytes;
  };

  // Null if there is none.
  std::shared_ptr<const Attachment> attachment() const;

 private:
  friend class Operations;

  struct State {
    OperationStatus status;
    std::vector<OperationFailure> failures;  // the first Operations::kFailuresKept
    std::shared_ptr<const Attachment> attachment;
    bool is_committed = false;
  };

  // Calls `change(state)` with the mutex held.
  template <class Change>
  void update(Change change);

  std::string id_;
  std::stop_source cancelled_;
  mutable Mutex mutex_;
  State state_ GOAKT_GUARDED_BY(mutex_);
};

using OperationPtr = std::shared_ptr<Operation>;

struct OperationRequest {
  std::string type;
  std::string target;
  std::string by;
  std::string request_id;
  std::optional<std::chrono::milliseconds> deadline = {};
  // Set only to take over the operation of a process that has failed.
  std::string id = {};
  // Set only for work that has begun elsewhere.
  std::optional<WallTime> began = {};
};

// The table of a node's long-running tasks (see Operation), through which operators follow and
// cancel them. Finished operations are kept for inspection, and OperationHistory keeps them beyond
// the end of the process.
//
// A task that blocks, such as a backup, gets a thread from start(). Drains, rebalances and moves
// need no such thread, because OperationRunner runs them as coroutines. Thread-safe.
class GOAKT_INTERNAL_API Operations {
 public:
  static constexpr std::size_t kKept = 1'000;
  static constexpr std::chrono::hours kKeptFor{24};
  static constexpr std::size_t kAtOnce = 8;
  static constexpr std::size_t kMaxQueued = 64;
  static constexpr std::size_t kFailuresKept = 100'000;
  static constexpr std::size_t kFailuresShown = 100;

  // Called after each change of an operation's state.
  using Listener = std::function<void(const OperationStatus&)>;

  // `owner_tag` becomes a part of all ids and identifies the node.
  Operations(std::string owner_tag, Listener listener)
      : owner_tag_(std::move(owner_tag)), listener_(std::move(listener)) {}

  ~Operations() { drain(); }

  // Returns the tag of the member of a cluster with that remoting address, HOST:PORT.
  static std::string member_tag(std::string_view remoting_address);

  const std::string& owner_tag() const { return owner_tag_; }

  // The body of an operation. If it returns an error, the operation has failed, unless it was
  // cancelled.
  using Work = std::function<Status(Operation&)>;

  // Queues the operation and returns at once. Errors: mailbox_full if too many are queued,
  // system_shutting_down.
  [[nodiscard]] Result<OperationPtr> start(OperationRequest request, Work work);
  // Begins an operation whose work runs elsewhere, and so takes no thread and waits for none. Its
  // owner must call finish() before this object is destroyed.
  OperationPtr begin(OperationRequest request);
  // The two steps of begin(), for an operation that is pending in between.
  OperationPtr add(OperationRequest request);
  void mark_running(Operation& operation);
  void finish(Operation& operation, const Status& outcome);
  // Null if there is no such operation, or no longer.
  OperationPtr find(std::string_view id) const;
  // All operations that are kept, newest first.
  std::vector<OperationPtr> all() const;
  // Returns false if the operation has already finished or committed.
  bool cancel(Operation& operation);

  // Cancels all operations, and waits for those of start(). Call it before something is destroyed
  // that their work uses. Later calls of start() fail.
  void drain();

  // The number of operations that have not finished.
  std::size_t running() const;

  struct Count {
    std::string type;
    std::string result;  // the final state
    std::uint64_t count = 0;
  };

  // The numbers of operations that have finished since the start of the node.
  std::vector<Count> counts() const;

 private:
  OperationPtr make_operation(OperationRequest request) const;
  void execute(Operation& operation, const Work& work);
  void forget_old() GOAKT_REQUIRES(mutex_);

  const std::string owner_tag_;
  const Listener listener_;
  mutable Mutex mutex_;
  std::deque<OperationPtr> kept_ GOAKT_GUARDED_BY(mutex_);  // oldest first
  std::vector<Count> counts_ GOAKT_GUARDED_BY(mutex_);
  bool stopping_ GOAKT_GUARDED_BY(mutex_) = false;
  BlockingPool pool_{"goakt-operation", kAtOnce};
};

}  // namespace goakt::operations
