#pragma once

#include "discovery/static/static_provider.h"
#include "goakt/config/settings.h"
#include "goakt/node/node.h"
#include "goakt/plugin/plugin.h"
#include "goakt/server/admin/service.h"
#include "tests/unit/server/admin/support.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <memory>
#include <optional>
#include <stdexcept>
#include <string>

namespace goakt::admin {

// Answers what it gets; "boom" makes it fail, "drop" it does not handle.
class Parrot final : public Actor {
  google::protobuf::StringValue say(const google::protobuf::StringValue& text) {
    if (text.value() == "boom") throw std::runtime_error("boom");
    return text;
  }

 public:
  static constexpr auto handles = handlers(&Parrot::say);
};

// A node with its admin API on a socket and a port of its own.
class Running {
 public:
  Running() : Running(std::initializer_list<std::pair<std::string, std::string>>{}) {}

  explicit Running(std::initializer_list<std::pair<std::string, std::string>> more) {
    Kinds kinds;
    Plugin plugin(kinds, "test");
    plugin.discovery_provider("static", discovery::static_from_settings);
    plugin.actor<Parrot>("test.quiet");
    config::Settings::KeyValues given{{"admin.listen", "127.0.0.1:0"},
                                      {"admin.socket", folder_ / "admin.sock"},
                                      {"admin.rate", "0"},
                                      {"data.dir", folder_ / "data"},
                                      {"remoting.enabled", "false"}};
    given.insert(given.end(), more.begin(), more.end());
    settings_ = must(config::Settings::load(config::Sources{.flags = given, .check_files = false}));
    node_ = must(node::Node::create(settings_, std::move(kinds)));
    REQUIRE(node_->start());
    service_ = must(Service::listen(settings_, *node_));
    service_->open();
    REQUIRE(service_->urls().size() == 2);
  }

  admin::HttpConnection by_socket(http::Timeouts timeouts = {}) const {
    return client(0, timeouts);
  }

  admin::HttpConnection by_port(http::Timeouts timeouts = {}) const { return client(1, timeouts); }

  node::Node& node() { return *node_; }

  const Service& service() const { return *service_; }

  const config::Settings& settings() const { return settings_; }

  void stop_service() { service_.reset(); }

  void spawn(const std::string& name) {
    operations::SpawnRequest spawn;
    spawn.name = name;
    spawn.kind = "test.quiet";
    REQUIRE(node_->spawner().spawn(spawn));
  }

 private:
  admin::HttpConnection client(std::size_t url, http::Timeouts timeouts = {}) const {
    return admin::HttpConnection(*http::Address::parse(service_->urls()[url]), timeouts);
  }

  ScratchFolder folder_;
  config::Settings settings_;
  std::unique_ptr<node::Node> node_;
  std::unique_ptr<Service> service_;
};

inline http::Response call(admin::HttpConnection& client, const http::Request& request) {
  auto response = client.send(request);
  REQUIRE(response);
  return *std::move(response);
}

inline int status_of(admin::HttpConnection& client, const http::Request& request) {
  const auto response = client.send(request);
  return response ? response->status : -1;
}

inline http::Request with_header(http::Request request, std::string name, std::string value) {
  request.headers.push_back({std::move(name), std::move(value)});
  return request;
}

inline bool contains(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

}  // namespace goakt::admin
