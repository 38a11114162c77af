#include "goakt/actor/grains/grain_access.h"
#include "goakt/durable/activities/activity.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/goakt.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/testkit/cluster/process.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/unknown_field_set.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>

// Two versions of an application in one cluster. Nodes 0 and 1 are old, and node 2 is new.
namespace updates_test {

using namespace std::chrono_literals;
using goakt::ErrorCode;
using goakt::GrainId;
using goakt::Result;
using goakt::TestCluster;

// Both versions append a Word to their text and return that. Only the new one does so for a Digit.
using Word = google::protobuf::StringValue;
using Digit = google::protobuf::Int32Value;
using Delay = google::protobuf::Int64Value;    // sets a reminder, in seconds
using OldAlarm = google::protobuf::BoolValue;  // the reminder of the old version
using Address = google::protobuf::BytesValue;  // of a diary, to which the new one sends a Digit
using Nonsense = google::protobuf::FloatValue;

template <class M, class Value>
M wrap(const Value& value) {
  M message;
  message.set_value(value);
  return message;
}

class OldDiary final : public goakt::Durable<Word> {
  Word word(const Word& m) {
    if (!m.value().empty()) change().mutable_value()->append(m.value());
    return state();
  }

  void set(const Delay& m) { remind(this, OldAlarm(), m.value() * 1s, "alarm"); }

  void alarm(const OldAlarm&) { word(wrap<Word>("!")); }

 public:
  static constexpr std::string_view kind = "diary";
  static constexpr auto handles =
      goakt::handlers(&OldDiary::word, &OldDiary::set, &OldDiary::alarm);
};

class NewDiary final : public goakt::Durable<google::protobuf::BytesValue> {
  Word word(const Word& m) {
    if (!m.value().empty()) change().mutable_value()->append(m.value());
    return wrap<Word>(state().value());
  }

  Word digit(const Digit& m) { return word(wrap<Word>(std::to_string(m.value()))); }

  void write_to(const Address& m) { send<NewDiary>(m.value(), wrap<Digit>(7)); }

 public:
  static constexpr std::string_view kind = "diary";
  static constexpr auto handles =
      goakt::handlers(&NewDiary::word, &NewDiary::digit, &NewDiary::write_to);

  Result<DurableState> upgrade(std::string_view, std::string_view bytes) override {
    DurableState converted;  // Both types have the same encoding.
    if (!converted.ParseFromString(std::string(bytes))) return goakt::fail("test.Bad", "corrupt");
    return converted;
  }

  Result<goakt::Message> upgrade_message(std::string_view type, std::string_view) override {
    if (type != "google.protobuf.BoolValue") return goakt::fail("test.Bad", "unknown type");
    return goakt::Message::of(wrap<Word>("?"));
  }
};

// These two are not durable.
class OldNotes final : public goakt::Actor {
  Word word(const Word& m) { return wrap<Word>(text_ += m.value()); }

  std::string text_;

 public:
  static constexpr auto handles = goakt::handlers(&OldNotes::word);
};

class NewNotes final : public goakt::Actor {
  Word word(const Word& m) { return wrap<Word>(text_ += m.value()); }

  Word digit(const Digit& m) { return wrap<Word>(text_ += std::to_string(m.value())); }

  std::string text_;

