#include "goakt/actor/topics/topic_tail.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/ring_source.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/gateway/message_body.h"
#include "goakt/server/common/gateway/state_store.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

HandlerResult list_topics(const Request& request, const operations::LocalNode& node) {
  const auto page = IdPage::of(request);
  if (!page) return problem(page.error());
  std::vector<TopicInfo> topics = node.system().topics();
  std::erase_if(topics, [&](const TopicInfo& topic) { return topic.name <= page->after; });
  std::ranges::sort(topics, {}, &TopicInfo::name);
  const bool has_more = request.has_query("limit") && topics.size() > page->limit;
  if (has_more) topics.resize(page->limit);
  std::vector<Json> items;
  for (const TopicInfo& topic : topics) {
    Json json;
    json.set("name", topic.name).set("subscribers", topic.subscribers).set("node", node.name());
    items.push_back(std::move(json));
  }
  return IdPage::respond(std::move(items), has_more ? topics.back().name : "");
}

HandlerResult get_topic(const Request& request, const operations::LocalNode& node) {
  const std::string name(request.param("topic"));
  const auto stats = node.system().topic_stats(name, node.ask_timeout());
  if (!stats) return problem(stats.error());
  if (stats->nodes == 0)
    return problem(Problem::topic_not_found, "the topic \"" + name + "\" has no subscribers");
  Json json;
  json.set("name", name).set("subscribers", stats->subscribers).set("node", node.name());
  json.set("nodes", stats->nodes);
  return json_response(json);
}

Prepared publish_message(const Request& request, const operations::LocalNode& node,
                         const schema::CurrentTypes& types) {
  const std::string topic(request.param("topic"));
  PublishOptions options;
  auto body = MessageBody::of_operator(request.body, types.get(), [&](Fields& fields) {
    options = {fields.text("id").value_or("")};
  });
  if (!body) return problem(body.error());
  auto message = body->parse_for(nullptr);
  if (!message) return problem(message.error());
  const auto sent = std::make_shared<Message>(*std::move(message));
  return PlannedChange{
      "topic.publish", topic,
      "would publish a " + std::string(sent->type_name()) + " to the topic " + topic,
      [=, &node, options = std::move(options)]() -> HandlerResult {
        const Status published = node.system().publish(topic, std::move(*sent), options);
        if (!published) return problem(published.error());
        Json json;
        json.set("accepted", 1);
        return json_response(json, 202);
      }};
}

StreamPump::Source published_messages(const std::shared_ptr<TopicTail>& tail,
                                      const schema::CurrentTypes& types) {
  const auto print = [&types](const Numbered<Message>& message, StreamBatch& batch) {
    Json json;
    json.set("type", "message").set("time", time_text(SystemClock::instance().wall()));
    json.set("messageType", message.value.type_name());
    json.set_raw("message", schema::json_from_message(*types.get(), message.value));
    batch.put(json, {}, "message");
  };
  const auto reason_to_end = [tail]() -> std::optional<std::string_view> {
    if (tail->is_open()) return std::nullopt;
    return "node-leaving";
  };
  return ring_source<Message>({.read = [tail](std::uint64_t, std::size_t) { return tail->take(); },
                               .print = print,
                               .reason_to_end = reason_to_end,
                               .pause = kSmallRingPause});
}

HandlerResult tail_topic(const Request& request, const operations::LocalNode& node,
                         const schema::CurrentTypes& types, StreamPump& pump) {
  auto tail = TopicTail::open(node.system(), request.param("topic"));
  if (!tail) return problem(tail.error());
  return pump.respond(request, published_messages(*std::move(tail), types));
}

}  // namespace

void add_topic_routes(Router& router, const operations::LocalNode& node,
                      const schema::CurrentTypes& types, StreamPump& pump) {
  router.add("GET", "/v1/topics", Role::viewer,
             [&node](const Request& request) { return list_topics(request, node); });
  router.add("GET", "/v1/topics/{topic}", Role::viewer,
             [&node](const Request& request) { return get_topic(request, node); });
  const auto publish = [&node, &types](const Request& request) {
    return publish_message(request, node, types);
  };
  router.change("POST", "/v1/topics/{topic}/messages", Role::operate, publish, Router::kMessageBody)
      .never_batched();
  router.add("GET", "/v1/topics/{topic}/stream", Role::operate,
             [&node, &types, &pump](const Request& request) {
               return tail_topic(request, node, types, pump);
             });
}

}  // namespace goakt::admin
