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
void IndexRequests::send(Lane& lane, std::function<Result<T>(Connection&)> request,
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
  if (at_limit(Limit::waiting_queries, lane.waiting.size() == kMaxWaiting)) {
    lock.unlock();
    return done(fail(ErrorCode::state_unavailable,
                     std::to_string(kMaxWaiting) + " queries are waiting; try again later"));
  }
  lane.waiting.push_back({clock_.now(), std::move(execute), std::move(finish)});
  dispatch();
}

void IndexRequests::query(IndexQuery query, Callback<IndexPage> done) {
  Lane& lane = query.output == IndexQuery::Output::count ? counts_ : pages_;
  send<IndexPage>(
      lane, [query = std::move(query)](Connection& connection) { return connection.query(query); },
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
  for (Lane* lane : {&backfill_, &counts_})
    if (!lane->waiting.empty() && running() == pages_.running && running() < kConnections)
      start_next(*lane);
  while (!pages_.waiting.empty() && running() < kConnections) start_next(pages_);
}

void IndexRequests::start_next(Lane& lane) {
  Waiting next = std::move(lane.waiting.front());
  lane.waiting.pop_front();
  // Its caller has probably given up, and the time is better spent on those behind it.
  if (clock_.now() > time_after(next.since, options_.timeout)) next.execute = [](Connection&) {};
  ++lane.running;
  Pool& pool = options_.index_pool ? *options_.index_pool : *options_.pool;
  pool.run(std::move(next.execute), [this, &lane, finish = std::move(next.finish)] {
    {
      MutexLock lock(mutex_);
      --lane.running;
      dispatch();
    }
    finish();
  });
}

}  // namespace goakt::storage
