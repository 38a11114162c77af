#include "goakt/cluster/placement/singleton.h"

#include <doctest/doctest.h>

#include <string>

namespace singleton_test {

using namespace goakt;
using namespace goakt::cluster;

TEST_CASE("a second spawn accepts only the same singleton") {
  ActorRecord record{.address = *Address::parse("goakt://sys@10.0.0.1:1/billing"),
                     .kind = "Billing",
                     .role = "batch",
                     .is_singleton = true};
  const auto outcome = [&](const std::string& kind, const std::string& role) {
    const auto accepted = accept_singleton(record, kind, role);
    if (accepted) return accepted->text();
    CHECK(accepted.error().is(ErrorCode::actor_already_exists));
    return std::string(accepted.error().hint());
  };
  CHECK(outcome("billing", "batch") == "goakt://sys@10.0.0.1:1/billing");
  CHECK(outcome("other", "batch") == "it is of kind Billing");
  CHECK(outcome("billing", "") == "it has the role batch");
  record.role.reset();
  CHECK(outcome("billing", "batch") == "it has no role");
  CHECK(outcome("billing", "") == "goakt://sys@10.0.0.1:1/billing");
  record.is_singleton = false;
  CHECK(outcome("billing", "") == "it is not a singleton");
}

TEST_CASE("the spawn of a singleton is repeated only after errors that pass") {
  CHECK(is_worth_retrying(Error(ErrorCode::cluster_quorum)));
  CHECK(is_worth_retrying(Error(ErrorCode::unreachable)));
  CHECK_FALSE(is_worth_retrying(Error(ErrorCode::type_not_registered)));
  CHECK_FALSE(is_worth_retrying(Error(ErrorCode::actor_already_exists)));
}

}  // namespace singleton_test
