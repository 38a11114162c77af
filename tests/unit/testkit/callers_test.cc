#include "goakt/actor/router.h"
#include "goakt/base/formats/json.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// Who may call a grain, what its handlers know about the caller, and whose idempotency keys are.
namespace callers_test {

using goakt::Caller;
using goakt::ErrorCode;
using goakt::GrainOf;
using goakt::ReceiveContext;
using goakt::sent_by;
using goakt::TestKit;
using goakt::with_key;

using Who = google::protobuf::StringValue;   // has the caller as its reply
using Pass = google::protobuf::BytesValue;   // a way in which the room passes a message on
using Count = google::protobuf::Int64Value;  // adds 1
using Wipe = google::protobuf::BoolValue;    // private

Who describe(const Caller& caller) {
  Who who;
  who.set_value(std::string(caller.subject()).append(":").append(caller.claim("rooms")));
  return who;
}

// Declares nothing.
class Porter final : public goakt::Actor {
  Who who(const Who&, ReceiveContext& ctx) { return last_ = describe(ctx.caller()); }

  Who forwarded(const Pass&, ReceiveContext& ctx) { return describe(ctx.caller()); }

  Who last(const Wipe&) const { return last_; }

  Who last_;

 public:
  static constexpr std::string_view kind = "porter";
  static constexpr auto handles = goakt::handlers(&Porter::who, &Porter::forwarded, &Porter::last);
};

const GrainOf<Porter> kPorter("p");

class Room final : public goakt::Durable<Count> {
  Who who(const Who&, ReceiveContext& ctx) { return describe(ctx.caller()); }

  void pass(const Pass& way, ReceiveContext& ctx) {
    if (way.value() == "forward") return ctx.forward(kPorter);
    if (way.value() == "tell") ctx.tell(kPorter, Who());
    if (way.value() == "on behalf") ctx.tell(kPorter, goakt::with_caller(ctx.caller(), Who()));
    ctx.response(Who());
  }

  Count count(const Count&) {
    change().set_value(state().value() + 1);
    return state();
  }

  Count wipe(const Wipe&) { return change() = Count(); }

 public:
  static constexpr std::string_view kind = "room";
  static constexpr auto handles =
      goakt::handlers(&Room::who, &Room::pass, &Room::count, &Room::wipe);
  static constexpr auto exposes = goakt::messages<Who, Pass, Count>();

  static bool authorize(const Caller& caller, std::string_view name) {
    if (name == "trap") throw std::runtime_error("a mistake");
    return caller.is_service() || caller.has_claim("rooms", name);
  }
};

// Is open to services only.
class Clerk : public goakt::Actor {
  Who who(const Who&, ReceiveContext& ctx) { return describe(ctx.caller()); }

  Who wipe(const Wipe&) const { return {}; }

 public:
  static constexpr auto handles = goakt::handlers(&Clerk::who, &Clerk::wipe);
  static constexpr auto exposes = goakt::messages<Who>();
};

struct PublicClerk final : Clerk {
  static constexpr bool is_public = true;
};

// Its rule overlooks anonymous callers.
struct CarelessClerk final : Clerk {
  static bool authorize(const Caller& caller, std::string_view) noexcept {
    return !caller.is_user();
  }
};

struct SilentClerk : Clerk {
  static constexpr auto exposes = goakt::messages<>();
};

// Opens its events and queries to one service, and takes no calls.
struct ReadOnlyClerk final : SilentClerk {
  static bool authorize(const Caller& caller, std::string_view) {
    return caller.subject() == "token:shop";
  }
};

// Has a rule, but has not declared `exposes`.
struct GuardedPorter final : goakt::Actor {
  static bool authorize(const Caller&, std::string_view) { return true; }
};

void application(goakt::Plugin& plugin) {
  plugin.grain<Room>();
  plugin.grain<Porter>();
}

const GrainOf<Room> kLobby("the lobby");
const Caller kAlice = Caller::user("alice", {{"rooms", "the lobby"}, {"rooms", "trap"}});
const Caller kShop = Caller::service("token:shop");

template <class M>
bool is_forbidden(TestKit& kit, goakt::RefView to, const Caller& caller, M message) {
  return kit.ask_error(to, sent_by(caller, std::move(message))).code() ==
         ErrorCode::permission_denied;
}

TEST_CASE("a caller has the claims of its token, also after it was encoded") {
  const auto payload = goakt::Json::parse(R"({"iss": "https://a", "sub": "bob", "level": 3,
      "rooms": ["a:1", "", "b", ["a"]], "realm": {"roles": ["admin"]}, "https://a.b/c": true, "none": null})");
  REQUIRE(payload);
  const auto made = Caller::of_claims(*payload);
  REQUIRE(made);
  const auto bob = Caller::decode(made->encode());
  REQUIRE(bob);
  CHECK((bob->is_user() && !bob->is_service()));
  CHECK((bob->issuer() == "https://a" && bob->subject() == "bob"));
  CHECK((bob->claims("rooms") == std::vector<std::string>{"a:1", "", "b"}));
  CHECK((bob->claim("level") == "3" && bob->claim("none").empty()));
  CHECK((bob->has_claim("realm.roles", "admin") && bob->has_claim("https://a.b/c", "true")));
  CHECK((!bob->has_claim("rooms", "a") && !bob->has_claim("absent", "")));
  CHECK((kShop.is_service() && kShop.subject() == "token:shop" && kShop.issuer().empty()));
  CHECK((!Caller() && Caller().subject().empty() && !Caller().has_claim("", "")));

