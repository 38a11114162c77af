#include "discovery/selfmanaged/selfmanaged_provider.h"

#include "discovery/common/lan_provider.h"
#include "discovery/selfmanaged/internal/broadcast_message.h"
#include "goakt/config/node_keys.h"

#include <algorithm>
#include <utility>

namespace goakt::discovery {

namespace {

constexpr Duration kMinBroadcastInterval = std::chrono::milliseconds(100);

class BroadcastProtocol final : public LanProtocol {
 public:
  BroadcastProtocol(Self self, SelfmanagedOptions options)
      : self_(std::move(self)), options_(std::move(options)) {
    options_.interval = std::max(options_.interval, kMinBroadcastInterval);
  }

  std::string_view name() const override { return "selfmanaged"; }

  // Nodes of GoAkt do not respond to others: they announce themselves once in each interval.
  Timing timing() const override {
    return {.interval = options_.interval, .response_time = options_.interval};
  }

  Result<LanSocket> open() const override {
    return LanSocket::broadcast(options_.address, options_.port);
  }

  std::string announcement() const override { return encode_broadcast(self_); }

  LanMessage read(std::string_view datagram) const override {
    auto node = decode_broadcast(datagram);
    if (!node || node->system != self_.system) return {};
    return {.nodes = {std::move(node->address)}};
  }

 private:
  const Self self_;
  SelfmanagedOptions options_;
};

}  // namespace

std::unique_ptr<Provider> make_selfmanaged(Self self, SelfmanagedOptions options) {
  auto protocol = std::make_unique<BroadcastProtocol>(self, std::move(options));
  return make_lan_provider(std::move(protocol), std::move(self));
}

Result<std::unique_ptr<Provider>> selfmanaged_from_settings(const Self& self,
                                                            const config::Settings& settings) {
  GOAKT_CHECK(check_lan_address("selfmanaged", self));
  return make_selfmanaged(
      self, {.port = static_cast<std::uint16_t>(settings.get(config::kDiscoverySelfmanagedPort)),
             .interval = settings.get(config::kDiscoverySelfmanagedInterval),
             .address = settings.get(config::kDiscoverySelfmanagedAddress)});
}

}  // namespace goakt::discovery
