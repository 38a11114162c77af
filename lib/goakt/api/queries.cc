#include "goakt/api/queries.h"

#include "goakt/base/limits.h"
#include "goakt/manage/local_node.h"
#include "goakt/message/exposure.h"
#include "goakt/plugin/kinds.h"
#include "goakt/rest/gateway/grain_query.h"

#include <optional>
#include <string>
#include <utility>

namespace goakt::api {

using rest::problem;
using rest::ProblemDetails;

void Queries::start(Exchange&& exchange) {
  if (auto known = check_kind(exchange.request); !known)
    return exchange.respond(problem(rest::query_refusal(node_, std::move(known).error())));
  auto parameters = rest::read_query_parameters(exchange.request, rest::kApiQuerySyntax);
  if (!parameters) return exchange.respond(problem(std::move(parameters).error()));
  Quota::Share place = open_.take();
  if (!place)
    return exchange.respond(problem(Problem::rate_limited, "too many queries wait on this node"));
  const TimePoint deadline = SystemClock::instance().now() + node_.ask_timeout();
  workers_.submit([this, deadline, exchange = std::move(exchange), read = *std::move(parameters),
                   place = std::move(place)]() mutable {
    rest::HandlerResult result =
        at_limit(Limit::api_queries, SystemClock::instance().now() >= deadline)
            ? problem(Problem::rate_limited, "the query has waited too long behind others")
            : run(exchange.request, read);
    place.reset();  // First, because the client's next query may need it.
    exchange.respond(std::move(result));
  });
}

// A query needs no condition, so without this check services could read the states of every kind.
rest::OrProblem<void> Queries::check_kind(const rest::Request& request) const {
  const std::string name(request.param("kind"));
  if (node_.kinds().find(name) == nullptr)
    return problem(Problem::kind_not_found, "this node has no kind \"" + name + "\"");
  if (!indexed_fields(node_.system(), name).empty()) return {};
  return problem(ProblemDetails(Problem::invalid_argument, "the kind " + name + " has no indexes")
                     .with_hint("only a durable class that declares indexes can be queried"));
}

rest::HandlerResult Queries::run(const rest::Request& request,
                                 const rest::QueryParameters& parameters) const {
  const std::string_view kind = request.param("kind");
  const auto* const exposure = exposure_of(node_.kinds().find(kind));
  const auto describe = [&](const StoredPage::Item& grain) -> std::optional<Json> {
    if (!goakt::internal::check_reader(exposure, request.identity, grain.name)) return std::nullopt;
    Json item;
    item.set("name", grain.name);
    if (parameters.with_states()) item.set("version", grain.version).set("type", grain.state.type);
    return item;
  };
  return rest::respond_to_query(node_, types_, kind, parameters,
                                {describe, schema::Defaults::printed});
}

}  // namespace goakt::api
