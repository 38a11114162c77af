#include "goakt/durable/storage/batcher.h"

#include <algorithm>
#include <span>
#include <utility>

namespace goakt::storage {

namespace {

std::string_view id_of(const CallPtr& call) {
  return call->id();
}

bool is_load(const CallPtr& call) {
  return std::holds_alternative<Load>(call->request);
}

bool may_be_mixed(const Call& call) {
  return call.first_failure == TimePoint::max() && !std::holds_alternative<Probe>(call.request);
}

// A batch that is apart is sent again as it is, so it must not be mixed. Keeps the order of ids.
auto calls_by_type(const std::vector<CallPtr>& calls) {
  std::map<std::size_t, std::vector<CallPtr>> groups;
  for (const CallPtr& call : calls) groups[call->request.index()].push_back(call);
  return groups;
}

TransactionSize size_of(const Request& request) {
  if (const auto* lookups = std::get_if<Lookups>(&request)) return {0, lookups->keys.size()};
  const auto* save = std::get_if<Save>(&request);
  if (save == nullptr) return {};
  return {save->size(), save->effects.size() + save->indexed.entries.size()};
}

Verdict verdict_of(Loaded& row) {
  if (row.is_locked) return tl::unexpected(Refusal::locked);
  if (row.is_deferred) return tl::unexpected(Refusal::deferred);
  return Response{.row = std::move(row)};
}

Verdict verdict_of(Saved& saved) {
  if (!saved) return tl::unexpected(saved.error());
  return Response{.prefetches = std::move(*saved)};
}

Verdict verdict_of(Verified& verified) {
  if (!verified) return tl::unexpected(verified.error());
  return Response{.messages = std::move(*verified)};
}

// Takes the replies from the front of `found`.
Verdict verdict_of(const Lookups& lookups, std::span<Found>& found) {
  if (found.empty() && !lookups.keys.empty()) return tl::unexpected(Refusal::deferred);
  Response response;
  for (; !found.empty() && response.replies.size() < lookups.keys.size(); found = found.subspan(1))
    response.replies.push_back(std::move(found.front()));
  return response;
}

Result<Responses> serve_calls(Connection& connection, const std::vector<CallPtr>& calls) {
  std::vector<std::string_view> loads;
  std::vector<const Save*> saves;
  std::vector<const Verify*> verifies;
  std::vector<Lookup> keys;
  for (const CallPtr& call : calls) {
    if (const auto* save = std::get_if<Save>(&call->request))
      saves.push_back(save);
    else if (const auto* verify = std::get_if<Verify>(&call->request))
      verifies.push_back(verify);
    else if (const auto* wanted = std::get_if<Lookups>(&call->request))
      for (const std::string& key : wanted->keys) keys.push_back({wanted->id, key});
    else
      loads.push_back(call->id());
  }
  std::vector<const Lookup*> lookups;
  for (const Lookup& key : keys) lookups.push_back(&key);
  return connection.serve({loads, saves, verifies, lookups});
}

// Returns the error of a call that will not be sent again.
Batcher::Finished give_up(CallPtr call, ErrorCode code, const std::string& reason) {
  if (call->may_be_applied) code = ErrorCode::state_outcome_unknown;
  return {std::move(call), fail(code, std::string(error_text(code)) + ": " + reason)};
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

bool Call::writes() const {
  return std::holds_alternative<Load>(request) || std::holds_alternative<Save>(request);
}

Result<std::vector<Verdict>> Batch::execute(Connection& connection) const {
  if (std::holds_alternative<Probe>(calls.front()->request)) {
    GOAKT_CHECK(connection.store_id());
    return std::vector<Verdict>(1);
  }
  GOAKT_TRY(Responses responses, serve_calls(connection, calls));
  auto loaded = responses.loaded.begin();
  auto saved = responses.saved.begin();
  auto verified = responses.verified.begin();
  std::span<Found> found = responses.found;
  std::vector<Verdict> verdicts;
  verdicts.reserve(calls.size());
  for (const CallPtr& call : calls) {
    const Request& request = call->request;
    verdicts.push_back(std::holds_alternative<Load>(request)   ? verdict_of(*loaded++)
                       : std::holds_alternative<Save>(request) ? verdict_of(*saved++)
                       : std::holds_alternative<Verify>(request)
                           ? verdict_of(*verified++)
                           : verdict_of(std::get<Lookups>(request), found));
  }
  return verdicts;
}

void Batcher::add(CallPtr call, TimePoint now) {
  call->submitted = now;
  call->size = size_of(call->request);
  if (call->size.is_full()) return send_apart(std::move(call), now);
  Queue& queue = queues_[call->request.index()];
  queue.push_back(std::move(call));
}

// -- Batches

bool Batcher::has_work_of(std::size_t small_calls) const {
  constexpr TransactionSize kSmall{.bytes = 8 << 10, .effects = 8};
  std::size_t work = 0;
  for (const Queue& queue : queues_) {
    for (const CallPtr& call : queue) {
      work += 1 + call->size.bytes / kSmall.bytes + call->size.effects / kSmall.effects;
      if (work >= small_calls) return true;
    }
  }
  return false;
}

std::optional<Batch> Batcher::take(TimePoint now, Mixing mixing) {
  for (std::size_t tried = 0; tried <= queues_.size(); ++tried) {
    const std::size_t turn = (turn_ + tried) % (queues_.size() + 1);
    if (auto batch =
            turn == queues_.size() ? take_apart(now) : take_beginning_with(queues_[turn], mixing)) {
      turn_ = turn + 1;
      return batch;
    }
  }
  return {};
}

void Batcher::take_from(Queue& queue, std::vector<CallPtr>& taken, TransactionSize& size) {
  const std::size_t limit =
      is_load(queue.front()) ? std::min(taken.size() + max_loads_, kMaxCalls) : kMaxCalls;
  for (; !queue.empty() && taken.size() < limit; queue.pop_front()) {
    if (drop_if_abandoned(queue.front())) continue;
    if ((size + queue.front()->size).is_full()) break;
    size = size + queue.front()->size;
    taken.push_back(std::move(queue.front()));
  }
}

std::optional<Batch> Batcher::take_beginning_with(Queue& first, Mixing mixing) {
  if (first.empty()) return {};
  std::vector<CallPtr> taken;
  TransactionSize size;
  take_from(first, taken, size);
  if (taken.empty()) return {};
  // Calls that have failed are at the fronts of their queues.
  const Call& leader = *taken.front();
  for (Queue& queue : queues_)
    if (&queue != &first && !queue.empty() && may_be_mixed(leader) &&
        may_be_mixed(*queue.front()) &&
        (mixing == Mixing::all || queue.front()->writes() == leader.writes()))
      take_from(queue, taken, size);
  if (taken.size() == 1) return Batch{std::move(taken)};

  // Two activations of one actor may both have a request. The later one waits.
  std::ranges::stable_sort(taken, {}, id_of);
  Batch batch;
  batch.calls.reserve(taken.size());
  std::vector<CallPtr> repeated;
  for (CallPtr& call : taken) {
    const bool is_repeated = !batch.calls.empty() && id_of(batch.calls.back()) == id_of(call);
    (is_repeated ? repeated : batch.calls).push_back(std::move(call));
  }
  requeue(std::move(repeated));
  return batch;
}

std::optional<Batch> Batcher::take_apart(TimePoint now) {
  while (apart_in_flight_ < max_apart_ && !apart_.empty() && apart_.front().not_before <= now) {
    Batch batch = std::move(apart_.front());
    apart_.pop_front();
    std::erase_if(batch.calls, [this](const CallPtr& call) { return drop_if_abandoned(call); });
    if (batch.calls.empty()) continue;
    ++apart_in_flight_;
    return batch;
  }
  return {};
}

bool Batcher::drop_if_abandoned(const CallPtr& call) {
  if (!call->is_abandoned) return false;
  last_errors_.erase(call);
  return true;
}

// -- Retries

void Batcher::send_apart(CallPtr call, TimePoint not_before) {
  apart_.push_back({.calls = {std::move(call)}, .is_apart = true, .not_before = not_before});
}

// One batch for all of them takes at most one lock timeout, however many rows are locked. A
// statement that was cancelled counts too, because it has usually waited for a lock.
void Batcher::retry_locked(CallPtr call, TimePoint not_before) {
  for (Batch& batch : apart_) {
    if (!batch.locked || batch.calls.empty() || batch.calls.size() == kMaxCalls ||
        batch.calls.front()->request.index() != call->request.index() ||
        (*batch.locked + call->size).is_full())
      continue;
    const auto is_at_limit = [&](const CallPtr& one) {
      return batch.calls.size() >= one->max_batch;
    };
    if (is_at_limit(call) || std::ranges::any_of(batch.calls, is_at_limit)) continue;
    const auto place = std::ranges::lower_bound(batch.calls, call->id(), {}, id_of);
    if (place != batch.calls.end() && id_of(*place) == call->id()) continue;
    batch.locked = *batch.locked + call->size;
    batch.calls.insert(place, std::move(call));
    return;
  }
  const TransactionSize size = call->size;
  send_apart(std::move(call), not_before);
  apart_.back().locked = size;
}

void Batcher::requeue(std::vector<CallPtr> calls) {
  for (; !calls.empty(); calls.pop_back())
    queues_[calls.back()->request.index()].push_front(calls.back());
}

// Most of these calls are not at fault, so they precede those that are known to be slow.
void Batcher::split(const std::vector<CallPtr>& calls) {
  const std::size_t part_size = (calls.size() + kMaxParts - 1) / kMaxParts;
  for (const auto& [type, group] : calls_by_type(calls)) {
    for (std::size_t i = 0; i < group.size(); ++i) {
      if (i % part_size == 0) apart_.push_front({.calls = {}, .is_apart = true});
      apart_.front().calls.push_back(group[i]);
      group[i]->max_batch = calls.size() / 2;
    }
  }
  if (std::ranges::any_of(calls, is_load)) max_loads_ = std::min(max_loads_, calls.size() / 2);
}

// -- Results

std::vector<Batcher::Finished> Batcher::finish(Batch batch, TimePoint now) {
  if (batch.is_apart) --apart_in_flight_;
  std::vector<Finished> finished;
  if (batch.results)
    on_verdicts(std::move(batch), now, finished);
  else
    on_failure(std::move(batch), now, finished);
  for (const Finished& one : finished) last_errors_.erase(one.call);
  return finished;
}

void Batcher::on_verdicts(Batch batch, TimePoint now, std::vector<Finished>& finished) {
  constexpr const char* kLocked = "another transaction holds a lock that the request needs";
  if (max_loads_ < kMaxCalls && batch.count<Load>() >= max_loads_)
    max_loads_ = std::min(max_loads_ + max_loads_ / 8 + 1, kMaxCalls);
  bool has_locked = false;
  std::vector<CallPtr> deferred;
  finished.reserve(batch.calls.size());
  for (std::size_t i = 0; i < batch.calls.size(); ++i) {
    CallPtr& call = batch.calls[i];
    if (Verdict& verdict = (*batch.results)[i]) {
      finished.push_back({std::move(call), std::move(*verdict)});
    } else if (verdict.error() == Refusal::deferred) {
      deferred.push_back(std::move(call));
    } else if (verdict.error() != Refusal::locked) {
      finished.push_back(give_up(std::move(call), ErrorCode::state_conflict,
                                 verdict.error() == Refusal::lost
                                     ? "the database has lost committed changes of the grain"
                                     : "another activation has loaded the grain"));
    } else {
      has_locked = true;
      last_errors_[call] = kLocked;
      // At first, the lock is usually that of a passing commit.
      retry_locked(std::move(call), batch.locked ? now + kRetryDelay : now);
    }
  }
  // They stay among themselves, because newer calls with lower ids would overtake them for ever.
  for (auto& [type, group] : calls_by_type(deferred))
    apart_.push_front({.calls = std::move(group), .is_apart = true});
  if (has_locked) expire_loads(kLocked, now, finished);
}

void Batcher::on_failure(Batch batch, TimePoint now, std::vector<Finished>& finished) {
  const Error& error = batch.results.error();
  const std::string reason = error.message();
  // Any other failure may be due to a single call: to its data, a lock, or the time that it takes.
  bool is_outage = error.is(ErrorCode::state_unavailable);
  for (const CallPtr& call : batch.calls) {
    call->first_failure = std::min(call->first_failure, now);
    if (last_success_ > call->first_failure) is_outage = false;
    if (error.is(ErrorCode::state_outcome_unknown) && std::holds_alternative<Save>(call->request))
      call->may_be_applied = true;
    last_errors_[call] = reason;
  }
  if (gives_up_)
    for (const CallPtr& call : batch.calls)
      finished.push_back(
          give_up(call, ErrorCode::state_conflict, "another datacenter has the store"));
  else if (is_outage && !batch.is_apart)
    requeue(std::move(batch.calls));
  else if (is_outage)
    apart_.push_back({.calls = std::move(batch.calls), .is_apart = true, .locked = batch.locked});
  else if (batch.calls.size() > 1)
    split(batch.calls);
  else if (is_rejection(error))
    finished.push_back(give_up(batch.calls.front(), ErrorCode::state_unavailable, reason));
  else if (error.is(ErrorCode::request_timeout))
    retry_locked(batch.calls.front(), now + kRetryDelay);
  else
    send_apart(batch.calls.front(), now + kRetryDelay);
  expire_loads(reason, now, finished);
}

// Also those that were never sent, because other requests may occupy all connections.
void Batcher::expire_loads(const std::string& reason, TimePoint now,
                           std::vector<Finished>& finished) {
  const auto expire = [&](const CallPtr& call) {
    if (!is_load(call) || now - call->submitted < timeout_) return false;
    finished.push_back(give_up(call, ErrorCode::state_unavailable, reason));
    return true;
  };
  std::erase_if(queues_[Request(Load()).index()], expire);
  for (Batch& waiting : apart_) std::erase_if(waiting.calls, expire);
}

const std::string* Batcher::last_error(const CallPtr& call) const {
  const auto found = last_errors_.find(call);
  return found == last_errors_.end() ? nullptr : &found->second;
}

Blockage Batcher::blockage(TimePoint now) const {
  Blockage blockage;
  TimePoint oldest = TimePoint::max();
  for (const auto& [call, error] : last_errors_) {
    if (call->is_abandoned || call->id().empty() || now - call->submitted < timeout_) continue;
    ++blockage.calls;
    if (call->submitted >= oldest) continue;
    oldest = call->submitted;
    blockage.id = call->id();
    blockage.error = error;
  }
  return blockage;
}

}  // namespace goakt::storage
