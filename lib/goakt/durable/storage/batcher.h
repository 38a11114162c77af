#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/transaction_size.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace goakt::storage {

struct Load {
  std::string id;
};

// A database request that has no effect, and only tests whether the database is available.
struct Probe {};

using Request = std::variant<Load, Save, Verify, Lookups, Probe>;

// The database's response to one request of a durable grain, such as a load or a save. Only the
// members that apply to that type of request are set.
struct Response {
  Loaded row = {};
  std::vector<DueMessage> messages = {};
  std::vector<Prefetch> prefetches = {};
  std::vector<Found> replies = {};  // for the first keys
};

// What the database says to one request of a batch that it has executed.
using Verdict = tl::expected<Response, Refusal>;

// The state of one database request, from its submission until it has a result.
struct Call {
  // Errors: state_conflict and state_unavailable if the request was not applied and never will be;
  // otherwise state_outcome_unknown.
  using Done = std::function<void(Result<Response>)>;

  Call(Request what, Done then) : request(std::move(what)), done(std::move(then)) {}

  // Returns the id of the actor. It is empty for a Probe.
  std::string_view id() const;
  // Returns true for a Load and a Save.
  bool writes() const;

  const Request request;
  const Done done;
  // Any thread may set it. The request is then not sent again, and may get no result.
  std::atomic<bool> is_abandoned{false};

  // Batcher::add sets these two.
  TimePoint submitted{};
  TransactionSize size;

  // For the Batcher.
  TimePoint first_failure = TimePoint::max();  // of a batch with this call
  bool may_be_applied = false;                 // an attempt has had no response
  std::size_t max_batch = SIZE_MAX;            // half the calls of the last batch that was split
};

using CallPtr = std::shared_ptr<Call>;

// A group of database requests (Call objects) that are sent in one round trip and committed
// together. They belong to different actors, and are sorted by actor id.
struct Batch {
  // Sends the requests, and returns the value for `results`. Blocks.
  Result<std::vector<Verdict>> execute(Connection& connection) const;

  // Returns the number of calls with that type of request.
  template <class R>
  std::size_t count() const {
    return static_cast<std::size_t>(std::ranges::count_if(
        calls, [](const CallPtr& call) { return std::holds_alternative<R>(call->request); }));
  }

  std::vector<CallPtr> calls;
  Result<std::vector<Verdict>> results = {};  // one for each call

  // For the Batcher.
  bool is_apart = false;
  std::optional<TransactionSize> locked = {};  // the size, if all its calls have met a lock
  TimePoint not_before = TimePoint::min();
};

// A summary of the database requests that are stuck in a Batcher. A request is stuck if it has
// failed at least once, and still has no result after the timeout that was passed to the Batcher's
// constructor.
struct Blockage {
  std::size_t calls = 0;
  std::string id = {};     // of the oldest one
  std::string error = {};  // of its last attempt
};

// Implements group commit for the database requests of durable grains. Whenever a connection
// becomes free, the Batcher combines the requests that have arrived meanwhile into one batch. A
// failed request is retried until it has a result; only a request to load a grain can time out. The
// Batcher does no I/O, and is not thread-safe.
//
// Requests of different types, such as loads and saves, normally share a batch. Requests that have
// failed are retried only with others of their type, because a database that refuses writes may
// still serve reads.
//
// If a batch fails and one of its requests may be the cause, the batch is split into parts. The
// parts are never combined again, because the size of the batch may itself have caused the failure.
//
// Three sorts of requests could hold up others, so they are sent in separate batches, which may use
// at most half of the connections:
// - large saves;
// - requests that were blocked by a database lock, which are retried together in one batch;
// - the parts of a split batch.
//
// Each type of ordinary request has its own queue, and the separate batches share one more. Free
// connections serve these queues in rotation. The separate batches therefore delay a later batch by
// at most one lock timeout or one transaction, no matter how many of them are waiting.
class Batcher {
 public:
  static constexpr std::size_t kMaxCalls = 1'000;
  // Two splits leave each call of a batch alone.
  static constexpr std::size_t kMaxParts = 32;
  static constexpr auto kRetryDelay = std::chrono::milliseconds(100);

  // Which types of requests may share a batch.
  enum class Mixing : std::uint8_t { all, reads_or_writes };

  struct Finished {
    CallPtr call;
    Result<Response> result;
  };

  // `timeout` is how long a load may take, and how long a call may be blocked without a report.
  Batcher(Duration timeout, std::size_t connections)
      : timeout_(timeout), max_apart_(std::max<std::size_t>(1, connections / 2)) {}

  void add(CallPtr call, TimePoint now);
  std::optional<Batch> take(TimePoint now, Mixing mixing = Mixing::all);
  // Like take(), but leaves the ordinary calls in their queues.
  std::optional<Batch> take_apart(TimePoint now);
  // Returns true if the ordinary calls that wait are at least as much work as that many small ones.
  bool has_work_of(std::size_t small_calls) const;
  // Returns the calls of an executed batch that have a result, and queues the others again. take()
  // may hold those back for kRetryDelay.
  std::vector<Finished> finish(Batch batch, TimePoint now);

  // While it is set, a call that fails is not retried, because the store has gone to another
  // datacenter.
  void set_gives_up(bool gives_up) { gives_up_ = gives_up; }

  // Records that the database has served a request, which need not be one of these calls.
  void on_success(TimePoint now) { last_success_ = now; }

  TimePoint last_success() const { return last_success_; }

  // Returns the error of the last attempt of a call that has no result yet, or null.
  const std::string* last_error(const CallPtr& call) const;
  Blockage blockage(TimePoint now) const;

 private:
  using Queue = std::deque<CallPtr>;

  std::optional<Batch> take_beginning_with(Queue& first, Mixing mixing);
  void take_from(Queue& queue, std::vector<CallPtr>& taken, TransactionSize& size);
  bool drop_if_abandoned(const CallPtr& call);
  void send_apart(CallPtr call, TimePoint not_before);
  void retry_locked(CallPtr call, TimePoint not_before);
  void requeue(std::vector<CallPtr> calls);
  void split(const std::vector<CallPtr>& calls);
  void on_verdicts(Batch batch, TimePoint now, std::vector<Finished>& finished);
  void on_failure(Batch batch, TimePoint now, std::vector<Finished>& finished);
  void expire_loads(const std::string& reason, TimePoint now, std::vector<Finished>& finished);

  const Duration timeout_;
  const std::size_t max_apart_;
  std::array<Queue, std::variant_size_v<Request>> queues_;  // no save in them fills a transaction
  std::deque<Batch> apart_;
  std::size_t apart_in_flight_ = 0;
  bool gives_up_ = false;
  // Of one batch. Loads that have expired come back as new calls, so Call::max_batch misses them.
  std::size_t max_loads_ = kMaxCalls;
  TimePoint last_success_ = TimePoint::min();
  std::size_t turn_ = 0;  // an index of `queues_`; their number means `apart_`
  std::map<CallPtr, std::string> last_errors_;  // of calls that are queued or in flight
};

}  // namespace goakt::storage
