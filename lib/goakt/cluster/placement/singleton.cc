#include "goakt/cluster/placement/singleton.h"

#include "goakt/base/errors.h"
#include "goakt/base/formats/type_names.h"

#include <algorithm>
#include <iterator>

namespace goakt::cluster {

bool is_worth_retrying(const Error& error) {
  // The same as in GoAkt, and the answers of a member that is starting or stopping.
  constexpr ErrorCode kTemporary[] = {
      ErrorCode::cluster_quorum,      ErrorCode::write_quorum,
      ErrorCode::read_quorum,         ErrorCode::leader_not_found,
      ErrorCode::remote_send_failure, ErrorCode::request_timeout,
      ErrorCode::actor_not_found,     ErrorCode::address_not_found,
      ErrorCode::invalid_response,    ErrorCode::unreachable,
      ErrorCode::connection_lost,     ErrorCode::actor_system_not_started};
  return std::any_of(std::begin(kTemporary), std::end(kTemporary),
                     [&](ErrorCode code) { return error.is(code); });
}

Result<Address> accept_singleton(const ActorRecord& existing, const std::string& kind,
                                 const std::string& role) {
  const std::string name(existing.address.name());
  if (!existing.is_singleton)
    return unexpected(errors::actor_already_exists(name).with_hint("it is not a singleton"));
  if (!names::is_same_type(existing.kind, kind))
    return unexpected(
        errors::actor_already_exists(name).with_hint("it is of kind " + existing.kind));
  if (const std::string other = existing.role.value_or(""); other != role)
    return unexpected(errors::actor_already_exists(name).with_hint(
        other.empty() ? "it has no role" : "it has the role " + other));
  return existing.address;
}

}  // namespace goakt::cluster
