#include "goakt/config/credentials.h"

#include "goakt/config/node_keys.h"

namespace goakt::config {

std::optional<KeyRef> credential_setting(const Settings& settings) {
  // The setting tls.client-ca requires tls.ca.
  for (const auto key : {kAdminTokenFile, kAdminJwtJwks, kApiJwtJwks, kAdminTlsClientCa, kTlsCa})
    if (!settings.get(key).empty()) return KeyRef(key);
  return std::nullopt;
}

}  // namespace goakt::config
