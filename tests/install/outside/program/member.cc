// member IP: a program that is a member of a cluster, with one of the installed adapters.
#include <goakt/adapters/discovery/static/static_provider.h>
#include <goakt/node/node.h>

#include <cstdio>
#include <string>

namespace {

goakt::Status run_member(const std::string& ip) {
  goakt::config::Sources sources;
  sources.flags = {{"cluster.enabled", "true"}, {"remoting.bind", ip}, {"remoting.port", "0"}};
  GOAKT_TRY(const auto settings, goakt::config::Settings::load(sources));

  goakt::Adapters adapters;
  adapters.discovery_providers["static"] = goakt::discovery::static_from_settings;
  GOAKT_TRY(const auto node, goakt::node::Node::create(settings, goakt::Kinds(adapters)));
  GOAKT_CHECK(node->start());
  std::printf("member %s\n", node->id().c_str());
  return node->stop();
}

}  // namespace

int main(int argc, char** argv) {
  const goakt::Status done = run_member(argc > 1 ? argv[1] : "127.0.0.1");
  if (!done) std::fprintf(stderr, "member: %s\n", done.error().message().c_str());
  return done ? 0 : 1;
}
