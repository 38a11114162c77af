#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/endpoint.h"

#include <string>

namespace goakt::net {

// Checks that a unix socket can have that path. Error: invalid_argument.
[[nodiscard]] GOAKT_INTERNAL_API Status check_socket_path(const std::string& path);

// A bound and listening socket, from which a Listener can accept. Owns the descriptor and, for a
// unix socket, its file.
class GOAKT_INTERNAL_API ServerSocket {
 public:
  // The connections that can wait to be accepted, unless net.core.somaxconn is lower. A client
  // beyond them tries again after a second.
  static constexpr int kBacklog = 4096;

  ServerSocket(ServerSocket&& other) noexcept;
  ServerSocket& operator=(ServerSocket&& other) noexcept;
  ~ServerSocket();

  // Port 0 selects a free port, and "::" also accepts IPv4. Errors: address_in_use,
  // permission_denied. SO_REUSEPORT is not set, because it would let two nodes share a port
  // unnoticed.
  [[nodiscard]] static Result<ServerSocket> tcp(const Endpoint& at);
  // Creates the socket with mode 0660. The socket of a program that has ended is replaced. Error:
  // address_in_use if a program listens on it.
  [[nodiscard]] static Result<ServerSocket> unix_socket(const std::string& path);

  int descriptor() const { return descriptor_; }

  bool is_unix() const { return !path_.empty(); }

  // Empty for TCP.
  const std::string& path() const { return path_; }

  // The address of a TCP socket, with the actual port.
  const Endpoint& local() const { return local_; }

 private:
  ServerSocket() = default;

  int descriptor_ = -1;
  std::string path_;
  Endpoint local_;
};

}  // namespace goakt::net
