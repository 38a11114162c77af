#pragma once

#include "goakt/actor/indexing/query_access.h"
#include "goakt/base/formats/json.h"
#include "goakt/rest/gateway/query_parameters.h"
#include "goakt/rest/router.h"
#include "goakt/schema/message_json.h"
#include "goakt/schema/message_types.h"

#include <functional>
#include <optional>
#include <string_view>

namespace goakt::manage {
class LocalNode;
}

// Queries for durable grains as the routes of both ports run and print them.
namespace goakt::rest {

// How a port shows the grains that a query has found.
struct GrainListing {
  // Returns an object with all members of an item but `state`, or nothing to omit the grain.
  std::function<std::optional<Json>(const StoredPage::Item&)> describe;
  schema::Defaults defaults;  // in states
};

// Responds with {"items", "next"} or {"count"}. Blocks for the database, and for a newer member
// that has to print a state. Problems: those of query_refusal(), and state_unavailable.
HandlerResult respond_to_query(const manage::LocalNode& node, const schema::CurrentTypes& types,
                               std::string_view kind, const QueryParameters& parameters,
                               const GrainListing& listing);

// Returns `refusal` unless a member has a newer version of the application. That version may have
// the kind, the index or the enumerator, so the client is then told to try again.
ProblemDetails query_refusal(const manage::LocalNode& node, ProblemDetails refusal);

}  // namespace goakt::rest
