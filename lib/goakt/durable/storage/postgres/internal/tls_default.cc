#include "goakt/durable/storage/postgres/internal/tls_default.h"

#include "goakt/base/formats/plain_text.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/host_port.h"

#include <cstdlib>
#include <optional>
#include <string>

namespace goakt::storage::postgres {

namespace {

// Debian's libpq is built with this directory, and has no function that returns it.
constexpr const char* kSystemServiceDirectory = "/etc/postgresql-common";

std::string value_in(const Target& options, const char* keyword) {
  const auto found = options.find(keyword);
  return found == options.end() ? "" : found->second;
}

std::optional<std::string> libpq_variable(const char* name) {
  const char* const value = std::getenv(name);
  if (value == nullptr) return std::nullopt;
  return value;
}

// Returns nothing if the file does not define the service.
std::optional<bool> service_names_mode(const std::string& path, const std::string& service) {
  std::optional<bool> names_mode;
  for (const std::string& line : nonblank_lines(read_file(path).value_or(""))) {
    if (line.starts_with('[') && names_mode.has_value()) break;
    if (line.starts_with("[" + service + "]")) names_mode = false;
    if (line.starts_with("sslmode=") && names_mode.has_value()) return true;
  }
  return names_mode;
}

// libpq does not tell where an option comes from, so its default must be sought in each source.
bool is_mode_named(const Target& target, const Target& effective) {
  if (value_in(effective, "sslmode") != "prefer") return true;
  if (!value_in(target, "sslmode").empty() || libpq_variable("PGSSLMODE")) return true;
  std::string service = value_in(target, "service");
  if (service.empty()) service = libpq_variable("PGSERVICE").value_or("");
  if (service.empty()) return false;
  for (const std::string& path :
       {libpq_variable("PGSERVICEFILE").value_or(home_directory() + "/.pg_service.conf"),
        libpq_variable("PGSYSCONFDIR").value_or(kSystemServiceDirectory) + "/pg_service.conf"})
    if (const std::optional<bool> names_mode = service_names_mode(path, service))
      return *names_mode;
  return false;
}

// libpq connects to `hostaddr` if there is one, whatever `host` is. An empty host in a URL lets a
// list of the environment take effect, which may have any server.
bool is_on_this_machine(const Target& effective) {
  const std::string host = value_in(effective, "host");
  const std::string address = value_in(effective, "hostaddr");
  if (!address.empty()) return is_loopback(address);
  return host.find(',') == std::string::npos && (is_unix_socket(host) || is_loopback(host));
}

}  // namespace

bool verify_by_default(Target& target, const Target& effective) {
  // libpq has refused the options. It may accept them next time, if they come from an LDAP server.
  if (effective.empty()) return target.try_emplace("sslmode", "verify-full").second;
  if (is_on_this_machine(effective) || is_mode_named(target, effective)) return false;
  target["sslmode"] = "verify-full";
  // libpq compares the certificate only with `host`.
  if (value_in(effective, "host").empty()) target["host"] = value_in(effective, "hostaddr");
  return true;
}

}  // namespace goakt::storage::postgres
