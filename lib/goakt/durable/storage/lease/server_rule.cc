#include "goakt/durable/storage/lease/server_rule.h"

#include "goakt/durable/storage/marks/known_commits.h"

#include <tuple>

namespace goakt::storage {

ServerRule::Rank ServerRule::rank(const ServerIdentity& server) const {
  const Fitness fitness = known != nullptr ? known->fitness_of(server.id) : Fitness::complete;
  if (fitness <= Fitness::behind) return Rank::behind;
  if (fitness == Fitness::copy) return Rank::copy;
  // Such a server is the last resort of the lease, because a promotion can still take it.
  const bool is_superseded = server.is_superseded || (superseded != 0 && server.id == superseded);
  if (is_superseded && (user == User::lease || !confirmed)) return Rank::superseded;
  // While the node was away, the store may have moved to a later host of the URL. A lease that is
  // being renewed does not rule that out, because its members may be refusing that server.
  const bool is_starting =
      !confirmed && (user == User::lease || (known && known->fitness() == Fitness::unknown));
  return is_starting ? Rank::uncompared : Rank::preferred;
}

std::string ServerRule::refusal(const ServerIdentity& server) const {
  if (required != 0 && server.id != required)
    return "the members commit to another server, so this one is a copy or a former primary";
  if (rank(server) == Rank::behind) {
    // A node can start on it, so that an operator can give the command. But a cluster does not move
    // there, because its lease could then decide a split on two servers.
    const bool is_last_resort = user == User::lease && confirmed.value_or(server.id) == server.id;
    if (is_last_resort || user == User::tool) return {};
    return known->refusal_of(server.id);
  }
  if (user != User::lease && confirmed && server.id != *confirmed)
    return "this node has not confirmed yet that its cluster uses this server";
  return {};
}

bool ServerRule::prefers(const ServerIdentity& server) const {
  return rank(server) == Rank::preferred && refusal(server).empty();
}

// On a copy, only the lease keeps looking for a better server.
bool ServerRule::keeps(const ServerIdentity& server) const {
  const Rank found = rank(server);
  return (found == Rank::preferred || (found == Rank::copy && user != User::lease)) &&
         refusal(server).empty();
}

bool ServerRule::is_worse(const ServerIdentity& server, const ServerIdentity& other) const {
  const auto merit = [this](const ServerIdentity& one) {
    const Rank found = rank(one);
    return std::tuple(required == 0 || one.id == required, found != Rank::behind,
                      refusal(one).empty(), found, found == Rank::uncompared && one.is_served,
                      known ? -known->assess(one.id).missing : 0);
  };
  return merit(server) < merit(other);
}

void ServerRule::choose(const ServerIdentity& server) const {
  if (known != nullptr) known->choose(server.id);
}

}  // namespace goakt::storage
