#include "goakt/api/feed.h"

#include "goakt/actor/durability/state_access.h"
#include "goakt/admin/resources/actor_json.h"
#include "goakt/admin/resources/query_values.h"
#include "goakt/base/limits.h"
#include "goakt/node/node.h"
#include "goakt/schema/message_json.h"
#include "goakt/state/client.h"
#include "goakt/state/feed.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::api {

using rest::problem;
using rest::ProblemDetails;

namespace {

constexpr std::int64_t kMaxEventsPerPage = 1'000;
constexpr std::size_t kEventsPerPoll = 256;
// Bounds what is loaded in vain if the events are large.
constexpr std::size_t kEventsPerQuery = 64;
// A page or a write ends with the event that exceeds this size.
constexpr std::size_t kMaxEventBytes = 1 << 20;
constexpr std::chrono::seconds kHeartbeatInterval{15};
// Between the polls for a follower that is behind.
constexpr std::chrono::milliseconds kCatchUpInterval{10};

}  // namespace

OrProblem<Feed::Query> Feed::parse_query(std::string_view text) {
  Query query;
  while (!text.empty()) {
    const std::string_view pair = text.substr(0, text.find('&'));
    text.remove_prefix(std::min(pair.size() + 1, text.size()));
    const std::string_view name = pair.substr(0, pair.find('='));
    const std::string_view value = pair.substr(std::min(name.size() + 1, pair.size()));
    const std::int64_t number = admin::parse_integer(value).value_or(-1);
    if (name == "after" && number >= 0)
      query.after = number;
    else if (name == "limit" && number >= 1 && number <= kMaxEventsPerPage)
      query.limit = static_cast<std::size_t>(number);
    else if (name == "follow" && (value.empty() || value == "true" || value == "false"))
      query.follows = value != "false";
    else
      return problem(
          Problem::invalid_argument,
          "\"" + std::string(pair) + "\" is none of after=POSITION, limit=1 to 1000, and follow");
  }
  return query;
}

Status Feed::database_health() const {
  const state::Client* const client = state_client(node_.system());
  return client != nullptr ? client->health() : Status();
}

void Feed::serve(Exchange exchange, rest::Grant grant) {
  const auto query = parse_query(exchange.request.query());
  if (!query) return exchange.fail(query.error());
  if (const Status health = database_health(); !health)
    return exchange.fail(ProblemDetails::from_error(health.error()));
  if (at_limit(Limit::feed_requests, ++waiting_ > kMaxWaiting)) {
    --waiting_;
    return exchange.fail({Problem::rate_limited, "too many requests wait for the feed"});
  }
  thread_.post(
      [this, exchange = std::move(exchange), grant = std::move(grant), query = *query]() mutable {
        --waiting_;
        answer(std::move(exchange), std::move(grant), query);
      });
}

void Feed::answer(Exchange exchange, rest::Grant grant, const Query& query) {
  // The requests that were queued before the database failed do not wait for it one by one.
  if (const Status health = database_health(); !health)
    return exchange.fail(ProblemDetails::from_error(health.error()));
  if (query.follows && at_limit(Limit::feed_requests, followers_.size() == kMaxFollowers))
    return exchange.fail({Problem::too_many_streams,
                          "this node has " + std::to_string(kMaxFollowers) + " followers already"});
  const auto events = read(query.after, query.follows ? 1 : query.limit, true);
  if (!events) return exchange.fail(events.error());
  if (query.follows) {
    if (followers_.empty()) next_poll_.start({}, [this] { poll(); });
    ++exchange.counters().followers;
    httpd::Stream stream = exchange.stream(rest::kLinesType);
    followers_.push_back({std::move(exchange), std::move(stream), std::move(grant), query.after,
                          SystemClock::instance().now()});
    return;
  }
  std::string items;
  std::int64_t next = query.after.value_or(0);
  for (const Event& event : *events) {
    if (grant.allows(event.kind)) items.append(items.empty() ? "" : ",").append(event.json);
    next = event.position;
  }
  exchange.respond(response_with(
      rest::kJsonType, R"({"items":[)" + items + R"(],"next":)" + std::to_string(next) + "}\n"));
}

