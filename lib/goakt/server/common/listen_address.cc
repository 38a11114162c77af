#include "goakt/server/common/listen_address.h"

#include "goakt/base/formats/ipv6_advice.h"
#include "goakt/base/host_port.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace goakt::server {

namespace {

Error directory_error(const std::string& what, int number) {
  const bool is_denied = number == EACCES || number == EPERM;
  return Error(is_denied ? ErrorCode::permission_denied : ErrorCode::internal,
               what + ": " + std::strerror(number));
}

// Creates the directory. In /tmp it must be a private one of this user: another user may have
// created it as a trap. Links are not followed.
Status prepare_directory(const std::filesystem::path& directory) {
  const bool shared = directory.native().starts_with("/tmp/goaktd-");
  std::error_code error;
  std::filesystem::create_directories(directory.parent_path(), error);
  if (::mkdir(directory.c_str(), shared ? 0700 : 0750) == 0) return {};
  if (errno != EEXIST)
    return unexpected(directory_error("cannot create " + directory.string(), errno));
  if (!shared) return {};

  struct stat info {};

  if (::lstat(directory.c_str(), &info) != 0)
    return unexpected(directory_error("cannot read " + directory.string(), errno));
  if (!S_ISDIR(info.st_mode) || info.st_uid != ::geteuid() || (info.st_mode & 077) != 0) {
    return unexpected(Error(ErrorCode::permission_denied,
                            directory.string() + " is not a private directory of this user")
                          .with_hint("remove it, or set admin.socket to another path"));
  }
  return {};
}

}  // namespace

Result<net::Endpoint> parse_listen_address(const std::string& text) {
  const auto at = parse_host_port(text);
  const bool is_localhost = at && at->host == "localhost";
  if (at)
    if (auto endpoint = net::Endpoint::parse(is_localhost ? "127.0.0.1" : at->host, at->port))
      return endpoint;
  return fail(
      ErrorCode::invalid_argument,
      with_ipv6_advice("\"" + text + "\" is not an IP address with a port, such as 127.0.0.1:4258",
                       text));
}

std::string default_socket_path() {
  if (const char* run = std::getenv("RUNTIME_DIRECTORY"); run && *run)
    return std::string(run) + "/admin.sock";
  if (::geteuid() == 0) return "/run/goaktd/admin.sock";
  if (const char* run = std::getenv("XDG_RUNTIME_DIR"); run && *run)
    return std::string(run) + "/goaktd/admin.sock";
  return "/tmp/goaktd-" + std::to_string(::geteuid()) + "/admin.sock";
}

Result<net::ServerSocket> listen_on_path(const std::string& path) {
  GOAKT_CHECK(net::check_socket_path(path));
  GOAKT_CHECK(prepare_directory(std::filesystem::path(path).parent_path()));
  return net::ServerSocket::unix_socket(path);
}

}  // namespace goakt::server
