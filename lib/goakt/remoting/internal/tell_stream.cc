#include "goakt/remoting/internal/tell_stream.h"

namespace goakt::remoting {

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

}  // namespace goakt::remoting
