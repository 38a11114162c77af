#include "goakt/server/common/router.h"

#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/text.h"
#include "goakt/server/common/fields.h"

#include <algorithm>
#include <array>
#include <exception>
#include <functional>
#include <optional>
#include <span>

namespace goakt::server {

namespace {

// Splits a URL path into its segments. This happens for every request, so the class does not
// allocate memory.
class Segments {
 public:
  explicit Segments(std::string_view path) {
    while (path.size() > 1 && size_ < parts_.size()) {  // "/v1/actors/" has two
      parts_[size_] = path.substr(1, path.find('/', 1) - 1);
      path.remove_prefix(parts_[size_++].size() + 1);
    }
  }

  std::span<const std::string_view> all() const { return {parts_.data(), size_}; }

 private:
  // More than any route has, so a path that is cut off here matches none.
  std::array<std::string_view, 16> parts_;
  std::size_t size_ = 0;
};

Response plan_response(PlannedChange& change) {
  Json json;
  json.set("kind", "Plan").set("dryRun", true).set("action", change.action);
  json.set("target", change.target).set("summary", change.summary);
  if (change.detail) json.set("detail", *std::move(change.detail));
  if (change.changes) json.set("changes", *std::move(change.changes));
  if (change.plan) json.set("plan", *std::move(change.plan));
  Response response = json_response(json);
  response.content_type = kPlanType;
  return response;
}

bool is_parameter(const std::string& segment) {
  return segment.starts_with('{');
}

// Returns the number of literal segments of the route, or nothing if the path is not its own.
std::optional<std::size_t> literals_matched(const Route& route,
                                            std::span<const std::string_view> path) {
  if (route.segments.size() != path.size()) return std::nullopt;
  std::size_t literals = 0;
  // Routes differ mostly in their last segments.
  for (std::size_t i = path.size(); i-- > 0;) {
    const bool is_literal = !is_parameter(route.segments[i]);
    if (is_literal ? route.segments[i] != path[i] : path[i].empty()) return std::nullopt;
    if (is_literal) ++literals;
  }
  return literals;
}

HandlerResult call_handler(const Handler& handler, const Request& request) {
  const Route& route = *request.route;
  if (request.body.size() > route.max_body)
    return problem(Problem::body_too_large, "the body has " + std::to_string(request.body.size()) +
                                                " bytes; the limit is " +
                                                std::to_string(route.max_body));
  if (request.dry_run && route.method != "GET" && !route.plans)
    return problem(Problem::invalid_argument,
                   "this request does not support dryRun; nothing was changed");
  try {
    return handler(request);
  } catch (const std::exception& error) {
    return problem(Problem::internal, error.what());
  }
}

}  // namespace

Handler handler_of(Preparer prepare) {
  return [prepare = std::move(prepare)](const Request& request) -> HandlerResult {
    Prepared prepared = prepare(request);
    if (!prepared) return problem(std::move(prepared).error());
    if (request.dry_run) return plan_response(*prepared);
    return prepared->run();
  };
}

Json list_json(Json items, std::string next) {
  Json json;
  json.set("items", std::move(items));
  if (!next.empty()) json.set("next", next);
  return json;
}

Response json_response(const Json& json, int status) {
  Response response;
  response.status = status;
  response.body = json.dump() + "\n";
  return response;
}

Response selected_response(Json json, const Request& request) {
  if (const auto fields = request.query_value("fields"); !fields.empty())
    select_fields(json, fields);
  Response response = json_response(json);
  response.has_selected_fields = true;
  return response;
}

Response with_selected_fields(Response response, const Request& request) {
  if (request.method != "GET" || request.query_value("fields").empty() ||
      response.has_selected_fields || response.status != 200 ||
      response.content_type != kJsonType || response.is_stream())
    return response;
  if (auto json = Json::parse(response.body))
    response.body = selected_response(*std::move(json), request).body;
  return response;
}

Response no_content() {
  Response response;
  response.status = 204;
  response.content_type.clear();
  return response;
}

std::string_view Request::route_path() const {
  return route != nullptr ? std::string_view(route->path) : "none";
}

Route& Router::add(std::string_view method, std::string_view path, Role role, Handler handler,
                   std::size_t max_body) {
  Route& route = routes_.emplace_back(Route{.method = std::string(method),
                                            .path = std::string(path),
                                            .role = role,
                                            .max_body = max_body,
                                            .handler = std::move(handler)});
  const Segments segments(path);
  for (const std::string_view segment : segments.all()) route.segments.emplace_back(segment);
  return route;
}

Route& Router::change(std::string_view method, std::string_view path, Role role, Preparer prepare,
                      std::size_t max_body) {
  Route& route = add(method, path, role, handler_of(std::move(prepare)), max_body);
  route.plans = true;
  return route;
}

Route& Router::add_async(std::string_view method, std::string_view path, Role role,
                         AsyncHandler start) {
  Route& route = add(method, path, role, {});
  route.start = std::move(start);
  return route;
}

std::optional<ProblemDetails> Router::match(Request& request) const {
  const Segments segments(request.path);
  const auto path = segments.all();
  const std::string_view method =
      request.method == "HEAD" ? "GET" : std::string_view(request.method);
  std::optional<std::size_t> most;
  const Route* route = nullptr;
  for (const Route& candidate : routes_) {
    const auto literals = literals_matched(candidate, path);
    if (!literals || literals < most) continue;
    if (literals > most) route = nullptr;
    most = literals;
    if (route == nullptr && candidate.method == method) route = &candidate;
  }
  request.route = route;

  // Callers without credentials do not even learn which resources exist.
  if (route == nullptr && request.role == Role::none) return check_role(request, Role::viewer);
  if (!most) return ProblemDetails::unknown_route(request.path);
  if (route == nullptr) {
    std::string allowed;
    for (const Route& other : routes_) {
      if (literals_matched(other, path) != most) continue;
      allowed.append(allowed.empty() ? "" : ", ").append(other.method);
      if (other.method == "GET") allowed += ", HEAD";
    }
    return ProblemDetails(Problem::method_not_allowed,
                          request.path + " supports " + allowed + ", not " + request.method)
        .with_allow(allowed);
  }
  if (auto refusal = check_role(request, route->role)) return refusal;
  for (std::size_t i = 0; i < path.size(); ++i) {
    const std::string& segment = route->segments[i];
    if (is_parameter(segment) &&
        !percent_decode(path[i], request.params[segment.substr(1, segment.size() - 2)]))
      return ProblemDetails(Problem::invalid_argument, "invalid percent escape in the path");
  }
  return std::nullopt;
}

Response Router::dispatch(Request& request) const {
  if (const auto refusal = match(request)) return problem_response(*refusal, request);
  return run_route(request);
}

Response run_route(const Request& request) {
  return run_route(request, request.route->handler);
}

Response run_route(const Request& request, const Handler& handler) {
  return response_of(call_handler(handler, request), request);
}

std::optional<ProblemDetails> check_role(const Request& request, Role required) {
  if (request.role >= required) return std::nullopt;
  if (request.role == Role::none)
    return missing_credentials(request).with_hint(
        "use a token (--token-file FILE, or Authorization: Bearer) of a role other than caller, a "
        "certificate (--tls DIR) or the node's unix socket");
  return ProblemDetails(Problem::forbidden,
                        "this needs the role " + std::string(role_name(required)) +
                            ", the caller has " + std::string(role_name(request.role)))
      .with_hint(
          "use a token with this role, with --token-file FILE, or the node's unix socket: "
          "--endpoint unix:///PATH");
}

Response response_of(HandlerResult result, const Request& request) {
  return result ? *std::move(result) : problem_response(result.error(), request);
}

}  // namespace goakt::server
