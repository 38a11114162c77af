#include "goakt/server/daemon/service_manager.h"

#include <cstdint>
#include <ctime>
#include <systemd/sd-daemon.h>

namespace goakt::daemon {

namespace {

// Errors are ignored, because the node works without its service manager.
void notify_manager(const std::string& text) {
  ::sd_notify(0, text.c_str());
}

}  // namespace

ServiceManager::ServiceManager() {
  std::uint64_t micros = 0;
  if (::sd_watchdog_enabled(0, &micros) > 0 && micros >= 2000)
    watchdog_ = std::chrono::milliseconds(static_cast<std::int64_t>(micros / 2000));
}

void ServiceManager::starting(const std::string& status,
                              std::chrono::milliseconds more_time) const {
  notify_manager("STATUS=" + status +
                 "\nEXTEND_TIMEOUT_USEC=" + std::to_string(more_time.count() * 1000));
}

void ServiceManager::ready(const std::string& status) const {
  notify_manager("READY=1\nSTATUS=" + status);
}

void ServiceManager::reloading() const {
  timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC, &now);
  const auto micros = static_cast<long long>(now.tv_sec) * 1'000'000 + now.tv_nsec / 1000;
  notify_manager("RELOADING=1\nMONOTONIC_USEC=" + std::to_string(micros));
}

void ServiceManager::stopping(const std::string& status,
                              std::chrono::milliseconds more_time) const {
  notify_manager("STOPPING=1\nSTATUS=" + status +
                 "\nEXTEND_TIMEOUT_USEC=" + std::to_string(more_time.count() * 1000));
}

void ServiceManager::alive() const {
  notify_manager("WATCHDOG=1");
}

}  // namespace goakt::daemon
