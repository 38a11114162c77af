#include "goakt/node/internal/datacenter_setup.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/base/formats/json.h"
#include "goakt/cluster/datacenter/actor_finder.h"
#include "goakt/cluster/datacenter/datacenter_placer.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/datacenter/member_directory.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/config/etcd.h"
#include "goakt/config/keys.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/node/datacenter_role.h"
#include "goakt/node/internal/providers.h"

#include <algorithm>
#include <utility>

namespace goakt::node {

namespace {

controlplane::Datacenter own_datacenter(const config::Settings& settings) {
  const auto labels = settings.get(config::kDatacenterLabels);
  return {.name = settings.get(config::kDatacenterName),
          .region = settings.get(config::kDatacenterRegion),
          .zone = settings.get(config::kDatacenterZone),
          .labels = {labels.begin(), labels.end()}};
}

datacenter::DatacentersOptions datacenter_options(const config::Settings& settings, Logger log) {
  return {.controller = {.self = own_datacenter(settings),
                         .heartbeat = settings.get(config::kDatacenterHeartbeat),
                         .refresh = settings.get(config::kDatacenterMaxStaleness) / 3,
                         .max_staleness = settings.get(config::kDatacenterMaxStaleness),
                         .max_backoff = settings.get(config::kDatacenterMaxStaleness)},
          .fail_on_stale = settings.get(config::kDatacenterFailOnStale),
          .log = std::move(log)};
}

datacenter::Members datacenter_members(const operations::LocalNode& node) {
  const cluster::ClusterView view = node.view();
  datacenter::Members members{{node.remoting_address()}};
  members.labels = node.datacenter_role()->labels();
  // The losing side of a split must leave the record to the other one.
  const bool can_serve = view.has_quorum() && !node.is_paused();
  bool has_working_elder = false;
  for (const cluster::Member& member : view.present()) {
    if (member.is_self)
      members.is_leader = can_serve && !has_working_elder;
    else if (member.node.remoting_port != 0)
      members.endpoints.push_back(member.address().text());
    // Also a GoAkt (Go) node writes the record.
    if (member.is_working()) has_working_elder = true;
  }
  return members;
}

}  // namespace

std::string datacenter_id(const config::Settings& settings) {
  return config::topology_of(settings).is_datacenter ? own_datacenter(settings).id()
                                                     : std::string();
}

std::shared_ptr<datacenter::Datacenters> set_up_datacenters(
    const operations::LocalNode& node, const config::Settings& settings,
    std::shared_ptr<remote::Client> client,
    std::unique_ptr<controlplane::ControlPlane> control_plane, std::shared_ptr<Placer> local,
    const Logger& log) {
  datacenter::DatacenterPlacer::Options placer{std::move(local)};
  std::shared_ptr<datacenter::Datacenters> datacenters;
  if (control_plane) {
    placer.client = std::move(client);
    placer.timeout = settings.get(config::kDatacenterRequestTimeout);
    datacenters = std::make_shared<datacenter::Datacenters>(
        datacenter_options(settings, log), std::move(control_plane),
        std::make_shared<datacenter::MemberDirectory>(placer.client, placer.timeout));
    placer.datacenters = datacenters;
    // ActorSystem::actor_of must report "not found" before its own timeout has elapsed.
    const Duration lookup_timeout = std::min(placer.timeout, node.ask_timeout() * 3 / 4);
    static_cast<cluster::ActorDirectory&>(*RemoteAccess(node.system()).ports().directory)
        .set_other_clusters(datacenter::make_actor_finder(datacenters, lookup_timeout));
  }
  RemoteAccess(node.system())
      .set_placer(std::make_shared<datacenter::DatacenterPlacer>(std::move(placer)));
  return datacenters;
}

void start_datacenters(const operations::LocalNode& node,
                       const std::shared_ptr<datacenter::Datacenters>& datacenters,
                       telemetry::EventLog& events) {
  node.cluster()->authority.view()->on_change([weak = std::weak_ptr(datacenters)] {
    if (const auto known = weak.lock()) known->members_changed();
  });
  const auto add_event = [&node, &events, &all = *datacenters](const std::string& id,
                                                               std::string_view state) {
    node.datacenter_role()->wake();
    telemetry::EventRecord event{0, SystemClock::instance().wall(), "dc.changed", id,
                                 std::string(state)};
    // Commands also accept the name, which is no longer known when the datacenter has gone.
    const datacenter::Snapshot now = all.snapshot();
    for (const auto& record : now.records)
      if (record.id == id) event.data = Json().set("name", record.datacenter.name).dump();
    events.add(std::move(event));
  };
  datacenters->start({[&node] { return datacenter_members(node); }, add_event});
  node.datacenter_role()->start();
}

config::ReloadHook control_plane_reload(datacenter::Datacenters& datacenters,
                                        const config::Reloader& current, const Adapters& adapters,
                                        Logger log) {
  return [&datacenters, &current, &adapters,
          log = std::move(log)](const config::Settings& fresh) -> Result<config::PreparedReload> {
    // Keys that need a restart keep their values.
    config::Settings settings = current.settings();
    const std::string kind = settings.get(config::kDatacenterControlPlane);
    bool has_changed =
        kind == "etcd" && config::etcd_connection(fresh, config::kDatacenterEtcdConnection) !=
                              config::etcd_connection(settings, config::kDatacenterEtcdConnection);
    for (const config::Key& key : config::keys()) {
      if (!key.reload) continue;
      if (key.name.starts_with("datacenter.") || (kind == "nats" && key.name.starts_with("nats.")))
        has_changed = has_changed || fresh.text(key) != settings.text(key);
      settings.copy_value(key, fresh);
    }
    if (!has_changed) return config::PreparedReload();
    const auto plane = std::make_shared<std::unique_ptr<controlplane::ControlPlane>>();
    GOAKT_TRY(*plane, make_control_plane(settings, adapters, log));
    return config::PreparedReload{
        {}, [&datacenters, plane] { datacenters.set_plane(std::move(*plane)); }};
  };
}

}  // namespace goakt::node
