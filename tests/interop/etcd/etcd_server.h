#pragma once

#include "goakt/net/etcd/types.h"
#include "tests/interop/server_process.h"

#include <cstdint>
#include <string>
#include <vector>

namespace goakt::etcd {

// A real etcd on free ports of loopback, with its data in a temporary folder.
class EtcdServer {
 public:
  // `flags` are further ones of etcd. Skips the test if etcd is not installed.
  explicit EtcdServer(std::vector<std::string> flags = {});
  EtcdServer(const EtcdServer&) = delete;
  EtcdServer& operator=(const EtcdServer&) = delete;

  // Calls wait until the server has started.
  Options options() const;
  std::string endpoint() const;

  void start();
  // Until the next start, clients of the usual port cannot connect.
  void start_at_other_port();
  // Ends the process without notice. The next start continues with its data.
  void kill();
  // Only while it does not run.
  void remove_data() const;

  // Sends a request to the JSON gateway and returns the body of the response. The token is needed
  // if authentication is enabled.
  std::string post(const std::string& path, const std::string& body,
                   const std::string& token = {}) const;

 private:
  void run(std::uint16_t port);

  const std::vector<std::string> flags_;
  const TestFolder folder_;
  const std::uint16_t usual_port_;
  const std::uint16_t peer_port_;
  std::uint16_t port_ = 0;
  ServerProcess process_;
};

}  // namespace goakt::etcd