  // A part is refused, or lacks whole claims.
  for (std::size_t size = 1; size < made->encode().size(); ++size)
    if (const auto part = Caller::decode(made->encode().substr(0, size)))
      CHECK(part->id() == made->id());
  for (const char* text :
       {"x", "3:abc", "99999999999999999999999:", "18446744073709551615:a", "-1:"})
    CHECK(!Caller::decode(text));
}

TEST_CASE("a token whose identity is ambiguous, or whose claims are too large, has no caller") {
  const std::string many =
      R"({"iss": "a", "sub": "b", ")" + std::string(9'000, 'n') + R"(": [1, 2, 3, 4]})";
  for (const std::string& text : std::vector<std::string>{
           R"({"iss": "a"})", R"({"iss": "a", "sub": 1})", R"({"iss": "a", "sub": "b\tc"})",
           R"({"iss": "a", "sub": "token:shop"})", many}) {
    const auto payload = goakt::Json::parse(text);
    REQUIRE(payload);
    CHECK(!Caller::of_claims(*payload));
  }
}

TEST_CASE("a refused call activates nothing") {
  TestKit kit;
  kit.register_grain<Room>();
  kit.register_grain<Porter>();
  const GrainOf<Room> attic("attic");
  const GrainOf<Room> trap("trap");
  CHECK(is_forbidden(kit, attic, kAlice, Who()));
  CHECK(is_forbidden(kit, trap, kAlice, Who()));
  CHECK(is_forbidden(kit, kLobby, Caller(), Who()));
  CHECK(is_forbidden(kit, kLobby, kAlice, Wipe()));
  CHECK(is_forbidden(kit, kLobby, kShop, Wipe()));
  CHECK(is_forbidden(kit, kPorter, kAlice, Who()));
  CHECK(is_forbidden(kit, kPorter, kShop, Who()));
  kit.run();
  CHECK(!(kit.is_active(attic) || kit.is_active(trap) || kit.is_active(kLobby) ||
          kit.is_active(kPorter)));

  CHECK(kit.ask(kLobby, sent_by(kAlice, Who())).value() == "alice:the lobby");
  CHECK(kit.ask(kLobby, sent_by(kShop, Who())).value() == "token:shop:");
  CHECK(kit.ask(attic, Wipe()).value() == 0);  // Actors and operators are not restricted.
}

TEST_CASE("an actor with a name checks the calls that reach it") {
  TestKit kit;
  const auto porter = kit.spawn<Porter>("porter");
  for (const Caller& caller : {kAlice, kShop, Caller()})
    CHECK(is_forbidden(kit, porter, caller, Who()));
  CHECK(kit.ask(porter, Wipe()).value().empty());

  const auto clerk = kit.spawn<Clerk>("clerk");
  CHECK(is_forbidden(kit, clerk, kAlice, Who()));
  CHECK(kit.ask(clerk, sent_by(Caller(), Who())).value() == ":");

  const auto careless = kit.spawn<CarelessClerk>("careless");
  CHECK(is_forbidden(kit, careless, Caller(), Who()));
  CHECK(kit.ask(careless, sent_by(kShop, Who())).value() == "token:shop:");
}

TEST_CASE("a router exposes what its routees do") {
  TestKit kit;
  const auto pool =
      kit.spawn<goakt::Router<PublicClerk>>("pool", {}, goakt::RouterOptions{.size = 2});
  CHECK(is_forbidden(kit, pool, kShop, Wipe()));
  CHECK(kit.ask<Who>(pool, sent_by(kAlice, Who())).value() == "alice:the lobby");
}

