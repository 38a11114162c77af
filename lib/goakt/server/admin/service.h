#pragma once

#include "goakt/base/result.h"
#include "goakt/server/admin/admin_metrics.h"
#include "goakt/server/admin/resources/stream_pump.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/server.h"

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt::config {
class Settings;
}

namespace goakt::net {
class Reactor;
class TlsContext;
}  // namespace goakt::net

namespace goakt::config {
struct PreparedReload;
}

namespace goakt::node {
class Node;
}

namespace goakt::roll {
class ReadinessGate;
}

namespace goakt::server {
class Authenticator;
}

namespace goakt::admin {

class ForwardedRequests;
class RequestPipeline;

// Runs the admin API of one node. It sets up the routes, and opens the HTTP listeners that the
// settings configure. The node must outlive this object.
class Service {
 public:
  // Opens the listeners. If a default address is in use, the next free port is taken, and for the
  // default socket `admin-PORT.sock` in the same directory. Errors: address_in_use for a configured
  // address, invalid_argument with all findings of check_settings().
  //
  // The node need not have started. Until open() is called, only health checks and the log are
  // served, and all other requests get the problem `starting` with what the node waits for.
  [[nodiscard]] static Result<std::unique_ptr<Service>> listen(const config::Settings& settings,
                                                               node::Node& node);

  // Adds to /metrics what `write` writes. Call it before open().
  void add_metrics(std::function<void(metrics::Exposition&)> write) {
    admin_metrics_.write_others = std::move(write);
  }

  // Serves all routes from now on. Thread-safe.
  void open();
  // Closes the listeners and cancels running operations.
  ~Service();

  // The URLs of the listeners, the unix socket first.
  const std::vector<std::string>& urls() const { return urls_; }

  // Returns true if a default address was in use and another one was taken.
  bool moved() const { return moved_; }

  const Router& router() const { return router_; }

 private:
  Service(const config::Settings& settings, node::Node& node);

  [[nodiscard]] Result<config::PreparedReload> prepare_reload(const config::Settings& fresh);
  [[nodiscard]] Status serve(net::ServerSocket listener, const config::Settings& settings);

  node::Node& node_;
  AdminMetrics admin_metrics_;
  StreamPump pump_{admin_metrics_.streams};
  Router router_;
  Router startup_routes_;
  std::unique_ptr<roll::ReadinessGate> readiness_gate_;
  std::unique_ptr<Authenticator> authenticator_;
  std::unique_ptr<RequestPipeline> pipeline_;
  std::shared_ptr<net::TlsContext> tls_;
  // It is not the node's reactor, because health checks must not wait for the loops of
  // applications.
  const std::shared_ptr<net::Reactor> reactor_;
  std::vector<std::unique_ptr<HttpServer>> servers_;
  std::vector<std::string> urls_;
  bool moved_ = false;
  bool started_ = false;
  std::unique_ptr<ForwardedRequests> forwarded_requests_;
};

}  // namespace goakt::admin
