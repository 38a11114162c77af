#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace goakt::http {

// A client with several servers first gives each only this long to accept a connection, so that one
// which drops packets hardly delays the others. If none does, each gets the full timeout.
inline constexpr std::chrono::milliseconds kBriefConnect{300};

// Decides whether a failed HTTP request is tried on another server, and with which connect timeout.
// One object serves one request. In a first round, each server is tried with the short timeout
// kBriefConnect, so that an unresponsive server hardly delays the request. If all servers fail and
// any attempt has hit that timeout, a second round follows with the longer timeout that was passed
// to the constructor.
class Failover {
 public:
  Failover(std::size_t servers, std::chrono::milliseconds connect_timeout)
      : servers_(servers),
        left_(servers),
        full_(connect_timeout),
        timeout_(servers > 1 ? std::min(kBriefConnect, full_) : full_) {}

  // Returns the connect timeout of the current attempt.
  std::chrono::milliseconds connect_timeout() const { return timeout_; }

  // Ends the current attempt; `is_unreachable` if it got no connection. Returns false if it was the
  // last one.
  bool next(bool is_unreachable) {
    const auto now = std::chrono::steady_clock::now();
    // libcurl gives up before the timeout has passed: it rounds to milliseconds, and leaves half of
    // the time to the other addresses of a name. A refusal comes much sooner still.
    if (is_unreachable && timeout_ < full_ && now - began_ >= timeout_ / 3) is_cut_short_ = true;
    began_ = now;
    if (--left_ > 0) return true;
    if (!is_cut_short_ || timeout_ == full_) return false;
    left_ = servers_;
    timeout_ = full_;
    return true;
  }

 private:
  const std::size_t servers_;
  // Attempts of this round, including the current one.
  std::size_t left_;
  const std::chrono::milliseconds full_;
  std::chrono::milliseconds timeout_;
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  bool is_cut_short_ = false;
};

}  // namespace goakt::http
