#include "tests/interop/etcd/etcd_server.h"

#include "goakt/net/http/client/client.h"
#include "tests/skip.h"

#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <utility>

namespace goakt::etcd {

namespace {

std::string url(std::uint16_t port) {
  return "http://127.0.0.1:" + std::to_string(port);
}

}  // namespace

EtcdServer::EtcdServer(std::vector<std::string> flags)
    : flags_(std::move(flags)), usual_port_(free_tcp_port()), peer_port_(free_tcp_port()) {
  testing::require_program("etcd", "etcd-server");
  start();
}

Options EtcdServer::options() const {
  // Generous, because the machine may be busy.
  return {.endpoints = {endpoint()},
          .timeout = std::chrono::seconds(60),
          .endpoint_timeout = std::chrono::seconds(20)};
}

std::string EtcdServer::endpoint() const {
  return url(port_);
}

void EtcdServer::start() {
  run(usual_port_);
}

void EtcdServer::start_at_other_port() {
  run(free_tcp_port());
}

void EtcdServer::run(std::uint16_t port) {
  port_ = port;
  std::vector<std::string> command = {"etcd",
                                      "--name=n",
                                      "--data-dir=" + (folder_.path() / "data").string(),
                                      "--listen-client-urls=" + url(port),
                                      "--advertise-client-urls=" + url(port),
                                      "--listen-peer-urls=" + url(peer_port_),
                                      "--initial-advertise-peer-urls=" + url(peer_port_),
                                      "--initial-cluster=n=" + url(peer_port_),
                                      "--heartbeat-interval=50",
                                      "--election-timeout=500",
                                      "--logger=zap"};
  command.insert(command.end(), flags_.begin(), flags_.end());
  process_.start(std::move(command), folder_.path() / "log");
}

void EtcdServer::kill() {
  process_.kill();
}

void EtcdServer::remove_data() const {
  std::filesystem::remove_all(folder_.path() / "data");
}

std::string EtcdServer::post(const std::string& path, const std::string& body,
                             const std::string& token) const {
  http::Client client(*http::Address::parse(endpoint()), {});
  http::Request request{.method = "POST",
                        .target = path,
                        .headers = {},
                        .body = body,
                        .content_type = "application/json"};
  if (!token.empty()) request.headers = {{"Authorization", token}};
  const auto response = client.send(request);
  REQUIRE_MESSAGE(response, (response ? "" : response.error().message()));
  return response->body;
}

}  // namespace goakt::etcd
