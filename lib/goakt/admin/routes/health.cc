#include "goakt/actor/inspection/inspect.h"
#include "goakt/admin/resources/query_values.h"
#include "goakt/admin/rest.h"
#include "goakt/admin/routes/routes.h"
#include "goakt/base/mutex.h"
#include "goakt/node/node.h"
#include "goakt/rest/gateway/readiness.h"

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace goakt::admin {

namespace {

// Remembers when the result of each check changed, as far as requests have shown it. Thread-safe.
class History {
 public:
  std::chrono::milliseconds since(const Check& check) {
    const auto now = std::chrono::steady_clock::now();
    MutexLock lock(mutex_);
    const auto [it, is_new] =
        results_.try_emplace(check.name, Result{check.ok, check.ok ? begin_ : now});
    if (it->second.ok != check.ok) it->second = {check.ok, now};
    return std::chrono::duration_cast<std::chrono::milliseconds>(now - it->second.since);
  }

 private:
  struct Result {
    bool ok;
    std::chrono::steady_clock::time_point since;
  };

  const std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
  Mutex mutex_;
  std::map<std::string, Result> results_ GOAKT_GUARDED_BY(mutex_);
};

// Responds with 200 and "ok", or with the problem of the first failed check. With `verbose`, with
// the results of all checks.
HandlerResult health(const Request& request, std::vector<Check> checks, History& history) {
  for (Check& check : checks)
    if (!check.cause.empty() && request.role != Role::none) check.detail += ": " + check.cause;
  const Check* failing = nullptr;
  Json list = Json::array();
  for (const Check& check : checks) {
    if (!check.ok && failing == nullptr) failing = &check;
    Json json;
    json.set("name", check.name).set("ok", check.ok);
    if (!check.detail.empty()) json.set("detail", check.detail);
    json.set("sinceMs", history.since(check).count());
    list.push_back(std::move(json));
  }
  if (query_flag(request, "verbose")) {
    Json json;
    json.set("status", failing ? "failing" : "ok").set("checks", std::move(list));
    return json_response(json, failing ? http_status(failing->problem) : 200);
  }
  if (failing) return problem(failing->problem, failing->detail);
  Response response;
  response.content_type = kTextType;
  response.body = "ok\n";
  return response;
}

// Stays successful after the start, also while the node stops.
std::vector<Check> startup(const node::Node& node) {
  const bool started = node.has_started();
  return {{"started", started, Problem::starting, started ? "" : "the node is starting"}};
}

// Fails if the runtime's own threads do not respond in time. A node that stops on request is alive.
std::vector<Check> liveness(node::Node& node) {
  const bool ok = node.is_alive();
  if (!node.system().is_running()) {
    return {{"runtime", ok, Problem::stopping,
             ok ? "not running" : "the actor system has failed; the log has the reason"}};
  }
  const DispatcherStats facts = inspect_dispatcher(node.system());
  return {{"runtime", ok, Problem::node_timeout, ok ? "" : "no response within 2 s"},
          {"workers", true, Problem::node_timeout,
           std::to_string(facts.busy) + " of " + std::to_string(facts.workers) + " busy"}};
}

}  // namespace

std::string startup_text(const Request& request, const node::Node& node) {
  if (request.role == Role::none) return "the node is starting";
  const std::string awaited =
      node.has_started() ? "its start hooks and configured actors" : node.awaited();
  return "the node is starting" + (awaited.empty() ? "" : " and waits for " + awaited);
}

void add_startup_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics) {
  const auto history = std::make_shared<History>();
  for (const char* const path : {"/healthz", "/readyz", "/startupz"})
    router.add("GET", path, Role::none, [&node, history](const Request& request) {
      return health(request, {{"started", false, Problem::starting, startup_text(request, node)}},
                    *history);
    });
  router.add("GET", "/livez", Role::none, [&node, history](const Request& request) {
    const bool ok = !node.has_failed();
    return health(request,
                  {{"runtime", ok, Problem::stopping,
                    ok ? "starting" : "the actor system has failed; the log has the reason"}},
                  *history);
  });
  add_log_routes(router, node, admin_metrics);
}

void add_health_routes(Router& router, node::Node& node) {
  const auto history = std::make_shared<History>();
  const Handler ready = [&node, history](const Request& request) {
    return health(request, check_readiness(node), *history);
  };
  router.add("GET", "/healthz", Role::none, ready);
  router.add("GET", "/readyz", Role::none, ready);
  router.add("GET", "/startupz", Role::none, [&node, history](const Request& request) {
    return health(request, startup(node), *history);
  });
  router.add("GET", "/livez", Role::none, [&node, history](const Request& request) {
    return health(request, liveness(node), *history);
  });
}

}  // namespace goakt::admin
