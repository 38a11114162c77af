#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/discovery/provider.h"
#include "goakt/net/http/client/address.h"

#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt::discovery {

// The options of the discovery provider that finds other nodes through the Kubernetes API.
struct KubernetesOptions {
  // The next one is used if one fails. Empty: the one that Kubernetes gives to each pod in the
  // environment variables KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT.
  std::vector<http::Address> api_servers = {};
  // Has the files token, ca.crt and namespace. They are read again for each request, because
  // Kubernetes replaces them.
  std::string account_folder = "/var/run/secrets/kubernetes.io/serviceaccount";
  // Empty: that of this pod.
  std::string name_space = {};
  // The names and values of the labels that a pod must have.
  std::vector<std::pair<std::string, std::string>> pod_labels;
  // If set, the endpoint slices of this service are listed instead of pods.
  std::string service = {};
  // The name of the gossip port in the description of the containers, or of the service.
  std::string port_name;
  // Provider::deletions() reports the pods that were found earlier and no longer exist. It cannot
  // be combined with `service`.
  bool reports_deletions = false;
  // A dual-stack pod is found at its IPv6 address instead of its IPv4 address.
  bool prefers_ipv6 = false;
};

// Finds the pods that run and have certain labels, as GoAkt does. They need not be ready. The
// service account needs the rights to list and to watch pods, or endpoint slices.
std::unique_ptr<Provider> make_kubernetes(KubernetesOptions options);

// The Factory of this provider, which reads discovery.kubernetes.*.
[[nodiscard]] Result<std::unique_ptr<Provider>> kubernetes_from_settings(
    const Self& self, const config::Settings& settings);

}  // namespace goakt::discovery
