#include "goakt/base/uuid.h"
#include "goakt/cluster/crdt/inspection.h"
#include "goakt/data.h"
#include "goakt/node/node.h"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>

namespace node_snapshot_test {

using namespace goakt;
using Hits = crdt::Replicated<crdt::Counter>;

struct Directory {
  ~Directory() { std::filesystem::remove_all(path); }

  const std::filesystem::path path =
      std::filesystem::temp_directory_path() / ("goakt-" + Uuid::random().to_string());
};

std::unique_ptr<node::Node> start_in(const Directory& directory) {
  const auto settings = config::Settings::load({{"remoting.enabled", "false"},
                                                {"system.name", "sys"},
                                                {"data.dir", directory.path.string()}},
                                               {});
  REQUIRE(settings);
  auto node = node::Node::create(*settings, Kinds());
  REQUIRE(node);
  REQUIRE((*node)->start());
  return *std::move(node);
}

Status hit(node::Node& node, std::string_view key) {
  return Hits(node.system(), key).update([](crdt::Counter& counter) { counter.increment(); });
}

TEST_CASE("a node without replicated data writes no snapshot") {
  const Directory directory;
  start_in(directory).reset();
  CHECK_FALSE(std::filesystem::exists(directory.path / "replicated-sys.pb"));
}

TEST_CASE("a snapshot restores values and tombstones, and a damaged one is set aside") {
  const Directory directory;
  auto node = start_in(directory);
  REQUIRE(hit(*node, "kept"));
  REQUIRE(Hits(node->system(), "deleted").erase());
  node.reset();

  node = start_in(directory);
  REQUIRE(hit(*node, "kept"));
  CHECK(Hits(node->system(), "kept").get().value() == 2);
  CHECK(hit(*node, "deleted").error().is(ErrorCode::data_deleted));
  CHECK(crdt::replication_status(node->system()).problem.empty());
  node.reset();

  std::ofstream(directory.path / "replicated-sys.pb", std::ios::app) << "more";
  node = start_in(directory);
  CHECK(crdt::list_keys(node->system()).empty());
  CHECK(crdt::replication_status(node->system()).problem.find("set aside") != std::string::npos);
  CHECK(std::filesystem::exists(directory.path / "replicated-sys.pb.damaged"));
}

}  // namespace node_snapshot_test
