#include "goakt/server/api/queries.h"

#include "goakt/actor/message/exposure.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/kinds.h"
#include "goakt/server/common/gateway/grain_query.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

namespace goakt::api {

struct Queries::Open {
  Exchange exchange;
  server::QueryParameters parameters;
  Quota::Share place;
};

// `print` may use this object, because the workers run nothing once it is destroyed.
template <class T, class Print>
Callback<T> Queries::respond_later(std::shared_ptr<Open> query, Print print) {
  return [workers = workers_, query = std::move(query), print](Result<T> found) {
    workers->submit([query, print, result = std::move(found)]() mutable {
      server::HandlerResult response = print(*query, std::move(result));
      query->place.reset();  // First, because the client's next query may need it.
      query->exchange.respond(std::move(response));
    });
  };
}

void Queries::start(Exchange&& exchange) {
  if (auto known = check_kind(exchange.request); !known)
    return exchange.respond(problem(server::query_refusal(node_, std::move(known).error())));
  const std::string kind(exchange.request.param("kind"));
  auto parameters = server::read_query_parameters(exchange.request, server::kApiQuerySyntax,
                                                  indexed_fields(node_.system(), kind));
  if (!parameters) return exchange.respond(problem(std::move(parameters).error()));
  Quota::Share place = open_.take(server::Claimant::of(exchange.request));
  if (!place)
    return exchange.respond(problem(Problem::rate_limited, "too many queries wait on this node"));
  const auto open =
      std::make_shared<Open>(Open{std::move(exchange), *std::move(parameters), std::move(place)});
  const auto count = [this](const Open&, const Result<std::int64_t>& found) {
    return server::respond_with_count(node_, found);
  };
  if (open->parameters.counts)
    count_grains(node_.system(), kind, open->parameters.query,
                 respond_later<std::int64_t>(open, count));
  else
    query_grains(node_.system(), kind, open->parameters.query,
                 respond_later<StoredPage>(open, std::bind_front(&Queries::print_page, this)));
}

// A query needs no condition, so without this check services could read the states of every kind.
OrProblem<void> Queries::check_kind(const server::Request& request) const {
  const std::string name(request.param("kind"));
  if (node_.kinds().find(name) == nullptr)
    return problem(Problem::kind_not_found, "this node has no kind \"" + name + "\"");
  if (!indexed_fields(node_.system(), name).empty()) return {};
  return problem(ProblemDetails(Problem::invalid_argument, "the kind " + name + " has no indexes")
                     .with_hint("only a durable class that declares indexes can be queried"));
}

server::HandlerResult Queries::print_page(const Open& query, Result<StoredPage> page) const {
  const server::Request& request = query.exchange.request;
  const server::QueryParameters& parameters = query.parameters;
  const std::string_view kind = request.param("kind");
  const auto* const exposure = exposure_of(node_.kinds().find(kind));
  const auto describe = [&](const StoredPage::Item& grain) -> std::optional<Json> {
    if (!goakt::internal::check_reader(exposure, request.identity, grain.name)) return std::nullopt;
    Json item;
    item.set("name", grain.name);
    if (parameters.with_states()) item.set("version", grain.version).set("type", grain.state.type);
    return item;
  };
  return server::respond_with_page(node_, types_, std::move(page), parameters, describe);
}

}  // namespace goakt::api
