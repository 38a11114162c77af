#include "goakt/rest/gateway/feed.h"

#include "goakt/actor/durability/state_access.h"
#include "goakt/base/formats/timestamp.h"
#include "goakt/manage/local_node.h"
#include "goakt/net/loop.h"
#include "goakt/rest/gateway/converter.h"
#include "goakt/rest/gateway/state_store.h"
#include "goakt/rest/object_writer.h"
#include "goakt/rest/query.h"
#include "goakt/schema/message_json.h"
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

constexpr std::int64_t kMaxEventsPerPage = 1'000;
constexpr std::size_t kEventsPerPoll = 256;
// Bounds what is loaded in vain if the events are large.
constexpr std::size_t kEventsPerQuery = 64;
// A page or a write ends with the event that exceeds this size.
constexpr std::size_t kMaxEventBytes = 1 << 20;
// Between the polls for a follower that is behind.
constexpr std::chrono::milliseconds kCatchUpInterval{10};

using FeedPosition = std::optional<std::int64_t>;  // empty: before the oldest event

struct FeedQuery {
  Grant grant;
  FeedPosition after = {};
  std::size_t limit = 1;
  std::optional<ObjectWriter> writer = {};  // of a follower
};

struct FeedEvent {
  std::int64_t position;
  std::string kind;
  std::string json;
};

struct Follower {
  httpd::Stream stream;
  ObjectWriter writer;
  Grant grant;
  FeedPosition after;
  bool is_behind = false;  // its last poll has not sent all events
  // False while the client has not read what was written.
  std::shared_ptr<std::atomic<bool>> is_ready = std::make_shared<std::atomic<bool>>(true);

  // Returns false if the stream has reached its end.
  bool send(const std::vector<FeedEvent>& events) {
    std::size_t bytes = 0;
    for (const FeedEvent& event : events) {
      bytes += event.json.size();
      if (grant.allows(event.kind)) writer.put(event.json, std::to_string(event.position));
      after = event.position;
    }
    is_behind = events.size() == kEventsPerPoll || bytes > kMaxEventBytes;
    BodyStream::Chunk chunk = writer.take();
    if (!chunk.text.empty()) {
      *is_ready = false;
      stream.write(std::move(chunk.text), [flag = is_ready] { *flag = true; });
    }
    return !chunk.end;
  }
};

OrProblem<FeedQuery> read_feed_query(const Request& request, Quota& streams) {
  FeedQuery query{.grant = {request.role, request.kinds}};
  // Other lists are read in that way. Ignoring it would repeat the first page for ever.
  if (request.has_query("page"))
    return problem(Problem::invalid_argument, "the feed has no pages: send next as after");
  // A client that reconnects repeats its first request, with the position that it has reached.
  std::string_view after = request.header("last-event-id");
  if (after.empty()) after = request.query_value("after");
  query.after = parse_integer(after);
  if (!after.empty() && query.after.value_or(-1) < 0)
    return problem(Problem::invalid_argument, "after must be 0 or the position of an event");
  const auto limit = query_number(request, "limit", 100, 1, kMaxEventsPerPage);
  if (!limit) return problem(limit.error());
  if (!wants_to_follow(request)) {
    query.limit = static_cast<std::size_t>(*limit);
    return query;
  }
  auto writer = ObjectWriter::open(request, streams);
  if (!writer) return problem(std::move(writer).error());
  query.writer = *std::move(writer);
  return query;
}

