#include "goakt/remote/internal/typed_handlers.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/reliable/endpoint.h"
#include "goakt/remote/reliable/flows.h"
#include "goakt/remote/reliable/network.h"

#include <chrono>
#include <internal/remoting.pb.h>
#include <memory>
#include <string>
#include <utility>

// Connects reliable delivery to other nodes.

namespace goakt::remote {

using namespace internalpb;

namespace {

struct GetController {
  using Response = Address;
  std::string endpoint;
  reliable::Side side;

  wire::Encoded<Address> encode(const HostPort& node) const {
    GetReliableCompanionRequest query;
    query.set_host(node.host);
    query.set_port(node.port);
    query.set_endpoint_name(endpoint);
    query.set_role(static_cast<ReliableControllerRole>(side));
    return wire::expect<Address, GetReliableCompanionResponse>(
        std::move(query), [](const auto& answer) { return wire::address_in(answer.address()); });
  }
};

// Gives reliable delivery access to other nodes through the remoting client. It holds only a weak
// pointer to the client, because the actor system may keep this object after the client is gone.
class FlowNetwork final : public reliable::Network {
 public:
  explicit FlowNetwork(const ServiceOptions& options)
      : serializers_(options.serializers),
        max_payload_(options.client->max_batch_bytes()),
        client_(options.client) {}

  const wire::Serializers& serializers() const override { return *serializers_; }

  std::size_t max_payload() const override { return max_payload_; }

  Result<Pid> pid_of(const Address& address) const override {
    const auto client = client_.lock();
    if (!client) return fail(ErrorCode::remoting_disabled);
    return client->pid_of(address);
  }

  void ask_for_controller(const HostPort& node, const std::string& endpoint, reliable::Side side,
                          std::function<void(Result<Address>)> done) const override {
    constexpr auto kTimeout = std::chrono::seconds(5);
    const auto client = client_.lock();
    if (!client) return done(fail(ErrorCode::remoting_disabled));
    client->call(node, GetController{endpoint, side}, kTimeout).then(std::move(done));
  }

 private:
  const std::shared_ptr<const wire::Serializers> serializers_;
  const std::size_t max_payload_;
  const std::weak_ptr<Client> client_;
};

// The texts of the errors are GoAkt's.
RequestResult<GetReliableCompanionResponse> find_controller(
    const HandlerContext& node, const GetReliableCompanionRequest& query, const Request& request) {
  if (auto ok = check_request(node, query, request, kNothing); !ok)
    return tl::unexpected<wire::RemoteError>(ok.error());
  if (query.role() != RELIABLE_CONTROLLER_ROLE_PRODUCER &&
      query.role() != RELIABLE_CONTROLLER_ROLE_CONSUMER)
    return reject(RemoteCode::invalid_argument, "reliable controller role is not supported");
  const auto side = static_cast<reliable::Side>(query.role());
  if (const auto endpoint = reliable::Flows::of(node.system).find(query.endpoint_name());
      endpoint && reliable::side_of(endpoint->delivery()) == side) {
    GetReliableCompanionResponse response;
    response.set_address(endpoint->controller().path());
    return response;
  }
  std::string text =
      "reliable delivery companion is unavailable: endpoint=" + query.endpoint_name();
  const Pid actor = node.runtime.actors().find(query.endpoint_name());
  if (!actor)
    text += " has no local record";
  else if (!actor.is_running())
    text += " is not running";
  else
    text += std::string(" has no ") + (side == reliable::Side::producer ? "producer" : "consumer") +
            " controller for incarnation=" + actor.incarnation_id();
  return reject(RemoteCode::not_found, std::move(text));
}

}  // namespace

void add_delivery_requests(Handlers& handlers, HandlerContext& node) {
  if (node.options.client)
    reliable::Flows::of(node.system).connect(std::make_shared<FlowNetwork>(node.options));
  handle<GetReliableCompanionRequest>(
      handlers, [&node](const auto& q, const Request& r) { return find_controller(node, q, r); });
}

}  // namespace goakt::remote
