#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace goakt::daemon {

// The PEM files of a certificate and its private key.
struct CertificateFiles {
  std::filesystem::path certificate;
  std::filesystem::path key;
};

struct CertificateRequest {
  enum class Use : std::uint8_t { authority, node, client };

  Use use = Use::client;
  std::string common_name;
  // The host names and IP addresses of a node, besides those of loopback. If there are none, a
  // renewed certificate keeps those that it had.
  std::vector<std::string> hosts = {};
  WallTime expiry;
};

// Creates or renews a certificate, and signs it with the key of `issuer`. An authority is its own
// issuer. A key that exists is kept, and so is a certificate that has another common name or no
// key. New files and directories are accessible to their owner only.
//
// Returns the time at which the issuer expires.
// Errors: invalid_argument if a file has unsuitable content, permission_denied, internal.
[[nodiscard]] Result<std::chrono::sys_seconds> write_certificate(const CertificateFiles& files,
                                                                 const CertificateRequest& request,
                                                                 const CertificateFiles& issuer);

// Copies the certificates of a PEM file, and nothing else that it may contain.
[[nodiscard]] Status copy_certificates(const std::filesystem::path& from,
                                       const std::filesystem::path& to);

}  // namespace goakt::daemon
