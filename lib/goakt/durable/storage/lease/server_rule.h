#pragma once

#include "goakt/base/result.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

// The id of a store is shared by its backups, its replicas and its former primaries. These types
// tell their servers apart; see docs/design/069-one-server.md.
namespace goakt::storage {

// Identifies a PostgreSQL timeline. PostgreSQL begins a new timeline whenever a replica is
// promoted.
struct Timeline {
  std::uint64_t system = 0;  // the system identifier, or 0 if the node may not read it
  std::uint32_t number = 0;

  bool operator==(const Timeline&) const = default;

  // The numbers of different systems say nothing about each other.
  bool precedes(const Timeline& other) const {
    return system != 0 && system == other.system && number < other.number;
  }
};

// Identifies a PostgreSQL server, and describes the store lease as that server has recorded it. A
// node uses this information to tell the current primary from a former primary or a restored copy
// (see ServerRule). It is read from the server whenever a database session is opened.
struct ServerIdentity {
  std::uint64_t store = 0;  // a hash of the store's id
  // Is the same for all clients of a running server, and changes with a restart or a restore.
  std::uint64_t id = 0;
  Timeline timeline = {};
  std::int64_t epoch = 0;      // the number of the store lease
  bool is_superseded = false;  // The store lease has the mark of a former primary.
  bool is_served = false;      // A cluster renews the store lease there, by the server's clock.
};

// Restricts the PostgreSQL servers that a member of a cluster may use, for example to keep it from
// returning to a former primary. The default accepts all servers.
struct ServerRule {
  // The node does not go back before either of these.
  Timeline earliest_timeline = {};
  std::int64_t earliest_epoch = 0;
  // Unless it is 0, the other members commit to the server with this id.
  std::uint64_t required = 0;
  // A server that has been marked as superseded since its sessions were opened, or 0.
  std::uint64_t superseded = 0;
  // The server on which the node has last read the store lease. The other requests go only there,
  // because the members compare no other. It is 0 if that server could not be identified, or is
  // still being compared.
  std::optional<std::uint64_t> confirmed = {};
  // A starting node finds the members in the database, so it must not settle on a former primary
  // that they have left.
  bool seeks_members = false;

  // How well a server that is not refused suits the node, from the worst.
  enum class Rank : std::uint8_t { superseded, unserved, preferred };

  bool operator==(const ServerRule&) const = default;

  // Returns the rule for the session of the store lease, which finds the next server.
  ServerRule for_lease() const {
    ServerRule rule = *this;
    rule.seeks_members = !confirmed;
    rule.confirmed.reset();
    return rule;
  }

  // Returns why the node must not use the server, or an empty text.
  std::string_view refusal(const ServerIdentity& server) const {
    if (server.timeline.precedes(earliest_timeline) || server.epoch < earliest_epoch)
      return "it is a former primary, which this cluster has left; to go back to it, stop all "
             "nodes and start them again";
    if (required != 0 && server.id != required)
      return "the members commit to another server, so this one is a copy or a former primary; if "
             "they have ended for good, restart this node";
    if (confirmed && server.id != *confirmed)
      return "this node has not confirmed yet that its cluster uses this server";
    return {};
  }

  // A superseded server is the last resort of the lease, because a promotion can still take it.
  Rank rank(const ServerIdentity& server) const {
    const bool is_superseded = server.is_superseded || (superseded != 0 && server.id == superseded);
    if (is_superseded && !confirmed) return Rank::superseded;
    return seeks_members && !server.is_served ? Rank::unserved : Rank::preferred;
  }

  bool prefers(const ServerIdentity& server) const {
    return refusal(server).empty() && rank(server) == Rank::preferred;
  }
};

// Opens a session at the first host of the best rank, beginning with the one that was used
// last. `open` gets the index of a host and the number of those that are left, and returns a
// pointer to a session. Error: state_unavailable, with the reason for each host.
template <class Open>
auto choose_host(std::size_t hosts, std::atomic<std::size_t>& last_used, const ServerRule& rule,
                 const Open& open) -> decltype(open(hosts, hosts)) {
  typename decltype(open(hosts, hosts))::value_type last_resort;
  std::string reasons;
  const std::size_t first = last_used;
  for (std::size_t tried = 0; tried < hosts; ++tried) {
    const std::size_t index = (first + tried) % hosts;
    auto session = open(index, hosts - tried);
    if (session && rule.prefers((*session)->server())) {
      last_used = index;
      return session;
    }
    const std::string_view refusal = session ? rule.refusal((*session)->server()) : "";
    if (!refusal.empty()) session = (*session)->failure(ErrorCode::state_unavailable, refusal);
    if (!session)
      reasons += (reasons.empty() ? "" : "; ") + session.error().message();
    else if (!last_resort || rule.rank(last_resort->server()) < rule.rank((*session)->server()))
      last_resort = *std::move(session);
  }
  if (last_resort) return last_resort;
  return fail(ErrorCode::state_unavailable, std::move(reasons));
}

}  // namespace goakt::storage
