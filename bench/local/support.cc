#include "bench/local/support.h"

#include "goakt/node/node.h"

#include <cstdio>
#include <filesystem>

namespace goakt::bench {

void give_up(const Error& error) {
  std::fprintf(stderr, "goakt_bench: %s\n", error.message().c_str());
  std::exit(1);
}

std::unique_ptr<ActorSystem> start_system(SystemOptions options) {
  auto system = must(ActorSystem::create("bench", std::move(options)));
  must(system->start());
  return system;
}

std::shared_ptr<ActorSystem> start_system_of_node() {
  const config::Settings::KeyValues flags = {{"remoting.enabled", "true"}, {"remoting.port", "0"}};
  const std::shared_ptr<node::Node> owner =
      must(node::Node::create(must(config::Settings::load(flags, {})), Kinds()));
  must(owner->start());
  return {owner, &owner->system()};
}

ScratchFolder::ScratchFolder() {
  if (::mkdtemp(path_.data()) == nullptr)
    give_up(Error(ErrorCode::internal, "cannot create " + path_));
}

ScratchFolder::~ScratchFolder() {
  std::filesystem::remove_all(path_);
}

}  // namespace goakt::bench
