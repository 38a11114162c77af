#include "goakt/remote/service.h"

#include "goakt/actor/lookup.h"
#include "goakt/remote/internal/acceptor.h"
#include "goakt/remote/internal/client_permissions.h"
#include "goakt/remote/internal/handler_context.h"

#include <utility>

namespace goakt::remote {

Service::Service(ActorSystem& system, ServiceOptions options)
    : node_(std::make_shared<HandlerContext>(system, std::move(options))),
      // Sessions may outlive the service. They share the handlers, whose deleter keeps the node.
      handlers_(new Handlers, [node = node_](const Handlers* handlers) { delete handlers; }),
      handlers_of_clients_(handlers_of_clients(handlers_)) {
  add_message_requests(*handlers_, *node_);
  add_actor_requests(*handlers_, *node_);
  add_grain_requests(*handlers_, *node_);
  add_spawn_requests(*handlers_, *node_);
  add_client_requests(*handlers_, *node_);
  add_member_requests(*handlers_, *node_);
  add_placement_requests(*handlers_, *node_);
  add_system_requests(*handlers_, *node_);
  add_delivery_requests(*handlers_, *node_);
}

Service::~Service() {
  close();
}

Handlers& Service::handlers() {
  return *handlers_;
}

void Service::accept(std::unique_ptr<Transport> transport, const net::Endpoint& peer,
                     PeerIdentity identity) {
  const ServiceOptions& options = node_->options;
  std::shared_ptr<const Handlers> handlers = handlers_of_clients_;
  if (identity == PeerIdentity::node) handlers = handlers_;
  Acceptor::start(node_->runtime, std::move(handlers), std::move(transport),
                  {options.protocols,
                   {node_.get(), options.max_frame_size, peer, identity == PeerIdentity::client},
                   identity == PeerIdentity::node ? &node_->tell_streams : nullptr});
}

std::shared_ptr<Session> Service::open(std::unique_ptr<Transport> transport,
                                       const net::Endpoint& peer) {
  return std::make_shared<Session>(handlers_, std::move(transport), node_->runtime.clock(),
                                   node_->options.max_frame_size, peer);
}

std::size_t Service::parked_tells() const {
  return node_->parked_tells;
}

std::uint64_t Service::tells_for_former_actors() const {
  return node_->tell_streams.returned([this](const std::string& receiver) {
    return !node_->runtime.actors().find(exact_name(receiver));
  });
}

void Service::close() {
  node_->close();
}

}  // namespace goakt::remote
