#include "goakt/node/internal/providers.h"

#include "goakt/base/host_port.h"
#include "goakt/discovery/consul_provider.h"
#include "goakt/discovery/dns_provider.h"
#include "goakt/discovery/etcd_provider.h"
#include "goakt/discovery/kubernetes_provider.h"
#include "goakt/discovery/mdns_provider.h"
#include "goakt/discovery/nats_provider.h"
#include "goakt/discovery/selfmanaged_provider.h"
#include "goakt/discovery/static_provider.h"

#include <chrono>
#include <sstream>
#include <string>
#include <utility>

namespace goakt::node {

namespace {

// Parses a comma-separated list of HOST:PORT or URLs. The error names the key.
Result<std::vector<http::Address>> server_addresses(const config::Settings& settings,
                                                    std::string_view key,
                                                    std::string_view default_scheme) {
  std::vector<http::Address> addresses;
  std::istringstream list(settings.text(key));
  for (std::string text; std::getline(list, text, ',');) {
    text.erase(0, text.find_first_not_of(' '));
    auto address = http::Address::parse(text, default_scheme);
    if (!address) return unexpected(std::move(address).error().while_doing(key));
    addresses.push_back(*std::move(address));
  }
  return addresses;
}

Result<std::unique_ptr<discovery::Provider>> make_consul(const config::Settings& settings,
                                                         const discovery::Self& self) {
  discovery::ConsulOptions options;
  GOAKT_TRY(options.agents, server_addresses(settings, "discovery.consul.address", "http"));
  options.tls = client_tls(settings, "discovery.consul.tls.ca", "discovery.consul.tls.cert",
                           "discovery.consul.tls.key");
  options.token = settings.text("discovery.consul.token");
  options.datacenter = settings.text("discovery.consul.datacenter");
  options.only_passing = settings.flag("discovery.consul.only-passing");
  options.allow_stale = settings.flag("discovery.consul.allow-stale");
  options.timeout = settings.duration("discovery.consul.timeout");
  return discovery::make_consul(self, std::move(options));
}

std::unique_ptr<discovery::Provider> make_dns(const config::Settings& settings) {
  return discovery::make_dns({.domain = settings.text("discovery.dns.domain"),
                              .ipv6 = settings.flag("discovery.dns.ipv6"),
                              .server = settings.text("discovery.dns.server")});
}

Result<std::unique_ptr<discovery::Provider>> make_kubernetes(const config::Settings& settings) {
  discovery::KubernetesOptions options;
  GOAKT_TRY(options.api_servers,
            server_addresses(settings, "discovery.kubernetes.api-server", "https"));
  options.account_folder = settings.text("discovery.kubernetes.account-folder");
  options.name_space = settings.text("discovery.kubernetes.namespace");
  options.pod_labels = settings.map("discovery.kubernetes.pod-labels");
  options.port_name = settings.text("discovery.kubernetes.discovery-port-name");
  options.service = settings.text("discovery.kubernetes.service");
  const std::string& family = settings.text("discovery.kubernetes.ip-family");
  if (family == "ipv4") options.ip_family = discovery::KubernetesOptions::IpFamily::v4;
  if (family == "ipv6") options.ip_family = discovery::KubernetesOptions::IpFamily::v6;
  return discovery::make_kubernetes(std::move(options));
}

std::unique_ptr<discovery::Provider> make_etcd(const config::Settings& settings,
                                               const discovery::Self& self) {
  discovery::EtcdOptions options;
  options.client.endpoints = settings.list("discovery.etcd.endpoints");
  options.client.credentials =
      [credentials = etcd::Credentials{.username = settings.text("discovery.etcd.username"),
                                       .password = settings.text("discovery.etcd.password")}] {
        return credentials;
      };
  options.client.tls = client_tls(settings, "discovery.etcd.tls.ca", "discovery.etcd.tls.cert",
                                  "discovery.etcd.tls.key");
  options.client.timeout = settings.duration("discovery.etcd.timeout");
  options.client.endpoint_timeout = settings.duration("discovery.etcd.dial-timeout");
  options.ttl = std::chrono::ceil<std::chrono::seconds>(settings.duration("discovery.etcd.ttl"));
  return discovery::make_etcd(self, std::move(options));
}

std::unique_ptr<discovery::Provider> make_nats(const config::Settings& settings,
                                               const discovery::Self& self) {
  discovery::NatsOptions options;
  options.client.servers = settings.list("discovery.nats.servers");
  options.client.username = settings.text("discovery.nats.username");
  options.client.password = settings.text("discovery.nats.password");
  options.client.token = settings.text("discovery.nats.token");
  options.client.credentials_file = settings.text("discovery.nats.credentials");
  options.client.tls.ca_file = settings.text("discovery.nats.tls.ca");
  options.client.tls.cert_file = settings.text("discovery.nats.tls.cert");
  options.client.tls.key_file = settings.text("discovery.nats.tls.key");
  options.subject = settings.text("discovery.nats.subject");
  if (options.subject.empty()) options.subject = "goakt." + self.system;
  options.response_time = settings.duration("discovery.nats.timeout");
  return discovery::make_nats(self, std::move(options));
}

std::unique_ptr<discovery::Provider> make_mdns(const config::Settings& settings,
                                               const discovery::Self& self) {
  return discovery::make_mdns(self, {.service = settings.text("discovery.mdns.service"),
                                     .domain = settings.text("discovery.mdns.domain"),
                                     .instance = settings.text("discovery.mdns.service-name"),
                                     .ipv6 = settings.flag("discovery.mdns.ipv6")});
}

std::unique_ptr<discovery::Provider> make_selfmanaged(const config::Settings& settings,
                                                      const discovery::Self& self) {
  return discovery::make_selfmanaged(
      self, {.port = static_cast<std::uint16_t>(settings.number("discovery.selfmanaged.port")),
             .interval = settings.duration("discovery.selfmanaged.interval"),
             .address = settings.text("discovery.selfmanaged.address")});
}

Result<std::unique_ptr<discovery::Provider>> make_provider(const std::string& name,
                                                           const config::Settings& settings,
                                                           const discovery::Self& self) {
  if (name == "consul") return make_consul(settings, self);
  if (name == "dns") return make_dns(settings);
  if (name == "kubernetes") return make_kubernetes(settings);
  if (name == "etcd") return make_etcd(settings, self);
  if (name == "nats") return make_nats(settings, self);
  if (name == "mdns") return make_mdns(settings, self);
  if (name == "selfmanaged") return make_selfmanaged(settings, self);
  return discovery::make_static(self, settings.list("discovery.static.hosts"));
}

}  // namespace

http::Tls client_tls(const config::Settings& settings, std::string_view ca, std::string_view cert,
                     std::string_view key) {
  http::Tls tls;
  tls.ca_file = settings.text(ca);
  tls.cert_file = settings.text(cert);
  tls.key_file = settings.text(key);
  return tls;
}

discovery::Self describe_self(const config::Settings& settings, const std::string& host) {
  return {.system = settings.text("system.name"),
          .address = join_host_port(host, settings.number("cluster.discovery-port"))};
}

Result<std::vector<std::unique_ptr<discovery::Provider>>> make_providers(
    const config::Settings& settings, const discovery::Self& self) {
  std::vector<std::unique_ptr<discovery::Provider>> providers;
  for (const std::string& name : settings.list("discovery.providers")) {
    GOAKT_TRY(auto provider, make_provider(name, settings, self));
    providers.push_back(std::move(provider));
  }
  return providers;
}

}  // namespace goakt::node