ProblemDetails cannot_continue(std::int64_t after, std::int64_t nearest) {
  const std::string position = std::to_string(nearest);
  const std::string detail = nearest > after ? "the events " + std::to_string(after + 1) + " to " +
                                                   position + " have expired or were deleted"
                                             : "the feed ends at position " + position +
                                                   "; the store may have been restored";
  return ProblemDetails(Problem::page_expired, detail)
      .with_hint("to continue nevertheless, use after=" + position +
                 ", or goaktctl state events --after " + position);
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
      : node_(node), types_(types) {}

  ~Reader() { thread_.stop(); }

  // Thread-safe.
  void post(net::Loop::Task task) const { thread_.post(std::move(task)); }

  HandlerResult answer(FeedQuery query) {
    // The requests that were queued before the database failed do not wait for it one by one.
    if (const Status health = database_health(node_); !health) return problem(health.error());
    const auto events = read(query.after, query.limit, true);
    if (!events) return problem(events.error());
    Response response;
    if (query.writer) {
      response.content_type = query.writer->content_type();
      response.subscribe = [this, query = std::move(query)](httpd::Stream stream) {
        post([this, follower = Follower{std::move(stream), *query.writer, query.grant,
                                        query.after}]() mutable { add(std::move(follower)); });
      };
      return response;
    }
    std::string items;
    std::int64_t next = query.after.value_or(0);
    for (const FeedEvent& event : *events) {
      if (query.grant.allows(event.kind)) items.append(items.empty() ? "" : ",").append(event.json);
      next = event.position;
    }
    response.body = R"({"items":[)" + items + R"(],"next":)" + std::to_string(next) + "}\n";
    return response;
  }

 private:
  OrProblem<std::vector<FeedEvent>> read(FeedPosition after, std::size_t limit, bool is_first) {
    std::vector<FeedEvent> events;
    for (std::size_t bytes = 0; events.size() < limit; after = events.back().position) {
      const std::size_t wanted = std::min(limit - events.size(), kEventsPerQuery);
      auto rows = read_rows(after, wanted, is_first && events.empty());
      if (!rows) return problem(std::move(rows).error());
      for (std::span<const state::EventRow> rest = *rows; !rest.empty();) {
        const auto messages = print_first(rest);
        if (!messages) return problem(messages.error());
        for (const std::string& message : *messages) {
          events.push_back(describe(rest.front(), message));
          rest = rest.subspan(1);
          bytes += events.back().json.size();
          if (bytes > kMaxEventBytes) return events;
        }
      }
      if (rows->size() < wanted) break;
    }
    return events;
  }

  OrProblem<std::vector<state::EventRow>> read_rows(FeedPosition after, std::size_t limit,
                                                    bool is_first) {
    if (!store_) {
      auto opened = StateStore::of(node_, types_);
      if (!opened) return problem(std::move(opened).error());
      store_.emplace(*std::move(opened));
    }
    auto page =
        (is_first ? state::read_feed : state::continue_feed)(*store_->database, after, limit);
    if (!page) {
      store_.reset();
      return read_problem(page.error());
    }
    if (page->nearest) return problem(cannot_continue(after.value_or(0), *page->nearest));
    return std::move(page->events);
  }

  // Prints as many of the events as may fit into a page, and at least one.
  OrProblem<std::vector<std::string>> print_first(std::span<const state::EventRow> rows) {
    std::vector<Message> messages;
    std::size_t bytes = 0;
    for (auto row = rows.begin(); row != rows.end() && bytes <= kMaxEventBytes; ++row) {
      messages.push_back(Message::make<UnknownMessage>(row->event.type, row->event.bytes));
      bytes += row->event.bytes.size();
    }
    auto printed = Converter(node_, types_.get())
                       .await_all(messages, {schema::Defaults::printed, /*is_lossless=*/true});
    if (!printed) store_.reset();  // The other followers do not wait for that member one by one.
    return printed;
  }

  static FeedEvent describe(const state::EventRow& row, const std::string& message) {
    Json head;
    head.set("kind", "StoredEvent").set("position", row.position);
    head.set("time", format_timestamp(row.at)).set("actor", row.id);
    std::string json = head.set("messageType", row.event.type).dump();
    json.back() = ',';
    json.append(R"("message":)").append(message).append("}");
    return {row.position, row.id.substr(0, row.id.find('/')), std::move(json)};
  }

  void add(Follower follower) {
    if (followers_.empty()) next_poll_.start({}, [this] { poll(); });
    followers_.push_back(std::move(follower));
  }

  void poll() {
    followers_.sort([](const Follower& a, const Follower& b) { return a.after < b.after; });
    std::optional<OrProblem<std::vector<FeedEvent>>> events;
    FeedPosition events_after;
    bool is_behind = false;
    for (auto follower = followers_.begin(); follower != followers_.end();) {
      const bool is_canceled = follower->stream.is_canceled();
      if (is_canceled) follower->stream.write(follower->writer.take_last());
      // After an error of the database, the others do not wait for theirs one by one.
      bool ends = is_canceled || !store_;
      if (!ends && *follower->is_ready) {
        if (!events || events_after != follower->after) {
          events_after = follower->after;
          events = read(events_after, kEventsPerPoll, false);
        }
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
  const schema::CurrentTypes& types_;
  std::optional<StateStore> store_;  // opened by the first request, and after an error
  std::list<Follower> followers_;    // poll() is scheduled unless it is empty
  net::LoopThread thread_{{.name = "goakt-feed"}};  // has no sockets, so its tasks may block
  net::Timer next_poll_{thread_};
};

Feed::Feed(const manage::LocalNode& node, const schema::CurrentTypes& types, Quota& streams)
    : node_(node), types_(types), streams_(streams) {}

Feed::~Feed() = default;

void Feed::serve(const Request& request, net::Function<void(HandlerResult)> done) {
  auto query = read_feed_query(request, streams_);
  if (!query) return done(problem(std::move(query).error()));
  if (const Status health = database_health(node_); !health) return done(problem(health.error()));
  Quota::Share place = waiting_.take();
  if (!place) return done(problem(Problem::rate_limited, "too many requests wait for the feed"));
  std::call_once(has_reader_, [this] { reader_ = std::make_unique<Reader>(node_, types_); });
  reader_->post([reader = reader_.get(), query = *std::move(query), place = std::move(place),
                 done = std::move(done)]() mutable { done(reader->answer(std::move(query))); });
}

}  // namespace goakt::rest
