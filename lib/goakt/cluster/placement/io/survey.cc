#include "goakt/cluster/placement/io/survey.h"

#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/remoting/peer.h"
#include "goakt/remoting/placement_requests.h"

#include <algorithm>
#include <future>
#include <utility>

namespace goakt::cluster {

std::vector<Host> survey_hosts(const std::vector<MemberInfo>& members, const MemberStates& states,
                               remoting::Client& client, Duration timeout) {
  struct Question {
    Host host;
    std::future<Result<std::uint64_t>> load;
    std::future<Result<std::vector<std::string>>> kinds;
  };

  const StoreUsers users = find_store_users(members);
  std::vector<Question> questions;
  for (const MemberInfo& member : members) {
    if (!member.is_present() || !member.node) continue;
    const NodeMeta& node = *member.node;
    Host host{
        .status = states.of(member), .roles = node.roles, .is_goaktd = node.goaktd.has_value()};
    if (!host.is_active() || std::ranges::count(users.another, member.id) != 0 ||
        std::ranges::count(users.none, member.id) != 0)
      continue;
    const remoting::Peer peer(client, node.host, node.remoting_port, timeout);
    questions.push_back({std::move(host), peer.load(), peer.kinds()});
  }
  std::vector<Host> hosts;
  for (auto& [host, load, kinds] : questions) {
    host.actors = load.get().value_or(remoting::kCordonedLoad);
    auto known = kinds.get();
    if (!known || host.actors >= remoting::kCordonedLoad) continue;
    host.kinds = *std::move(known);
    hosts.push_back(std::move(host));
  }
  return hosts;
}

}  // namespace goakt::cluster
