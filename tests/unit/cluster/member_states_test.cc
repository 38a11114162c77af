#include "goakt/cluster/members/io/member_states.h"

#include "goakt/actor/system.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/remote/peer_client.h"
#include "tests/unit/remote/cable.h"

#include <doctest/doctest.h>

#include <memory>

namespace member_states_test {

using namespace goakt;
using namespace goakt::cluster;

TEST_CASE("the status of a node that gossip does not list yet is kept for a while") {
  const auto system = ActorSystem::create("sys", SystemOptions());
  REQUIRE(system);
  const auto client = std::make_shared<remote::Client>(**system, std::make_shared<remote::Cable>());
  const auto states = std::make_shared<MemberStates>();
  const auto is_known = [&] { return states->any_other([](const MemberStatus&) { return true; }); };
  states->exchange(MemberStatus{.id = "a:1", .birthdate = 1, .sequence = 1}.encode());
  states->begin_announcing({}, *client);
  CHECK(is_known());
  for (int i = 0; i < 20; ++i) states->begin_announcing({}, *client);
  CHECK_FALSE(is_known());
}

}  // namespace member_states_test
