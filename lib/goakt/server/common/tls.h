#pragma once

#include "goakt/base/result.h"
#include "goakt/config/keys.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt::config {
class Settings;
}

namespace goakt::net {
class TlsContext;
}

// TLS of the admin API, as configured by admin.tls.*. Clients without a certificate are accepted
// and have no role.
namespace goakt::server {

// Returns the settings whose files cannot be used, each with the reason.
std::vector<std::pair<config::TextKey, std::string>> tls_problems(const config::Settings& settings);

// Returns the settings whose certificates are accepted by this node but not by its clients, each
// with the reason.
std::vector<std::pair<config::TextKey, std::string>> tls_warnings(const config::Settings& settings);

// Loads the certificates. Error: invalid_tls_configuration, with the first problem.
[[nodiscard]] Result<std::shared_ptr<net::TlsContext>> open_tls(const config::Settings& settings);

}  // namespace goakt::server
