#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::net {

namespace internal {
struct TlsState;
}

// The options of a TlsContext. Certificates and keys are given as paths of PEM files, or as PEM
// text ("-----BEGIN ...").
struct TlsOptions {
  std::string certificate = {};  // with its chain; optional for a client
  std::string key = {};
  // Trusted authorities. Without them, a client trusts the system's, and a server does not request
  // client certificates.
  std::string authorities = {};
  // For a server with authorities: further ones, whose holders it accepts as guests
  // (Connection::is_guest).
  std::string guest_authorities = {};
  // Returns true for the subjects of guests that are refused. Must be thread-safe.
  std::function<bool(const std::string&)> is_revoked = {};
  // For a server with authorities: rejects clients without a certificate.
  bool require_client_certificate = true;
  // For a client: the name or IP address that the server's certificate must be valid for; names are
  // also sent as SNI. Empty: accepts every name, because nodes connect to each other by IP address.
  std::string server_name = {};
  // For a client: false disables the verification of certificates (insecure, for tests).
  bool verify = true;
};

// Describes why a TLS certificate, private key or CA certificate cannot be used.
struct TlsProblem {
  enum class Source : std::uint8_t { options, certificate, key, authorities, guest_authorities };

  Source source = Source::options;
  std::string file;  // empty if the option has PEM text
  std::string reason;
};

// The certificates and settings for the TLS connections of a server or a client. Listeners and
// connections share one context. TLS 1.2 is the minimum version. Sessions can be resumed, and a
// client keeps the latest sessions of 1,024 peers.
//
// A peer's certificate is checked after every handshake, including a resumed one, and again after
// the certificates have been reloaded.
//
// A client whose certificate was issued by one of TlsOptions::guest_authorities is called a guest.
// A guest is disconnected when its certificate expires. In contrast, a connection to another node
// stays open when that node's certificate expires, because the node has probably renewed it since
// the handshake, and closing the connection would lose messages. See Connection::peer_expiry.
//
// Thread-safe.
class GOAKT_INTERNAL_API TlsContext : public std::enable_shared_from_this<TlsContext> {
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
  // expired or are not valid yet. Of the authorities, only those of authority_expiry() count.
  static std::vector<TlsProblem> server_warnings(const TlsOptions& options);
  // Returns why peers that trust the same authorities reject the certificate, apart from its dates.
  // Returns nothing if they accept it, or if server() would fail.
  static std::optional<std::string> trust_problem(const TlsOptions& options);
  // Returns the subjects of the authorities in a file, or none if it cannot be read.
  static std::vector<std::string> authority_subjects(const std::string& file);

  // The time from which peers reject the certificate, because it or one of its chain expires. Not
  // set without a certificate.
  std::optional<std::chrono::sys_seconds> expiry() const;
  // When the first authority expires that is in use. In a file that vouches for this side's
  // certificate, those of its chain are in use; in any other file, all valid ones may be. Not set
  // without authorities.
  std::optional<std::chrono::sys_seconds> authority_expiry() const;

  // Reads the files again. After an error, nothing has changed.
  [[nodiscard]] Status reload();
  // Replaces the options and certificates by those of another context of the same kind.
  void replace(const TlsContext& other);

  // For the classes of this folder.
  std::shared_ptr<internal::TlsState> state() const;

 private:
  struct Impl;

  explicit TlsContext(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::net
