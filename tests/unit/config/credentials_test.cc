#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"

#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

// What local users may do on a node that has credentials.
namespace credentials_test {

using goakt::config::Settings;
using goakt::config::Sources;
using Flags = Settings::KeyValues;

namespace {

Flags joined(Flags flags, const Flags& more) {
  flags.insert(flags.end(), more.begin(), more.end());
  return flags;
}

Flags node_certificate() {
  return {{"tls.cert", "node.pem"}, {"tls.key", "node.key"}, {"tls.ca", "ca.pem"}};
}

// Returns each way to authenticate the clients of the HTTP ports.
std::vector<Flags> credentials_of_clients() {
  return {
      Flags{{"admin.token-file", "tokens"}},
      Flags{{"admin.tls.cert", "a.pem"}, {"admin.tls.key", "a.key"}, {"admin.tls.client-ca", "ca"}},
      Flags{{"api.jwt.jwks", "keys.json"}, {"api.jwt.issuer", "id"}, {"api.jwt.audience", "shop"}},
      Flags{{"admin.jwt.jwks", "keys.json"},
            {"admin.jwt.issuer", "id"},
            {"admin.jwt.audience", "ops"},
            {"admin.jwt.roles", "groups=ops:operator"}}};
}

// Returns the roles on the admin port and on the port for applications, or the error.
std::string loopback_roles(Flags flags, bool trusts_local_users = false) {
  Sources sources;
  sources.flags = std::move(flags);
  sources.check_files = false;
  sources.trusts_local_users = trusts_local_users;
  const auto settings = Settings::load(sources);
  if (!settings) return settings.error().message();
  return settings->get(goakt::config::kAdminLoopbackRole) + " " +
         settings->get(goakt::config::kApiLoopbackRole);
}

}  // namespace

TEST_CASE("any credentials take the roles of local users on both ports") {
  CHECK(loopback_roles({}) == "viewer caller");
  CHECK(loopback_roles({{"admin.tls.cert", "a.pem"}, {"admin.tls.key", "a.key"}}) ==
        "viewer caller");
  CHECK(loopback_roles(node_certificate()) == "none none");
  for (const Flags& flags : credentials_of_clients()) {
    CAPTURE(flags.front().first);
    CHECK(loopback_roles(flags) == "none none");
    CHECK(loopback_roles(joined(flags, {{"admin.loopback-role", "auto"}})) == "none none");
    CHECK(loopback_roles(joined(flags, {{"admin.loopback-role", "viewer"}})) == "viewer none");
    CHECK(loopback_roles(flags, /*trusts_local_users=*/true) == "viewer caller");
  }
}

TEST_CASE("with credentials, the ports between nodes need TLS or consent even on loopback") {
  for (const char* enabled : {"cluster.enabled", "remoting.enabled"}) {
    CHECK(loopback_roles({{enabled, "true"}}) == "viewer caller");
    for (const Flags& credentials : credentials_of_clients()) {
      CAPTURE(credentials.front().first);
      const Flags flags = joined(credentials, {{enabled, "true"}});
      const std::string refusal = loopback_roles(flags);
      CHECK(refusal.find("--tls DIR") != std::string::npos);
      CHECK(refusal.find("remoting.trust-loopback = true") != std::string::npos);
      CHECK(loopback_roles(joined(flags, node_certificate())) == "none none");
      CHECK(loopback_roles(joined(flags, {{"remoting.insecure", "true"}})) == "none none");
      CHECK(loopback_roles(joined(flags, {{"remoting.trust-loopback", "true"}})) == "none none");
    }
  }
}

}  // namespace credentials_test
