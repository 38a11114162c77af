#include "goakt/discovery/kubernetes_provider.h"

#include "goakt/base/host_port.h"
#include "goakt/discovery/internal/cancellation.h"
#include "goakt/discovery/internal/http_calls.h"
#include "goakt/discovery/internal/json_members.h"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <optional>

namespace goakt::discovery {

namespace {

using Json = nlohmann::json;

constexpr const char* kPageSize = "500";

std::string trimmed_file(const std::string& path) {
  std::ifstream file(path);
  std::string text{std::istreambuf_iterator<char>(file), {}};
  text.erase(text.find_last_not_of(" \r\n\t") + 1);
  return text;
}

Result<http::Address> api_address(const std::string& configured) {
  if (!configured.empty()) return http::Address::parse(configured);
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

// Returns the gossip address of a pod, or nothing if it has none or is being deleted.
std::optional<std::string> address_of(const Json& pod, const std::string& port_name) {
  const std::string ip = text_of(member(pod, "status", "podIP"));
  if (ip.empty() || !member(pod, "metadata", "deletionTimestamp").is_null()) return std::nullopt;
  for (const Json& container : member(pod, "spec", "containers"))
    for (const Json& port : member(container, "ports"))
      if (text_of(member(port, "name")) == port_name)
        if (const std::int64_t number = integer_of(member(port, "containerPort")); number > 0)
          return join_host_port(ip, number);
  return std::nullopt;
}

Error kubernetes_error(const http::Response& response) {
  const Json status = Json::parse(response.body, nullptr, false);
  std::string reason = text_of(member(status, "message"));
  if (reason.empty()) reason = response.body.substr(0, 500);
  const std::string text = "Kubernetes: " + std::to_string(response.status) + " " + reason;
  if (response.status == 403)
    return Error(ErrorCode::permission_denied, text)
        .with_hint("bind a role with the verbs list and watch for pods to the service account");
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
    GOAKT_TRY(http::Address address, api_address(options_.api_server));
    http::Tls tls;
    const std::string authority = options_.account_folder + "/ca.crt";
    if (std::ifstream(authority)) tls.ca_file = authority;
    calls_ = std::make_unique<HttpCalls>(std::move(address), std::move(tls));
  }
  return calls_.get();
}

http::Request KubernetesProvider::request(const std::string& query) const {
  std::vector<std::pair<std::string, std::string>> labels = options_.pod_labels;
  std::sort(labels.begin(), labels.end());
  std::string selector;
  for (const auto& [name, value] : labels)
    selector += (selector.empty() ? "" : ",") + name + "=" + value;
  std::string name_space = options_.name_space;
  if (name_space.empty()) name_space = trimmed_file(options_.account_folder + "/namespace");
  http::Request request;
  request.target =
      "/api/v1/namespaces/" + http::encode(name_space) +
      "/pods?fieldSelector=status.phase%3DRunning&labelSelector=" + http::encode(selector) + query;
  request.headers = {
      {"Accept", "application/json"},
      {"Authorization", "Bearer " + trimmed_file(options_.account_folder + "/token")}};
  return request;
}

Result<std::vector<std::string>> KubernetesProvider::find(Duration timeout) {
  GOAKT_TRY(HttpCalls* const calls, connect());
  std::vector<std::string> addresses;
  std::string page;
  do {
    std::string query = std::string("&limit=") + kPageSize;
    if (!page.empty()) query += "&continue=" + http::encode(page);
    GOAKT_TRY(const http::Response response, calls->send(request(query), timeout));
    if (response.status != 200) return unexpected(kubernetes_error(response));
    const Json list = Json::parse(response.body, nullptr, false);
    if (!member(list, "items").is_array())
      return fail(ErrorCode::connection_lost, "Kubernetes: the response is not a list of pods");
    for (const Json& pod : member(list, "items"))
      if (auto address = address_of(pod, options_.port_name))
        addresses.push_back(*std::move(address));
    version_ = text_of(member(list, "metadata", "resourceVersion"));
    page = text_of(member(list, "metadata", "continue"));
  } while (!page.empty());
  return addresses;
}

void KubernetesProvider::wait_for_change(Duration timeout) {
  const auto calls = connect();
  if (!calls || version_.empty()) return cancellation_.sleep(timeout);
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(timeout);
  // The first event is a change: no others are requested.
  const auto response =
      (*calls)->stream(request("&watch=1&resourceVersion=" + http::encode(version_) +
                               "&timeoutSeconds=" + std::to_string(seconds.count())),
                       timeout + std::chrono::seconds(5), [](std::string_view) { return false; });
  // Without the right to watch, nodes are searched for at intervals.
  if (!response || response->status != 200) cancellation_.sleep(timeout);
}

}  // namespace

std::unique_ptr<Provider> make_kubernetes(KubernetesOptions options) {
  return std::make_unique<KubernetesProvider>(std::move(options));
}

}  // namespace goakt::discovery
