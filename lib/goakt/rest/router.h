#pragma once

#include "goakt/rest/message.h"
#include "goakt/rest/problem_details.h"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::rest {

// The result of a handler.
using HandlerResult = tl::expected<Response, ProblemDetails>;
using Handler = std::function<HandlerResult(const Request&)>;

// Errors for functions that return tl::expected<T, ProblemDetails>.
inline tl::unexpected<ProblemDetails> problem(ProblemDetails details) {
  return tl::unexpected<ProblemDetails>(std::move(details));
}

inline tl::unexpected<ProblemDetails> problem(Problem code, std::string detail) {
  return problem(ProblemDetails(code, std::move(detail)));
}

inline tl::unexpected<ProblemDetails> problem(const Error& error) {
  return problem(ProblemDetails::from_error(error));
}

// A change that has been checked but not made: `run` makes it, the other members describe it in the
// response to a dry run.
struct PlannedChange {
  std::string action;   // "actor.stop"
  std::string target;   // "order-7"
  std::string summary;  // "would stop order-7 and its 2 children"
  std::function<HandlerResult()> run;
  std::optional<Json> detail = {};  // further data, if any
};

using Prepared = tl::expected<PlannedChange, ProblemDetails>;
// Checks a request without changing anything.
using Preparer = std::function<Prepared(const Request&)>;

// A list: {"items": [...]}, and "next", the cursor of the next page, if there is one.
Json list_json(Json items, std::string next = {});

// A response with a JSON body.
Response json_response(const Json& json, int status = 200);
// A response with status 204.
Response no_content();

// The table of routes: method, path with named parameters ("/v1/actors/{name}"), required role and
// handler. Fill it before the server starts; after that, dispatch() is thread-safe.
//
// Segments are decoded after the path is split, so a parameter may contain "%2F".
class Router {
 public:
  static constexpr std::size_t kSmallBody = 1 << 20;     // bytes
  static constexpr std::size_t kMessageBody = 16 << 20;  // bytes

  // Adds a route that changes nothing. It rejects dryRun, unless the method is GET.
  void add(std::string_view method, std::string_view path, Role role, Handler handler,
           std::size_t max_body = kSmallBody);
  // Adds a route that makes a change. A request with dryRun gets the plan.
  void change(std::string_view method, std::string_view path, Role role, Preparer prepare,
              std::size_t max_body = kSmallBody);

  struct Entry;
  // Adds a route with the method and path of `like`, whose handler passes requests on to another
  // node. Therefore dry runs reach the handler.
  void forward(const Entry& like, Role role, Handler handler);

  // Returns the response that refuses a request for its path, its method or the caller's role, if
  // any. Sets the request's `route`, and does not use its body.
  std::optional<Response> authorize(Request& request) const;
  // Calls the handler and sets the request's `route` and `params`. Unknown paths and methods,
  // missing rights and exceptions of the handler result in a problem document.
  Response dispatch(Request& request) const;

  // A route, for documentation and tests.
  struct Entry {
    std::string method;
    std::string path;
    Role role;
    bool plans;  // supports dryRun
  };

  std::vector<Entry> list() const;

 private:
  struct Route {
    std::string method;
    std::string path;
    std::vector<std::string> segments;
    Role role;
    Handler handler;
    std::size_t max_body;
    bool plans = false;
  };

  // The routes of the most specific pattern that matches: "/placement/move" is not a {kind}.
  std::vector<const Route*> routes_of(const std::vector<std::string>& path) const;
  tl::expected<const Route*, Response> permitted_route(Request& request,
                                                       const std::vector<std::string>& path) const;
  HandlerResult call(Request& request) const;

  std::vector<Route> routes_;
};

// Decodes "%41b" to "Ab". Returns false for an invalid escape.
bool percent_decode(std::string_view text, std::string& out);
// Encodes a text as one segment of a path: "a/b" to "a%2Fb".
std::string percent_encode(std::string_view text);

}  // namespace goakt::rest
