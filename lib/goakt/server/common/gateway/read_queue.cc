#include "goakt/server/common/gateway/read_queue.h"

#include <cstddef>
#include <utility>

namespace goakt::server {

void ReadQueue::add(Class of, net::Loop::Task read) {
  queues_[static_cast<std::size_t>(of)].push_back(std::move(read));
  schedule();
}

void ReadQueue::schedule() {
  if (!std::exchange(is_scheduled_, true)) loop_.post([this] { run_round(); });
}

void ReadQueue::run_round() {
  is_scheduled_ = false;
  for (auto& queue : queues_) {
    const auto end = std::chrono::steady_clock::now() + kTurn;
    for (bool has_time = true; has_time && !queue.empty();) {
      net::Loop::Task read = std::move(queue.front());
      queue.pop_front();
      read();
      has_time = std::chrono::steady_clock::now() < end;
    }
    if (!queue.empty()) schedule();
  }
}

}  // namespace goakt::server
