#include "goakt/cluster/members/io/member_states.h"

#include "goakt/actor/system.h"
#include "goakt/remote/peer_client.h"
#include "tests/unit/remote/cable.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <memory>

namespace member_states_test {

using namespace goakt;
using namespace goakt::cluster;

TEST_CASE("the status of a node that gossip does not list yet is kept for a while") {
  const auto system = ActorSystem::create("sys", SystemOptions());
  REQUIRE(system);
  const auto client = std::make_shared<remote::Client>(**system, std::make_shared<remote::Cable>());
  const Member self{.id = "self:1", .is_self = true};
  const Member other{.id = "a:1", .birthdate = WallTime(Duration(1))};
  const auto view = std::make_shared<CurrentView>(self);
  const auto states = std::make_shared<MemberStates>(view);
  const auto appears_once_listed = [&] {
    view->publish({self, other}, 1, true);
    const bool appears = view->get().any_peer([](const MemberStatus&) { return true; });
    view->publish({self}, 1, true);
    return appears;
  };
  states->exchange(MemberStatus{.id = "a:1", .birthdate = 1, .sequence = 1}.encode());
  states->begin_announcing(*client);
  CHECK(appears_once_listed());
  for (int i = 0; i < 20; ++i) states->begin_announcing(*client);
  CHECK_FALSE(appears_once_listed());
}

TEST_CASE("a member whose status has only defaults has reported nevertheless") {
  const Member a{.id = "a:1", .status = {.id = "a:1", .remoting = "a:2"}};
  const Member b{.id = "b:1", .is_self = true, .status = {.id = "b:1", .remoting = "b:2"}};
  const auto view_of_b = std::make_shared<CurrentView>(b);
  view_of_b->publish({a, b}, 1, true);
  MemberStates of_a(std::make_shared<CurrentView>(a));
  MemberStates of_b(view_of_b);
  of_b.exchange(of_a.exchange(""));
  const ClusterView view = view_of_b->get();
  CHECK(std::ranges::all_of(view.members(), &MemberStatus::has_reported, &Member::status));
}

TEST_CASE("a status belongs to one process, and cannot change its address") {
  const Member self{.id = "self:1", .is_self = true};
  Member other{.id = "a:1", .birthdate = WallTime(Duration(1)), .status = {.remoting = "a:2"}};
  const auto current = std::make_shared<CurrentView>(self);
  current->publish({self, other}, 1, true);
  const ClusterView before = current->get();
  MemberStates states(current);
  states.exchange(
      MemberStatus{.id = "a:1", .remoting = "b:2", .birthdate = 1, .sequence = 1, .weight = 7}
          .encode());
  const ClusterView reported = current->get();
  CHECK(reported.version() > before.version());
  CHECK(reported.find(other.id)->status.weight == 7);
  CHECK(reported.find(other.id)->address().text() == "a:2");
  CHECK_FALSE(before.find(other.id)->status.has_reported());

  other.birthdate += Duration(1);
  current->publish({self, other}, 1, true);
  const ClusterView restarted = current->get();
  CHECK_FALSE(restarted.find(other.id)->status.has_reported());
}

}  // namespace member_states_test
