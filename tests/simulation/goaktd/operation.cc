#include "tests/simulation/goaktd/operation.h"

#include "tests/simulation/goaktd/actors.h"
#include "tests/simulation/goaktd/tree.h"

#include <chrono>
#include <utility>

namespace sim::goaktd {

Operation::Operation(const Node& node, std::string path, const goakt::Json& body)
    : node_(node), path_(std::move(path)), status_(node.post(path_, body)) {
  if (status_.status != 202) violation(path_ + " was refused: " + status_.text());
}

bool Operation::await_end() {
  const std::string location = "/v1/operations/" + status_.body.text("id");
  within(std::chrono::seconds(40), path_ + " has ended", [&] {
    status_ = node_.get(location);
    return status_.body.find("finishedAt") != nullptr ? "" : status_.text();
  });
  return status_.body.text("state") == "succeeded";
}

void Operation::expect_success() {
  if (!await_end()) violation(path_ + " has not succeeded: " + status_.text());
}

void drain_completely(Node& node) {
  Operation(node, "/v1/nodes/self/drain").expect_success();
  if (const std::string left = actors::left_on({&node}); !left.empty())
    violation("after its drain, " + left);
  within(std::chrono::seconds(1), "the tree has left " + node.name(),
         [&] { return tree::is_on(node) ? "it has not" : ""; });
}

void uncordon(const Node& node) {
  within(std::chrono::minutes(2), node.name() + " is uncordoned", [&] {
    const Reply reply = node.post("/v1/nodes/self/uncordon");
    return reply.status == 200 ? "" : reply.text();
  });
}

}  // namespace sim::goaktd
