#include "goakt/actor/inspection/inspect.h"
#include "goakt/base/formats/archive.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/operations.h"
#include "goakt/node/telemetry/stacks.h"
#include "goakt/server/admin/debug_bundle.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/operation_json.h"
#include "goakt/server/admin/resources/query_values.h"
#include "goakt/server/admin/routes/routes.h"

namespace goakt::admin {

namespace {

// A file of the bundle: the response to a request with the lowest role that may send it, so that
// the bundle has no contents of messages.
struct Part {
  const char* file;
  const char* path;
  StringMap query;
  Role role;
};

const std::vector<Part>& parts() {
  static const std::vector<Part> kParts{
      {"node.json", "/v1/nodes/self", {}, Role::viewer},
      {"build.json", "/v1/version", {}, Role::viewer},
      {"config.json", "/v1/nodes/self/config", {}, Role::operate},
      {"tree.json", "/v1/tree", {{"depth", "3"}, {"system", "true"}}, Role::operate},
      {"top.json", "/v1/top", {{"windowMs", "500"}, {"rows", "100"}}, Role::viewer},
      {"schedules.json", "/v1/schedules", {}, Role::viewer},
      {"operations.json", "/v1/operations", {{"limit", "1000"}}, Role::operate},
      {"metrics.prom", "/metrics", {}, Role::viewer},
      {"events.ndjson", "/v1/events", {{"limit", "10000"}}, Role::operate},
      // This role leaves out the bodies. The events have the whole reasons.
      {"deadletters.ndjson", "/v1/deadletters", {{"limit", "10000"}}, Role::viewer},
      {"log.ndjson", "/v1/logs", {{"limit", "10000"}}, Role::operate},
  };
  return kParts;
}

// Converts a list to NDJSON.
std::string as_lines(const std::string& list) {
  const auto json = Json::parse(list);
  if (!json) return list;
  Fields fields(*json);
  std::string lines;
  for (const std::string& item : fields.raws("items").value_or(std::vector<std::string>()))
    lines += item + "\n";
  return lines;
}

}  // namespace

Result<std::string> make_bundle(operations::Operation& operation, const Router& router,
                                const operations::LocalNode& node, const BundleOptions& options) {
  const WallTime now = SystemClock::instance().wall();
  std::vector<ArchiveFile> files;
  const auto add = [&](std::string_view name, std::string content) {
    files.push_back({"goaktd-debug/" + std::string(name), std::move(content)});
  };
  Json failures = Json::array();
  operation.set_total(parts().size() + 1);
  for (const Part& part : parts()) {
    if (operation.is_cancelled()) return std::string();
    const std::string_view file(part.file);
    if (file == "log.ndjson" && !options.logs) {
      operation.item_skipped();
      continue;
    }
    Request request;
    request.method = "GET";
    request.path = part.path;
    request.query = part.query;
    request.role = part.role;
    request.request_id = operation.id();
    if (!options.since.empty() && file.ends_with(".ndjson")) request.query["since"] = options.since;
    const Response response = router.dispatch(request);
    if (response.status != 200) {
      failures.push_back(file);
      operation.item_failed(
          {part.file, "file", Problem::internal, "status " + std::to_string(response.status)});
      continue;
    }
    add(file, file.ends_with(".ndjson") ? as_lines(response.body) : response.body);
    operation.item_done();
  }
  add("stacks.txt", telemetry::thread_stacks());
  operation.item_done();
  Json nodes = Json::array();
  nodes.push_back(node.name());
  Json manifest;
  manifest.set("kind", "Bundle").set("version", GOAKT_VERSION).set("time", time_text(now));
  manifest.set("system", node.system().name()).set("nodes", std::move(nodes));
  manifest.set("failures", std::move(failures));
  add("manifest.json", manifest.dump() + "\n");
  auto archive = make_archive(files);
  if (!archive) return fail(ErrorCode::internal, archive.error());
  return *std::move(archive);
}

namespace {

// The work of the operation. Clients download the bundle from the operation.
Status attach_bundle(operations::Operation& operation, const Router& router,
                     const operations::LocalNode& node, const BundleOptions& options) {
  GOAKT_TRY(std::string bytes, make_bundle(operation, router, node, options));
  if (bytes.empty()) return {};
  Json result;
  result.set("href", "/v1/operations/" + operation.id() + "/result").set("bytes", bytes.size());
  operation.add_result(std::move(result));
  operation.attach("application/zstd", std::move(bytes));
  return {};
}

Prepared bundle(const Request& request, const Router& router, const operations::LocalNode& node,
                operations::Operations& operations) {
  BundleOptions options;
  if (!request.body.empty()) {
    const auto body = Json::parse(request.body);
    if (!body) return problem(body.error());
    Fields fields(*body);
    options.since = fields.text("since").value_or("");
    options.logs = fields.flag("logs").value_or(true);
    fields.texts("nodes");  // accepted, but there is only this node
    Request check;
    check.query["since"] = options.since;
    if (const auto since = query_time(check, "since"); !since)
      fields.add_error("since", since.error().detail());
    if (auto errors = fields.finish(); !errors.empty())
      return problem(ProblemDetails::invalid(std::move(errors)));
  }
  operations::OperationRequest spec{"debug.bundle", node.name(), request.caller,
                                    request.request_id};
  return PlannedChange{
      "debug.bundle", node.name(), "would collect diagnostic data of " + node.name(),
      [spec, options, &router, &node, &operations]() -> HandlerResult {
        auto operation =
            operations.start(spec, [&router, &node, options](operations::Operation& running) {
              return attach_bundle(running, router, node, options);
            });
        if (!operation) return problem(operation.error());
        return accepted_response(**operation);
      }};
}

}  // namespace

void add_debug_routes(Router& router, const operations::LocalNode& node,
                      operations::Operations& operations) {
  router.add("GET", "/v1/debug/stacks", Role::admin, [](const Request&) -> HandlerResult {
    Response response;
    response.content_type = kTextType;
    response.body = telemetry::thread_stacks();
    return response;
  });
  router.change("POST", "/v1/debug/bundle", Role::admin,
                [&router, &node, &operations](const Request& request) {
                  return bundle(request, router, node, operations);
                });
}

}  // namespace goakt::admin
