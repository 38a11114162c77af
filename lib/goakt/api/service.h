#pragma once

#include "goakt/api/calls.h"
#include "goakt/api/exchange.h"
#include "goakt/api/feed.h"
#include "goakt/api/route.h"
#include "goakt/base/result.h"
#include "goakt/httpd/server.h"
#include "goakt/net/loop.h"
#include "goakt/rest/auth/access.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::config {
struct PreparedReload;
}

namespace goakt::observe {
class Exposition;
}

namespace goakt::api {

// The HTTP API for applications, on api.listen (docs/applications/http-api.md). The node must
// outlive it.
class Service {
 public:
  // Opens the listener, or returns null if api.listen is empty. The node need not have started:
  // until open() is called, requests get status 503. Requires: admin::check_settings() has no
  // findings. Error: address_in_use.
  [[nodiscard]] static Result<std::unique_ptr<Service>> listen(const config::Settings& settings,
                                                               node::Node& node);
  ~Service();

  // Serves all routes from now on.
  void open() { phase_ = Phase::open; }

  // Refuses further calls and connections, and blocks until the calls in flight have their
  // responses. Call it before the node stops, so that none of them has an unknown outcome.
  void stop();

  std::string url() const { return server_->url(); }

  void write_metrics(observe::Exposition& out) const;

 private:
  enum class Phase : std::uint8_t { starting, open, stopping };

  Service(const config::Settings& settings, node::Node& node);

  [[nodiscard]] Result<config::PreparedReload> prepare_reload(const config::Settings& fresh);

  // These run on the threads of the server.
  httpd::Server::Admission admit(const httpd::Request& head);
  OrProblem<rest::Grant> authorize(const httpd::Request& request) const;
  void serve(Exchange exchange, const Route& route, rest::Grant grant);
  void answer_later(Exchange exchange, std::function<OrProblem<httpd::Response>()> make);
  OrProblem<httpd::Response> check_readiness() const;

  node::Node& node_;
  const std::vector<std::string> names_;
  bool is_loopback_ = false;
  std::atomic<bool> trusts_loopback_;
  std::atomic<Phase> phase_ = Phase::starting;
  std::unique_ptr<rest::Access> access_;
  std::shared_ptr<net::TlsContext> tls_;
  const std::shared_ptr<Counters> counters_ = std::make_shared<Counters>();
  Calls calls_;
  Feed feed_;
  // For what would delay calls: readiness and the OpenAPI document.
  net::Loop helper_{{.name = "goakt-api-slow"}};
  std::unique_ptr<httpd::Server> server_;
};

}  // namespace goakt::api
