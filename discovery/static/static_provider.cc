#include "discovery/static/static_provider.h"

#include "goakt/cluster/discovery/cancellation.h"
#include "goakt/config/node_keys.h"
#include "goakt/net/host_names.h"

#include <utility>

namespace goakt::discovery {

namespace {

class StaticProvider final : public Provider {
 public:
  StaticProvider(Self self, std::vector<std::string> hosts) : addresses_(std::move(hosts)) {
    // A node without a list is alone.
    addresses_.push_back(std::move(self.address));
  }

  std::string_view name() const override { return "static"; }

  bool publishes() const override { return false; }

  Status publish(Duration) override { return {}; }

  Result<std::vector<std::string>> find(Duration) override { return addresses_; }

  Status check(Duration) override {
    for (const std::string& address : addresses_) GOAKT_CHECK(net::resolve_address(address, 0));
    return {};
  }

  void wait_for_change(Duration timeout) override { cancellation_.sleep(timeout); }

  Status remove(Duration) override { return {}; }

  void cancel() override { cancellation_.cancel(); }

 private:
  std::vector<std::string> addresses_;
  Cancellation cancellation_;
};

}  // namespace

std::unique_ptr<Provider> make_static(Self self, std::vector<std::string> hosts) {
  return std::make_unique<StaticProvider>(std::move(self), std::move(hosts));
}

std::unique_ptr<Provider> static_from_settings(const Self& self, const config::Settings& settings) {
  return make_static(self, settings.get(config::kDiscoveryStaticHosts));
}

}  // namespace goakt::discovery
