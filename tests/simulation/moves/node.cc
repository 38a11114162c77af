#include "tests/simulation/moves/node.h"

#include "tests/simulation/addresses.h"
#include "tests/simulation/moves/workload.h"

#include <chrono>
#include <string>
#include <vector>

namespace sim::moves {

namespace {

// There is no gossip here. The members are the processes that run.
std::vector<NodeAddress> running_nodes(const Workload& workload) {
  std::vector<NodeAddress> nodes;
  for (const auto& [id, runtime] : workload.runtimes) nodes.emplace_back(address_of(id));
  return nodes;
}

}  // namespace

Node::Node(Workload& workload, MachineId id, names::Disk& disk, bool can_watch)
    : world_(workload.world),
      id_(id),
      clock_(world_, id),
      store_(world_, id, kStore, disk, can_watch),
      runtime_(workload, id, store_, clock_,
               {.node = NodeAddress(address_of(id)),
                .birthdate = clock_.wall(),
                .members =
                    [&workload, id] {
                      auto others = running_nodes(workload);
                      std::erase(others, NodeAddress(address_of(id)));
                      return others;
                    }},
               {.present = [&workload] { return running_nodes(workload); }}) {}

Node::~Node() {
  runtime_.close();
  store_.close();
}

void Node::start_registry() {
  runtime_.registry().start([this](const goakt::Status& started) {
    if (!started) world_.post(id_, std::chrono::seconds(1), [this] { start_registry(); });
  });
}

void Node::start(TimePoint now) {
  advance(now);
  start_registry();
}

void Node::stream_opened(TimePoint, StreamId stream) {
  store_.opened(stream);
}

void Node::stream_received(TimePoint, StreamId stream, std::string_view bytes) {
  store_.received(stream, bytes);
}

void Node::stream_closed(TimePoint, StreamId stream, const std::string&) {
  store_.closed(stream);
}

void Node::advance(TimePoint now) {
  next_tick_ = now + std::chrono::milliseconds(500);
  store_.tick();
}

}  // namespace sim::moves
