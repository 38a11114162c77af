#include "goakt/server/common/gateway/read_queue.h"

#include <cstddef>
#include <utility>

namespace goakt::server {

void ReadQueue::add(Class of, Prepare prepare) {
  lanes_[static_cast<std::size_t>(of)].waiting.push_back(std::move(prepare));
  schedule();
}

void ReadQueue::schedule() {
  if (!std::exchange(is_scheduled_, true)) loop_.post([this] { run_round(); });
}

void ReadQueue::run_round() {
  is_scheduled_ = false;
  for (std::size_t of = 0; of < lanes_.size(); ++of) {
    Lane& lane = lanes_[of];
    const auto end = std::chrono::steady_clock::now() + kTurn;
    for (bool has_time = true; has_time && lane.fill_batch();) {
      const std::size_t done = perform_(static_cast<Class>(of), lane.batch);
      lane.batch.erase(lane.batch.begin(), lane.batch.begin() + static_cast<std::ptrdiff_t>(done));
      has_time = std::chrono::steady_clock::now() < end;
    }
    if (!lane.batch.empty() || !lane.waiting.empty()) schedule();
  }
}

bool ReadQueue::Lane::fill_batch() {
  if (!batch.empty()) return true;
  for (; !waiting.empty() && batch.size() < storage::kMaxBatchedReads; waiting.pop_front())
    if (std::optional<Read> read = waiting.front()()) batch.push_back(*std::move(read));
  return !batch.empty();
}

}  // namespace goakt::server
