#pragma once

#include "goakt/config/admin_limits.h"
#include "goakt/net/http/server/responder.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"
#include "goakt/server/common/target.h"

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::server {

// The result of a handler.
using HandlerResult = OrProblem<Response>;
// Runs on a worker thread, and may block.
using Handler = std::function<HandlerResult(const Request&)>;
// Runs on the event loop of the connection, and must not block. It responds with send_response(),
// at any time and on any thread.
using AsyncHandler = std::function<void(Request&&, http::server::Responder)>;

// A change that a request to the admin API asks for, such as stopping an actor. The change has been
// validated, but is not made until `run` is called. The other fields describe the change, for the
// response to a dry run.
struct PlannedChange {
  std::string action;   // "actor.stop"
  std::string target;   // "order-7"
  std::string summary;  // "would stop order-7 and its 2 children"
  std::function<HandlerResult()> run;
  std::optional<Json> detail = {};  // further data, if any
  // For a change of the placement rules: the rules that differ, and what a rebalance would then do.
  std::optional<Json> changes = {};
  std::optional<Json> plan = {};
};

using Prepared = tl::expected<PlannedChange, ProblemDetails>;
// Checks a request without changing anything.
using Preparer = std::function<Prepared(const Request&)>;

// The handler that makes the change, or responds with its plan to a request with dryRun.
Handler handler_of(Preparer prepare);

// A list: {"items": [...]}, and "next", the cursor of the next page, if there is one.
Json list_json(Json items, std::string next = {});

// A response with a JSON body.
Response json_response(const Json& json, int status = 200);
// The same with only the members in the parameter `fields` of the request. For a large document,
// this spares with_selected_fields() the parsing.
Response selected_response(Json json, const Request& request);
// Applies the parameter `fields` to the response to a GET, unless that has been done.
Response with_selected_fields(Response response, const Request& request);
// A response with status 204.
Response no_content();

// One route of an HTTP API: a method, a path, the role that the caller needs, and the handler.
struct Route {
  std::string method;
  std::string path;  // with named parameters: "/v1/actors/{name}"
  Role role;
  std::size_t max_body;
  Handler handler = {};
  AsyncHandler start = {};  // instead of `handler`
  bool plans = false;       // supports dryRun
  // The route sends messages, so an Idempotency-Key is for their receivers, and no cache of
  // responses may answer in their place.
  bool is_call = false;
  bool is_batchable = true;                // A batch of the admin API may contain its requests.
  std::vector<std::string> segments = {};  // of the path

  // The rest says how the admin API serves a request about another node: see
  // server/admin/forwarding/forwarder.h. By default, that node gets the whole request.
  Target target = {};
  bool forwards = true;
  Handler by_remoting = {};
  Handler from_records = {};

  // A batch passes on no Idempotency-Key, and cannot hold a streamed reply.
  Route& as_call() {
    is_call = true;
    return never_batched();
  }

  Route& never_batched() {
    is_batchable = false;
    return *this;
  }

  Route& about(Target what) {
    target = what;
    return *this;
  }

  // `handler` runs on the node that was asked, and reaches the request's `target_node` itself.
  Route& never_forwarded() {
    forwards = false;
    return *this;
  }

  // For a node to which the request cannot be forwarded, `adapter` makes the equivalent calls of
  // GoAkt's remoting protocol.
  Route& or_by_remoting(Handler adapter) {
    by_remoting = std::move(adapter);
    return *this;
  }

  // For such a node, `reader` responds from the records of the cluster, without a connection.
  Route& or_from_records(Handler reader) {
    from_records = std::move(reader);
    return *this;
  }
};

// The table of the routes of one HTTP API, which finds the route for each request. Add all routes
// before the server starts. After that, the table is thread-safe.
class Router {
 public:
  static constexpr std::size_t kSmallBody = 1 << 20;  // bytes
  static constexpr std::size_t kMessageBody = config::kMaxMessageBody;

  // Adds a route that changes nothing. It rejects dryRun, unless the method is GET.
  Route& add(std::string_view method, std::string_view path, Role role, Handler handler,
             std::size_t max_body = kSmallBody);
  // Adds a route that makes a change. A request with dryRun gets the plan.
  Route& change(std::string_view method, std::string_view path, Role role, Preparer prepare,
                std::size_t max_body = kSmallBody);
  // Adds a route that occupies no thread. HttpServer starts it, and limits its body.
  Route& add_async(std::string_view method, std::string_view path, Role role, AsyncHandler start);

  // Sets the request's `route` and `params`, and returns the problem that refuses it for its path,
  // its method or the caller's role, if any. It does not use the body. The pattern with most
  // literal segments counts, so "/placement/move" is not a {kind}. Segments are decoded after the
  // path is split, so a parameter may contain "%2F".
  std::optional<ProblemDetails> match(Request& request) const;
  // match() and run_route(), for a request that was made in this process.
  Response dispatch(Request& request) const;

  const std::deque<Route>& routes() const { return routes_; }

 private:
  std::deque<Route> routes_;  // Requests point to them.
};

// Calls the `handler` of a request that match() has accepted. A body that is too large and an
// exception result in a problem document.
Response run_route(const Request& request);
// The same with another handler in place of the route's.
Response run_route(const Request& request, const Handler& handler);
// Returns the problem `unauthenticated` or `forbidden` if the caller does not have the role.
std::optional<ProblemDetails> check_role(const Request& request, Role required);
// The response, or the document of the problem.
Response response_of(HandlerResult result, const Request& request);

}  // namespace goakt::server
