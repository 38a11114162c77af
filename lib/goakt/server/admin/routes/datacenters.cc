#include "goakt/server/admin/routes/datacenters.h"

#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/metrics/exposition.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/datacenter/selection.h"
#include "goakt/node/datacenter_role.h"
#include "goakt/node/lease_keeper.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/replication_label.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/routes/routes.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

namespace goakt::admin {

namespace {

constexpr std::size_t kMaxDatacenterReason = 256;

std::string version_tag(const controlplane::Record& record) {
  return "\"" + std::to_string(record.version) + "\"";
}

// The store lease knows best, because the records may be stale. In those, a datacenter that has not
// noticed a later promotion yet still publishes its own epoch.
std::string serving_datacenter(const std::string& store, const datacenter::Snapshot& known,
                               const operations::LocalNode& node) {
  const datacenter::GrainRouting own = node.datacenter_role()->router()->routing();
  if (own.store == store && !own.owner.empty() && !own.is_in_transit && !own.uses_copy)
    if (const cluster::LeaseStatus lease = node.store_lease()->status(); lease.error.empty()) {
      const bool is_served = own.role == cluster::StoreRole::superseded ||
                             (lease.is_renewed && own.role != cluster::StoreRole::taking_over);
      return is_served ? own.owner : std::string();
    }
  return datacenter::latest_claim(known, store).datacenter;
}

std::string_view listed_state(const controlplane::Record& record,
                              const datacenter::Snapshot& known) {
  return datacenter::has_failed(known, record.id) ? "failed" : to_string(record.state);
}

Json datacenter_json(const controlplane::Record& record, const datacenter::Snapshot& known,
                     const operations::LocalNode& node) {
  const controlplane::Datacenter& place = record.datacenter;
  const bool is_goaktd = place.labels.contains(controlplane::kImplLabel);
  Json labels = Json::object();
  for (const auto& [key, value] : place.labels)
    if (!key.starts_with(controlplane::kReservedLabelPrefix)) labels.set(key, value);
  Json endpoints = Json::array();
  for (const std::string& endpoint : record.endpoints) endpoints.push_back(endpoint);
  Json json;
  json.set("kind", "Datacenter").set("id", record.id).set("name", place.name);
  json.set("region", place.region).set("zone", place.zone).set("labels", std::move(labels));
  json.set("state", listed_state(record, known)).set("impl", is_goaktd ? "cpp" : "go");
  json.set("nodes", record.endpoints.size()).set("endpoints", std::move(endpoints));
  json.set("leaseExpiry", time_text(record.lease_expiry)).set("version", record.version);
  json.set("local", place.is_same(node.datacenters()->self()) && known.conflict.empty());
  json.set("stale", known.is_stale);
  if (const std::string store = place.label(controlplane::kStoreLabel); !store.empty())
    json.set("store", store)
        .set("role", serving_datacenter(store, known, node) == place.name ? "serving" : "standby");
  if (const auto replication = node::replication_of(place))
    json.set("replicas", *replication->find("replicas"));
  if (const std::string next = place.label(controlplane::kSuccessorLabel); !next.empty())
    json.set("successor", next);
  if (const auto reason = record.drain_reason()) {
    json.set("reason", *reason);
    if (!is_goaktd) json.set("warning", "peer-may-reset");
  }
  return json;
}

Response datacenter_response(const controlplane::Record& record,
                             const operations::LocalNode& node) {
  Response response = json_response(datacenter_json(record, node.datacenters()->snapshot(), node));
  response.set_header("ETag", version_tag(record));
  return response;
}

// Stale records are returned, too: operators need them most while the control plane is down.
tl::expected<datacenter::Snapshot, ProblemDetails> known_datacenters(
    datacenter::Datacenters& datacenters) {
  datacenter::Snapshot known = datacenters.snapshot();
  if (!known.is_ready) return problem(datacenter::staleness_error(known));
  return known;
}

tl::expected<controlplane::Record, ProblemDetails> named_datacenter(
    const Request& request, datacenter::Datacenters& datacenters) {
  const auto known = known_datacenters(datacenters);
  if (!known) return problem(known.error());
  auto record = datacenter::find_listed(*known, request.param("id"));
  if (!record) return problem(record.error());
  return *std::move(record);
}

HandlerResult list_datacenters(const operations::LocalNode& node, const Request&,
                               datacenter::Datacenters& datacenters) {
  const auto known = known_datacenters(datacenters);
  if (!known) return problem(known.error());
  Json items = Json::array();
  for (const auto& record : datacenter::listed_records(*known))
    items.push_back(datacenter_json(record, *known, node));
  return json_response(list_json(std::move(items)));
}

HandlerResult get_datacenter(const operations::LocalNode& node, const Request& request,
                             datacenter::Datacenters& datacenters) {
  const auto record = named_datacenter(request, datacenters);
  if (!record) return problem(record.error());
  return datacenter_response(*record, node);
}

Prepared plan_datacenter_state(const operations::LocalNode& node, bool drains,
                               const Request& request, datacenter::Datacenters& datacenters) {
  const auto record = named_datacenter(request, datacenters);
  if (!record) return problem(record.error());
  if (datacenter::has_failed(datacenters.snapshot(), record->id))
    return problem(
        ProblemDetails(Problem::wrong_state, "the datacenter " + record->id + " has failed")
            .with_hint("if it will not return: goaktctl dc forget " + hint_word("dc", record->id)));
  const auto body = Json::parse(request.body.empty() ? "{}" : request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  std::optional<controlplane::Drain> drain;
  // An evacuated datacenter keeps its successor: only an activation ends the evacuation.
  if (drains)
    drain = {read_drain_reason(fields), record->datacenter.label(controlplane::kSuccessorLabel)};
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  std::optional<controlplane::Version> version;
  if (const auto expected = request.header("if-match"); !expected.empty() && expected != "*") {
    if (expected != version_tag(*record))
      return problem(Problem::version_mismatch,
                     "the record has changed; its version is " + version_tag(*record));
    version = record->version;
  }
  const std::string verb = drains ? "drain" : "activate";
  return PlannedChange{"dc." + verb, record->id, "would " + verb + " the datacenter " + record->id,
                       [&node, &datacenters, id = record->id, drain, version]() -> HandlerResult {
                         const auto written = datacenters.set_drained(id, drain, version);
                         if (!written) return problem(written.error());
                         return datacenter_response(*written, node);
                       }};
}

Prepared plan_to_forget_datacenter(const operations::LocalNode& node, const Request& request,
                                   datacenter::Datacenters& datacenters) {
  // Only the store knows such a datacenter.
  const std::string name(request.param("id"));
  const bool is_missing = node.datacenter_role()->status().missing.contains(name);
  const auto record = is_missing ? controlplane::Record{.id = name, .datacenter = {.name = name}}
                                 : named_datacenter(request, datacenters);
  if (!record) return problem(record.error());
  if (!is_missing && !datacenter::has_failed(datacenters.snapshot(), record->id))
    return problem(
        ProblemDetails(Problem::wrong_state, "the datacenter " + record->id + " has not failed")
            .with_hint("a datacenter disappears when its last node stops"));
  return PlannedChange{"dc.forget", record->id, "would forget the datacenter " + record->id,
                       [&node, &datacenters, is_missing, last = *record]() -> HandlerResult {
                         const Status forgotten =
                             is_missing ? Status() : datacenters.forget(last.id);
                         if (!forgotten) return problem(forgotten.error());
                         node.datacenter_role()->forget(last.datacenter.name);
                         Json json = datacenter_json(last, datacenters.snapshot(), node);
                         return json_response(json.set("state", "forgotten"));
                       }};
}

}  // namespace

std::string read_drain_reason(Fields& fields) {
  std::string reason = fields.text("reason").value_or("");
  if (reason.size() > kMaxDatacenterReason)
    fields.add_error("reason", "exceeds " + std::to_string(kMaxDatacenterReason) + " bytes");
  return reason;
}

void add_datacenter(Json& json, const operations::LocalNode& node) {
  if (node.datacenters() != nullptr) json.set("dc", node.datacenters()->self().id());
}

void add_datacenter_metrics(metrics::Exposition& out, const operations::LocalNode& node) {
  if (node.datacenters() == nullptr) return;
  constexpr auto kGauge = metrics::Exposition::Type::gauge;
  const controlplane::Datacenter& self = node.datacenters()->self();
  const datacenter::Snapshot known = node.datacenters()->snapshot();
  out.family("goakt_dc_info", kGauge, "The datacenter of this node.");
  out.sample({{"dc", self.id()}, {"name", self.name}, {"region", self.region}, {"zone", self.zone}},
             1);
  out.family("goakt_dc_nodes", kGauge, "Members of each active, drained or failed datacenter.");
  for (const auto& record : datacenter::listed_records(known))
    out.sample({{"dc", record.id}, {"state", listed_state(record, known)}},
               static_cast<double>(record.endpoints.size()));
  out.gauge("goakt_dc_control_plane_up", "1 if the last requests to the control plane succeeded.",
            known.is_ready && known.error.empty());
  out.gauge("goakt_dc_stale", "1 if the records are older than datacenter.max-staleness.",
            known.is_stale);
  out.gauge("goakt_dc_conflict", "1 on a leader whose datacenter's id another cluster uses.",
            !known.conflict.empty());
  out.counter("goakt_dc_changes_total", "Changes of the states and the members of datacenters.",
              static_cast<double>(node.datacenters()->changes()));
}

void add_datacenter_routes(Router& router, const operations::LocalNode& node) {
  const auto with = [&node](auto function, auto... arguments) {
    return with_part(node, need_datacenters,
                     std::bind_front(function, std::cref(node), arguments...));
  };
  router.add("GET", "/v1/dcs", Role::viewer, with(list_datacenters));
  router.add("GET", "/v1/dcs/{id}", Role::viewer, with(get_datacenter));
  router.change("DELETE", "/v1/dcs/{id}", Role::admin, with(plan_to_forget_datacenter));
  router.change("POST", "/v1/dcs/{id}/drain", Role::admin, with(plan_datacenter_state, true));
  router.change("POST", "/v1/dcs/{id}/activate", Role::admin, with(plan_datacenter_state, false));
}

}  // namespace goakt::admin
