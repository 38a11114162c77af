#pragma once

#include <string>
#include <sys/types.h>

namespace goakt::gossip {

// Two network namespaces with a link between them. Requires the permission to create network
// namespaces, and the program `ip` of iproute2.
class NetworkPair {
 public:
  static constexpr const char* kLocalIp = "10.77.0.1";
  static constexpr const char* kRemoteIp = "10.77.0.2";

  // The first call creates the networks and moves the process into the local one, or skips the
  // test. Make it before starting threads or servers.
  static NetworkPair& enter();

  ~NetworkPair();
  NetworkPair(const NetworkPair&) = delete;
  NetworkPair& operator=(const NetworkPair&) = delete;

  // Returns the file descriptor of the other network, for setns().
  int remote_network() const { return remote_network_; }

  // Drops all packets between the networks, or delivers them again.
  void cut();
  void restore();

 private:
  NetworkPair();

  // Returns the error, or an empty string.
  std::string create();
  bool run_remotely(const std::string& command) const;

  pid_t holder_ = 0;
  int remote_network_ = -1;
};

}  // namespace goakt::gossip
