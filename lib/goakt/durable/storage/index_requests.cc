#include "goakt/durable/storage/index_requests.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/durable/storage/if_admitted.h"
#include "goakt/durable/storage/pool.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

namespace goakt::storage {

namespace {

tl::unexpected<Error> too_many_queries() {
  return fail(ErrorCode::state_unavailable,
              std::to_string(IndexRequests::kMaxWaiting) + " queries are waiting; try again later");
}

tl::unexpected<Error> expired_behind_queries() {
  return fail(ErrorCode::request_timeout,
              "the request has waited for longer than state.timeout behind queries");
}

// Returns a task for a Pool that sets `result`.
template <class T, class Send>
auto index_task(const Options& options, std::shared_ptr<Result<T>> result, Send request) {
  return [admit = options.admit, result, request = std::move(request)](Connection& connection) {
    *result = if_admitted(admit, connection, request);
  };
}

}  // namespace

template <class Item>
std::deque<Item>& IndexRequests::Turns<Item>::operator[](const std::string& name) {
  for (auto& queue : queues_)
    if (queue.first == name) return queue.second;
  return queues_.emplace_back(name, std::deque<Item>()).second;
}

template <class Item>
std::deque<Item>* IndexRequests::Turns<Item>::next() {
  queues_.remove_if([](const auto& queue) { return queue.second.empty(); });
  if (queues_.empty()) return nullptr;
  queues_.splice(queues_.end(), queues_, queues_.begin());
  return &queues_.back().second;
}

template <class T>
void IndexRequests::send_slow(const std::string& queue, TimePoint since,
                              std::function<Result<T>(Connection&)> request, Callback<T> done) {
  const auto result = std::make_shared<Result<T>>(expired_behind_queries());
  MutexLock lock(mutex_);
  if (at_limit(Limit::waiting_queries, slow_[queue].size() >= kMaxWaiting)) {
    lock.unlock();
    return done(too_many_queries());
  }
  slow_[queue].push_back({since, index_task(options_, result, std::move(request)),
                          [done, result] { done(std::move(*result)); }});
  dispatch();
}

void IndexRequests::query(IndexQuery query, Callback<IndexPage> done) {
  Page page{clock_.now(), std::move(query), std::move(done)};
  if (page.query.output == IndexQuery::Output::count) return query_slowly(std::move(page));
  MutexLock lock(mutex_);
  std::deque<Page>& queue = pages_[page.query.kind];
  if (at_limit(Limit::waiting_queries, queue.size() >= kMaxWaiting)) {
    lock.unlock();
    return page.done(too_many_queries());
  }
  queue.push_back(std::move(page));
  dispatch();
}

void IndexRequests::query_slowly(Page page) {
  const bool is_count = page.query.output == IndexQuery::Output::count;
  send_slow<IndexPage>(
      (is_count ? "counts of " : "pages of ") + page.query.kind, page.since,
      [query = page.query](Connection& connection) { return connection.query(query); },
      std::move(page.done));
}

void IndexRequests::list_stale(StaleQuery query, Callback<std::vector<StaleRow>> done) {
  send_slow<std::vector<StaleRow>>(
      "backfill", clock_.now(),
      [query = std::move(query)](Connection& connection) { return connection.list_stale(query); },
      std::move(done));
}

void IndexRequests::reindex(std::vector<Reindex> rows, Callback<std::int64_t> done) {
  send_slow<std::int64_t>(
      "backfill", clock_.now(),
      [rows = std::move(rows)](Connection& connection) { return connection.reindex(rows); },
      std::move(done));
}

void IndexRequests::dispatch() {
  for (; free_connections_ > 0; --free_connections_) {
    if (auto* const slow = is_slow_running_ ? nullptr : slow_.next())
      start_slow(*slow);
    else if (auto* const pages = pages_.next())
      start_pages(*pages);
    else
      return;
  }
}

// The caller has then probably given up, and the time is better spent on those behind it.
bool IndexRequests::has_expired(TimePoint since) const {
  return clock_.now() > time_after(since, options_.timeout);
}

void IndexRequests::start_slow(std::deque<Slow>& queue) {
  Slow next = std::move(queue.front());
  queue.pop_front();
  if (has_expired(next.since)) next.execute = [](Connection&) {};
  is_slow_running_ = true;
  pool().run(std::move(next.execute), [this, finish = std::move(next.finish)] {
    {
      MutexLock lock(mutex_);
      is_slow_running_ = false;
      ++free_connections_;
      dispatch();
    }
    finish();
  });
}

void IndexRequests::start_pages(std::deque<Page>& queue) {
  const bool is_late = has_expired(queue.front().since);
  const std::size_t share =
      is_late ? 1 : std::clamp<std::size_t>(queue.size() / free_connections_, 1, kMaxPipelined);
  std::vector<Page> pages;
  std::vector<IndexQuery> queries;
  for (; pages.size() < share; queue.pop_front()) {
    IndexQuery& sliced = queries.emplace_back(queue.front().query);
    sliced.timeout = std::min(sliced.timeout, kSlice);
    pages.push_back(std::move(queue.front()));
  }
  using Results = Result<std::vector<IndexPage>>;
  const auto results = std::make_shared<Results>();
  auto request = [is_late, queries = std::move(queries)](Connection& connection) -> Results {
    if (is_late) return expired_behind_queries();
    return connection.query_some(queries);
  };
  pool().run(index_task(options_, results, std::move(request)),
             [this, pages = std::make_shared<std::vector<Page>>(std::move(pages)), results] {
               finish_pages(std::move(*pages), std::move(*results));
             });
}

void IndexRequests::finish_pages(std::vector<Page> pages, Result<std::vector<IndexPage>> results) {
  {
    MutexLock lock(mutex_);
    std::deque<Page>& queue = pages_[pages.front().query.kind];
    for (; pages.size() > (results ? results->size() : 1); pages.pop_back())
      queue.push_front(std::move(pages.back()));
    ++free_connections_;
    dispatch();
  }
  if (results) {
    for (std::size_t i = 0; i < pages.size(); ++i) pages[i].done(std::move((*results)[i]));
  } else if (Page& page = pages.front(); results.error().is(ErrorCode::request_timeout) &&
                                         page.query.timeout > kSlice && !has_expired(page.since)) {
    query_slowly(std::move(page));
  } else {
    page.done(unexpected(std::move(results).error()));
  }
}

}  // namespace goakt::storage
