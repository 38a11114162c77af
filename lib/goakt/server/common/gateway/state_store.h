#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/repair.h"
#include "goakt/plugin/schema/message_types.h"
#include "goakt/server/common/router.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::operations {
class LocalNode;
}

// What the routes under /v1/state share.
namespace goakt::server {

// Gives one HTTP request access to the database of durable grains, through a connection that
// belongs to that request.
struct StateStore {
  const operations::LocalNode& node;
  const schema::CurrentTypes& types;
  // Belongs to the request, so that no actor waits for an operator's query.
  std::shared_ptr<storage::Connection> database;

  // Errors: feature_disabled, and state_unavailable if the node refuses its database.
  static tl::expected<StateStore, ProblemDetails> of(const operations::LocalNode& node,
                                                     const schema::CurrentTypes& types);
  // As of(), but its requests also succeed if the store belongs to another actor system.
  static tl::expected<StateStore, ProblemDetails> of_any_system(const operations::LocalNode& node,
                                                                const schema::CurrentTypes& types);

  // The JSON form of a value. It is {"@type", "@raw"} if the bytes are corrupt, or if neither this
  // node nor a newer member knows the type and all its fields.
  std::string json_of(const storage::Value& value) const;
};

// Returns KIND/NAME as it is stored. Stored ids spell their kind as its class does, whereas the ids
// of grains have it in lower case.
std::string stored_id(const operations::LocalNode& node, std::string_view id);

// Turns a function of a request and the store into a Handler or a Preparer.
template <class F>
auto with_store(const operations::LocalNode& node, const schema::CurrentTypes& types, F function) {
  return [&node, &types, function](const Request& request) {
    const auto store = StateStore::of(node, types);
    return store ? function(request, *store) : problem(store.error());
  };
}

// Makes the repair and returns the version that it has saved. `unmet` is the problem if its
// condition is false.
tl::expected<std::int64_t, ProblemDetails> run_repair(const StateStore& store,
                                                      const storage::Repair& repair,
                                                      const ProblemDetails& unmet);

// The problem of a request to the database that only reads, and therefore has no unknown outcome.
tl::unexpected<ProblemDetails> read_problem(const Error& error);
// The problem of a change. A copy of the store refuses it as it refuses that of a grain.
tl::unexpected<ProblemDetails> write_problem(const Error& error);

// The pagination parameters `limit` and `page` of a request for a list that is ordered by id. The
// page token is just the id after which the page begins, so it never expires, and is valid on all
// nodes.
struct IdPage {
  std::size_t limit = 0;
  std::string after;  // empty for the first page

  // Error: invalid_argument.
  static tl::expected<IdPage, ProblemDetails> of(const Request& request);
  static tl::unexpected<ProblemDetails> invalid();

  // Responds with the items, which have the member `id`.
  Response respond(std::vector<Json> items) const;
  // Responds with a page whose successor begins after `last`. It has none if that is empty.
  static Response respond(std::vector<Json> items, std::string_view last);
};

}  // namespace goakt::server
