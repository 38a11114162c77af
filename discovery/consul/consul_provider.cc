#include "discovery/consul/consul_provider.h"

#include "discovery/common/http_calls.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/host_port.h"
#include "goakt/cluster/discovery/cancellation.h"
#include "goakt/config/node_keys.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

namespace goakt::discovery {

namespace {

// Consul responds to a blocking query up to a sixteenth later than it was asked to.
constexpr Duration kBlockingGrace = std::chrono::seconds(5);

// The agent accepts a registration at once, and copies it to the catalog a moment later.
constexpr unsigned kMaxAnswersWithoutSelf = 3;

Error consul_error(const http::Response& response) {
  const std::string text =
      "Consul: " + std::to_string(response.status) + " " + response.body.substr(0, 500);
  if (response.status == 401 || response.status == 403)
    return Error(ErrorCode::permission_denied, text)
        .with_hint(
            "the token in discovery.consul.token needs write access to the service with the "
            "name of the system, and read access to nodes");
  // Consul 1.7 sends no text with this status.
  if (response.status == 429)
    return Error(ErrorCode::connection_lost, "Consul: 429 a limit on requests is exceeded")
        .with_hint("check the section limits in the configuration of the agent and the servers");
  return Error(response.status >= 500 ? ErrorCode::connection_lost : ErrorCode::invalid_argument,
               text);
}

// Consul 1.7 reports an unknown check with status 500, where later versions have 404.
bool has_agent_failed(const http::Response& response) {
  return HttpCalls::is_server_error(response) &&
         response.body.find("does not have associated TTL") == std::string::npos;
}

// Returns the name of a check that fails for an entry of the catalog, or for its machine. The
// maintenance mode is such a check.
std::optional<std::string> failing_check_of(const Json& entry) {
  for (const Json& check : entry.items("Checks"))
    if (check.text("Status") != "passing") return check.text("Name");
  return std::nullopt;
}

class ConsulProvider final : public Provider {
 public:
  ConsulProvider(Self self, ConsulOptions options)
      : self_(std::move(self)),
        options_(std::move(options)),
        id_(self_.system + "@" + self_.address),
        calls_(options_.agents, options_.tls, has_agent_failed) {}

  std::string_view name() const override { return "consul"; }

  Status publish(Duration timeout) override;
  Result<std::vector<std::string>> find(Duration timeout) override;
  void wait_for_change(Duration timeout) override;
  Status remove(Duration timeout) override;

  void cancel() override {
    cancellation_.cancel();
    calls_.cancel();
  }

 private:
  http::Request request(std::string method, std::string target) const;
  std::string search_target() const;
  // Returns the body that registers this node.
  std::string registration() const;
  // Renews the check of this node, or registers the node if the agent does not have that check.
  Status register_with_agent(Duration timeout);

