#include "goakt/server/admin/client/endpoints.h"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <sys/stat.h>
#include <unistd.h>

namespace goakt::admin {

namespace {

// The sockets of `goaktd --dev 1` up to this number are default endpoints.
constexpr int kDevNodesTried = 3;

bool is_writable_by_root_only(const std::filesystem::path& directory) {
  struct stat info {};

  return ::stat(directory.c_str(), &info) == 0 && info.st_uid == 0 &&
         (info.st_mode & (S_IWGRP | S_IWOTH)) == 0;
}

// Returns the reason why the socket must not be used, or nothing if it is safe.
std::optional<std::string> reason_to_distrust(const std::string& socket) {
  const std::filesystem::path directory = std::filesystem::path(socket).parent_path();

  struct stat info {};

  if (::lstat(directory.c_str(), &info) != 0) return "its directory cannot be read";
  if (!S_ISDIR(info.st_mode)) return "its directory is a link or not a directory";
  // Root gives /run/goaktd to the user of the service.
  if (info.st_uid != ::geteuid() && info.st_uid != 0 &&
      !is_writable_by_root_only(directory.parent_path()))
    return "its directory belongs to another user";
  return std::nullopt;
}

void offer(Endpoints& endpoints, std::string socket) {
  struct stat info {};

  // If this user may not look into the directory, the request itself reports that.
  if (::lstat(socket.c_str(), &info) != 0 && errno != EACCES) return;
  if (const auto reason = reason_to_distrust(socket)) {
    endpoints.warnings.push_back("skipping " + socket + ": " + *reason);
    return;
  }
  http::Address address;
  address.unix_path = std::move(socket);
  endpoints.addresses.push_back(std::move(address));
}

}  // namespace

Result<Endpoints> parse_endpoints(const std::vector<std::string>& urls) {
  Endpoints endpoints;
  endpoints.configured = true;
  for (auto url = urls.begin(); url != urls.end(); ++url) {
    auto address = http::Address::parse(*url);
    // A comma in a password has split the URL, and the error would quote the first part.
    if (!address && std::any_of(url + 1, urls.end(), [](const std::string& rest) {
          return rest.find('@') != std::string::npos;
        }))
      return fail(ErrorCode::invalid_argument, "an endpoint is invalid, or contains credentials");
    if (!address) return unexpected(std::move(address).error());
    endpoints.addresses.push_back(*std::move(address));
  }
  if (endpoints.addresses.empty())
    return fail(ErrorCode::invalid_argument, "the list of endpoints is empty");
  return endpoints;
}

Endpoints default_endpoints() {
  Endpoints endpoints;
  std::vector<std::string> folders = {"/run/goaktd", "/tmp/goaktd-" + std::to_string(::geteuid())};
  if (const char* run = std::getenv("XDG_RUNTIME_DIR"); run && *run)
    folders.insert(folders.begin(), std::string(run) + "/goaktd");
  for (const std::string& folder : folders) offer(endpoints, folder + "/admin.sock");
  // Otherwise a request for a node that is briefly unavailable could go to a development node.
  if (endpoints.addresses.empty() && endpoints.warnings.empty())
    for (const std::string& folder : folders)
      for (int number = 1; number <= kDevNodesTried; ++number)
        offer(endpoints, folder + "/admin-dev-" + std::to_string(number) + ".sock");
  http::Address loopback;
  loopback.host = "127.0.0.1";
  loopback.port = 4258;
  endpoints.addresses.push_back(std::move(loopback));
  return endpoints;
}

}  // namespace goakt::admin
