#pragma once

#include "goakt/base/mutex.h"
#include "goakt/net/endpoint.h"
#include "tests/unit/cluster/gossip/test_member.h"

#include <cstdint>
#include <string>
#include <sys/types.h>
#include <thread>
#include <vector>

namespace goakt::gossip {

// Returns a timeout for a busy machine, if an idle one needs at most `bound`.
inline constexpr Duration with_margin(Duration bound) {
  return 3 * bound + kTimeout;
}

// The address on which a member listens.
struct Location {
  std::string ip = "127.0.0.1";
  // Zero: the kernel chooses a port.
  std::uint16_t port = 0;
  // File descriptor of another network namespace, or -1.
  int network = -1;
};

// Returns the configuration of a GoMember. It allows streams the time that a busy machine needs.
inline Config like_go() {
  auto config = Config::local();
  config.tcp_timeout = std::chrono::seconds(20);
  return config;
}

// A member of HashiCorp's memberlist in a process of its own (memberlist-peer/README.md).
class GoMember {
 public:
  explicit GoMember(const std::string& name, std::vector<std::string> options = {},
                    const Location& location = {});
  ~GoMember();
  GoMember(const GoMember&) = delete;
  GoMember& operator=(const GoMember&) = delete;

  // Ends the process without notifying other members.
  void kill();

  const net::Endpoint& endpoint() const { return endpoint_; }

  // Sends a command to the process.
  void send_command(const std::string& command);
  // Sends a command and waits for its end. Returns true if it succeeded.
  bool run_command(const std::string& command);

  // Waits for a line of output that contains all `parts`, and returns it, or an empty string after
  // `time`.
  std::string wait_for(const std::vector<std::string>& parts, Duration time = kTimeout);
  // Returns true as soon as there was an event about the member `name`. An empty `meta` matches any
  // metadata.
  bool has_event(const std::string& event, const std::string& name, const std::string& meta = {},
                 Duration time = kTimeout);
  // Removes the recorded output.
  void forget_output();
  // Returns the number of members that it considers present. Removes the recorded output.
  std::size_t count();

 private:
  void run(std::vector<std::string> arguments, int network);
  void read();

  pid_t pid_ = 0;
  int commands_ = -1;
  int output_ = -1;
  net::Endpoint endpoint_;
  std::size_t commands_sent_ = 0;
  Mutex mutex_;
  std::vector<bool> results_ GOAKT_GUARDED_BY(mutex_);  // whether each command has succeeded
  CondVar changed_;
  std::vector<std::string> lines_ GOAKT_GUARDED_BY(mutex_);
  std::thread reader_;
};

}  // namespace goakt::gossip
