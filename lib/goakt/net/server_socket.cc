#include "goakt/net/server_socket.h"

#include "goakt/net/internal/socket.h"
#include "goakt/net/own_ports.h"

#include <cerrno>
#include <cstring>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>
#include <utility>

namespace goakt::net {

namespace {

Error os_error(const std::string& what, int number) {
  const ErrorCode code = number == EADDRINUSE                  ? ErrorCode::address_in_use
                         : number == EACCES || number == EPERM ? ErrorCode::permission_denied
                                                               : ErrorCode::internal;
  return Error(code, what + ": " + std::strerror(number));
}

// Requires check_socket_path().
sockaddr_un unix_address(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::memcpy(address.sun_path, path.data(), path.size());
  return address;
}

bool is_served(const std::string& path) {
  const sockaddr_un address = unix_address(path);
  const int probe = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (probe < 0) return false;
  const bool served =
      ::connect(probe, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 ||
      errno == EAGAIN;
  ::close(probe);
  return served;
}

}  // namespace

Status check_socket_path(const std::string& path) {
  constexpr std::size_t kMaxLength = sizeof(sockaddr_un::sun_path) - 1;
  if (path.starts_with('/') && path.size() <= kMaxLength) return {};
  return fail(ErrorCode::invalid_argument,
              "\"" + path + "\" is not a valid socket path: it must be absolute and have at most " +
                  std::to_string(kMaxLength) + " bytes");
}

ServerSocket::ServerSocket(ServerSocket&& other) noexcept
    : descriptor_(std::exchange(other.descriptor_, -1)),
      path_(std::exchange(other.path_, {})),
      local_(other.local_) {}

ServerSocket& ServerSocket::operator=(ServerSocket&& other) noexcept {
  std::swap(descriptor_, other.descriptor_);
  std::swap(path_, other.path_);
  std::swap(local_, other.local_);
  return *this;
}

ServerSocket::~ServerSocket() {
  if (descriptor_ < 0) return;
  ::close(descriptor_);
  // The file may have been removed, and another process may have created its own.
  if (is_unix() && !is_served(path_)) ::unlink(path_.c_str());
}

Result<ServerSocket> ServerSocket::tcp(const Endpoint& at) {
  sockaddr_storage address;
  const socklen_t size = internal::to_socket_address(at, address);
  const std::string what = "cannot listen on " + at.to_string();
  ServerSocket listener;
  listener.descriptor_ = ::socket(address.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  const int on = 1;
  // With IPV6_V6ONLY cleared, [::] serves HTTP clients of both families, whatever the value of
  // net.ipv6.bindv6only. The sockets between nodes set it, because a node has only one family.
  const int off = 0;
  if (listener.descriptor_ < 0 ||
      (at.is_v6() &&
       ::setsockopt(listener.descriptor_, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off) != 0) ||
      ::setsockopt(listener.descriptor_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
      ::bind(listener.descriptor_, reinterpret_cast<sockaddr*>(&address), size) != 0 ||
      ::listen(listener.descriptor_, kBacklog) != 0)
    return unexpected(os_error(what, errno));
  listener.local_ = internal::local_endpoint(listener.descriptor_);
  note_own_port(listener.local_);
  return listener;
}

Result<ServerSocket> ServerSocket::unix_socket(const std::string& path) {
  GOAKT_CHECK(check_socket_path(path));
  sockaddr_un address = unix_address(path);

  struct stat info {};

  const std::string what = "cannot listen on " + path;
  if (::lstat(path.c_str(), &info) == 0) {
    if (!S_ISSOCK(info.st_mode))
      return fail(ErrorCode::address_in_use, what + ": the file exists and is not a socket");
    if (is_served(path)) return unexpected(os_error(what, EADDRINUSE));
    ::unlink(path.c_str());
  }
  const int descriptor = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (descriptor < 0) return unexpected(os_error(what, errno));
  // On Linux the file gets the mode of the socket when it is bound. So there is no moment in which
  // any user may connect, and the process-wide umask need not change. The chmod restores the rights
  // of the group that the umask removed.
  if (::fchmod(descriptor, 0660) != 0 ||
      ::bind(descriptor, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      ::chmod(path.c_str(), 0660) != 0 || ::listen(descriptor, kBacklog) != 0) {
    const int number = errno;
    ::close(descriptor);
    return unexpected(os_error(what, number));
  }
  ServerSocket listener;
  listener.descriptor_ = descriptor;
  listener.path_ = path;
  return listener;
}

}  // namespace goakt::net
