#include "goakt/node/server_check.h"

#include "goakt/base/clock.h"
#include "goakt/node/internal/providers.h"
#include "goakt/node/internal/shared_store.h"

#include <chrono>
#include <string>
#include <utility>

namespace goakt::node {

namespace {

// Providers have shorter timeouts of their own.
constexpr Duration kMaxCheckTime = std::chrono::seconds(10);

Status check_control_plane(const config::Settings& settings, const Adapters& adapters) {
  GOAKT_TRY(const auto control_plane, make_control_plane(settings, adapters, {}));
  if (control_plane) GOAKT_CHECK(control_plane->list_active());
  return {};
}

}  // namespace

Status check_adapters(const config::Settings& settings, const Adapters& adapters) {
  if (!settings.flag("cluster.enabled")) return {};
  GOAKT_CHECK(make_providers(settings, adapters, describe_self(settings, "127.0.0.1")));
  GOAKT_CHECK(make_control_plane(settings, adapters, {}));
  return {};
}

std::vector<Error> check_servers(const config::Settings& settings, const Adapters& adapters) {
  std::vector<Error> errors;
  if (!settings.flag("cluster.enabled")) return errors;
  const auto add = [&](const std::string& keys, Status status) {
    if (!status) errors.push_back(std::move(status).error().while_doing(keys));
  };
  auto providers = make_providers(settings, adapters, describe_self(settings, "127.0.0.1"));
  if (!providers) {
    errors.push_back(std::move(providers).error());
  } else {
    for (const auto& provider : *providers)
      add("discovery." + std::string(provider->name()), provider->check(kMaxCheckTime));
  }
  add("cluster." + settings.text("cluster.store"), SharedStore::check(settings));
  add("datacenter." + settings.text("datacenter.control-plane"),
      check_control_plane(settings, adapters));
  return errors;
}

}  // namespace goakt::node
