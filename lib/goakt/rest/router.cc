#include "goakt/rest/router.h"

#include "goakt/admin/resources/query_check.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <exception>
#include <functional>
#include <optional>

namespace goakt::rest {

namespace {

std::vector<std::string> split_path(std::string_view path) {
  std::vector<std::string> segments;
  while (!path.empty()) {
    path.remove_prefix(1);  // the slash
    const auto slash = path.find('/');
    segments.emplace_back(path.substr(0, slash));
    path = slash == std::string_view::npos ? std::string_view() : path.substr(slash);
  }
  if (!segments.empty() && segments.back().empty()) segments.pop_back();  // "/v1/actors/"
  return segments;
}

Response plan_response(PlannedChange& change) {
  Json json;
  json.set("kind", "Plan").set("dryRun", true).set("action", change.action);
  json.set("target", change.target).set("summary", change.summary);
  if (change.detail) json.set("detail", *std::move(change.detail));
  Response response = json_response(json);
  response.content_type = kPlanType;
  return response;
}

bool is_parameter(const std::string& segment) {
  return segment.size() > 2 && segment.front() == '{' && segment.back() == '}';
}

bool matches_segments(const std::vector<std::string>& pattern,
                      const std::vector<std::string>& path) {
  return pattern.size() == path.size() &&
         std::equal(pattern.begin(), pattern.end(), path.begin(),
                    [](const std::string& want, const std::string& have) {
                      return is_parameter(want) ? !have.empty() : want == have;
                    });
}

}  // namespace

bool percent_decode(std::string_view text, std::string& out) {
  out.clear();
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      out.push_back(text[i]);
      continue;
    }
    if (i + 2 >= text.size()) return false;
    const auto byte = hex_decode(text.substr(i + 1, 2));
    if (!byte) return false;
    out += *byte;
    i += 2;
  }
  return true;
}

std::string percent_encode(std::string_view text) {
  constexpr std::string_view kHex = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
        c == '_' || c == '.')
      out.push_back(c);
    else
      out.append({'%', kHex[byte >> 4], kHex[byte & 15]});
  }
  return out;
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

Response no_content() {
  Response response;
  response.status = 204;
  response.content_type.clear();
  return response;
}

void Router::add(std::string_view method, std::string_view path, Role role, Handler handler,
                 std::size_t max_body) {
  routes_.push_back({std::string(method), std::string(path), split_path(path), role,
                     std::move(handler), max_body, false});
}

void Router::change(std::string_view method, std::string_view path, Role role, Preparer prepare,
                    std::size_t max_body) {
  add(
      method, path, role,
      [prepare = std::move(prepare)](const Request& request) -> HandlerResult {
        Prepared prepared = prepare(request);
        if (!prepared) return problem(std::move(prepared).error());
        if (request.dry_run) return plan_response(*prepared);
        return prepared->run();
      },
      max_body);
  routes_.back().plans = true;
}

void Router::forward(const Entry& like, Role role, Handler handler) {
  add(like.method, like.path, role, std::move(handler));
  routes_.back().plans = like.plans;
}

Response Router::dispatch(Request& request) const {
  HandlerResult reply = call(request);
  return reply ? *std::move(reply) : reply.error().to_response(request);
}

std::vector<const Router::Route*> Router::routes_of(const std::vector<std::string>& path) const {
  std::vector<const Route*> found;
  const auto literals = [](const Route& route) {
    return std::count_if(route.segments.begin(), route.segments.end(), std::not_fn(is_parameter));
  };
  for (const Route& route : routes_) {
    if (!matches_segments(route.segments, path)) continue;
    if (!found.empty() && literals(route) < literals(*found.front())) continue;
    if (!found.empty() && literals(route) > literals(*found.front())) found.clear();
    found.push_back(&route);
  }
  return found;
}

tl::expected<const Router::Route*, Response> Router::permitted_route(
    Request& request, const std::vector<std::string>& path) const {
  using Refusal = tl::unexpected<Response>;
  const std::string method = request.method == "HEAD" ? "GET" : request.method;
  const Route* route = nullptr;
  std::string allowed;
  for (const Route* candidate : routes_of(path)) {
    if (candidate->method == method) {
      route = candidate;
      break;
    }
    allowed.append(allowed.empty() ? "" : ", ").append(candidate->method);
    if (candidate->method == "GET") allowed += ", HEAD";
  }
  if (route) request.route = route->path;
  // Callers without credentials do not even learn which resources exist.
  if (request.role == Role::none && (!route || route->role != Role::none)) {
    Response response =
        ProblemDetails(Problem::unauthenticated, "credentials are missing or invalid")
            .with_hint("use a token, with --token-file FILE, or the node's unix socket")
            .to_response(request);
    response.set_header("WWW-Authenticate", "Bearer");
    return Refusal(std::move(response));
  }
  if (!route && allowed.empty())
    return Refusal(
        ProblemDetails(Problem::not_found, "no resource " + request.path).to_response(request));
  if (!route) {
    Response response =
        ProblemDetails(Problem::method_not_allowed,
                       request.path + " supports " + allowed + ", not " + request.method)
            .to_response(request);
    response.set_header("Allow", allowed);
    return Refusal(std::move(response));
  }
  if (request.role < route->role) {
    return Refusal(
        ProblemDetails(Problem::forbidden,
                       "this needs the role " + std::string(role_name(route->role)) +
                           ", the caller has " + std::string(role_name(request.role)))
            .with_hint("use a token with this role, with --token-file FILE, or the node's "
                       "unix socket: --endpoint unix:///PATH")
            .to_response(request));
  }
  return route;
}

std::optional<Response> Router::authorize(Request& request) const {
  auto route = permitted_route(request, split_path(request.path));
  if (route) return std::nullopt;
  return std::move(route).error();
}

HandlerResult Router::call(Request& request) const {
  const std::vector<std::string> path = split_path(request.path);
  auto permitted = permitted_route(request, path);
  if (!permitted) return std::move(permitted).error();
  const Route* const route = *permitted;
  if (request.body.size() > route->max_body) {
    return problem(ProblemDetails(Problem::body_too_large,
                                  "the body has " + std::to_string(request.body.size()) +
                                      " bytes; the limit is " + std::to_string(route->max_body)));
  }
  if (auto details = admin::check_query_words(request, route->method + " " + route->path))
    return problem(*std::move(details));
  if (request.dry_run && route->method != "GET" && !route->plans)
    return problem(Problem::invalid_argument,
                   "this request does not support dryRun; nothing was changed");
  for (std::size_t i = 0; i < path.size(); ++i) {
    if (!is_parameter(route->segments[i])) continue;
    std::string value;
    if (!percent_decode(path[i], value))
      return problem(Problem::invalid_argument, "invalid percent escape in the path");
    request.params[route->segments[i].substr(1, route->segments[i].size() - 2)] = std::move(value);
  }
  try {
    return route->handler(request);
  } catch (const std::exception& error) {
    return problem(Problem::internal, error.what());
  }
}

std::vector<Router::Entry> Router::list() const {
  std::vector<Entry> entries;
  for (const Route& route : routes_)
    entries.push_back({route.method, route.path, route.role, route.plans});
  return entries;
}

}  // namespace goakt::rest
