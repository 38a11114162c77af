#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace goakt::daemon {

// Notifies the service manager of state changes, with systemd's sd_notify(3). Does nothing if
// $NOTIFY_SOCKET is not set. Thread-safe.
class ServiceManager {
 public:
  ServiceManager();

  // Extends the service manager's timeout for the start to `more_time` from now.
  void starting(const std::string& status, std::chrono::milliseconds more_time) const;
  void ready(const std::string& status) const;
  void reloading() const;
  // Call it repeatedly during the shutdown. Extends the service manager's timeout to `more_time`
  // from now.
  void stopping(const std::string& status, std::chrono::milliseconds more_time) const;
  // Resets the watchdog. Call it every watchdog_interval() while the process is healthy.
  void alive() const;

  // Half of the watchdog's timeout, or nothing if the watchdog is off.
  std::optional<std::chrono::milliseconds> watchdog_interval() const { return watchdog_; }

 private:
  std::optional<std::chrono::milliseconds> watchdog_;
};

}  // namespace goakt::daemon
