#include "goakt/run_node.h"

#include "controlplane/etcd/etcd_control_plane.h"
#include "controlplane/nats/nats_control_plane.h"
#include "demo_kinds.h"
#include "discovery/consul/consul_provider.h"
#include "discovery/dns/dns_provider.h"
#include "discovery/etcd/etcd_provider.h"
#include "discovery/kubernetes/kubernetes_provider.h"
#include "discovery/mdns/mdns_provider.h"
#include "discovery/nats/nats_provider.h"
#include "discovery/selfmanaged/selfmanaged_provider.h"
#include "discovery/static/static_provider.h"
#include "goakt/server/daemon/daemon.h"

#include <utility>

int goakt::run_node(int argc, char** argv, std::string name, std::function<void(Plugin&)> body) {
  Adapters adapters;
  adapters.discovery_providers = {
      {"consul", discovery::consul_from_settings},
      {"dns", discovery::dns_from_settings},
      {"etcd", discovery::etcd_from_settings},
      {"kubernetes", discovery::kubernetes_from_settings},
      {"mdns", discovery::mdns_from_settings},
      {"nats", discovery::nats_from_settings},
      {"selfmanaged", discovery::selfmanaged_from_settings},
      {"static", discovery::static_from_settings},
  };
  adapters.control_planes = {
      {"etcd", controlplane::etcd_from_settings},
      {"nats", controlplane::nats_from_settings},
  };
  return daemon::run(argc, argv,
                     {std::move(adapters), std::move(name), std::move(body), goaktd::demo_kinds,
                      goaktd::durable_demo_kinds});
}
