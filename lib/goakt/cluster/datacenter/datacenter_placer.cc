#include "goakt/cluster/datacenter/datacenter_placer.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/errors.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/datacenter/member_directory.h"
#include "goakt/remote/actor_calls.h"
#include "goakt/remote/peer_client.h"

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

namespace goakt::datacenter {

namespace {

// The same as within a cluster: it includes the actor's pre_start.
constexpr std::chrono::seconds kSpawnTimeout{30};

// Returns true if the actor has certainly not started, and another node might start it.
// `remote_send_failure` is the response of a member that is cordoned or has no quorum.
bool is_refusal(const Error& error) {
  return error.is(ErrorCode::unreachable) || error.is(ErrorCode::remoting_disabled) ||
         error.is(ErrorCode::remote_send_failure);
}

Result<Address> spawn_in(Record place, const remote::RemoteSpawn& actor,
                         const MemberDirectory& directory, remote::Client& client,
                         Duration timeout) {
  const auto search = [&](auto done) {
    directory.find_actor(place, actor.name, timeout, std::move(done));
  };
  for (;;) {
    // Unlike a spawn, a lookup can always be repeated, so it finds the member that gets the spawn.
    GOAKT_TRY(const SearchResult found, block_on_call<SearchResult>(search));
    if (found.actor) return unexpected(errors::actor_already_exists(actor.name));
    const HostPort& member = found.endpoint;
    auto address = client.call(member, actor, kSpawnTimeout).get();
    std::erase_if(place.endpoints,
                  [&](const auto& text) { return parse_host_port(text) == member; });
    if (address || !is_refusal(address.error()) || place.endpoints.empty()) return address;
  }
}

}  // namespace

Result<Pid> DatacenterPlacer::spawn(std::string_view name, std::string_view kind,
                                    const SpawnOnOptions& options) {
  if (options.datacenter.empty()) return options_.local->spawn(name, kind, options);
  const auto client = options_.client.lock();
  if (!options_.datacenters || !client)
    return fail(ErrorCode::datacenter_not_ready, "datacenter.enabled is not set on this node");
  // The record of a datacenter says nothing about its members but their addresses.
  if (!options.node.empty() || !options.actor.role.empty() || options.singleton)
    return fail(ErrorCode::invalid_argument,
                "a datacenter cannot be combined with a node, a role or a singleton");
  GOAKT_TRY(const auto places, options_.datacenters->choose(options.datacenter, name));
  if (places.front().id == options_.datacenters->self().id())
    return options_.local->spawn(name, kind, options);

  remote::RemoteSpawn actor{
      .name = std::string(name), .kind = std::string(kind), .options = options.actor};
  actor.options.unique = true;
  for (std::size_t i = 0;; ++i) {
    auto address =
        spawn_in(places[i], actor, *options_.datacenters->directory(), *client, options_.timeout);
    if (address) return client->pid_of(*address);
    if (i + 1 == places.size() || !is_refusal(address.error()))
      return unexpected(std::move(address).error());
  }
}

}  // namespace goakt::datacenter
