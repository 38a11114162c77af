#include "goakt/config/remoting.h"

#include "goakt/base/host_port.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/config/values.h"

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

std::string exposed_address(const Settings& settings) {
  for (const auto key : {kRemotingAdvertise, kRemotingBind})
    if (const std::string& ip = settings.get(key); !ip.empty() && !is_loopback(ip)) return ip;
  return {};
}

std::optional<std::uint16_t> published_port(const Settings& settings, NumberKey port) {
  const std::string wanted = KeyRef(port) == kRemotingPort       ? "remoting"
                             : KeyRef(port) == kClusterPeersPort ? "peers"
                                                                 : "discovery";
  for (const auto& [name, text] : settings.get(kRemotingAdvertisePorts)) {
    const std::int64_t number = parse_whole_number(text).value_or(0);
    if (name == wanted && number > 0 && number <= 65'535) return static_cast<std::uint16_t>(number);
  }
  return std::nullopt;
}

std::uint16_t advertised_port(const Settings& settings, NumberKey port) {
  return published_port(settings, port).value_or(static_cast<std::uint16_t>(settings.get(port)));
}

GoaktVersion goakt_version(const Settings& settings) {
  return settings.get(kRemotingGoaktVersion) == "4.6" ? GoaktVersion::v4_6 : GoaktVersion::v4_4;
}

}  // namespace goakt::config
