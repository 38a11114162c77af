#include "goakt/durable/storage/failures/failure_recorder.h"

#include "goakt/base/grain_id.h"
#include "goakt/base/limits.h"
#include "goakt/base/logging/stack_frame.h"

#include <algorithm>
#include <iterator>

namespace goakt::storage {

namespace {

// The body of a response is left out, because logs have more readers than the role operator.
void log_stored_failure(const Logger& logger, const FailureRow& row) {
  const Failure& failure = row.failure;
  Logger line = logger.with({{"actor", GrainId(row.id).text()}, {"in", name_of(failure.kind)}});
  const auto add = [&line]<class Value>(std::string_view key, const Value& value) {
    if (value != Value()) line = line.with({{key, value}});
  };
  add("name", failure.name);
  add("messageType", failure.message_type);
  add("attempt", failure.attempt);
  add("request", failure.http_request);
  add("status", failure.http_status);
  add("place", failure.place);
  add("requestId", failure.request_id);
  add("traceId", failure.trace_id);
  line.warn("a durable grain has had a failure", {{"count", row.count}, {"error", failure.error}});
}

}  // namespace

void FailureRecorder::record(const std::string& id, Failure failure, std::span<void* const> stack,
                             WallTime at) {
  failure.sanitize();
  const std::int64_t digest = failure.digest();
  Waiting added{{id, std::move(failure), at, at}, digest, {stack.begin(), stack.end()}};

  MutexLock lock(mutex_);
  const auto [grain, is_new] = waiting_.try_emplace(id);
  std::vector<Waiting>& of_grain = grain->second;
  const bool is_in_line = !of_grain.empty();
  const auto earlier = std::ranges::find_if(of_grain, [&](const Waiting& waiting) {
    return waiting.digest == digest && waiting.stack == added.stack;
  });
  if (earlier != of_grain.end()) {
    added.row.first_at = earlier->row.first_at;
    added.row.count += earlier->row.count;
    of_grain.erase(earlier);
    --size_;
  } else if (at_limit(Limit::waiting_failures,
                      size_ >= kMaxWaiting || of_grain.size() == kMaxWaitingOfGrain)) {
    if (is_new) waiting_.erase(grain);
    return;
  }
  of_grain.push_back(std::move(added));
  ++size_;
  if (!is_in_line) line_.push_back(id);
  if (std::exchange(is_sending_, true)) return;
  lock.unlock();
  send_next();
}

// The request in flight may commit after the save that removes the state. So the next request
// removes the failures again, by a row with the count 0.
void FailureRecorder::forget(const std::string& id) {
  MutexLock lock(mutex_);
  const auto grain = waiting_.find(id);
  if (grain == waiting_.end()) return;
  size_ = size_ - grain->second.size() + 1;
  grain->second.assign(1, Waiting{{.id = id, .failure = {}, .count = 0}, 0, {}});
  std::erase(line_, id);
  line_.push_front(id);
}

// A grain whose failures are taken keeps an empty entry until the next call, for forget().
std::vector<FailureRecorder::Waiting> FailureRecorder::take_next() {
  std::erase_if(waiting_, [](const auto& grain) { return grain.second.empty(); });
  std::vector<Waiting> taken;
  for (; !line_.empty(); line_.pop_front()) {
    const auto grain = waiting_.find(line_.front());
    if (taken.size() + grain->second.size() > kMaxRowsOfRequest) break;
    std::ranges::move(grain->second, std::back_inserter(taken));
    grain->second.clear();
    if (taken.back().row.count == 0) waiting_.erase(grain);
  }
  size_ -= taken.size();
  return taken;
}

// A request that fails is not repeated, because it may have been applied.
void FailureRecorder::send_next() {
  MutexLock lock(mutex_);
  std::vector<Waiting> failures = take_next();
  is_sending_ = !failures.empty();
  lock.unlock();
  if (failures.empty()) return;
  if (!host_.has_threads) return store(std::move(failures));
  namer_.submit([this, taken = std::move(failures)]() mutable { store(std::move(taken)); });
}

void FailureRecorder::store(std::vector<Waiting> failures) {
  std::vector<FailureRow> rows;
  for (Waiting& waiting : failures) {
    Failure& failure = waiting.row.failure;
    for (const std::string& frame : frame_texts(waiting.stack))
      failure.stack.append(failure.stack.empty() ? "" : "\n").append(frame);
    failure.place = place_in(waiting.stack);
    failure.sanitize();
    if (waiting.row.count != 0) log_stored_failure(host_.logger, waiting.row);
    rows.push_back(std::move(waiting.row));
  }
  std::ranges::stable_sort(rows, {}, &FailureRow::id);
  host_.send(
      [sorted = std::move(rows)](Connection& database) { return database.add_failures(sorted); },
      [this](const Status&) { host_.timers(kPause, [this] { send_next(); }); });
}

}  // namespace goakt::storage
