#include "goakt/observe/log_level.h"

#include "goakt/base/thread_role.h"

namespace goakt::observe {

LogLevelControl::~LogLevelControl() {
  {
    MutexLock lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

LogLevel LogLevelControl::level() const {
  MutexLock lock(mutex_);
  return override_.value_or(configured_);
}

void LogLevelControl::set(LogLevel level, std::optional<std::chrono::milliseconds> duration) {
  {
    MutexLock lock(mutex_);
    override_ = level;
    override_end_.reset();
    if (duration) override_end_ = std::chrono::steady_clock::now() + *duration;
    if (override_end_ && !thread_.joinable()) thread_ = std::thread([this] { end_overrides(); });
    log_.set_level(level);
  }
  changed_.notify_all();
}

void LogLevelControl::configure(LogLevel level) {
  MutexLock lock(mutex_);
  configured_ = level;
  if (!override_end_) override_.reset();
  if (!override_) log_.set_level(level);
}

void LogLevelControl::end_overrides() {
  name_thread("goakt-log-level", ThreadRole::application);
  MutexLock lock(mutex_);
  while (!stopping_) {
    if (!override_end_) {
      changed_.wait(lock);
    } else if (std::chrono::steady_clock::now() < *override_end_) {
      changed_.wait_until(lock, *override_end_);
    } else {
      override_end_.reset();
      override_.reset();
      log_.set_level(configured_);
    }
  }
}

}  // namespace goakt::observe
