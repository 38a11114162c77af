#include "goakt/stream/feed.h"

#include "goakt/actor/task.h"
#include "goakt/base/backoff.h"
#include "goakt/base/mutex.h"
#include "goakt/durable/storage/feed.h"
#include "goakt/durable/storage/stable_id.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/stream/runtime/wakeup.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

namespace goakt::internal {

namespace {

using EventPageResult = Result<storage::EventPage>;

// The reader of a history is told of commits, so its polls only make up for lost notifications.
constexpr Duration kIdleHistoryInterval = std::chrono::seconds(8);

Task<EventPageResult> read_event_page(ReceiveContext& ctx, storage::Client& database,
                                      const storage::EventQuery& query) {
  // The read may outlast this coroutine.
  const auto page = std::make_shared<EventPageResult>();
  Wakeup has_page(ctx);
  database.read_events(query, [page, waker = has_page.waker()](EventPageResult result) {
    *page = std::move(result);
    waker.wake();
  });
  GOAKT_CO_CHECK(co_await has_page);
  co_return std::move(*page);
}

// Wakes the reader of a grain's history when the grain has committed events since the last read
// began, or when the next poll is due. A reader of the feed is woken only for the next poll.
class CommitSignal {
 public:
  CommitSignal(storage::Client& database, const std::string& id) {
    if (!id.empty()) watch_ = database.watchers().watch(id, [this] { on_commit(); });
  }

  // Must precede each read, so that no commit falls between the two.
  void clear(TimePoint next_poll) {
    next_poll_ = next_poll;
    MutexLock lock(mutex_);
    has_news_ = false;
  }

  // Ends when the grain has committed, or at the time of the next poll.
  Task<Status> wait(ReceiveContext& ctx) {
    Wakeup wakeup(ctx, next_poll_);
    set_reader(wakeup.waker());
    co_return co_await wakeup;
  }

 private:
  void on_commit() {
    MutexLock lock(mutex_);
    has_news_ = true;
    std::exchange(reader_, Waker()).wake();
  }

  void set_reader(Waker reader) {
    MutexLock lock(mutex_);
    reader_ = reader;
    if (has_news_) reader.wake();
  }

  TimePoint next_poll_{};
  Mutex mutex_;
  bool has_news_ GOAKT_GUARDED_BY(mutex_) = false;
  Waker reader_ GOAKT_GUARDED_BY(mutex_);
  storage::EventWatchers::Watch watch_;  // last, so that it ends first
};

// Waits until there are events behind the cursor of the query, which it advances meanwhile.
Task<EventPageResult> await_event_page(ReceiveContext& ctx, storage::Client& database,
                                       storage::EventQuery& query, CommitSignal& commits) {
  const Duration longest = query.id.empty() ? storage::Client::kPollInterval : kIdleHistoryInterval;
  const Backoff interval{storage::Client::kPollInterval, longest};
  for (unsigned reads = 1;; ++reads) {
    commits.clear(ctx.clock().now() + interval.after(reads));
    EventPageResult page = co_await read_event_page(ctx, database, query);
    if (page ? page->has_more || !page->events.empty() : storage::is_rejection(page.error()))
      co_return page;
    if (page) query.after = page->next;
    GOAKT_CO_CHECK(co_await commits.wait(ctx));
  }
}

}  // namespace

Stream<StoredEvent> stored_events(std::string id, std::vector<std::string> kinds,
                                  EventOptions options) {
  ReceiveContext& ctx = co_await current_context;
  storage::Client* const database = state_client(ctx.system());
  if (database == nullptr)
    co_return fail(ErrorCode::invalid_argument, "events need an engine in SystemOptions::state");
  if (!id.empty()) GOAKT_CO_CHECK(GrainId(id).validate());
  storage::EventQuery query{std::move(id), std::move(kinds), std::nullopt, options.last,
                            kStreamCapacity};
  if (!options.after.empty()) {
    GOAKT_CO_TRY(query.after, storage::EventCursor::parse(options.after));
  }
  std::optional<CommitSignal> commits;
  if (options.follows) commits.emplace(*database, query.id);
  for (;;) {
    auto reading = options.follows ? await_event_page(ctx, *database, query, *commits)
                                   : read_event_page(ctx, *database, query);
    GOAKT_CO_TRY(const storage::EventPage page, co_await reading);
    for (const storage::EventRow& row : page.events) {
      Result<Message> message = Message::parse(row.event.type, row.event.bytes);
      if (!message)
        co_return unexpected(std::move(message).error().while_doing("reading the event " +
                                                                    query.cursor_of(row).text()));
      StoredEvent event{
          storage::event_id(row), query.cursor_of(row).text(), GrainId(row.id), row.number, row.at,
          *std::move(message)};
      co_yield event;
    }
    if (!options.follows && !page.has_more) co_return Status();
    query.after = page.next;
    if (!page.has_more && !query.id.empty()) GOAKT_CO_CHECK(co_await commits->wait(ctx));
  }
}

}  // namespace goakt::internal
