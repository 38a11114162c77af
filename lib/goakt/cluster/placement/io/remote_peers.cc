#include "goakt/cluster/placement/io/remote_peers.h"

#include "goakt/base/host_port.h"
#include "goakt/base/run_blocking.h"
#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/remoting/peer.h"
#include "goakt/remoting/placement_requests.h"

#include <utility>

namespace goakt::cluster {

namespace {

auto as_failures(Peers::Callback<std::vector<Peers::Failure>> done) {
  return [done = std::move(done)](Result<std::vector<remoting::Peer::NotRelocated>> refused) {
    if (!refused) return done(unexpected(std::move(refused).error()));
    std::vector<Peers::Failure> failures;
    for (auto& [name, reason] : *refused) failures.push_back({std::move(name), std::move(reason)});
    done(std::move(failures));
  };
}

}  // namespace

remoting::Peer peer_at(remoting::Client& client, const NodeAddress& node, Duration timeout) {
  const HostPort address = parse_host_port(node.text()).value_or(HostPort());
  return remoting::Peer(client, address.host, address.port, timeout);
}

void RemotePeers::load(const NodeAddress& node, Duration timeout, Callback<std::uint64_t> done) {
  peer_at(client_, node, timeout).load([done = std::move(done)](Result<std::uint64_t> actors) {
    if (actors && *actors >= remoting::kCordonedLoad)
      return done(fail(ErrorCode::no_eligible_node, "the node is cordoned"));
    done(std::move(actors));
  });
}

void RemotePeers::kinds(const NodeAddress& node, Duration timeout,
                        Callback<std::vector<std::string>> done) {
  peer_at(client_, node, timeout).kinds(std::move(done));
}

void RemotePeers::relocate(const NodeAddress& node, const NodeAddress& departed,
                           const std::vector<std::string>& records, Duration timeout,
                           Callback<std::vector<Failure>> done) {
  peer_at(client_, node, timeout).relocate(departed.text(), records, as_failures(std::move(done)));
}

void RemotePeers::take_over(const NodeAddress& node, const std::vector<MovingActor>& actors,
                            Duration timeout, Callback<std::vector<Status>> done) {
  std::vector<remoting::Peer::Moving> moving;
  for (const auto& [name, snapshot] : actors)
    moving.push_back({std::string(name.record.address.name()),
                      {snapshot, name.encoded, name.store, name.version}});
  peer_at(client_, node, timeout)
      .take_over(actors.at(0).name.record.owner.node.text(), moving, std::move(done));
}

void RemotePeers::forget_names(const NodeAddress& node, const std::vector<std::string>& names,
                               Duration timeout, Callback<void> done) {
  peer_at(client_, node, timeout).forget_names(names, std::move(done));
}

void RemotePeers::report_singletons(const NodeAddress& node, const std::string& report,
                                    Duration timeout, Callback<void> done) {
  peer_at(client_, node, timeout).report_singletons(report, std::move(done));
}

void RemotePeers::spawn_on_go_node(const NodeAddress& node, const std::string& record,
                                   bool may_run_elsewhere, Duration timeout, Callback<void> done) {
  peer_at(client_, node, timeout).spawn_again(record, may_run_elsewhere, std::move(done));
}

void RemotePeers::activate_grains(const NodeAddress& node, const NodeAddress& departed,
                                  const std::vector<std::string>& records, Duration timeout,
                                  Callback<std::vector<Failure>> done) {
  peer_at(client_, node, timeout)
      .activate_grains(departed.text(), records, as_failures(std::move(done)));
}

void RemotePeers::go_actors(const NodeAddress& node, Duration timeout,
                            Callback<std::vector<Address>> done) {
  peer_at(client_, node, timeout).go_actors(std::move(done));
}

std::vector<Host> RemotePeers::survey(std::vector<KnownMember> members, Duration timeout) {
  return *coro::run_blocking<std::vector<Host>>([&](coro::Strand& strand) {
    return survey_hosts(strand, *this, std::move(members), timeout);
  });
}

std::vector<KnownMember> known_members(const MemberList& membership, const MemberStates* states) {
  std::vector<KnownMember> known;
  for (const MemberInfo& member : membership.members()) {
    if (!member.node) continue;
    const MemberStatus unreported{.id = member.id, .remoting = member.node->remoting_address()};
    known.push_back({.host = {.status = states != nullptr ? states->of(member) : unreported,
                              .roles = member.node->roles,
                              .is_goaktd = member.node->goaktd.has_value()},
                     .birthdate = member.birthdate,
                     .health = member.health,
                     .is_self = member.self});
  }
  return known;
}

}  // namespace goakt::cluster
