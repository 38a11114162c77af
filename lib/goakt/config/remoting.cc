#include "goakt/config/remoting.h"

#include <algorithm>

namespace goakt::config {

bool is_remoting_enabled(const Settings& settings) {
  if (settings.text("remoting.enabled") != "auto") return settings.flag("remoting.enabled");
  if (settings.flag("cluster.enabled")) return true;
  return std::any_of(keys().begin(), keys().end(), [&](const Key& key) {
    const std::string section = section_of(key.name);
    return (section == "remoting" || section == "tls") && key.name != "remoting.enabled" &&
           !settings.is_default(key.name);
  });
}

GoaktVersion goakt_version(const Settings& settings) {
  return settings.text("remoting.goakt-version") == "4.6" ? GoaktVersion::v4_6 : GoaktVersion::v4_4;
}

}  // namespace goakt::config
