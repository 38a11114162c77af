#include "goakt/remoting/service.h"

#include "goakt/remoting/internal/acceptor.h"
#include "goakt/remoting/internal/local_node.h"

#include <utility>

namespace goakt::remoting {

Service::Service(ActorSystem& system, ServiceOptions options)
    : node_(std::make_shared<LocalNode>(system, std::move(options))),
      // Sessions may outlive the service. They share the handlers, whose deleter keeps the node.
      handlers_(new Handlers, [node = node_](const Handlers* handlers) { delete handlers; }) {
  add_message_requests(*handlers_, *node_);
  add_actor_requests(*handlers_, *node_);
  add_grain_requests(*handlers_, *node_);
  add_spawn_requests(*handlers_, *node_);
  add_member_requests(*handlers_, *node_);
  add_placement_requests(*handlers_, *node_);
  add_unsupported_requests(*handlers_, *node_);
}

Service::~Service() {
  close();
}

Handlers& Service::handlers() {
  return *handlers_;
}

void Service::accept(std::unique_ptr<Transport> transport, const net::Endpoint& peer) {
  const ServiceOptions& options = node_->options;
  if (options.protocols.protocol != Protocol::legacy)
    return Acceptor::start(node_->runtime, handlers_, std::move(transport),
                           {options.protocols, {options.max_frame_size, peer}});
  Transport& started = *transport;
  started.start_compression(started.compression());
  started.start(open(std::move(transport), peer));
}

std::shared_ptr<Session> Service::open(std::unique_ptr<Transport> transport,
                                       const net::Endpoint& peer) {
  return std::make_shared<Session>(handlers_, std::move(transport), node_->runtime.clock(),
                                   node_->options.max_frame_size, peer);
}

void Service::close() {
  node_->close();
}

}  // namespace goakt::remoting
