#include "goakt/server/common/gateway/feed.h"

#include "goakt/base/limits.h"
#include "goakt/base/random.h"
#include "goakt/durable/storage/feed.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/net/loop.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/common/gateway/event_reader.h"
#include "goakt/server/common/gateway/followers.h"
#include "goakt/server/common/gateway/read_queue.h"
#include "goakt/server/common/gateway/shared_page.h"
#include "goakt/server/common/live_body.h"
#include "goakt/server/common/object_writer.h"

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace goakt::server {

namespace {

constexpr std::size_t kEventsPerFollowerRead = 256;

// A request that waits for its first page.
struct FeedRequest {
  net::Function<void(HandlerResult)> done;
  EventFilter filter;
  std::optional<ObjectWriter> writer = {};  // of a follower
  Quota::Share place = {};                  // of any other
};

Status database_health(const operations::LocalNode& node) {
  const storage::Client* const client = state_client(node.system());
  return client != nullptr ? client->health() : Status();
}

// The route of one grain sends server-sent events unless the client asks for a page.
bool pushes_by_default(const Request& request) {
  return request.params.contains("name") && !request.has_query("limit") &&
         request.header("accept").find(kJsonType) == std::string_view::npos;
}

// Browsers wait three seconds by default, and so would all reconnect at the same moment.
std::chrono::milliseconds reconnect_delay() {
  return std::chrono::milliseconds(250 + Rng::local().below(1'000));
}

}  // namespace

// Reads events from the database for HTTP requests, on a dedicated thread, and owns the state that
// this thread uses. Waiting requests with the same query share one read.
class Feed::Reader {
 public:
  explicit Reader(Feed& feed) : feed_(feed), events_(feed.node_, feed.types_, thread_) {}

  ~Reader() { thread_.stop(); }

  // Thread-safe.
  void submit(storage::EventQuery query, FeedRequest request) {
    thread_.post([this, query = std::move(query), request = std::move(request)]() mutable {
      const bool follows = request.writer.has_value();
      const auto [entry, is_new] = waiting_.try_emplace({follows, std::move(query)});
      entry->second.push_back(std::move(request));
      if (is_new)
        queue_.add(follows ? ReadQueue::Class::join : ReadQueue::Class::page,
                   [this, waiting = entry] { return read_for(waiting); });
    });
  }

 private:
  // By whether they follow, and their query.
  using Waiting = std::map<std::pair<bool, storage::EventQuery>, std::vector<FeedRequest>>;

  std::size_t perform(ReadQueue::Class of, std::span<ReadQueue::Read> reads) {
    // The reads that were queued before the database failed do not wait for it one by one.
    if (const Status health = database_health(feed_.node_); !health) {
      for (ReadQueue::Read& read : reads) read.done(problem(health.error()));
      return reads.size();
    }
    const bool is_short_of_memory =
        of != ReadQueue::Class::page &&
        at_limit(Limit::unsent_events, unsent_.used() >= unsent_.capacity());
    std::vector<storage::EventQuery> queries;
    for (const ReadQueue::Read& read : reads) {
      queries.push_back(read.query);
      if (is_short_of_memory) queries.back().limit = 1;
    }
    ++feed_.reads_;
    auto pages = events_.read(queries);
    for (std::size_t i = 0; i < pages.size(); ++i) {
      if (pages[i])
        events_.print(queries[i], *std::move(pages[i]), if_served(std::move(reads[i].done)));
      else
        reads[i].done(problem(std::move(pages[i]).error()));
    }
    return pages.size();
  }

  EventReader::Done if_served(EventReader::Done done) {
    return [this, done = std::move(done)](const OrProblem<PrintedPage>& page) mutable {
      if (page && feed_.check_)
        for (const PrintedEvent& event : page->events)
          if (const auto served = feed_.check_(event.actor); !served)
            return done(problem(served.error()));
      done(page);
    };
  }

  std::optional<ReadQueue::Read> read_for(Waiting::iterator entry) {
    storage::EventQuery query = entry->first.second;
    EventReader::Done done = [this, waiting = waiting_.extract(entry)](
                                 const OrProblem<PrintedPage>& page) { answer(waiting, page); };
    return ReadQueue::Read{std::move(query), std::move(done)};
  }

  void answer(const Waiting::node_type& waiting, const OrProblem<PrintedPage>& page) {
    const auto& [follows, query] = waiting.key();
    if (!page) {
      for (FeedRequest& request : waiting.mapped()) request.done(problem(page.error()));
      return;
    }
    SharedPage shared(*page, unsent_);
    Followers::Place reached = query;
    reached.after = page->next;
    reached.last.reset();
    for (FeedRequest& request : waiting.mapped()) {
      if (follows) {
        request.done(follow(request, shared, reached));
      } else {
        Response response;
        response.body = shared.json(request.filter);
        request.done(std::move(response));
      }
    }
  }

  Response follow(FeedRequest& request, SharedPage& page, const Followers::Place& reached) {
    ObjectWriter writer = *std::move(request.writer);
    const SharedText first = page.text(writer.format(), request.filter);
    writer.put_retry(reconnect_delay());
    // A client that has had no event yet must continue here, too.
    if (first->empty()) writer.put_heartbeat(reached.after->text());
    return LiveBody::respond(
        std::move(writer), [this, first, reached, filter = request.filter](LiveBody body) {
          body.put(first, reached.after->text());
          thread_.post([this, reached, filter, body = std::move(body)]() mutable {
            followers().add(reached, std::move(body), filter);
          });
        });
  }

  // A read has succeeded, so the node has a client of the database.
  Followers& followers() {
    if (!followers_)
      followers_.emplace(thread_, queue_, *state_client(feed_.node_.system()), unsent_);
    return *followers_;
  }

  Feed& feed_;
  net::LoopThread thread_{{.name = "goakt-feed"}};  // has no sockets, so its tasks may block
  EventReader events_;
  // Of the pages that wait for slow followers. Beyond it, a page has one event.
  Quota unsent_{Limit::unsent_events, quota_bytes(feed_.node_)};
  Waiting waiting_;
  ReadQueue queue_{thread_, std::bind_front(&Reader::perform, this)};
  std::optional<Followers> followers_;
};

Feed::Feed(const operations::LocalNode& node, const schema::CurrentTypes& types,
           CallerQuota& streams, EventCheck check)
    : node_(node), types_(types), streams_(streams), check_(std::move(check)) {}

Feed::~Feed() = default;

void Feed::serve(const Request& request, net::Function<void(HandlerResult)> done,
                 EventFilter filter) {
  auto query = event_query_of(node_, request);
  if (!query) return done(problem(std::move(query).error()));
  // Even a page without events has a cursor, which tells how many the grain has.
  if (check_ && !query->id.empty())
    if (const auto served = check_(query->id); !served) return done(problem(served.error()));
  if (const Status health = database_health(node_); !health) return done(problem(health.error()));
  FeedRequest waiting{std::move(done), std::move(filter)};
  if (const bool is_asked = wants_to_follow(request); is_asked || pushes_by_default(request)) {
    auto writer = ObjectWriter::open(request, streams_, /*always_events=*/!is_asked);
    if (!writer) return waiting.done(problem(std::move(writer).error()));
    waiting.writer = *std::move(writer);
    query->limit = kEventsPerFollowerRead;
  } else {
    waiting.place = waiting_.take(Claimant::of(request));
    if (!waiting.place)
      return waiting.done(problem(Problem::rate_limited, "too many requests wait for the feed"));
  }
  std::call_once(has_reader_, [this] { reader_ = std::make_unique<Reader>(*this); });
  reader_->submit(*std::move(query), std::move(waiting));
}

}  // namespace goakt::server
