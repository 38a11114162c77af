#include "discovery/kubernetes/kubernetes_provider.h"

#include "discovery/common/http_calls.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/host_port.h"
#include "goakt/cluster/discovery/cancellation.h"
#include "goakt/config/node_keys.h"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <iterator>

namespace goakt::discovery {

namespace {

constexpr const char* kPageSize = "500";

std::string trimmed_file(const std::string& path) {
  std::ifstream file(path);
  std::string text{std::istreambuf_iterator<char>(file), {}};
  text.erase(text.find_last_not_of(" \r\n\t") + 1);
  return text;
}

Result<http::Address> api_server_of_pod() {
  const char* const host = std::getenv("KUBERNETES_SERVICE_HOST");
  const char* const port = std::getenv("KUBERNETES_SERVICE_PORT");
  if (host == nullptr || port == nullptr)
    return unexpected(Error(ErrorCode::invalid_argument,
                            "KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT are not set")
                          .with_hint("the provider kubernetes works only in a pod"));
  return http::Address::parse("https://" +
                              (std::string(host).find(':') == std::string::npos
                                   ? std::string(host)
                                   : "[" + std::string(host) + "]") +
                              ":" + port);
}

bool has_ip_family(const std::string& ip, KubernetesOptions::IpFamily family) {
  using enum KubernetesOptions::IpFamily;
  return !ip.empty() && (family == any || family == (ip.find(':') == std::string::npos ? v4 : v6));
}

// Returns the member `field` of the port with that name, or 0.
std::int64_t named_port(std::span<const Json> ports, const std::string& name, const char* field) {
  for (const Json& port : ports)
    if (port.text("name") == name) return static_cast<std::int64_t>(port.count(field).value_or(0));
  return 0;
}

// Returns the gossip address of a pod, or nothing if it has none or is being deleted.
std::vector<std::string> pod_addresses(const Json& pod, const KubernetesOptions& options) {
  std::string ip = pod.text("status.podIP");
  for (const Json& other : pod.items("status.podIPs"))
    if (!has_ip_family(ip, options.ip_family)) ip = other.text("ip");
  if (!has_ip_family(ip, options.ip_family)) return {};
  if (!pod.text("metadata.deletionTimestamp").empty()) return {};
  for (const Json& container : pod.items("spec.containers")) {
    const auto port = named_port(container.items("ports"), options.port_name, "containerPort");
    if (port > 0) return {join_host_port(ip, port)};
  }
  return {};
}

// Returns the gossip addresses in an endpoint slice, without those that are being deleted.
std::vector<std::string> slice_addresses(const Json& slice, const KubernetesOptions& options) {
  const auto port = named_port(slice.items("ports"), options.port_name, "port");
  if (port <= 0) return {};
  std::vector<std::string> addresses;
  for (const Json& endpoint : slice.items("endpoints")) {
    if (endpoint.is_true("conditions.terminating")) continue;
    for (const Json& address : endpoint.items("addresses"))
      if (const std::string ip = address.text(); has_ip_family(ip, options.ip_family))
        addresses.push_back(join_host_port(ip, port));
  }
  return addresses;
}

// Returns path and query of the list of pods or endpoint slices.
std::string list_target(const KubernetesOptions& options) {
  std::string name_space = options.name_space;
  if (name_space.empty()) name_space = trimmed_file(options.account_folder + "/namespace");
  if (!options.service.empty())
    return "/apis/discovery.k8s.io/v1/namespaces/" + percent_encode(name_space) +
           "/endpointslices?labelSelector=" +
           percent_encode("kubernetes.io/service-name=" + options.service);
  std::vector<std::pair<std::string, std::string>> labels = options.pod_labels;
  std::sort(labels.begin(), labels.end());
  std::string selector;
  for (const auto& [name, value] : labels)
    selector += (selector.empty() ? "" : ",") + name + "=" + value;
  return "/api/v1/namespaces/" + percent_encode(name_space) +
         "/pods?fieldSelector=status.phase%3DRunning&labelSelector=" + percent_encode(selector);
}

Error kubernetes_error(const http::Response& response, const std::string& resource) {
  const Json status = Json::parse(response.body).value_or(Json());
  std::string reason = status.text("message");
  if (reason.empty()) reason = response.body.substr(0, 500);
  const std::string text = "Kubernetes: " + std::to_string(response.status) + " " + reason;
  if (response.status == 403)
    return Error(ErrorCode::permission_denied, text)
        .with_hint("bind a role with the verbs list and watch for " + resource +
                   " to the service account");
  if (response.status == 401) return Error(ErrorCode::permission_denied, text);
  const bool is_temporary =
      response.status >= 500 || response.status == 429 || response.status == 410;
  return Error(is_temporary ? ErrorCode::connection_lost : ErrorCode::invalid_argument, text);
}

class KubernetesProvider final : public Provider {
 public:
  explicit KubernetesProvider(KubernetesOptions options) : options_(std::move(options)) {}

  std::string_view name() const override { return "kubernetes"; }

  bool publishes() const override { return false; }

