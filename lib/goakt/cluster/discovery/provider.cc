#include "goakt/cluster/discovery/provider.h"

#include "goakt/config/node_keys.h"

namespace goakt::discovery {

Result<std::string> option(const config::Settings& settings, std::string_view name) {
  for (const auto& [key, value] : settings.get(config::kDiscoveryOptions))
    if (key == name) return value;
  return fail(ErrorCode::invalid_argument,
              "discovery.options: requires " + std::string(name) + "=VALUE");
}

}  // namespace goakt::discovery
