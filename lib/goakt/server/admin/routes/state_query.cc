#include "goakt/server/admin/routes/state_query.h"

#include "goakt/node/operations/local_node.h"
#include "goakt/server/common/gateway/grain_query.h"
#include "goakt/server/common/gateway/state_store.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::admin {

namespace {

// A condition without its prefix must not be ignored, because the query would then find too much.
OrProblem<void> check_query_parameter_names(const Request& request) {
  constexpr std::string_view kKnown[] = {"kind",   "order",  "limit",  "page",
                                         "count",  "states", "node",   "nodes",
                                         "fields", "follow", "maxAge", "consistency"};
  for (const auto& [name, value] : request.query)
    if (!name.starts_with(kAdminQuerySyntax.condition_prefix) &&
        std::ranges::count(kKnown, name) == 0)
      return problem(
          ProblemDetails(Problem::invalid_argument, "a query has no parameter \"" + name + "\"")
              .with_hint("conditions have the form where.FIELD=VALUE"));
  return {};
}

// Counts a bounded number of grains, and says where to continue.
HandlerResult count_some_states(const operations::LocalNode& node, std::string_view kind,
                                Query query) {
  constexpr std::int64_t kMaxCounted = 10'000;
  query.limit(Query::kMaxLimit);
  std::int64_t count = 0;
  while (count < kMaxCounted) {
    Result<StoredPage> page = query_grains(node.system(), kind, query);
    if (!page) return respond_with_count(node, unexpected(std::move(page).error()));
    count += std::ssize(page->items);
    if (page->next.empty()) return respond_with_count(node, count);
    query.after(page->next);
  }
  return json_response(Json{{"count", count}, {"next", query.clauses().after}});
}

}  // namespace

bool is_state_query(const Request& request) {
  return std::ranges::any_of(request.query, [](const auto& parameter) {
    const std::string& name = parameter.first;
    return name == "kind" || name == "order" || name == "count" || name == "states" ||
           name.starts_with("where");
  });
}

HandlerResult query_states(const Request& request, const operations::LocalNode& node,
                           const schema::CurrentTypes& types) {
  // Conditions reveal the contents of states.
  if (auto refusal = check_role(request, Role::operate)) return problem(*std::move(refusal));
  const std::string_view kind = request.query_value("kind");
  if (kind.empty()) return problem(Problem::invalid_argument, "a query needs the parameter kind");
  const auto parameters =
      read_query_parameters(request, kAdminQuerySyntax, indexed_fields(node.system(), kind));
  if (!parameters) return problem(parameters.error());
  if (auto known = check_query_parameter_names(request); !known)
    return problem(std::move(known).error());
  if (parameters->counts) return count_some_states(node, kind, parameters->query);

  const std::string id_prefix = stored_id(node, std::string(kind) + "/");
  const auto describe = [&](const StoredPage::Item& grain) -> std::optional<Json> {
    Json item;
    item.set("kind", "StoredState").set("id", id_prefix + grain.name);
    if (!parameters->with_states()) return item;
    item.set("version", grain.version).set("type", grain.state.type);
    return item.set("size", grain.state.bytes.size());
  };
  return respond_with_page(node, types, query_grains(node.system(), kind, parameters->query),
                           *parameters, describe);
}

}  // namespace goakt::admin
