#include "goakt/server/common/gateway/state_store.h"

#include "goakt/base/text.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/common/gateway/converter.h"
#include "goakt/server/common/query.h"

#include <utility>

namespace goakt::server {

namespace {

tl::expected<StateStore, ProblemDetails> connect_store(const operations::LocalNode& node,
                                                       const schema::CurrentTypes& types,
                                                       std::string_view system) {
  const storage::Client* const client = state_client(node.system());
  if (client == nullptr || !client->options().engine)
    return problem(
        ProblemDetails(Problem::feature_disabled, "this node has no database for durable grains")
            .with_hint("a node opens one if it has a durable kind or state.engine names one; "
                       "choose such a node with --node"));
  auto connection = client->connect(system);
  if (const auto& admit = client->options().admit)
    if (const Status admitted = admit(*connection); !admitted) return problem(admitted.error());
  return StateStore{node, types, std::move(connection)};
}

}  // namespace

tl::expected<StateStore, ProblemDetails> StateStore::of(const operations::LocalNode& node,
                                                        const schema::CurrentTypes& types) {
  return connect_store(node, types, node.system().name());
}

tl::expected<StateStore, ProblemDetails> StateStore::of_any_system(
    const operations::LocalNode& node, const schema::CurrentTypes& types) {
  return connect_store(node, types, {});
}

std::string StateStore::json_of(const storage::Value& value) const {
  return Converter(node, types.get())
      .await_print(Message::make<UnknownMessage>(value.type, value.bytes), {.is_lossless = true});
}

std::string stored_id(const operations::LocalNode& node, std::string_view id) {
  const auto slash = id.find('/');
  const Kind* const kind = slash == id.npos ? nullptr : node.kinds().find(id.substr(0, slash));
  if (kind == nullptr || !kind->durable) return std::string(id);
  return std::string(kind->durable->name).append(id.substr(slash));
}

tl::expected<std::int64_t, ProblemDetails> run_repair(const StateStore& store,
                                                      const storage::Repair& repair,
                                                      const ProblemDetails& unmet) {
  const auto version = storage::apply_repair(*store.database, repair);
  // A repair that has failed may have fenced the actor, too.
  wake_durable(store.node.system(), repair.id);
  if (!version) return write_problem(version.error());
  if (!*version) return problem(unmet);
  return **version;
}

tl::unexpected<ProblemDetails> write_problem(const Error& error) {
  return error.is(ErrorCode::permission_denied)
             ? problem(Problem::state_unavailable, error.message())
             : problem(error);
}

tl::unexpected<ProblemDetails> read_problem(const Error& error) {
  return storage::is_rejection(error) ? problem(error)
                                      : problem(Problem::state_unavailable, error.message());
}

tl::expected<IdPage, ProblemDetails> IdPage::of(const Request& request) {
  const auto limit = query_number(request, "limit", 100, 1, 1'000);
  if (!limit) return problem(limit.error());
  auto after = hex_decode(request.query_value("page"));
  if (!after) return invalid();
  return IdPage{static_cast<std::size_t>(*limit), *std::move(after)};
}

tl::unexpected<ProblemDetails> IdPage::invalid() {
  return problem(Problem::invalid_argument,
                 "page must be the value of next in an earlier response");
}

Response IdPage::respond(std::vector<Json> items) const {
  const std::string last = items.size() < limit ? "" : items.back().text("id");
  return respond(std::move(items), last);
}

Response IdPage::respond(std::vector<Json> items, std::string_view last) {
  return json_response(list_json(std::move(items), hex_encode(last)));
}

}  // namespace goakt::server