  Status publish(Duration) override { return {}; }

  Result<std::vector<std::string>> find(Duration timeout) override;
  void wait_for_change(Duration timeout) override;

  Status remove(Duration) override { return {}; }

  void cancel() override {
    cancellation_.cancel();
    MutexLock lock(mutex_);
    if (calls_) calls_->cancel();
  }

 private:
  // Returns the connection to the API server, whose address is known only in a pod.
  Result<HttpCalls*> connect();
  http::Request request(const std::string& query) const;

  const KubernetesOptions options_;
  Cancellation cancellation_;
  // The state that find() has seen. Empty: none.
  std::string version_;
  Mutex mutex_;
  std::unique_ptr<HttpCalls> calls_ GOAKT_GUARDED_BY(mutex_);
};

Result<HttpCalls*> KubernetesProvider::connect() {
  MutexLock lock(mutex_);
  if (!calls_) {
    std::vector<http::Address> servers = options_.api_servers;
    if (servers.empty()) {
      GOAKT_TRY(servers.emplace_back(), api_server_of_pod());
    }
    http::Tls tls;
    const std::string authority = options_.account_folder + "/ca.crt";
    if (std::ifstream(authority)) tls.ca_file = authority;
    calls_ = std::make_unique<HttpCalls>(std::move(servers), std::move(tls));
  }
  return calls_.get();
}

http::Request KubernetesProvider::request(const std::string& query) const {
  http::Request request;
  request.target = list_target(options_) + query;
  request.headers = {
      {"Accept", "application/json"},
      {"Authorization", "Bearer " + trimmed_file(options_.account_folder + "/token")}};
  return request;
}

Result<std::vector<std::string>> KubernetesProvider::find(Duration timeout) {
  GOAKT_TRY(HttpCalls* const calls, connect());
  const std::string resource = options_.service.empty() ? "pods" : "endpointslices";
  const auto addresses_of = options_.service.empty() ? pod_addresses : slice_addresses;
  std::vector<std::string> addresses;
  const TimePoint deadline = SystemClock::instance().now() + timeout;
  std::string page;
  do {
    const Duration left = deadline - SystemClock::instance().now();
    if (left <= Duration::zero())
      return fail(ErrorCode::request_timeout,
                  "Kubernetes: the list of " + resource + " has too many pages for the time limit");
    std::string query = std::string("&limit=") + kPageSize;
    if (!page.empty()) query += "&continue=" + percent_encode(page);
    // A request without time to connect would count as a failure of the server.
    GOAKT_TRY(const http::Response response,
              calls->send(request(query), std::max<Duration>(left, std::chrono::seconds(1))));
    if (response.status != 200) return unexpected(kubernetes_error(response, resource));
    const Json list = Json::parse(response.body).value_or(Json());
    const Json* items = list.find("items");
    if (items == nullptr || !items->is_array())
      return fail(ErrorCode::connection_lost,
                  "Kubernetes: the response is not a list of " + resource);
    for (const Json& item : items->items())
      std::ranges::move(addresses_of(item, options_), std::back_inserter(addresses));
    version_ = list.text("metadata.resourceVersion");
    page = list.text("metadata.continue");
  } while (!page.empty());
  return addresses;
}

void KubernetesProvider::wait_for_change(Duration timeout) {
  const auto calls = connect();
  if (!calls || version_.empty()) return cancellation_.sleep(timeout);
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(timeout);
  // The first event is a change: no others are requested.
  const auto response =
      (*calls)->stream(request("&watch=1&resourceVersion=" + percent_encode(version_) +
                               "&timeoutSeconds=" + std::to_string(seconds.count())),
                       timeout + std::chrono::seconds(5), [](std::string_view) { return false; });
  // Without the right to watch, nodes are searched for at intervals.
  if (!response || response->status != 200) cancellation_.sleep(timeout);
}

}  // namespace

std::unique_ptr<Provider> make_kubernetes(KubernetesOptions options) {
  return std::make_unique<KubernetesProvider>(std::move(options));
}

Result<std::unique_ptr<Provider>> kubernetes_from_settings(const Self&,
                                                           const config::Settings& settings) {
  KubernetesOptions options;
  GOAKT_TRY(options.api_servers,
            server_addresses(settings, config::kDiscoveryKubernetesApiServer, "https"));
  options.account_folder = settings.get(config::kDiscoveryKubernetesAccountFolder);
  options.name_space = settings.get(config::kDiscoveryKubernetesNamespace);
  options.pod_labels = settings.get(config::kDiscoveryKubernetesPodLabels);
  options.port_name = settings.get(config::kDiscoveryKubernetesDiscoveryPortName);
  options.service = settings.get(config::kDiscoveryKubernetesService);
  const std::string& family = settings.get(config::kDiscoveryKubernetesIpFamily);
  if (family == "ipv4") options.ip_family = KubernetesOptions::IpFamily::v4;
  if (family == "ipv6") options.ip_family = KubernetesOptions::IpFamily::v6;
  return make_kubernetes(std::move(options));
}

}  // namespace goakt::discovery
