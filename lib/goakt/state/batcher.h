#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/state/engine.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <deque>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace goakt::state {

struct Load {
  std::string id;
};

// Only finds out whether the database serves requests.
struct Probe {};

using Request = std::variant<Load, Save, Verify, Lookup, Probe>;

// Only the member for the type of the request is set.
struct Response {
  Loaded row = {};
  std::vector<DueMessage> messages = {};
  Found reply = {};
};

// What the database says to one request of a batch that it has executed.
using Verdict = tl::expected<Response, Refusal>;

// A request from its submission until it has a result.
struct Call {
  // Errors: state_conflict and state_unavailable if the request was not applied and never will be;
  // otherwise state_outcome_unknown.
  using Done = std::function<void(Result<Response>)>;

  Call(Request what, Done then) : request(std::move(what)), done(std::move(then)) {}

  // Returns the id of the actor. It is empty for a Probe.
  std::string_view id() const;

  const Request request;
  const Done done;
  // Any thread may set it. The request is then not sent again, and may get no result.
  std::atomic<bool> is_abandoned{false};

  // For the Batcher.
  TimePoint submitted{};
  TimePoint queued{};           // when it has joined the end of its queue
  bool may_be_applied = false;  // an attempt has had no response
  std::size_t max_batch = std::numeric_limits<std::size_t>::max();  // in calls
  std::optional<TimePoint> blocked_since;
  std::string blocked_by;  // the error of its last attempt
};

using CallPtr = std::shared_ptr<Call>;

// Calls of one type that are sent as one transaction.
struct Batch {
  // Sends the requests, and returns the value for `results`. Blocks.
  Result<std::vector<Verdict>> execute(Connection& connection) const;

  std::vector<CallPtr> calls;
  Result<std::vector<Verdict>> results = {};  // one for each call
};

// The calls that have been blocked for too long.
struct Blockage {
  std::size_t calls = 0;
  std::string id = {};     // of the one that has been blocked longest
  std::string error = {};  // of its last attempt
};

// Group commit, without I/O: a connection that becomes free takes the requests that have arrived
// meanwhile. Repeats requests until they have a result; only loads expire. Not thread-safe.
//
// The calls of a batch that has met a lock or a statement timeout are blocked. They have a queue of
// their own, from which they are sent alone, in turn, and on at most half of the connections. So
// any number of them delays a later batch by one lock timeout at most, and they are not an outage.
class Batcher {
 public:
  static constexpr std::size_t kMaxCalls = 1'000;
  static constexpr std::size_t kMaxBytes = 4 << 20;

  struct Finished {
    CallPtr call;
    Result<Response> result;
  };

  // `timeout` is how long a load may take, and how long a call may be blocked without a report.
  Batcher(Duration timeout, std::size_t connections)
      : timeout_(timeout), max_retrying_(std::max<std::size_t>(1, connections / 2)) {}

  void add(CallPtr call, TimePoint now);
  // Returns the calls of the type that has waited longest, or one blocked call.
  std::optional<Batch> take();
  // Returns the calls of an executed batch that have a result, and queues the others again.
  std::vector<Finished> finish(Batch batch, TimePoint now);

  // Returns when the oldest call that has no result and is not blocked was queued.
  std::optional<TimePoint> waiting_since() const;
  // Returns the calls that have been blocked for the timeout.
  Blockage blockage(TimePoint now) const;

 private:
  using Queue = std::deque<CallPtr>;

  Queue* oldest_queue();
  void requeue(std::vector<CallPtr> calls);
  std::optional<Batch> take_blocked(const Queue* rival);

  const Duration timeout_;
  const std::size_t max_retrying_;
  std::array<Queue, std::variant_size_v<Request>> queues_;  // each with the oldest call first
  std::multiset<TimePoint> in_flight_;                      // the oldest Call::queued of each batch
  Queue blocked_;
  Queue retrying_;  // the blocked calls that are in flight, which `in_flight_` omits
  // The blocked calls share one place in line, behind those that were queued before this time.
  TimePoint last_retry_{};
};

}  // namespace goakt::state
