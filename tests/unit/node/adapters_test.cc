#include "goakt/plugin/adapters.h"

#include "examples/discovery/file_provider.h"
#include "goakt/node/node.h"
#include "goakt/node/settings_check.h"
#include "goakt/plugin/plugin.h"

#include <doctest/doctest.h>

#include <memory>
#include <stdexcept>
#include <string>
#include <utility>

namespace adapters_test {

using namespace goakt;

namespace {

config::Settings member_with(config::Settings::KeyValues flags) {
  flags.emplace_back("cluster.enabled", "true");
  const auto settings = config::Settings::load(flags, {});
  REQUIRE(settings);
  return *settings;
}

// The program has the provider "list", and a plugin adds "file".
Kinds with_two_providers() {
  Kinds kinds(Adapters{.discovery_providers = {{"list", example::file_from_settings}}});
  Plugin plugin(kinds, "test");
  plugin.discovery_provider("file", example::file_from_settings);
  REQUIRE(plugin.status());
  return kinds;
}

std::string error_of(const Kinds& kinds, config::Settings::KeyValues flags) {
  const Status checked = node::check_adapters(member_with(std::move(flags)), kinds.adapters());
  return checked ? "none" : checked.error().message();
}

}  // namespace

TEST_CASE("the provider of a plugin is selected by its name and gets its options") {
  const Kinds kinds = with_two_providers();
  CHECK(error_of(kinds, {{"discovery.providers", "file"}}) ==
        "discovery.options: requires path=VALUE");
  const auto errors = node::check_servers(
      member_with({{"discovery.providers", "file"}, {"discovery.options", "a=b,path=/nowhere"}}),
      kinds.adapters());
  REQUIRE(errors.size() == 1);
  CHECK(errors.front().message() == "discovery.file: cannot read /nowhere");
}

TEST_CASE("the error for an unknown provider lists those of the program and of plugins") {
  CHECK(error_of(with_two_providers(), {{"discovery.providers", "fille"}}) ==
        "discovery.providers: \"fille\" must be one of file|list; did you mean file?");
}

TEST_CASE("a factory that throws or returns no provider is an error of the settings") {
  using Made = Result<std::unique_ptr<discovery::Provider>>;
  const Kinds kinds(Adapters{
      .discovery_providers = {
          {"throws", [](const auto&, const auto&) -> Made { throw std::runtime_error("stoi"); }},
          {"null", [](const auto&, const auto&) -> Made { return nullptr; }}}});
  CHECK(error_of(kinds, {{"discovery.providers", "throws"}}) ==
        "discovery.providers: throws: its factory threw an exception: stoi");
  CHECK(error_of(kinds, {{"discovery.providers", "null"}}) ==
        "discovery.providers: null: its factory returned no provider");
}

TEST_CASE("a plugin cannot replace a provider") {
  Kinds kinds = with_two_providers();
  Plugin plugin(kinds, "other");
  plugin.discovery_provider("list", example::file_from_settings);
  REQUIRE_FALSE(plugin.status());
  CHECK(plugin.status().error().message() == "the discovery provider list is registered already");
}

TEST_CASE("a node has no adapters but those that its program passes") {
  CHECK(error_of(Kinds(), {}) == "discovery.providers: \"static\" is not part of this program");
  const auto created = node::Node::create(member_with({{"datacenter.enabled", "true"},
                                                       {"datacenter.name", "east"},
                                                       {"datacenter.control-plane", "nats"},
                                                       {"nats.servers", "nats://127.0.0.1:1"}}),
                                          Kinds());
  REQUIRE_FALSE(created);
  CHECK(created.error().message() ==
        "datacenter.control-plane: \"nats\" is not part of this program");
}

TEST_CASE("a member has its id before it joins, but no part of a cluster") {
  const auto created = node::Node::create(
      member_with(
          {{"remoting.bind", "127.0.0.1"}, {"remoting.port", "0"}, {"cluster.peers-port", "4711"}}),
      Kinds());
  REQUIRE(created);
  const operations::LocalNode& local = (*created)->local();
  CHECK(local.id() == "127.0.0.1:4711");
  CHECK(local.cluster() == nullptr);
  CHECK(local.registry() == nullptr);
}

}  // namespace adapters_test
