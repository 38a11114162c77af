#include "goakt/cluster/members/io/authority.h"

#include "goakt/cluster/go/adapter.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

namespace authority_test {

using namespace goakt;
using namespace goakt::cluster;

namespace {

Member member_at(std::uint16_t port) {
  return member_of({"sys", "127.0.0.1", 0, port, port, {}, NodeMeta::Mark()}, {});
}

// The test gives its verdicts.
class Scripted final : public Authority {
 public:
  Scripted() : Authority(std::make_shared<CurrentView>(member_at(1)), 1) {}

  void conclude(bool is_settled) {
    is_settled_ = is_settled;
    publish();
  }

  void start_lease(StoreLease&, std::function<bool()>) override {}

  bool trusts_gossip() const override { return true; }

 private:
  bool judge(std::vector<Member>&) const override { return is_settled_; }

  bool is_settled_ = false;
};

}  // namespace

TEST_CASE("a verdict about a change is published in one view with the changed members") {
  Scripted authority;
  authority.observe({member_at(1)});
  const ClusterView before = authority.view()->get();
  authority.observe({member_at(1), member_at(2)}, [&] {
    authority.conclude(true);
    CHECK_FALSE(authority.view()->get().is_settled());
  });
  const ClusterView after = authority.view()->get();
  CHECK(after.version() == before.version() + 1);
  CHECK(after.is_settled());
  CHECK(after.size() == 2);

  // A verdict without a change is published at once, with the same members.
  authority.conclude(false);
  CHECK_FALSE(authority.view()->get().is_settled());
  CHECK(authority.view()->get().size() == 2);
}

}  // namespace authority_test