OrProblem<std::vector<Feed::Event>> Feed::read(Position after, std::size_t limit, bool is_first) {
  std::vector<Event> events;
  for (std::size_t bytes = 0; events.size() < limit; after = events.back().position) {
    const std::size_t wanted = std::min(limit - events.size(), kEventsPerQuery);
    auto rows = read_rows(after, wanted, is_first && events.empty());
    if (!rows) return problem(std::move(rows).error());
    for (const state::EventRow& row : *rows) {
      events.push_back(describe(row));
      bytes += events.back().json.size();
      if (bytes > kMaxEventBytes) return events;
    }
    if (rows->size() < wanted) break;
  }
  return events;
}

OrProblem<std::vector<state::EventRow>> Feed::read_rows(Position after, std::size_t limit,
                                                        bool is_first) {
  if (!store_) {
    auto opened = rest::StateStore::of(node_);
    if (!opened) return problem(std::move(opened).error());
    store_.emplace(*std::move(opened));
  }
  auto page = (is_first ? state::read_feed : state::continue_feed)(*store_->database, after, limit);
  if (!page) {
    store_.reset();
    return problem(Problem::state_unavailable, page.error().message());
  }
  if (page->nearest) {
    const std::string nearest = std::to_string(*page->nearest);
    return problem(ProblemDetails(Problem::page_expired,
                                  *page->nearest > after.value_or(0)
                                      ? "the events up to position " + nearest + " have expired"
                                      : "the feed ends at position " + nearest +
                                            "; the store may have been restored")
                       .with_hint("to continue nevertheless, use after=" + nearest));
  }
  return std::move(page->events);
}

Feed::Event Feed::describe(const state::EventRow& row) const {
  std::string kind = row.id.substr(0, row.id.find('/'));
  Json head;
  head.set("position", row.position).set("time", admin::time_text(row.at));
  head.set("actor", row.id).set("messageType", row.event.type);
  std::string json = head.dump();
  json.back() = ',';
  json.append(R"("message":)")
      .append(schema::json_from_message(
          *node_.types(), Message::make<UnknownMessage>(row.event.type, row.event.bytes),
          schema::Defaults::printed))
      .append("}");
  return {row.position, std::move(kind), std::move(json)};
}

void Feed::poll() {
  followers_.sort([](const Follower& a, const Follower& b) { return a.after < b.after; });
  std::optional<OrProblem<std::vector<Event>>> events;
  Position events_after;
  bool is_behind = false;
  for (auto follower = followers_.begin(); follower != followers_.end();) {
    // After an error of the database, the others do not wait for theirs one by one.
    bool ends = !store_ || follower->stream.is_canceled();
    if (!ends && *follower->is_ready) {
      if (!events || events_after != follower->after) {
        events_after = follower->after;
        events = read(events_after, kEventsPerPoll, false);
      }
      ends = !events->has_value();
      if (!ends) send(*follower, **events);
    }
    if (ends) {
      // The client reconnects with its last position, and gets any problem as the response.
      --follower->exchange.counters().followers;
      follower->stream.end();
      follower = followers_.erase(follower);
    } else {
      is_behind = is_behind || follower->is_behind;
      ++follower;
    }
  }
  if (followers_.empty()) return;
  next_poll_.start(is_behind ? kCatchUpInterval : state::Client::kPollInterval, [this] { poll(); });
}

void Feed::send(Follower& follower, const std::vector<Event>& events) {
  std::string lines;
  std::size_t bytes = 0;
  for (const Event& event : events) {
    bytes += event.json.size();
    if (follower.grant.allows(event.kind)) lines.append(event.json).append("\n");
    follower.after = event.position;
  }
  follower.is_behind = events.size() == kEventsPerPoll || bytes > kMaxEventBytes;
  const TimePoint now = SystemClock::instance().now();
  if (lines.empty() && now - follower.last_write < kHeartbeatInterval) return;
  if (lines.empty()) lines = "{\"type\":\"heartbeat\"}\n";
  follower.last_write = now;
  *follower.is_ready = false;
  follower.stream.write(std::move(lines), [is_ready = follower.is_ready] { *is_ready = true; });
}

}  // namespace goakt::api
