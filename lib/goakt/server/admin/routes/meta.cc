#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/plugin.h"
#include "goakt/server/admin/resources/openapi.h"
#include "goakt/server/admin/routes/routes.h"

#include <sys/utsname.h>

namespace goakt::admin {

namespace {

HandlerResult index(const Request& request) {
  Json versions = Json::array();
  versions.push_back("v1");
  Json links;
  links.set("openapi", "/v1/openapi.yaml").set("schemas", "/v1/schemas");
  links.set("health", "/readyz").set("metrics", "/metrics").set("version", "/v1/version");
  Json json;
  json.set("api", "goaktd").set("versions", std::move(versions)).set("impl", "cpp");
  json.set("version", GOAKT_VERSION).set("links", std::move(links));
  json.set("caller", request.caller).set("role", role_name(request.role));
  return json_response(json);
}

HandlerResult version(const Request&, const operations::LocalNode& node) {
  Json json;
  json.set("kind", "Version").set("version", GOAKT_VERSION).set("buildId", library_build_id());
  json.set("impl", "cpp").set("goakt", "4.4.3").set("compiler", __VERSION__);
  utsname machine{};
  if (::uname(&machine) == 0)
    json.set("os", std::string(machine.sysname) + " " + machine.release)
        .set("machine", std::string(machine.machine));
  json.set("system", node.system().name()).set("node", node.name());
  json.set("uptimeSeconds", std::chrono::duration<double>(node.system().uptime()).count());
  const auto now = SystemClock::instance().wall().time_since_epoch();
  json.set("unixTime", std::chrono::duration<double>(now).count());
  json.set("actors", node.system().num_actors());
  return json_response(json);
}

}  // namespace

void add_meta_routes(Router& router, const operations::LocalNode& node) {
  router.add("GET", "/v1", Role::none, index);
  router.add("GET", "/v1/openapi.yaml", Role::none, [](const Request&) -> HandlerResult {
    Response response;
    response.content_type = "application/yaml";
    response.body = openapi_text();
    return response;
  });
  router.add("GET", "/v1/schemas", Role::none, [](const Request&) -> HandlerResult {
    Json items = Json::array();
    for (const auto& [kind, schema] : schemas()) {
      Json item;
      item.set("name", kind).set("href", "/v1/schemas/" + kind);
      items.push_back(std::move(item));
    }
    return json_response(list_json(std::move(items)));
  });
  router.add("GET", "/v1/schemas/{kind}", Role::none, [](const Request& request) -> HandlerResult {
    const auto it = schemas().find(request.param("kind"));
    if (it == schemas().end()) {
      return problem(Problem::not_found,
                     "no schema \"" + std::string(request.param("kind")) + "\"; see /v1/schemas");
    }
    Response response;
    response.content_type = "application/schema+json";
    response.body = it->second + "\n";
    return response;
  });
  router.add("GET", "/v1/version", Role::viewer,
             [&node](const Request& request) { return version(request, node); });
}

}  // namespace goakt::admin