  const Self self_;
  const ConsulOptions options_;
  // The id of the service. GoAkt uses the address alone, but the agent may still have that id from
  // a crashed node of another system, and a token for this system may not replace that record.
  const std::string id_;
  HttpCalls calls_;
  Cancellation cancellation_;
  // Identifies the state of the service that find() has seen. Empty: none.
  std::string index_;
  // Number of answers in a row that have not listed this node.
  unsigned answers_without_self_ = 0;
  // The check for which `only_passing` has left this node out of the last answer.
  std::optional<std::string> failing_check_;
};

http::Request ConsulProvider::request(std::string method, std::string target) const {
  http::Request request{.method = std::move(method),
                        .target = std::move(target),
                        .headers = {},
                        .body = {},
                        .content_type = {}};
  if (!options_.token.empty()) request.headers.push_back({"X-Consul-Token", options_.token});
  return request;
}

std::string ConsulProvider::search_target() const {
  const std::string name = percent_encode(self_.system);
  std::string target = "/v1/health/service/" + name + "?tag=" + name;
  if (!options_.datacenter.empty()) target += "&dc=" + percent_encode(options_.datacenter);
  return target;
}

std::string ConsulProvider::registration() const {
  const HostPort address = parse_host_port(self_.address).value_or(HostPort());
  // publish() renews the check. GoAkt has the agent connect to the node instead, but behind NAT the
  // agent may be unable to reach the advertised address.
  const Json check = {
      {"TTL", "30s"}, {"Status", "passing"}, {"DeregisterCriticalServiceAfter", "1m"}};
  return Json{{"ID", id_},
              {"Name", self_.system},
              {"Tags", std::vector<std::string>{self_.system}},
              {"Address", address.host},
              {"Port", address.port},
              {"Check", check}}
      .dump();
}

Status ConsulProvider::publish(Duration timeout) {
  GOAKT_CHECK(register_with_agent(std::min(timeout, options_.timeout)));
  if (failing_check_)
    return unexpected(
        Error(ErrorCode::invalid_argument, "Consul: the check \"" + *failing_check_ +
                                               "\" fails, so others do not find this node")
            .with_hint("end the maintenance or repair the check in Consul, or turn off "
                       "discovery.consul.only-passing"));
  // Only the catalog shows that other nodes can find this one. The agent does not report that the
  // servers have refused the record, and Consul silently omits what a token may not read.
  if (answers_without_self_ <= kMaxAnswersWithoutSelf) return {};
  return unexpected(
      Error(ErrorCode::permission_denied,
            "Consul: the agent has registered this node, but the service \"" + self_.system +
                "\" does not list it")
          .with_hint("the token in discovery.consul.token needs read access to nodes, and the "
                     "agent needs a token of its own with write access to its node"));
}

Status ConsulProvider::register_with_agent(Duration timeout) {
  GOAKT_TRY(
      const http::Response renewed,
      calls_.send(request("PUT", "/v1/agent/check/pass/service:" + percent_encode(id_)), timeout));
  if (renewed.status == 200) return {};
  // An agent that was restarted without its data does not know the check any more. Depending on its
  // version, it then responds with 404 or 500.
  if (renewed.status != 404 && renewed.status != 500) return unexpected(consul_error(renewed));
  http::Request registering =
      request("PUT", "/v1/agent/service/register?replace-existing-checks=true");
  registering.body = registration();
  registering.content_type = "application/json";
  GOAKT_TRY(const http::Response registered, calls_.send(registering, timeout));
  if (registered.status != 200) return unexpected(consul_error(registered));
  return {};
}

Result<std::vector<std::string>> ConsulProvider::find(Duration timeout) {
  GOAKT_TRY(const http::Response response,
            calls_.send(request("GET", search_target()), std::min(timeout, options_.timeout)));
  if (response.status != 200) return unexpected(consul_error(response));
  index_ = response.header("X-Consul-Index");
  const Json entries = Json::parse(response.body).value_or(Json());
  const auto unreadable = [] {
    return fail(ErrorCode::connection_lost, "Consul: the response is not a list of services");
  };
  if (!entries.is_array()) return unreadable();
  std::vector<std::string> addresses;
  failing_check_.reset();
  for (const Json& entry : entries.items()) {
    std::string host = entry.text("Service.Address");
    if (host.empty()) host = entry.text("Node.Address");
    const Json* service = entry.find("Service");
    if (service == nullptr || !service->is_object() || host.empty()) return unreadable();
    const auto port = static_cast<std::int64_t>(service->count("Port").value_or(0));
    std::string address = port > 0 ? join_host_port(host, port) : host;
    // Consul could filter them, but its answer would look like that to a token without rights.
    auto failing = options_.only_passing ? failing_check_of(entry) : std::nullopt;
    if (!failing)
      addresses.push_back(std::move(address));
    else if (address == self_.address)
      failing_check_ = std::move(failing);
  }
  // A node that has changed its agent has a record in both.
  std::ranges::sort(addresses);
  addresses.erase(std::unique(addresses.begin(), addresses.end()), addresses.end());
  // The catalog of another datacenter does not have this node.
  const bool is_listed = options_.datacenter.empty()
                             ? std::ranges::binary_search(addresses, self_.address)
                             : !entries.items().empty();
  if (is_listed) failing_check_.reset();
  answers_without_self_ = is_listed ? 0 : answers_without_self_ + 1;
  return addresses;
}

void ConsulProvider::wait_for_change(Duration timeout) {
  if (index_.empty()) return cancellation_.sleep(timeout);
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(timeout);
  const auto response = calls_.send(request("GET", search_target() + "&index=" + index_ + "&wait=" +
                                                       std::to_string(seconds.count()) + "s"),
                                    timeout + timeout / 16 + kBlockingGrace);
  if (!response || response->status != 200) cancellation_.sleep(std::chrono::seconds(1));
}

Status ConsulProvider::remove(Duration timeout) {
  // Is not affected by cancel(). Only the agent that is in use knows the node.
  HttpCalls last({calls_.servers().front()}, options_.tls);
  GOAKT_TRY(
      const http::Response response,
      last.send(request("PUT", "/v1/agent/service/deregister/" + percent_encode(id_)), timeout));
  if (response.status != 200 && response.status != 404) return unexpected(consul_error(response));
  return {};
}

}  // namespace

std::unique_ptr<Provider> make_consul(Self self, ConsulOptions options) {
  return std::make_unique<ConsulProvider>(std::move(self), std::move(options));
}

Result<std::unique_ptr<Provider>> consul_from_settings(const Self& self,
                                                       const config::Settings& settings) {
  ConsulOptions options;
  GOAKT_TRY(options.agents, server_addresses(settings, config::kDiscoveryConsulAddress, "http"));
  options.tls = {.ca_file = settings.get(config::kDiscoveryConsulTlsCa),
                 .cert_file = settings.get(config::kDiscoveryConsulTlsCert),
                 .key_file = settings.get(config::kDiscoveryConsulTlsKey)};
  options.token = settings.get(config::kDiscoveryConsulToken);
  options.datacenter = settings.get(config::kDiscoveryConsulDatacenter);
  options.only_passing = settings.get(config::kDiscoveryConsulOnlyPassing);
  options.timeout = settings.get(config::kDiscoveryConsulTimeout);
  return make_consul(self, std::move(options));
}

}  // namespace goakt::discovery
