#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/cluster/datacenter/controlplane/control_plane.h"
#include "goakt/config/settings.h"
#include "goakt/net/etcd/types.h"

#include <chrono>
#include <memory>
#include <string>

namespace goakt::controlplane {

// The options for using etcd as the control plane, in which each datacenter publishes its endpoints
// and its state for the other datacenters.
struct EtcdOptions {
  // The endpoints, credentials and timeouts of the connection to etcd.
  etcd::Options client;
  // The prefix of all keys. All datacenters must use the same one.
  std::string name_space = "/goakt/datacenters";
  // Rounded down to whole seconds, but at least one.
  Duration ttl = std::chrono::seconds(30);
};

// Keeps each record in the key NAMESPACE/ID/datacenterrecord, with a lease of etcd, as GoAkt does.
// Does not connect yet.
std::unique_ptr<ControlPlane> make_etcd(EtcdOptions options);

// The factory for Adapters::control_planes, which reads etcd.* and datacenter.etcd.*.
std::unique_ptr<ControlPlane> etcd_from_settings(const config::Settings& settings,
                                                 const Logger& log);

}  // namespace goakt::controlplane
