#pragma once

#include <chrono>
#include <string_view>
#include <vector>

namespace goakt::net {
class TlsContext;
}

namespace goakt::node {
class Remoting;
}

namespace goakt::admin {

struct CertificateExpiry {
  std::string_view use;  // "admin", "node", "admin-authority" or "node-authority"
  std::chrono::sys_seconds time;
};

// Returns when the certificates and authorities expire that the node has loaded. The files may be
// newer. Both arguments may be null.
std::vector<CertificateExpiry> certificate_expiries(const net::TlsContext* admin,
                                                    const node::Remoting* remoting);

}  // namespace goakt::admin
