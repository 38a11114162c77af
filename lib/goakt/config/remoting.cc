#include "goakt/config/remoting.h"

#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"

#include <algorithm>

namespace goakt::config {

bool implies_remoting(const Key& key) {
  const std::string section = section_of(key.name);
  return (section == "remoting" || section == "tls") && KeyRef(key) != kRemotingEnabled;
}

bool is_remoting_enabled(const Settings& settings) {
  if (settings.get(kRemotingEnabled) != "auto") return settings.get(kRemotingEnabled) == "true";
  if (topology_of(settings).is_cluster) return true;
  return std::any_of(keys().begin(), keys().end(), [&](const Key& key) {
    return implies_remoting(key) && !settings.is_default(key);
  });
}

GoaktVersion goakt_version(const Settings& settings) {
  return settings.get(kRemotingGoaktVersion) == "4.6" ? GoaktVersion::v4_6 : GoaktVersion::v4_4;
}

}  // namespace goakt::config
