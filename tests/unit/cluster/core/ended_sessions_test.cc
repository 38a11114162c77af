#include "goakt/cluster/placement/ended_sessions.h"

#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/keys.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace ended_sessions_test {

using namespace goakt::cluster;

namespace {

StoreEntry session(const NodeAddress& node, std::int64_t birthdate) {
  return {session_key({.node = node, .birthdate = birthdate}), node.text(), 1};
}

Member node(const NodeAddress& address, std::int64_t birthdate, bool is_gone) {
  return {.birthdate = goakt::WallTime(std::chrono::nanoseconds(birthdate)),
          .standing = is_gone ? Standing::gone : Standing::working,
          .status = {.remoting = address}};
}

}  // namespace

TEST_CASE("the sessions of nodes that are gone have ended") {
  const std::vector<StoreEntry> sessions = {session("a:1", 10), session("b:1", 20),
                                            session("unknown:1", 30)};
  const auto ended =
      find_ended_sessions(sessions, ClusterView({node("a:1", 10, true), node("b:1", 20, false)}));
  CHECK(ended == std::vector{sessions[0]});
}

TEST_CASE("the session of an earlier process at the same address has ended") {
  const std::vector<StoreEntry> sessions = {session("a:1", 10), session("a:1", 20)};
  CHECK(find_ended_sessions(sessions, ClusterView({node("a:1", 20, false)})) ==
        std::vector{sessions[0]});
  // Gossip may know both processes if the node has changed its gossip port.
  const auto ended =
      find_ended_sessions(sessions, ClusterView({node("a:1", 10, true), node("a:1", 20, false)}));
  CHECK(ended == std::vector{sessions[0]});
}

TEST_CASE("a process that gossip does not know yet has not ended") {
  CHECK(find_ended_sessions({session("a:1", 20)}, ClusterView({node("a:1", 10, true)})).empty());
}

}  // namespace ended_sessions_test
