#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace goakt::daemon {

// Notifies the service manager of state changes, with the protocol of systemd's sd_notify(3):
// datagrams to $NOTIFY_SOCKET. Does nothing if that is not set. Thread-safe.
class ServiceManager {
 public:
  ServiceManager();
  ~ServiceManager();
  ServiceManager(const ServiceManager&) = delete;
  ServiceManager& operator=(const ServiceManager&) = delete;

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
  void send(const std::string& text) const;

  int socket_ = -1;
  std::string address_;
  std::optional<std::chrono::milliseconds> watchdog_;
};

}  // namespace goakt::daemon
