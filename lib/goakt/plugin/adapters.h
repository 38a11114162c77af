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

// The factories of discovery providers and control planes, by the names that the settings use for
// them. The library itself contains none: run_node() supplies the built-in ones, and plugins can
// add discovery providers.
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
