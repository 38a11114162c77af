#include "goakt/state/batcher.h"

#include <algorithm>
#include <utility>

namespace goakt::state {

namespace {

using Results = Result<std::vector<Verdict>>;

std::string_view id_of(const CallPtr& call) {
  return call->id();
}

std::size_t size_of(const Call& call) {
  const auto* save = std::get_if<Save>(&call.request);
  return save == nullptr ? 0 : save->size();
}

TimePoint queue_time_of(const CallPtr& call) {
  return call->queued;
}

TimePoint oldest_queue_time(const Batch& batch) {
  return std::ranges::min(batch.calls, {}, queue_time_of)->queued;
}

template <class R>
std::vector<const R*> requests_of(const std::vector<CallPtr>& calls) {
  std::vector<const R*> requests;
  requests.reserve(calls.size());
  for (const CallPtr& call : calls) requests.push_back(&std::get<R>(call->request));
  return requests;
}

Results load(Connection& connection, const std::vector<CallPtr>& calls) {
  std::vector<std::string_view> ids(calls.size());
  std::ranges::transform(calls, ids.begin(), id_of);
  GOAKT_TRY(auto rows, connection.load(ids));
  Results::value_type results;
  for (Loaded& row : rows)
    results.push_back(row.is_locked ? Verdict(tl::unexpect, Refusal::locked)
                                    : Verdict(Response{.row = std::move(row)}));
  return results;
}

Results save(Connection& connection, const std::vector<CallPtr>& calls) {
  GOAKT_TRY(const auto saves, connection.save(requests_of<Save>(calls)));
  Results::value_type results;
  for (const Saved& saved : saves)
    results.push_back(saved ? Verdict() : Verdict(tl::unexpect, saved.error()));
  return results;
}

Results verify(Connection& connection, const std::vector<CallPtr>& calls) {
  GOAKT_TRY(auto verifies, connection.verify(requests_of<Verify>(calls)));
  Results::value_type results;
  for (Verified& verified : verifies)
    results.push_back(verified ? Verdict(Response{.messages = std::move(*verified)})
                               : Verdict(tl::unexpect, verified.error()));
  return results;
}

Results look_up(Connection& connection, const std::vector<CallPtr>& calls) {
  GOAKT_TRY(auto replies, connection.look_up(requests_of<Lookup>(calls)));
  Results::value_type results;
  for (Found& reply : replies) results.push_back(Response{.reply = std::move(reply)});
  return results;
}

Results probe(Connection& connection) {
  GOAKT_CHECK(connection.store_id());
  return Results::value_type{Response()};
}

// Returns the error of a call that will not be sent again.
Batcher::Finished give_up(CallPtr call, ErrorCode code, const std::string& reason) {
  if (call->may_be_applied) code = ErrorCode::state_outcome_unknown;
  return {std::move(call), fail(code, std::string(error_text(code)) + ": " + reason)};
}

// If the lock may be that of the call's own commit, which waits for a standby, it is an outage.
bool blocks(const Error& error, const Call& call) {
  return error.is(ErrorCode::request_timeout) && !call.may_be_applied &&
         !std::holds_alternative<Probe>(call.request);
}

}  // namespace

std::string_view Call::id() const {
  return std::visit(
      [](const auto& what) -> std::string_view {
        if constexpr (requires { what.id; })
          return what.id;
        else
          return {};
      },
      request);
}

Result<std::vector<Verdict>> Batch::execute(Connection& connection) const {
  const Request& first = calls.front()->request;
  return std::holds_alternative<Load>(first)     ? load(connection, calls)
         : std::holds_alternative<Save>(first)   ? save(connection, calls)
         : std::holds_alternative<Verify>(first) ? verify(connection, calls)
         : std::holds_alternative<Lookup>(first) ? look_up(connection, calls)
                                                 : probe(connection);
}

void Batcher::add(CallPtr call, TimePoint now) {
  call->submitted = call->queued = now;
  queues_[call->request.index()].push_back(std::move(call));
}

Batcher::Queue* Batcher::oldest_queue() {
  Queue* oldest = nullptr;
  for (Queue& queue : queues_) {
    while (!queue.empty() && queue.front()->is_abandoned) queue.pop_front();
    if (!queue.empty() && (oldest == nullptr || queue.front()->queued < oldest->front()->queued))
      oldest = &queue;
  }
  return oldest;
}

// `rival` is the queue that is served otherwise, if there is one.
std::optional<Batch> Batcher::take_blocked(const Queue* rival) {
  while (!blocked_.empty() && blocked_.front()->is_abandoned) blocked_.pop_front();
  if (blocked_.empty() || retrying_.size() == max_retrying_ ||
      (rival != nullptr && rival->front()->queued <= last_retry_))
    return {};
  retrying_.push_back(std::move(blocked_.front()));
  blocked_.pop_front();
  return Batch{.calls = {retrying_.back()}};
}

std::optional<Batch> Batcher::take() {
  Queue* const queue = oldest_queue();
  if (auto retry = take_blocked(queue)) return retry;
  if (queue == nullptr) return {};
  std::vector<CallPtr> taken;
  std::size_t bytes = 0;
  const std::size_t max_calls = std::min(kMaxCalls, queue->front()->max_batch);
  do {
    CallPtr call = std::move(queue->front());
    queue->pop_front();
    if (!taken.empty() && call->is_abandoned) continue;
    bytes += size_of(*call);
    taken.push_back(std::move(call));
  } while (!queue->empty() && taken.size() < std::min(max_calls, queue->front()->max_batch) &&
           bytes < kMaxBytes);

  // Two activations of one actor may both have a request. The later one waits.
  std::ranges::stable_sort(taken, {}, id_of);
  Batch batch;
  std::vector<CallPtr> repeated;
  for (CallPtr& call : taken) {
    const bool is_repeated = !batch.calls.empty() && id_of(batch.calls.back()) == id_of(call);
    (is_repeated ? repeated : batch.calls).push_back(std::move(call));
  }
  requeue(std::move(repeated));
  in_flight_.insert(oldest_queue_time(batch));
  return batch;
}

void Batcher::requeue(std::vector<CallPtr> calls) {
  if (calls.empty()) return;
  Queue& queue = queues_[calls.front()->request.index()];
  queue.insert(queue.begin(), calls.begin(), calls.end());
  std::ranges::stable_sort(queue, {}, queue_time_of);
}

std::vector<Batcher::Finished> Batcher::finish(Batch batch, TimePoint now) {
  if (std::erase(retrying_, batch.calls.front()) != 0)
    last_retry_ = now;
  else
    in_flight_.erase(in_flight_.find(oldest_queue_time(batch)));
  std::vector<Finished> finished;
  if (batch.results) {
    finished.reserve(batch.calls.size());
    for (std::size_t i = 0; i < batch.calls.size(); ++i) {
      if (Verdict& verdict = (*batch.results)[i])
        finished.push_back({std::move(batch.calls[i]), std::move(*verdict)});
      else
        finished.push_back(give_up(std::move(batch.calls[i]), ErrorCode::state_conflict,
                                   verdict.error() == Refusal::lost
                                       ? "the database has lost committed changes of the actor"
                                       : "another activation has loaded the actor"));
    }
    return finished;
  }

  const Error& error = batch.results.error();
  std::vector<CallPtr> again;
  for (CallPtr& call : batch.calls) {
    if (error.is(ErrorCode::state_outcome_unknown) && std::holds_alternative<Save>(call->request))
      call->may_be_applied = true;
    if (blocks(error, *call)) {
      // Halving the batch would cost its other calls a lock timeout for each step.
      call->blocked_since = call->blocked_since.value_or(now);
      call->blocked_by = error.message();
      blocked_.push_back(std::move(call));
      continue;
    }
    // The time for which it was blocked does not count as an outage.
    if (std::exchange(call->blocked_since, std::nullopt)) call->queued = now;
    // The cause may be one of the calls, or that together they take longer than the timeout.
    if (!error.is(ErrorCode::state_unavailable))
      call->max_batch = error.is(ErrorCode::request_timeout) ? 1 : (batch.calls.size() + 1) / 2;
    if (is_rejection(error) && batch.calls.size() == 1)
      finished.push_back(give_up(std::move(call), ErrorCode::state_unavailable, error.message()));
    else
      again.push_back(std::move(call));
  }
  requeue(std::move(again));
  // Also those that were never sent, because older requests may occupy all connections.
  const auto expire = [&](const CallPtr& call) {
    if (!std::holds_alternative<Load>(call->request) || now - call->submitted < timeout_)
      return false;
    finished.push_back(give_up(call, ErrorCode::state_unavailable, error.message()));
    return true;
  };
  std::erase_if(queues_[Request(Load()).index()], expire);
  std::erase_if(blocked_, expire);
  return finished;
}

std::optional<TimePoint> Batcher::waiting_since() const {
  std::optional<TimePoint> oldest;
  if (!in_flight_.empty()) oldest = *in_flight_.begin();
  for (const Queue& queue : queues_)
    if (!queue.empty() && (!oldest || queue.front()->queued < *oldest))
      oldest = queue.front()->queued;
  return oldest;
}

Blockage Batcher::blockage(TimePoint now) const {
  std::size_t calls = 0;
  const Call* longest = nullptr;
  for (const Queue* queue : {&retrying_, &blocked_})
    for (const CallPtr& call : *queue) {
      if (call->is_abandoned || now - *call->blocked_since < timeout_) continue;
      ++calls;
      if (longest == nullptr || call->blocked_since < longest->blocked_since) longest = call.get();
    }
  if (longest == nullptr) return {};
  return {calls, std::string(longest->id()), longest->blocked_by};
}

}  // namespace goakt::state
