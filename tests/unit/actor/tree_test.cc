#include "goakt/actor/ports/remote.h"
#include "goakt/base/names.h"
#include "tests/unit/actor/scripted.h"

#include <algorithm>

namespace tree_test {

using namespace goakt;
using namespace goakt::testing;

TEST_CASE("guardians and system actors are there and hidden from users") {
  Stage stage;
  const Pid user = stage.spawn("mine");
  const auto all = stage.system->scan_actors(0, 100, true).actors;
  for (std::string_view name : {names::kUserGuardian, names::kSystemGuardian, names::kNoSender,
                                names::kDeathWatch, names::kDeadLetter}) {
    INFO(name);
    CHECK(std::any_of(all.begin(), all.end(), [&](const Pid& pid) { return pid.name() == name; }));
    CHECK(stage.system->actor_of(name).error().code() == ErrorCode::actor_not_found);
    CHECK(stage.system->actor_exists(name));  // says that the name is taken
    CHECK(stage.system->kill(name).error().code() == ErrorCode::actor_not_found);
    CHECK(stage.system->respawn(name).error().code() == ErrorCode::actor_not_found);
  }
  CHECK(stage.system->actors() == std::vector<Pid>{user});
  CHECK(LocalActors(*stage.system).user_guardian().is_running());
  CHECK(LocalActors(*stage.system).root_guardian().is_running());
  CHECK(user.parent() == LocalActors(*stage.system).user_guardian());
  CHECK(LocalActors(*stage.system).user_guardian().parent() ==
        LocalActors(*stage.system).root_guardian());
}

TEST_CASE("a name finds the top-level actor, and a child only if no other actor has the name") {
  Stage stage;
  const auto find = [&](std::string_view name) { return stage.system->actor_of(name); };
  const Pid a = stage.spawn("a");
  const Pid b = stage.spawn("b");
  const Pid first = stage.child(a, "worker");
  CHECK(*find("worker") == first);
  const Pid second = stage.child(b, "worker");
  CHECK(find("worker").error().code() == ErrorCode::ambiguous_name);
  CHECK(find("worker").error().message() == "several actors are named worker: a/worker, b/worker");
  CHECK(stage.system->actor_exists("worker"));
  const Pid top = stage.spawn("worker");
  const Pid third = stage.child(stage.child(a, "deep"), "worker");
  CHECK(*find("worker") == top);
  CHECK(*find("a/worker") == first);
  CHECK(*find("b/worker") == second);
  CHECK(*find("deep/worker") == third);
  CHECK(*find("a/deep/worker") == third);
  for (const Pid& pid : {top, first, second, third}) CHECK(*find(pid.path()) == pid);
  CHECK(*find("/worker") == top);
  CHECK(!find("/deep"));
  for (const char* unknown : {"b/deep/worker", "c/worker", "a/", "/", "", "orker", "goakt://",
                              "goakt://other@127.0.0.1:0/a"})
    CHECK_MESSAGE(!find(unknown), unknown);
}

TEST_CASE("actors are stopped and restarted by their exact name only") {
  Stage stage;
  const Pid top = stage.spawn("a");
  const Pid other = stage.spawn("q");
  const Pid child = stage.child(other, "a");
  CHECK(stage.system->kill("a"));
  CHECK(!top.is_running());
  const Status again = stage.system->kill("a");
  CHECK(again.error().code() == ErrorCode::actor_not_found);
  CHECK(again.error().hint() == "did you mean q/a?");
  CHECK(stage.system->respawn("a").error().code() == ErrorCode::actor_not_found);
  CHECK(child.is_running());
  CHECK(stage.system->kill("q/a"));
  CHECK(!child.is_running());
}

TEST_CASE("actors whose paths end alike are different, and a whole path wins over an end") {
  Stage stage;
  const auto find = [&](std::string_view name) { return stage.system->actor_of(name); };
  const Pid first = stage.child(stage.child(stage.spawn("a"), "same"), "leaf");
  CHECK(*find("same/leaf") == first);
  const Pid second = stage.child(stage.child(stage.spawn("b"), "same"), "leaf");
  CHECK(*find("a/same/leaf") == first);
  CHECK(*find("b/same/leaf") == second);
  CHECK(find("same/leaf").error().code() == ErrorCode::ambiguous_name);
  const Pid whole = stage.child(stage.spawn("same"), "leaf");
  CHECK(*find("same/leaf") == whole);
}

TEST_CASE("parent, children, child and siblings are found") {
  Stage stage;
  const Pid top = stage.spawn("top");
  const Pid one = stage.child(top, "one");
  const Pid two = stage.child(top, "two");
  CHECK(one.parent() == top);
  auto children = top.children();
  CHECK(children.size() == 2);
  CHECK(top.children_count() == 2);
  CHECK(std::count(children.begin(), children.end(), one) == 1);
  CHECK(std::count(children.begin(), children.end(), two) == 1);
  CHECK(one.parent().children() == children);
  CHECK(top.child("three").error().code() == ErrorCode::actor_not_found);
  CHECK(one.stop_blocking());
  CHECK(top.children() == std::vector<Pid>{two});
  CHECK(top.child("one").error().code() == ErrorCode::actor_not_found);
}

TEST_CASE("the number of actors counts those of users, children included") {
  Stage stage;
  CHECK(stage.system->num_actors() == 0);
  const Pid top = stage.spawn("top");
  static_cast<void>(stage.child(top, "one"));
  CHECK(stage.system->num_actors() == 2);
  CHECK(top.stop_blocking());
  CHECK(stage.system->num_actors() == 0);
}

}  // namespace tree_test
