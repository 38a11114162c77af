#include "goakt/node/operations/health.h"

#include "goakt/actor/inspection/inspect.h"
#include "goakt/base/mutex.h"
#include "goakt/server/admin/resources/visibility.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/query.h"

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace goakt::admin {

namespace {

using operations::Check;

// Records when each health check last changed between passing and failing. A change is noticed only
// when a request runs the check. Thread-safe.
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

// A detail can name members and the host of the database, which anonymous callers must not learn.
std::string visible_detail(const Check& check, Role role) {
  if (role >= Role::viewer) return with_visible_error(check.detail, check.cause, role);
  if (check.ok) return {};
  if (check.problem == Problem::starting) return "the node is starting";
  return "the check \"" + check.name + "\" fails";
}

// Responds with 200 and "ok", or with the problem of the first failed check. With `verbose`, with
// the results of all checks.
HandlerResult health_response(const Request& request, std::vector<Check> checks, History& history) {
  for (Check& check : checks) check.detail = visible_detail(check, request.role);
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
std::vector<Check> startup(const operations::Health& health) {
  const bool started = health.has_started();
  return {{"started", started, Problem::starting, started ? "" : "the node is starting"}};
}

// Fails if the runtime's own threads do not respond in time. A node that stops on request is alive.
std::vector<Check> liveness(ActorSystem& system, const operations::Health& health) {
  const bool ok = health.is_alive();
  if (!system.is_running()) {
    return {{"runtime", ok, Problem::stopping,
             ok ? "not running" : "the actor system has failed; the log has the reason"}};
  }
  const DispatcherStats facts = inspect_dispatcher(system);
  return {{"runtime", ok, Problem::node_timeout, ok ? "" : "no response within 2 s"},
          {"workers", true, Problem::node_timeout,
           std::to_string(facts.busy) + " of " + std::to_string(facts.workers) + " busy"}};
}

}  // namespace

std::string startup_text(const Request& request, const operations::Health& health) {
  if (request.role == Role::none) return "the node is starting";
  const std::string awaited =
      health.has_started() ? "its start hooks and configured actors" : health.awaited();
  return "the node is starting" + (awaited.empty() ? "" : " and waits for " + awaited);
}

void add_startup_health_routes(Router& router, const operations::Health& health) {
  const auto history = std::make_shared<History>();
  for (const char* const path : {"/healthz", "/readyz", "/startupz"})
    router.add("GET", path, Role::none, [&health, history](const Request& request) {
      return health_response(request,
                             {{"started", false, Problem::starting, startup_text(request, health)}},
                             *history);
    });
  router.add("GET", "/livez", Role::none, [&health, history](const Request& request) {
    const bool ok = !health.has_failed();
    return health_response(
        request,
        {{"runtime", ok, Problem::stopping,
          ok ? "starting" : "the actor system has failed; the log has the reason"}},
        *history);
  });
}

void add_health_routes(Router& router, ActorSystem& system, const operations::Health& health) {
  const auto history = std::make_shared<History>();
  const Handler ready = [&health, history](const Request& request) {
    return health_response(
        request,
        query_flag(request, "traffic") ? health.readiness_for_traffic() : health.readiness(),
        *history);
  };
  router.add("GET", "/healthz", Role::none, ready);
  router.add("GET", "/readyz", Role::none, ready);
  router.add("GET", "/startupz", Role::none, [&health, history](const Request& request) {
    return health_response(request, startup(health), *history);
  });
  router.add("GET", "/livez", Role::none, [&system, &health, history](const Request& request) {
    return health_response(request, liveness(system, health), *history);
  });
}

}  // namespace goakt::admin
