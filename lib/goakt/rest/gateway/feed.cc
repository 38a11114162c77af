#include "goakt/rest/gateway/feed.h"

#include "goakt/actor/durability/state_access.h"
#include "goakt/manage/local_node.h"
#include "goakt/net/loop.h"
#include "goakt/rest/gateway/event_reader.h"
#include "goakt/rest/object_writer.h"
#include "goakt/state/client.h"
#include "goakt/state/feed.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <list>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace goakt::rest {

namespace {

constexpr std::size_t kEventsPerPoll = 256;
// Between the polls for a follower that is behind.
constexpr std::chrono::milliseconds kCatchUpInterval{10};

struct FeedQuery {
  state::EventQuery events;
  std::optional<ObjectWriter> writer = {};  // of a follower
};

struct Follower {
  httpd::Stream stream;
  ObjectWriter writer;
  state::EventQuery query;
  bool is_behind = false;  // its last poll has not sent all events
  // False while the client has not read what was written.
  std::shared_ptr<std::atomic<bool>> is_ready = std::make_shared<std::atomic<bool>>(true);

  // Returns false if the stream has reached its end.
  bool send(const PrintedPage& page) {
    for (const PrintedEvent& event : page.events) writer.put(event.json, event.cursor.text());
    query.after = page.next;
    is_behind = page.has_more;
    BodyStream::Chunk chunk = writer.take();
    if (!chunk.text.empty()) {
      *is_ready = false;
      stream.write(std::move(chunk.text), [flag = is_ready] { *flag = true; });
    }
    return !chunk.end;
  }
};

OrProblem<FeedQuery> read_feed_query(const manage::LocalNode& node, const Request& request,
                                     Quota& streams) {
  auto events = event_query_of(node, request);
  if (!events) return problem(std::move(events).error());
  FeedQuery query{*std::move(events)};
  if (!wants_to_follow(request)) return query;
  query.events.limit = kEventsPerPoll;
  auto writer = ObjectWriter::open(request, streams);
  if (!writer) return problem(std::move(writer).error());
  query.writer = *std::move(writer);
  return query;
}

Status database_health(const manage::LocalNode& node) {
  const state::Client* const client = state_client(node.system());
  return client != nullptr ? client->health() : Status();
}

}  // namespace

// The thread, and what belongs to it.
class Feed::Reader {
 public:
  Reader(const manage::LocalNode& node, const schema::CurrentTypes& types)
      : node_(node), reader_(node, types) {}

  ~Reader() { thread_.stop(); }

  // Thread-safe.
  void post(net::Loop::Task task) const { thread_.post(std::move(task)); }

  HandlerResult answer(FeedQuery query) {
    // The requests that were queued before the database failed do not wait for it one by one.
    if (const Status health = database_health(node_); !health) return problem(health.error());
    const auto events = reader_.read(query.events);
    if (!events) return problem(events.error());
    Response response;
    if (query.writer) {
      response.content_type = query.writer->content_type();
      response.subscribe = [this, query = std::move(query)](httpd::Stream stream) {
        post([this, follower = Follower{std::move(stream), *query.writer, query.events}]() mutable {
          add(std::move(follower));
        });
      };
      return response;
    }
    response.body = events->json();
    return response;
  }

 private:
  void add(Follower follower) {
    if (followers_.empty()) next_poll_.start({}, [this] { poll(); });
    followers_.push_back(std::move(follower));
  }

  void poll() {
    followers_.sort([](const Follower& a, const Follower& b) { return a.query < b.query; });
    std::optional<OrProblem<PrintedPage>> events;
    state::EventQuery asked;
    bool is_behind = false;
    for (auto follower = followers_.begin(); follower != followers_.end();) {
      const bool is_canceled = follower->stream.is_canceled();
      if (is_canceled) follower->stream.write(follower->writer.take_last());
      // After an error of the database, the others do not wait for theirs one by one.
      bool ends =
          is_canceled || (events && !*events && events->error().code() != Problem::page_expired);
      if (!ends && *follower->is_ready) {
        if (!events || asked != follower->query) events = reader_.read(asked = follower->query);
        ends = !events->has_value() || !follower->send(**events);
      }
      if (ends) {
        // The client reconnects with its last position, and gets any problem as the response. Its
        // place is freed first, because it may need that place.
        httpd::Stream stream = std::move(follower->stream);
        follower = followers_.erase(follower);
        stream.end();
      } else {
        is_behind = is_behind || follower->is_behind;
        ++follower;
      }
    }
    if (followers_.empty()) return;
    next_poll_.start(is_behind ? kCatchUpInterval : state::Client::kPollInterval,
                     [this] { poll(); });
  }

  const manage::LocalNode& node_;
  EventReader reader_;
  std::list<Follower> followers_;                   // poll() is scheduled unless it is empty
  net::LoopThread thread_{{.name = "goakt-feed"}};  // has no sockets, so its tasks may block
  net::Timer next_poll_{thread_};
};

Feed::Feed(const manage::LocalNode& node, const schema::CurrentTypes& types, Quota& streams)
    : node_(node), types_(types), streams_(streams) {}

Feed::~Feed() = default;

void Feed::serve(const Request& request, net::Function<void(HandlerResult)> done) {
  auto query = read_feed_query(node_, request, streams_);
  if (!query) return done(problem(std::move(query).error()));
  if (const Status health = database_health(node_); !health) return done(problem(health.error()));
  Quota::Share place = waiting_.take();
  if (!place) return done(problem(Problem::rate_limited, "too many requests wait for the feed"));
  std::call_once(has_reader_, [this] { reader_ = std::make_unique<Reader>(node_, types_); });
  reader_->post([reader = reader_.get(), query = *std::move(query), place = std::move(place),
                 done = std::move(done)]() mutable { done(reader->answer(std::move(query))); });
}

}  // namespace goakt::rest
