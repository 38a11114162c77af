#include "goakt/config/removed_keys.h"

#include "goakt/config/keys.h"

#include <utility>

namespace goakt::config {

namespace {

// The settings of release 2.0 that no longer exist, and what has become of each.
constexpr std::pair<std::string_view, std::string_view> kRemovedKeys[] = {
    {"admin.threads", "its value is now always 8"},
    {"api.threads", "it had no effect"},
    {"cluster.balancer-interval", "its value is now always 1s"},
    {"datacenter.cache-refresh", "it is now a third of datacenter.max-staleness"},
    {"datacenter.etcd.ttl", "use datacenter.ttl instead"},
    {"datacenter.jitter", "its value is now always 0.1"},
    {"datacenter.leader-check", "its value is now always 5s"},
    {"datacenter.max-backoff", "it now equals datacenter.max-staleness"},
    {"datacenter.nats.credentials", "use nats.credentials instead"},
    {"datacenter.nats.password", "use nats.password instead"},
    {"datacenter.nats.tls.ca", "use nats.tls.ca instead"},
    {"datacenter.nats.tls.cert", "use nats.tls.cert instead"},
    {"datacenter.nats.tls.key", "use nats.tls.key instead"},
    {"datacenter.nats.ttl", "use datacenter.ttl instead"},
    {"datacenter.nats.url", "use nats.servers instead"},
    {"datacenter.nats.username", "use nats.username instead"},
    {"discovery.consul.allow-stale", "its value is now always false"},
    {"discovery.etcd.dial-timeout", "use discovery.etcd.timeout instead"},
    {"discovery.etcd.ttl", "use cluster.etcd.ttl instead"},
    {"discovery.kubernetes.ip-family", "a pod is now found with the node's own version of IP"},
    {"discovery.mdns.domain", "its value is now always local"},
    {"discovery.nats.credentials", "use nats.credentials instead"},
    {"discovery.nats.password", "use nats.password instead"},
    {"discovery.nats.servers", "use nats.servers instead"},
    {"discovery.nats.timeout", "its value is now always 1s"},
    {"discovery.nats.tls.ca", "use nats.tls.ca instead"},
    {"discovery.nats.tls.cert", "use nats.tls.cert instead"},
    {"discovery.nats.tls.key", "use nats.tls.key instead"},
    {"discovery.nats.token", "use nats.token instead"},
    {"discovery.nats.username", "use nats.username instead"},
    {"remoting.coalesce-max", "its value is now always 256"},
    {"remoting.dial-timeout", "its value is now always 5s"},
    {"remoting.keep-alive", "its value is now always 15s"},
    {"remoting.max-idle-conns", "its value is now always 32"},
    {"remoting.read-idle-timeout", "its value is now always 10s"},
    {"remoting.write-timeout", "its value is now always 10s"},
    {"system.eviction.interval", "its value is now always 1m"},
    {"system.eviction.percentage", "its value is now always 10"},
    {"system.inline-ask", "its value is now always true"},
    {"system.message-retention", "its value is now always 2m"},
    {"system.remote-watch-timeout", "its value is now always 5s"},
    {"system.system-threads", "its value is now always 1"},
    {"system.throughput-budget", "its value is now always 32"},
    {"tracing.ca", "use http-client.ca instead"},
};

}  // namespace

std::optional<std::string> removal_notice(std::string_view name) {
  for (const auto& [key, advice] : kRemovedKeys) {
    const std::string variable = environment_name(key);
    if (name == key || name == variable || name == variable + "_FILE")
      return "was removed in release 3.0; " + std::string(advice);
  }
  return std::nullopt;
}

}  // namespace goakt::config
