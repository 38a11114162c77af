#pragma once

#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"

#include <functional>
#include <map>
#include <memory>
#include <string>

namespace goakt {

namespace controlplane {
class ControlPlane;
}

// The author of a provider includes <goakt/cluster/discovery/provider.h>, which describes these.
namespace discovery {
class Provider;
struct Self;
// Makes a provider from the settings.
using Factory =
    std::function<Result<std::unique_ptr<Provider>>(const Self&, const config::Settings&)>;
}  // namespace discovery

// A table of factory functions for discovery providers and control planes. A node looks up a
// factory by the name in its configuration, such as "etcd".
//
// The table is empty by default. run_node() adds the implementations that come with goaktd, and
// plugins can add further discovery providers.
struct Adapters {
  // It must not connect yet.
  using ControlPlaneFactory = std::function<std::unique_ptr<controlplane::ControlPlane>(
      const config::Settings&, const Logger&)>;

  // The choices of discovery.providers.
  std::map<std::string, discovery::Factory> discovery_providers = {};
  // The choices of datacenter.control-plane, which accepts the names "etcd" and "nats".
  std::map<std::string, ControlPlaneFactory> control_planes = {};
};

}  // namespace goakt
