#pragma once

#include "goakt/cluster/placement/peers.h"
#include "goakt/cluster/placement/survey.h"

#include <cstdint>
#include <string>
#include <vector>

namespace goakt::remoting {
class Client;
class Peer;
}  // namespace goakt::remoting

namespace goakt::cluster {

class MemberList;
class MemberStates;

// Sends the requests of placement through remoting. Thread-safe.
class RemotePeers final : public Peers {
 public:
  // `client` must outlive it.
  explicit RemotePeers(remoting::Client& client) : client_(client) {}

  void load(const NodeAddress& node, Duration timeout, Callback<std::uint64_t> done) override;
  void kinds(const NodeAddress& node, Duration timeout,
             Callback<std::vector<std::string>> done) override;
  void relocate(const NodeAddress& node, const NodeAddress& departed,
                const std::vector<std::string>& records, Duration timeout,
                Callback<std::vector<Failure>> done) override;
  void take_over(const NodeAddress& node, const std::vector<MovingActor>& actors, Duration timeout,
                 Callback<std::vector<Status>> done) override;
  void forget_names(const NodeAddress& node, const std::vector<std::string>& names,
                    Duration timeout, Callback<void> done) override;
  void report_singletons(const NodeAddress& node, const std::string& report, Duration timeout,
                         Callback<void> done) override;
  void spawn_on_go_node(const NodeAddress& node, const std::string& record, bool may_run_elsewhere,
                        Duration timeout, Callback<void> done) override;
  void activate_grains(const NodeAddress& node, const NodeAddress& departed,
                       const std::vector<std::string>& records, Duration timeout,
                       Callback<std::vector<Failure>> done) override;
  void go_actors(const NodeAddress& node, Duration timeout,
                 Callback<std::vector<Address>> done) override;

  // As survey_hosts(), but blocks.
  std::vector<Host> survey(std::vector<KnownMember> members, Duration timeout);

 private:
  remoting::Client& client_;
};

remoting::Peer peer_at(remoting::Client& client, const NodeAddress& node, Duration timeout);

// Returns the members with valid metadata, the oldest first. Blocks until the gossip thread
// responds. If `states` is null, all members are active.
std::vector<KnownMember> known_members(const MemberList& membership, const MemberStates* states);

}  // namespace goakt::cluster