TEST_CASE("only authorize opens the events of a kind to end users") {
  using goakt::internal::check_reader;
  using goakt::internal::exposure_of_class;
  CHECK(check_reader(exposure_of_class<Room>(), kAlice, "the lobby").has_value());
  CHECK(!check_reader(exposure_of_class<Room>(), kAlice, "attic").has_value());
  CHECK(!check_reader(exposure_of_class<PublicClerk>(), kAlice, "the lobby").has_value());
  CHECK(check_reader(exposure_of_class<Clerk>(), kShop, "the lobby").has_value());
}

TEST_CASE("nobody reads a kind that exposes nothing, unless authorize opens an empty list") {
  using goakt::internal::check_reader;
  using goakt::internal::exposure_of_class;
  for (const auto* exposure : {exposure_of_class<Porter>(), exposure_of_class<SilentClerk>(),
                               exposure_of_class<GuardedPorter>()})
    for (const Caller& caller : {kShop, kAlice, Caller()})
      CHECK_FALSE(check_reader(exposure, caller, "a").has_value());
  const auto* const opened = exposure_of_class<ReadOnlyClerk>();
  CHECK(check_reader(opened, kShop, "a").has_value());
  CHECK_FALSE(check_reader(opened, Caller::service("token:other"), "a").has_value());
  CHECK_FALSE(check_reader(opened, Caller(), "a").has_value());
}

TEST_CASE("a node that lacks the kind leaves the check to the node of the grain") {
  const goakt::TestClusterOptions options{.nodes = 2,
                                          .settings = {{"cluster.app-version", "1"}},
                                          .node_versions = {{0, {"1", [](goakt::Plugin&) {}}}}};
  goakt::with_seeds(1, options, application, [](goakt::TestCluster& cluster) {
    CHECK(cluster.node(1).ask(kLobby, Count()).value() == 1);
    TestKit& gateway = cluster.node(0);
    CHECK(is_forbidden(gateway, kLobby, kShop, Wipe()));
    CHECK(is_forbidden(gateway, kLobby, Caller(), Count()));
    CHECK(gateway.ask(kLobby, sent_by(kShop, Count())).value() == 2);
  });
}

TEST_CASE("the caller reaches other nodes with its message, and is not inherited") {
  goakt::with_seeds(2, {}, application, [](goakt::TestCluster& cluster) {
    cluster.node(1).ask(kLobby, Who());
    cluster.node(2).ask(kPorter, Who());
    REQUIRE(cluster.node_of(kLobby) == std::size_t{1});
    REQUIRE(cluster.node_of(kPorter) == std::size_t{2});
    TestKit& entry = cluster.node(0);
    const auto pass = [&](const char* way) {
      Pass message;
      message.set_value(way);
      const Who reply = entry.ask<Who>(kLobby, sent_by(kAlice, message));
      cluster.advance(std::chrono::seconds(1));
      return reply.value();
    };
    CHECK(entry.ask(kLobby, sent_by(kAlice, Who())).value() == "alice:the lobby");
    CHECK(pass("forward") == "alice:the lobby");
    pass("on behalf");
    CHECK(entry.ask(kPorter, Wipe()).value() == "alice:the lobby");
    pass("tell");
    CHECK(entry.ask(kPorter, Wipe()).value() == ":");
  });
}

TEST_CASE("an idempotency key belongs to its caller, whatever the credential") {
  TestKit kit;
  kit.register_grain<Room>();
  const std::vector<Caller> callers = {Caller(), kShop, Caller::user("token:shop"), kAlice,
                                       Caller::user("alice", {}, "another issuer")};
  const auto count = [&](const Caller& caller) {
    return kit.ask(kLobby, goakt::with_caller(caller, with_key("k", Count()))).value();
  };
  for (int round = 0; round < 2; ++round) {
    std::int64_t expected = 0;
    for (const Caller& caller : callers) CHECK(count(caller) == ++expected);
    kit.deactivate(kLobby);
  }
  CHECK(count(Caller::user("alice", {{"exp", "later"}})) == 4);
  CHECK(kit.ask(kLobby, with_key("k", Count())).value() == 1);
  CHECK(kit.ask_error(kLobby, with_key(std::string(kAlice.id()) + "\tk", Count())).code() ==
        ErrorCode::invalid_argument);
  CHECK(kit.ask_error(kLobby, goakt::with_caller(Caller::user("\xff"), with_key("k", Count())))
            .code() == ErrorCode::invalid_argument);
}

TEST_CASE("an actor that asks with a copy of a call gets a stored reply as it is") {
  TestKit kit;
  kit.register_grain<Room>();
  const goakt::Message call =
      goakt::Message::of(Count()).with_attributes({.idempotency_key = "k", .reports_replay = true});
  for (int attempt = 0; attempt < 2; ++attempt)
    CHECK(kit.ask<Count>(kLobby, *call.copy()).value() == 1);
}

}  // namespace callers_test
