#pragma once

#include <string>
#include <string_view>

// The conventions of the directories that `goaktd tls issue` writes, and that the flags --tls of
// goaktd and goaktctl read. The files have the names of those in a TLS Secret of Kubernetes.
namespace goakt::config::tls_directory {

inline constexpr const char* kCertificate = "tls.crt";
inline constexpr const char* kKey = "tls.key";
inline constexpr const char* kNodeAuthority = "ca.crt";
// Clients have a separate authority, so that their certificates can never pass for a node's.
inline constexpr const char* kClientAuthority = "client-ca.crt";
inline constexpr const char* kClientAuthorityName = "goakt clients";

// Every node's certificate is valid for this name, because addresses change. Since the authority
// signs only for nodes, a client that verifies the name knows that it has reached one of them.
inline constexpr const char* kNodeHost = "localhost";

inline constexpr std::string_view kClientRoles[] = {"admin", "operator", "viewer", "caller"};

// The name of a holder consists of letters, digits and these characters.
inline constexpr std::string_view kHolderPunctuation = "._@-";

// Returns the common name in a certificate, such as "admin/alice".
inline std::string common_name(std::string_view role, std::string_view holder) {
  return std::string(role).append("/").append(holder);
}

// Returns the rule that tls.dir adds to admin.tls.roles for a role, such as "CN=admin/*:admin".
inline std::string default_rule(std::string_view role) {
  return "CN=" + common_name(role, "*") + ":" + std::string(role);
}

}  // namespace goakt::config::tls_directory