 public:
  static constexpr auto handles = goakt::handlers(&NewNotes::word, &NewNotes::digit);
};

template <bool kIsNew>
void application(goakt::Plugin& plugin) {
  plugin.grain<std::conditional_t<kIsNew, NewDiary, OldDiary>>({.deactivate_after = 1h});
  plugin.grain<std::conditional_t<kIsNew, NewNotes, OldNotes>>("notes", {.deactivate_after = 1h});
}

constexpr std::size_t kNew = 2;

void with_canary(const std::function<void(TestCluster&)>& test) {
  const goakt::TestClusterOptions options{
      .settings = {{"cluster.app-version", "1"}, {"cluster.grain-rebalance-rate", "0"}},
      .node_versions = {{kNew, {"2", application<true>}}}};
  goakt::with_seeds(3, options, application<false>, [&](TestCluster& cluster) {
    cluster.advance(1s);  // The members exchange their versions.
    test(cluster);
  });
}

std::string append(TestCluster& cluster, std::size_t node, const GrainId& grain, const char* word) {
  return cluster.node(node).ask<Word>(grain, wrap<Word>(word)).value();
}

const GrainId kDiary("diary", "a");

TEST_CASE("a grain with an upgraded state is activated on a newer member, with its tells") {
  with_canary([](TestCluster& cluster) {
    CHECK(append(cluster, kNew, kDiary, "a") == "a");
    cluster.node(kNew).deactivate(kDiary);
    cluster.advance(10s);
    for (const char* word : {"b", "c", "d"}) cluster.node(0).tell(kDiary, wrap<Word>(word));
    CHECK(append(cluster, 0, kDiary, "e") == "abcde");
    CHECK(cluster.node_of(kDiary) == kNew);
  });
}

TEST_CASE("an active grain takes a new message and those behind it to a newer member") {
  with_canary([](TestCluster& cluster) {
    for (const GrainId& grain : {kDiary, GrainId("notes", "a")}) {
      CHECK(append(cluster, 0, grain, "a") == "a");
      REQUIRE(cluster.node_of(grain) == 0);
      cluster.node(0).tell(grain, wrap<Word>("b"));
      cluster.node(0).tell(grain, wrap<Digit>(1));
      cluster.node(0).tell(grain, wrap<Word>("c"));
      cluster.node(0).tell(grain, wrap<Digit>(2));
      CHECK(append(cluster, 0, grain, "d") == (grain == kDiary ? "ab1c2d" : "1c2d"));
      CHECK(cluster.node_of(grain) == kNew);
    }
  });
}

TEST_CASE("a new message activates a grain on a newer member only") {
  with_canary([](TestCluster& cluster) {
    CHECK(cluster.node(1).ask<Word>(kDiary, wrap<Digit>(1)).value() == "1");
    for (const auto& kind : goakt::GrainAccess(cluster.node(1).system()).metrics())
      CHECK(kind.activations == 0);
  });
}

TEST_CASE("a durable grain does not ignore a field that a newer member may know") {
  with_canary([](TestCluster& cluster) {
    CHECK(append(cluster, 0, kDiary, "a") == "a");
    Word extended = wrap<Word>("b");
    extended.GetReflection()->MutableUnknownFields(&extended)->AddVarint(2, 1);
    CHECK(cluster.node(1).ask<Word>(kDiary, extended).value() == "ab");
    CHECK(cluster.node_of(kDiary) == kNew);
  });
}

TEST_CASE("a newer member that is cordoned takes only the grains that need its version") {
  with_canary([](TestCluster& cluster) {
    auto& cordons = goakt::testkit::ClusterAccess::process(cluster, kNew).maintenance().cordons();
    REQUIRE(cordons.cordon({"ada", "canary"}).has_value());
    cluster.advance(2s);
    CHECK(append(cluster, kNew, kDiary, "a") == "a");
    CHECK(cluster.node_of(kDiary) != kNew);
    CHECK(cluster.node(0).ask<Word>(kDiary, wrap<Digit>(1)).value() == "a1");
    CHECK(cluster.node_of(kDiary) == kNew);

    // Now it is the state that needs the version.
    cluster.node(kNew).deactivate(kDiary);
    cluster.advance(10s);
    CHECK(append(cluster, 0, kDiary, "b") == "a1b");
  });
}

TEST_CASE("a message that no version handles fails and moves nothing") {
  with_canary([](TestCluster& cluster) {
    for (const GrainId& grain : {kDiary, GrainId("notes", "a")}) {
      CHECK(cluster.node(1).ask_error(grain, Nonsense()).is(ErrorCode::unhandled));
      CHECK_FALSE(cluster.node_of(grain));
      CHECK(append(cluster, 0, grain, "a") == "a");
      CHECK(cluster.node(1).ask_error(grain, Nonsense()).is(ErrorCode::unhandled));
      CHECK(cluster.node_of(grain) == 0);
    }
  });
}

TEST_CASE("a durable message of a new type moves its receiver without a failed attempt") {
  with_canary([](TestCluster& cluster) {
    CHECK(append(cluster, 0, kDiary, "a") == "a");
    cluster.node(kNew).tell(GrainId("diary", "sender"), wrap<Address>("a"));
    cluster.advance(900ms);  // A failed message would be due again after a second.
    CHECK(cluster.node_of(kDiary) == kNew);
    CHECK(append(cluster, 1, kDiary, "") == "a7");
  });
}

TEST_CASE("a grain stays and serves its other messages while the newer member cannot take it") {
  with_canary([](TestCluster& cluster) {
    CHECK(append(cluster, 0, kDiary, "a") == "a");
    cluster.disconnect_database(kNew);
    cluster.advance(15s);
    auto refused = cluster.node(0).begin_ask<Word>(kDiary, wrap<Digit>(1));
    cluster.node(0).tell(kDiary, wrap<Word>("b"));
    CHECK(refused.error().is(ErrorCode::overloaded));
    CHECK(append(cluster, 0, kDiary, "c") == "abc");
    CHECK(cluster.node_of(kDiary) == 0);
    cluster.heal();
    cluster.advance(15s);
    CHECK(cluster.node(0).ask<Word>(kDiary, wrap<Digit>(2)).value() == "abc2");
  });
}

TEST_CASE("a reminder of an earlier version is upgraded") {
  with_canary([](TestCluster& cluster) {
    cluster.node(0).tell(kDiary, wrap<Delay>(5));
    CHECK(cluster.node(0).ask<Word>(kDiary, wrap<Digit>(1)).value() == "1");
    cluster.advance(15s);
    CHECK(append(cluster, 0, kDiary, "") == "1?");
  });
}

struct Echo {
  static constexpr std::string_view kind = "echo";

