#pragma once

#include "goakt/base/address.h"
#include "goakt/base/host_port.h"
#include "goakt/cluster/members/member.h"

#include <optional>
#include <string>
#include <string_view>

namespace goakt::cluster {

// A member of another datacenter to which actors are moved. In plans and requests, its id() is used
// where a MemberId would be. That id contains everything that the source node needs to reach the
// member, so a move does not depend on the control plane. Plain value.
struct ForeignMember {
  std::string datacenter;
  std::string system;  // the name of its actor system
  HostPort remoting;

  std::string node() const { return join_host_port(remoting.host, remoting.port); }

  // Returns for example "nyc/goakt@10.0.0.4:3320".
  MemberId id() const { return MemberId(datacenter + "/" + system + "@" + node()); }

  // Returns what people see, for example "10.0.0.4:3320@nyc".
  std::string name() const { return node() + "@" + datacenter; }

  // Returns it as it is before it has reported a status.
  Member as_member() const {
    return {.id = id(), .name = name(), .status = {.id = id(), .remoting = NodeAddress(node())}};
  }

  Address address_of(std::string_view actor) const {
    return Address({.system = system, .host = remoting.host, .port = remoting.port, .name = actor});
  }

  // Returns nothing for the id of a member of this cluster.
  static std::optional<ForeignMember> from_id(const MemberId& member) {
    const std::string_view id = member.text();
    const auto at = id.rfind('@');
    const auto slash = id.rfind('/', at);
    if (at == std::string_view::npos || slash == std::string_view::npos) return std::nullopt;
    const auto remoting = parse_host_port(id.substr(at + 1));
    if (!remoting) return std::nullopt;
    return ForeignMember{std::string(id.substr(0, slash)),
                         std::string(id.substr(slash + 1, at - slash - 1)), *remoting};
  }
};

}  // namespace goakt::cluster
