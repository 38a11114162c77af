#include "goakt/server/admin/certificate_expiries.h"

#include "goakt/net/tls.h"
#include "goakt/node/remoting.h"

namespace goakt::admin {

std::vector<CertificateExpiry> certificate_expiries(const net::TlsContext* admin,
                                                    const node::Remoting* remoting) {
  std::vector<CertificateExpiry> expiries;
  const auto add = [&](std::string_view use, std::optional<std::chrono::sys_seconds> time) {
    if (time) expiries.push_back({use, *time});
  };
  if (admin != nullptr) {
    add("admin", admin->expiry());
    add("admin-authority", admin->authority_expiry());
  }
  if (remoting != nullptr) {
    add("node", remoting->certificate_expiry());
    add("node-authority", remoting->authority_expiry());
  }
  return expiries;
}

}  // namespace goakt::admin
