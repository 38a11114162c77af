#include "goakt/node/app_interface.h"

#include "goakt/cluster/members/member_status.h"
#include "goakt/durable/catalog/type_catalog.h"
#include "goakt/durable/projections/projection.h"
#include "goakt/plugin/plugin.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <string_view>

namespace app_interface_test {

using google::protobuf::BoolValue;
using google::protobuf::Int32Value;
using google::protobuf::Int64Value;
using google::protobuf::StringValue;

template <class State>
struct Numbers : goakt::Projection<State> {
  void number(const goakt::Recorded<Int32Value>&) {}

  static constexpr std::string_view kind = "sum";
  static constexpr auto handles = goakt::handlers(&Numbers::number);
};

struct SameInOtherCode final : Numbers<Int64Value> {};

struct AlsoTexts final : goakt::Projection<Int64Value> {
  void number(const goakt::Recorded<Int32Value>&) {}

  void text(const goakt::Recorded<StringValue>&) {}

  static constexpr std::string_view kind = "sum";
  static constexpr auto handles = goakt::handlers(&AlsoTexts::number, &AlsoTexts::text);
};

struct Unrelated final : goakt::Projection<BoolValue> {
  void text(const goakt::Recorded<StringValue>&) {}

  static constexpr std::string_view kind = "unrelated";
  static constexpr auto handles = goakt::handlers(&Unrelated::text);
};

// Returns the status of a member with these classes, which uses the store of `catalog` if there is
// one.
template <class... A>
goakt::cluster::MemberStatus member_with(goakt::storage::TypeCatalog* catalog = nullptr) {
  goakt::Kinds kinds;
  goakt::Plugin plugin(kinds, "shop");
  (plugin.grain<A>(), ...);
  REQUIRE(plugin.status());
  const goakt::node::AppInterface described = goakt::node::interface_of(kinds);
  goakt::cluster::MemberStatus member{.app_build = described.build};
  if (catalog != nullptr)
    member.app_build.generation = catalog->add_build(described.build.digest, described.features);
  return member;
}

bool is_older(const goakt::cluster::MemberStatus& a, const goakt::cluster::MemberStatus& b) {
  return a.is_outdated_by(b) && !b.is_outdated_by(a);
}

bool are_unordered(const goakt::cluster::MemberStatus& a, const goakt::cluster::MemberStatus& b) {
  return !a.is_outdated_by(b) && !b.is_outdated_by(a);
}

TEST_CASE("a build that adds a handler is newer, whichever build has started first") {
  CHECK(is_older(member_with<Numbers<Int64Value>>(), member_with<AlsoTexts>()));
  goakt::storage::TypeCatalog catalog;
  const auto newer = member_with<AlsoTexts>(&catalog);
  CHECK(is_older(member_with<Numbers<Int64Value>>(&catalog), newer));
}

TEST_CASE("a build that replaces a type is newer, also after a restart or a rollback") {
  goakt::storage::TypeCatalog catalog;
  const auto first = member_with<AlsoTexts>(&catalog);
  const auto migrated = member_with<Numbers<google::protobuf::UInt32Value>>(&catalog);
  CHECK(is_older(first, migrated));

  catalog = *goakt::storage::TypeCatalog::parse(catalog.json());
  CHECK(is_older(member_with<AlsoTexts>(&catalog), migrated));
  CHECK(catalog.is_superseded(first.app_build.digest));
  CHECK_FALSE(catalog.is_superseded(migrated.app_build.digest));
}

TEST_CASE("members that differ only in their code or in the kinds that they run are not ordered") {
  goakt::storage::TypeCatalog catalog;
  const auto plain = member_with<Numbers<Int64Value>>(&catalog);
  CHECK((plain.app_build == member_with<SameInOtherCode>(&catalog).app_build));
  CHECK(are_unordered(plain, member_with<Numbers<Int64Value>, Unrelated>(&catalog)));
  CHECK(are_unordered(plain, member_with<Unrelated>(&catalog)));
  CHECK(are_unordered(plain, goakt::cluster::MemberStatus()));
}

TEST_CASE("versions prevail over builds only if both members have one, and they differ") {
  auto small = member_with<Numbers<Int64Value>>();
  auto large = member_with<AlsoTexts>();
  small.app_version = "2";
  CHECK(is_older(small, large));
  large.app_version = "2";
  CHECK(is_older(small, large));
  large.app_version = "1";
  CHECK(is_older(large, small));
}

}  // namespace app_interface_test
