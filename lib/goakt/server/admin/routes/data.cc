#include "goakt/base/formats/json.h"
#include "goakt/cluster/crdt/inspection.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/gateway/state_store.h"

#include <fmt/format.h>
#include <string>
#include <utility>
#include <vector>

// This node's copy of the replicated data.
namespace goakt::admin {

namespace {

// Leaves out the value, which viewers may not read.
Json replicated_key_json(const crdt::KeyInfo& info, const operations::LocalNode& node) {
  Json json;
  json.set("kind", "ReplicatedKey").set("id", info.key).set("node", node.name());
  if (!info.value) return json.set("deletedAt", time_text(info.deleted_at));
  json.set("type", crdt::to_string(info.value->type())).set("entries", info.value->size());
  return json.set("size", info.value->bytes())
      .set("hash", fmt::format("{:016x}", info.value->hash()));
}

OrProblem<crdt::KeyInfo> find_live_key(const Request& request, const operations::LocalNode& node) {
  const std::string key(request.param("key"));
  auto info = crdt::find_key(node.system(), key);
  if (info && info->value) return *std::move(info);
  const std::string state =
      info ? "was deleted at " + time_text(info->deleted_at) : "is unknown to " + node.name();
  return problem(ProblemDetails(Problem::not_found, "the key \"" + key + "\" " + state)
                     .with_hint("goaktctl data list"));
}

HandlerResult list_replicated_keys(const Request& request, const operations::LocalNode& node) {
  const auto page = IdPage::of(request);
  if (!page) return problem(page.error());
  std::vector<Json> items;
  for (const crdt::KeyInfo& info : crdt::list_keys(node.system())) {
    if (items.size() == page->limit) break;
    if (info.key > page->after && info.key.starts_with(request.query_value("prefix")))
      items.push_back(replicated_key_json(info, node));
  }
  return page->respond(std::move(items));
}

HandlerResult get_replicated_key(const Request& request, const operations::LocalNode& node,
                                 const schema::MessageTypes& types) {
  const auto info = find_live_key(request, node);
  if (!info) return problem(info.error());
  const auto print = [&](std::string_view type, std::string_view bytes) -> std::optional<Json> {
    const auto message = schema::message_from_bytes(type, bytes);
    if (!message) return std::nullopt;
    auto json = Json::parse(schema::json_from_message(types, *message));
    if (!json || json->find("@raw") != nullptr) return std::nullopt;
    return *std::move(json);
  };
  return json_response(replicated_key_json(*info, node).set("value", info->value->to_json(print)));
}

// An unknown key is refused, because its tombstone would block a mistyped name for hours.
Prepared delete_replicated_key(const Request& request, const operations::LocalNode& node) {
  const auto info = find_live_key(request, node);
  if (!info) return problem(info.error());
  return PlannedChange{
      "data.delete", info->key,
      fmt::format("would delete the {} {} on all nodes, and refuse its updates until the "
                  "tombstone expires",
                  crdt::to_string(info->value->type()), info->key),
      [&node, info = *info]() -> HandlerResult {
        if (const Status erased = crdt::erase_key(node.system(), info.key); !erased)
          return problem(erased.error());
        return json_response(replicated_key_json(info, node));
      }};
}

}  // namespace

void add_data_routes(Router& router, const operations::LocalNode& node,
                     const schema::CurrentTypes& types) {
  router.add("GET", "/v1/data", Role::viewer,
             [&node](const Request& request) { return list_replicated_keys(request, node); });
  router.add("GET", "/v1/data/{key}", Role::operate, [&node, &types](const Request& request) {
    return get_replicated_key(request, node, *types.get());
  });
  router.change("DELETE", "/v1/data/{key}", Role::admin,
                [&node](const Request& request) { return delete_replicated_key(request, node); });
}

}  // namespace goakt::admin
