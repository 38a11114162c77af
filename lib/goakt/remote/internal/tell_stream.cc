#include "goakt/remote/internal/tell_stream.h"

#include <utility>
#include <vector>

namespace goakt::remote {

TellSource TellStreams::open(std::uint64_t id, std::uint64_t attempt) {
  const std::shared_ptr<TellStream> shared = find_or_add(id);
  TellStream& stream = *shared;
  MutexLock lock(stream.mutex);
  if (attempt > stream.attempt) {
    runtime_.flush_tells();  // those of the previous connection
    stream.attempt = attempt;
    stream.returned.clear();
  }
  return {shared, attempt};
}

std::uint64_t TellStreams::returned(const std::function<bool(const std::string&)>& is_counted) {
  std::vector<std::shared_ptr<TellStream>> open;
  {
    MutexLock lock(mutex_);
    for (const auto& entry : streams_)
      if (auto stream = entry.second.lock()) open.push_back(std::move(stream));
  }
  std::uint64_t sum = 0;
  for (const std::shared_ptr<TellStream>& shared : open) {
    TellStream& stream = *shared;
    MutexLock lock(stream.mutex);
    for (const auto& [receiver, count] : stream.returned)
      if (is_counted(receiver)) sum += count;
  }
  return sum;
}

std::shared_ptr<TellStream> TellStreams::find_or_add(std::uint64_t id) {
  MutexLock lock(mutex_);
  if (streams_.size() >= purge_size_) {
    std::erase_if(streams_, [](const auto& entry) { return entry.second.expired(); });
    purge_size_ = 2 * streams_.size() + 1;
  }
  std::weak_ptr<TellStream>& known = streams_[id];
  auto stream = known.lock();
  if (!stream) known = stream = std::make_shared<TellStream>();
  return stream;
}

}  // namespace goakt::remote
