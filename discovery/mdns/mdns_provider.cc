#include "discovery/mdns/mdns_provider.h"

#include "discovery/common/lan_provider.h"
#include "discovery/mdns/internal/mdns_service.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/remoting.h"

#include <utility>

namespace goakt::discovery {

std::unique_ptr<Provider> make_mdns(Self self, MdnsOptions options) {
  auto service = std::make_unique<MdnsService>(self, std::move(options));
  return make_lan_provider(std::move(service), std::move(self));
}

Result<std::unique_ptr<Provider>> mdns_from_settings(const Self& self,
                                                     const config::Settings& settings) {
  GOAKT_CHECK(check_lan_address("mdns", self));
  return make_mdns(self, {.service = settings.get(config::kDiscoveryMdnsService),
                          .instance = settings.get(config::kDiscoveryMdnsServiceName),
                          .ipv6 = settings.get(config::kDiscoveryMdnsIpv6),
                          .goakt_version = config::goakt_version(settings)});
}

}  // namespace goakt::discovery
