#include "goakt/durable/storage/index_requests.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/durable/storage/pool.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace goakt::storage {

template <class T>
void IndexRequests::send(Queue& queue, std::function<Result<T>(Connection&)> request,
                         Callback<T> done) {
  const auto result = std::make_shared<std::optional<Result<T>>>();
  auto execute = [admit = options_.admit, request = std::move(request),
                  result](Connection& connection) {
    if (Status admitted = admit ? admit(connection) : Status(); !admitted)
      result->emplace(unexpected(std::move(admitted).error()));
    else
      result->emplace(request(connection));
  };
  auto finish = [done, result] {
    if (*result) return done(std::move(**result));
    done(fail(ErrorCode::request_timeout,
              "the request has waited for longer than state.timeout behind queries"));
  };
  MutexLock lock(mutex_);
  if (at_limit(Limit::waiting_queries, queue.waiting.size() == kMaxWaiting)) {
    lock.unlock();
    return done(fail(ErrorCode::state_unavailable,
                     std::to_string(kMaxWaiting) + " queries are waiting; try again later"));
  }
  queue.waiting.push_back({clock_.now(), std::move(execute), std::move(finish)});
  dispatch();
}

void IndexRequests::query(IndexQuery query, Callback<IndexPage> done) {
  Queue& queue = query.output == IndexQuery::Output::count ? counts_ : pages_;
  send<IndexPage>(
      queue, [query = std::move(query)](Connection& connection) { return connection.query(query); },
      std::move(done));
}

void IndexRequests::list_stale(StaleQuery query, Callback<std::vector<StaleRow>> done) {
  send<std::vector<StaleRow>>(
      backfill_,
      [query = std::move(query)](Connection& connection) { return connection.list_stale(query); },
      std::move(done));
}

void IndexRequests::reindex(std::vector<Reindex> rows, Callback<std::int64_t> done) {
  send<std::int64_t>(
      backfill_,
      [rows = std::move(rows)](Connection& connection) { return connection.reindex(rows); },
      std::move(done));
}

void IndexRequests::dispatch() {
  const auto running = [this] { return backfill_.running + counts_.running + pages_.running; };
  // A backfill sends one request at a time, so counts get their turns between two of them.
  for (Queue* queue : {&backfill_, &counts_})
    if (!queue->waiting.empty() && running() == pages_.running && running() < kConnections)
      start_next(*queue);
  while (!pages_.waiting.empty() && running() < kConnections) start_next(pages_);
}

void IndexRequests::start_next(Queue& queue) {
  Waiting next = std::move(queue.waiting.front());
  queue.waiting.pop_front();
  // Its caller has probably given up, and the time is better spent on those behind it.
  if (clock_.now() > time_after(next.since, options_.timeout)) next.execute = [](Connection&) {};
  ++queue.running;
  Pool& pool = options_.index_pool ? *options_.index_pool : *options_.pool;
  pool.run(std::move(next.execute), [this, &queue, finish = std::move(next.finish)] {
    {
      MutexLock lock(mutex_);
      --queue.running;
      dispatch();
    }
    finish();
  });
}

}  // namespace goakt::storage
