#include "goakt/base/formats/type_names.h"
#include "goakt/durable/query/query_access.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/schema/message_types.h"
#include "goakt/server/admin/forwarding/member_outcomes.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/resources/visibility.h"
#include "goakt/server/admin/resources/work_json.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/query.h"

#include <google/protobuf/descriptor.h>

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

std::string_view type_of_kind(const Kind& kind) {
  return kind.grain ? "grain" : "actor";
}

Json names_of_types(const std::vector<const MessageType*>& types) {
  Json list = Json::array();
  for (const MessageType* type : types) list.push_back(type->name);
  return list;
}

Json index_json(const IndexedField& index) {
  const google::protobuf::FieldDescriptor& field = *index.field;
  const auto* const message = field.message_type();
  Json json;
  json.set("field", index.path);
  json.set("type", std::string(message != nullptr ? message->full_name() : field.type_name()));
  if (const auto* const type = field.enum_type()) {
    std::vector<std::string> values;
    for (int i = 0; i < type->value_count(); ++i) values.emplace_back(type->value(i)->name());
    json.set("values", values);
  }
  return json;
}

Json durable_kind_json(const Kind& kind, const operations::LocalNode& node) {
  Json indexes = Json::array();
  for (const IndexedField& index : indexed_fields(node.system(), kind.name))
    indexes.push_back(index_json(index));
  Json json;
  json.set("stateType", kind.durable->state->name).set("indexes", std::move(indexes));
  return json;
}

Json kind_json(const Kind& kind, const operations::LocalNode& node) {
  Json nodes = Json::array();
  nodes.push_back(node.name());
  Json json;
  json.set("kind", "Kind")
      .set("name", kind.name)
      .set("type", type_of_kind(kind))
      .set("from", kind.from);
  json.set("accepts", names_of_types(kind.accepts));
  if (kind.exposure != nullptr && kind.exposure->messages)
    json.set("exposes", names_of_types(*kind.exposure->messages));
  json.set("audience", goakt::internal::audience_of(kind.exposure));
  if (kind.durable) json.set("durable", durable_kind_json(kind, node));
  json.set("nodes", std::move(nodes));
  return json;
}

// For the question which other members have a kind: shorter than for other requests, because the
// kind can be described without it.
constexpr std::chrono::seconds kKindsTimeout{2};

// The outcomes of all members that respond, by the version of their application. It asks nobody
// unless the request has the parameter `outcomes`.
class OutcomesByVersion {
 public:
  OutcomesByVersion(const Request& request, const operations::LocalNode& node)
      : role_(request.role) {
    if (!query_flag(request, "outcomes")) return;
    std::vector<cluster::Member> members = present_members(node);
    std::erase_if(members, [](const cluster::Member& member) {
      return !member.is_self && !serves_admin(member);
    });
    const std::vector<Result<Outcomes>> responses = ask_for_outcomes(members, node, kKindsTimeout);
    for (std::size_t i = 0; i < members.size(); ++i) {
      if (!responses[i]) continue;
      Outcomes& all = versions_[version_of_application(members[i])];
      all.insert(all.end(), responses[i]->begin(), responses[i]->end());
    }
  }

  // Completes a document Kind.
  void add_to(Json& kind) const {
    OutcomeCounts total;
    Json list = Json::array();
    for (const auto& [version, outcomes] : versions_) {
      const KindOutcomes sum = sum_of(outcomes, kind);
      if (sum.counts.attempts() == 0 && sum.actors == 0) continue;
      total += sum.counts;
      Json json = outcome_counts_json(sum.counts);
      json.set("version", version).set("suspended", sum.suspended).set("hanging", sum.hanging);
      if (!sum.last_error.empty()) json.set("lastError", visible_error(sum.last_error, role_));
      list.push_back(std::move(json));
    }
    if (!list.items().empty())
      kind.set("outcomes", outcome_counts_json(total)).set("versions", std::move(list));
  }

