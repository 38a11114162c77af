#include "goakt/remoting/service.h"

#include "goakt/remoting/internal/local_node.h"
#include "goakt/remoting/internal/protocol_detector.h"

#include <utility>

namespace goakt::remoting {

Service::Service(ActorSystem& system, ServiceOptions options)
    : node_(std::make_shared<LocalNode>(system, std::move(options))),
      // Sessions may outlive the service. They share the handlers, whose deleter keeps the node.
      handlers_(new Handlers, [node = node_](const Handlers* handlers) { delete handlers; }) {
  add_message_requests(*handlers_, *node_);
  add_actor_requests(*handlers_, *node_);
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
  Transport& started = *transport;
  if (node_->options.protocols.protocol != Protocol::legacy)
    return started.start(std::make_shared<ProtocolDetector>(
        node_->runtime, handlers_, std::move(transport),
        DuplexSession::Options{node_->options.protocols, node_->options.max_frame_size, peer}));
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