  Result<Word> run(const Word& m, goakt::ActivityContext&) { return m; }
};

// Stores work for itself, which has a field of another version if the Digit is not 0.
class Scribe final : public goakt::Durable<Word> {
  Word word(const Word& m) {
    if (!m.value().empty()) change().mutable_value()->append(m.value());
    return state();
  }

  Word plan(const Digit& field) {
    const auto with_field = [&](const char* text) {
      Word one = wrap<Word>(text);
      if (field.value() != 0)
        one.GetReflection()->MutableUnknownFields(&one)->AddVarint(field.value(), 1);
      return one;
    };
    send<Scribe>("a", with_field("m"));
    remind(this, with_field("r"), 5s, "reminder");
    start<Echo>(this, "activity", with_field("a"));
    return state();
  }

  void accepted(const goakt::ActivityAccepted&) { word(wrap<Word>("?")); }

  void failed(const goakt::ActivityFailed&) { word(wrap<Word>("!")); }

 public:
  static constexpr std::string_view kind = "scribe";
  static constexpr auto handles =
      goakt::handlers(&Scribe::word, &Scribe::plan, &Scribe::accepted, &Scribe::failed);
};

template <bool kHasActivity>
void scribes(goakt::Plugin& plugin) {
  plugin.grain<Scribe>();
  if (kHasActivity) plugin.activity<Echo>();
}

TEST_CASE("stored work with a field that no member knows is kept, and not handled without it") {
  for (const int field : {0, 2}) {
    const GrainId scribe("scribe", "a");
    // The activity cannot begin before the replacement, so the new node has to read its row.
    TestCluster cluster(1, {.nodes = 1}, scribes<false>);
    cluster.node(0).allow_failures();
    cluster.node(0).ask<Word>(scribe, wrap<Digit>(field));
    cluster.replace(0, {"2", scribes<true>});
    cluster.node(0).allow_failures();
    cluster.advance(1min);
    std::string handled = append(cluster, 0, scribe, "");
    std::ranges::sort(handled);
    CHECK(handled == (field == 0 ? "amr" : ""));

    const auto database =
        goakt::state_client(cluster.node(0).system())->options().engine->connect();
    const auto waiting = database->list_messages({.id = "scribe/a"});
    REQUIRE(waiting.has_value());
    CHECK(waiting->size() == (field == 0 ? 0U : 3U));
    for (const goakt::storage::MessageRow& row : *waiting)
      CHECK(row.error.find("marks its number as reserved") != std::string::npos);
  }
}

TEST_CASE("after a rollback, an upgraded state is refused and kept") {
  with_canary([](TestCluster& cluster) {
    CHECK(append(cluster, kNew, kDiary, "a") == "a");
    for (std::size_t node = 0; node < kNew; ++node) cluster.node(node).allow_failures();
    // The newest version is the one that gives up.
    cluster.replace(kNew, {"3", application<false>});
    cluster.node(kNew).allow_failures();
    cluster.advance(10s);
    CHECK(cluster.node(0).ask_error(kDiary, wrap<Word>("b")).is(ErrorCode::state_unreadable));
    cluster.replace(kNew, {"4", application<true>});
    cluster.advance(10s);
    CHECK(append(cluster, 0, kDiary, "c") == "ac");
  });
}

}  // namespace updates_test
