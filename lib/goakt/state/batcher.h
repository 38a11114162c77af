#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/state/engine.h"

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

// A request from its submission until it has a result.
struct Call {
  // Errors: state_conflict and state_unavailable if the request was not applied and never will be;
  // otherwise state_outcome_unknown.
  using Done = std::function<void(Result<Response>)>;

  Call(Request what, Done then) : request(std::move(what)), done(std::move(then)) {}

  const Request request;
  const Done done;
  // Any thread may set it. The request is then not sent again, and may get no result.
  std::atomic<bool> is_abandoned{false};

  // For the Batcher.
  TimePoint submitted{};
  TimePoint queued{};           // when it has joined the end of its queue
  bool may_be_applied = false;  // an attempt has had no response
  std::size_t max_batch = std::numeric_limits<std::size_t>::max();  // in calls
};

using CallPtr = std::shared_ptr<Call>;

// Calls of one type that are sent as one transaction.
struct Batch {
  // Sends the requests and sets `results`. Blocks.
  void execute(Connection& connection);

  std::vector<CallPtr> calls;
  // For each call; no value if its request was refused.
  Result<std::vector<std::optional<Response>>> results = {};
  // The calls that were refused with Refusal::lost.
  std::vector<CallPtr> lost = {};
};

// Group commit, without I/O: a connection that becomes free takes the requests that have arrived
// meanwhile. Repeats requests until they have a result; only loads expire. Not thread-safe.
//
// A request whose row is locked is sent alone, and joins the end of the queue after each attempt.
// So it delays the others by one lock timeout at most, and does not look like an outage.
class Batcher {
 public:
  static constexpr std::size_t kMaxCalls = 1'000;
  static constexpr std::size_t kMaxBytes = 4 << 20;

  struct Finished {
    CallPtr call;
    Result<Response> result;
  };

  explicit Batcher(Duration load_timeout) : load_timeout_(load_timeout) {}

  void add(CallPtr call, TimePoint now);
  // Returns the calls of the type that has waited longest, if there are any.
  std::optional<Batch> take();
  // Returns the calls of an executed batch that have a result, and queues the others again.
  std::vector<Finished> finish(Batch batch, TimePoint now);

  // Returns when the oldest call without a result was queued.
  std::optional<TimePoint> waiting_since() const;

 private:
  using Queue = std::deque<CallPtr>;

  Queue* oldest_queue();
  void requeue(std::vector<CallPtr> calls);

  const Duration load_timeout_;
  std::array<Queue, std::variant_size_v<Request>> queues_;  // each with the oldest call first
  std::multiset<TimePoint> in_flight_;                      // the oldest Call::queued of each batch
};

}  // namespace goakt::state