 private:
  static KindOutcomes sum_of(const Outcomes& outcomes, const Json& kind) {
    const std::string name = kind.text("name");
    const bool is_actor = kind.text("type") == to_string(KindType::actor);
    KindOutcomes sum;
    for (const KindOutcomes& one : outcomes) {
      if (one.type == KindType::activity || (one.type == KindType::actor) != is_actor ||
          !names::is_same_type(one.kind, name))
        continue;
      sum.counts += one.counts;
      sum.actors += one.actors;
      sum.suspended += one.suspended;
      sum.hanging += one.hanging;
      if (!one.last_error.empty()) sum.last_error = one.last_error;
    }
    return sum;
  }

  const Role role_;
  std::map<std::string, Outcomes> versions_;
};

// Describes a kind and lists the members that have it. The kind may be registered only on others.
HandlerResult get_kind(const Request& request, const Router& here,
                       const operations::LocalNode& node) {
  const std::string_view wanted = request.param("kind");
  const auto members = present_members(node);
  Request list = request;
  list.path = "/v1/kinds";  // which has the kinds of one node
  list.query.clear();
  MemberResponses responses(std::move(list), members, here, node, kKindsTimeout);
  std::optional<Json> found;
  Json nodes = Json::array();
  for (const cluster::Member& member : members) {
    const auto document = Json::parse(responses.next().body);
    if (!document) continue;
    for (const Json& kind : document->items("items")) {
      if (!names::is_same_type(kind.text("name"), wanted)) continue;
      nodes.push_back(member.name);
      if (!found || member.is_self) found = kind;
    }
  }
  if (!found)
    return problem(Problem::kind_not_found,
                   "no kind \"" + std::string(wanted) + "\" is registered");
  found->set("nodes", std::move(nodes));
  OutcomesByVersion(request, node).add_to(*found);
  return json_response(*found);
}

}  // namespace

void add_kind_routes(Router& router, const operations::LocalNode& node,
                     const schema::CurrentTypes& types) {
  router.add("GET", "/v1/kinds", Role::viewer, [&node](const Request& request) -> HandlerResult {
    const std::string_view type = request.query_value("type");
    Json items = Json::array();
    const OutcomesByVersion outcomes(request, node);
    for (const Kind* kind : node.kinds().all()) {
      if (!type.empty() && type != type_of_kind(*kind)) continue;
      Json item = kind_json(*kind, node);
      outcomes.add_to(item);
      items.push_back(std::move(item));
    }
    return json_response(list_json(std::move(items)));
  });
  router.add("GET", "/v1/kinds/{kind}", Role::viewer,
             [&router, &node](const Request& request) { return get_kind(request, router, node); });
  router.add("GET", "/v1/types", Role::viewer, [&types](const Request& request) -> HandlerResult {
    const auto limit = query_number(request, "limit", 1'000, 1, 10'000);
    if (!limit) return problem(limit.error());
    const auto names = types.get()->names(request.query_value("prefix"));
    Json items = Json::array();
    for (const schema::MessageTypeName& type : names) {
      if (items.items().size() == static_cast<std::size_t>(*limit)) break;
      Json item;
      item.set("name", type.name);
      if (!type.from.empty()) item.set("from", type.from);
      items.push_back(std::move(item));
    }
    return json_response(list_json(std::move(items)));
  });
  router.add(
      "GET", "/v1/types/{name}", Role::viewer, [&types](const Request& request) -> HandlerResult {
        const auto type = types.get()->describe(request.param("name"));
        if (!type) {
          return problem(
              ProblemDetails(Problem::type_not_found,
                             "unknown message type \"" + std::string(request.param("name")) + "\"")
                  .with_hint("goaktctl types"));
        }
        Json fields = Json::array();
        for (const auto& field : type->fields) {
          Json entry;
          entry.set("name", field.name).set("type", field.type).set("repeated", field.repeated);
          fields.push_back(std::move(entry));
        }
        Json json;
        json.set("kind", "Type").set("name", type->name);
        if (!type->from.empty()) json.set("from", type->from);
        json.set("fields", std::move(fields));
        json.set_raw("skeleton", type->skeleton);
        return json_response(json);
      });
}

}  // namespace goakt::admin
