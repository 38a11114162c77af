#include "goakt/node/internal/providers.h"

#include "goakt/base/errors.h"
#include "goakt/base/host_port.h"
#include "goakt/base/text.h"
#include "goakt/cluster/discovery/postgres.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/remoting.h"
#include "goakt/config/topology.h"
#include "goakt/node/lease_keeper.h"

#include <map>
#include <utility>

namespace goakt::node {

namespace {

// Returns the factory of that name, which is a value of the setting `key`.
template <class Factory>
Result<const Factory*> find_factory(const std::map<std::string, Factory>& factories,
                                    const std::string& key, const std::string& name) {
  if (const auto found = factories.find(name); found != factories.end()) return &found->second;
  std::vector<std::string> names;
  std::string choices;
  for (const auto& entry : factories) {
    names.push_back(entry.first);
    choices += (choices.empty() ? "" : "|") + entry.first;
  }
  const std::string subject = key + ": \"" + name + "\" ";
  if (names.empty())
    return unexpected(Error(ErrorCode::invalid_argument, subject + "is not part of this program")
                          .with_hint("pass its factory to the node in goakt::Adapters"));
  const std::string near = nearest(name, names);
  return fail(
      ErrorCode::invalid_argument,
      subject + "must be one of " + choices + (near.empty() ? "" : "; did you mean " + near + "?"));
}

// The factory may be that of a plugin, and a mistake in its options must not end a running node.
Result<std::unique_ptr<discovery::Provider>> make_provider(const std::string& name,
                                                           const discovery::Factory& make,
                                                           const discovery::Self& self,
                                                           const config::Settings& settings) {
  const auto invalid = [&](const std::string& cause) {
    return Error(ErrorCode::invalid_argument, "discovery.providers: " + name + ": " + cause);
  };
  auto made = guarded([&] { return make(self, settings); },
                      [&](const Thrown& thrown) {
                        return invalid("its factory threw an exception: " + thrown.what);
                      });
  if (made && !*made) return unexpected(invalid("its factory returned no provider"));
  return made;
}

}  // namespace

discovery::Self describe_self(const config::Settings& settings, const std::string& host) {
  return {.system = settings.get(config::kSystemName),
          .address = join_host_port(
              host, config::advertised_port(settings, config::kClusterDiscoveryPort))};
}

Result<std::vector<std::unique_ptr<discovery::Provider>>> make_providers(
    const config::Settings& settings, const Adapters& adapters, const discovery::Self& self,
    const LeaseKeeper* lease) {
  const auto table = lease != nullptr ? lease->table() : std::make_shared<discovery::NodeTable>();
  auto factories = adapters.discovery_providers;
  if (config::topology_of(settings).has_store_lease)
    factories["postgres"] = [table](const auto&, const auto&) { return table->make_provider(); };
  std::vector<std::unique_ptr<discovery::Provider>> providers;
  for (const std::string& name : settings.get(config::kDiscoveryProviders)) {
    GOAKT_TRY(const auto* make, find_factory(factories, "discovery.providers", name));
    GOAKT_TRY(auto provider, make_provider(name, *make, self, settings));
    providers.push_back(std::move(provider));
  }
  return providers;
}

Result<std::unique_ptr<controlplane::ControlPlane>> make_control_plane(
    const config::Settings& settings, const Adapters& adapters, const Logger& log) {
  if (!config::topology_of(settings).is_datacenter) return nullptr;
  const auto key = config::kDatacenterControlPlane;
  GOAKT_TRY(const auto* make, find_factory(adapters.control_planes, key.name(), settings.get(key)));
  return (*make)(settings, log);
}

}  // namespace goakt::node
