#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::net {

namespace internal {
struct TlsState;
}

// Certificates and keys are given as paths of PEM files, or as PEM text ("-----BEGIN ...").
struct TlsOptions {
  std::string certificate = {};  // with its chain; optional for a client
  std::string key = {};
  // Trusted authorities. Without them, a client trusts the system's, and a server does not request
  // client certificates.
  std::string authorities = {};
  // For a server with authorities: further ones, whose holders it accepts as guests
  // (Connection::is_guest).
  std::string guest_authorities = {};
  // For a server with authorities: rejects clients without a certificate.
  bool require_client_certificate = true;
  // For a client: the name or IP address that the server's certificate must be valid for; names are
  // also sent as SNI. Empty: accepts every name, because nodes connect to each other by IP address.
  std::string server_name = {};
  // For a client: false disables the verification of certificates (insecure, for tests).
  bool verify = true;
};

// A certificate, key or authority that cannot be used.
struct TlsProblem {
  enum class Source : std::uint8_t { options, certificate, key, authorities, guest_authorities };

  Source source = Source::options;
  std::string file;  // empty if the option has PEM text
  std::string reason;
};

// The certificates and settings of TLS connections of a server or client. TLS 1.2 is the minimum
// version. Supports session resumption; a client keeps the latest sessions of 32 peers.
//
// Shared by listeners and connections. Thread-safe.
class GOAKT_INTERNAL_API TlsContext {
 public:
  // Error: invalid_tls_configuration, with the first problem.
  [[nodiscard]] static Result<std::shared_ptr<TlsContext>> server(const TlsOptions& options);
  [[nodiscard]] static Result<std::shared_ptr<TlsContext>> client(const TlsOptions& options);
  ~TlsContext();
  TlsContext(const TlsContext&) = delete;
  TlsContext& operator=(const TlsContext&) = delete;

  // Returns all problems for which server() would fail.
  static std::vector<TlsProblem> server_problems(const TlsOptions& options);
  // Returns the certificates that server() accepts although peers reject them: those that have
  // expired or are not valid yet. Authorities are reported only if none of them is valid.
  static std::vector<TlsProblem> server_warnings(const TlsOptions& options);
  // Returns why peers that trust the same authorities reject the certificate, apart from its dates.
  // Returns nothing if they accept it, or if server() would fail.
  static std::optional<std::string> trust_problem(const TlsOptions& options);

  // The time from which peers reject the certificate, because it or one of its chain expires. Not
  // set without a certificate.
  std::optional<std::chrono::sys_seconds> expiry() const;
  // The time from which a file of authorities has no valid one left. Not set without authorities.
  std::optional<std::chrono::sys_seconds> authority_expiry() const;

  // Reads the files again, for new connections. After an error, nothing has changed.
  [[nodiscard]] Status reload();
  // Replaces the options and certificates by those of another context of the same kind, for new
  // connections.
  void replace(const TlsContext& other);

  // For the classes of this folder.
  std::shared_ptr<internal::TlsState> state() const;

 private:
  struct Impl;

  explicit TlsContext(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::net
