#include "tests/simulation/goaktd/clients.h"

#include <chrono>
#include <utility>

namespace sim::goaktd {

namespace {

std::string grain_of(std::size_t client) {
  return "client-" + std::to_string(client);
}

[[noreturn]] void wrong_sum(const Node& node, std::size_t client, std::int64_t sum,
                            std::int64_t expected) {
  violation(node.name() + " has returned the sum " + std::to_string(sum) + " for " +
            grain_of(client) + ", which has counted to " + std::to_string(expected));
}

}  // namespace

void Clients::start(std::vector<Node*> nodes) {
  nodes_ = std::move(nodes);
  is_stopping_ = false;
  for (std::size_t client = 0; client < acknowledged_.size(); ++client)
    threads_.push_back(os::start_thread(os::this_process(), [this, client] { run(client); }));
}

void Clients::stop() {
  is_stopping_ = true;
  for (const pthread_t thread : std::exchange(threads_, {})) os::join(thread);
}

void Clients::run(std::size_t client) {
  for (bool is_open = false; is_open || !is_stopping_;) {
    const std::int64_t count = acknowledged_[client] + 1;
    const Node& node = *nodes_[os::random().below(nodes_.size())];
    const auto sum = node.add(grain_of(client), 1, std::to_string(count));
    if (sum && *sum != count) wrong_sum(node, client, *sum, count);
    if (sum) acknowledged_[client] = count;
    is_open = !sum;
    os::sleep_up_to(max_pause_);
  }
}

std::string Clients::unserved_by(const Node& node) const {
  for (std::size_t client = 0; client < acknowledged_.size(); ++client) {
    const std::int64_t before = acknowledged_[client];
    const auto sum = node.add(grain_of(client), 0);
    if (!sum) return "a call to " + grain_of(client) + " through " + node.name() + " has failed";
    if (*sum < before || *sum > acknowledged_[client] + 1) wrong_sum(node, client, *sum, before);
  }
  return {};
}

}  // namespace sim::goaktd
