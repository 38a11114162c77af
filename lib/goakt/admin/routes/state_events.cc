#include "goakt/admin/resources/actor_json.h"
#include "goakt/admin/resources/object_stream.h"
#include "goakt/admin/resources/query_values.h"
#include "goakt/admin/rest.h"
#include "goakt/admin/routes/routes.h"
#include "goakt/rest/gateway/state_store.h"
#include "goakt/state/client.h"
#include "goakt/state/feed.h"

#include <optional>
#include <thread>
#include <utility>

// The feed of the events that durable actors record.
namespace goakt::admin {

namespace {

Json stored_event_json(const state::EventRow& row, const StateStore& store) {
  Json json;
  json.set("kind", "StoredEvent").set("position", row.position).set("time", time_text(row.at));
  json.set("actor", row.id).set("messageType", row.event.type);
  return json.set_raw("message", store.json_of(row.event));
}

class StoredEventStream final : public ObjectStream {
 public:
  StoredEventStream(StateStore store, std::optional<std::int64_t> after)
      : store_(std::move(store)), after_(after) {}

 protected:
  bool poll() override {
    const auto page = state::continue_feed(*store_.database, after_, kAtOnce);
    // The client reconnects with its last position, and gets the problem as the response.
    if (!page || page->nearest) return false;
    for (const state::EventRow& row : page->events) {
      put(stored_event_json(row, store_), std::to_string(row.position));
      after_ = row.position;
    }
    if (page->events.empty()) std::this_thread::sleep_for(state::Client::kPollInterval);
    return true;
  }

 private:
  static constexpr std::size_t kAtOnce = 256;

  const StateStore store_;
  std::optional<std::int64_t> after_;
};

ProblemDetails cannot_continue(std::int64_t after, std::int64_t nearest) {
  const std::string position = std::to_string(nearest);
  const std::string detail = nearest > after ? "the events " + std::to_string(after + 1) + " to " +
                                                   position + " have expired or were deleted"
                                             : "the feed ends at position " + position +
                                                   "; the store may have been restored";
  return ProblemDetails(Problem::page_expired, detail)
      .with_hint("to continue nevertheless: goaktctl state events --after " + position);
}

HandlerResult read_stored_events(const Request& request, const StateStore& store,
                                 AdminMetrics& admin_metrics) {
  const auto page = IdPage::of(request);
  if (!page) return problem(page.error());
  // A client that continues repeats its first request, with the position that it has reached.
  std::string_view given = request.header("last-event-id");
  if (given.empty()) given = page->after;
  if (given.empty()) given = request.query_value("after");
  const auto after = parse_integer(given);
  if (!given.empty() && after.value_or(-1) < 0)
    return problem(Problem::invalid_argument, "after must be 0 or the position of an event");

  const bool follows = wants_to_follow(request);
  const auto feed = state::read_feed(*store.database, after, follows ? 1 : page->limit);
  if (!feed) return read_problem(feed.error());
  if (feed->nearest) return problem(cannot_continue(after.value_or(0), *feed->nearest));
  if (follows) return open_stream<StoredEventStream>(request, admin_metrics, store, after);
  std::vector<Json> items;
  for (const state::EventRow& row : feed->events) items.push_back(stored_event_json(row, store));
  return page->respond(std::move(items), "position");
}

}  // namespace

void add_state_event_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics) {
  router.add("GET", "/v1/state/events", Role::operate,
             with_store(node, [&admin_metrics](const Request& request, const StateStore& store) {
               return read_stored_events(request, store, admin_metrics);
             }));
}

}  // namespace goakt::admin
