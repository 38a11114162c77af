// Compares the behaviour of a member with that of HashiCorp's memberlist, as recorded in
// tests/golden/memberlist.

#include "goakt/cluster/gossip/memberlist.h"
#include "goakt/cluster/gossip/timing.h"
#include "tests/golden/golden.h"
#include "tests/golden/memberlist_fields.h"

#include <set>

namespace memberlist_core_test {

using namespace goakt;
using namespace goakt::gossip;
using namespace golden;
using golden::Json;
using gossip::Context;
using gossip::Kind;
using namespace std::chrono_literals;

namespace {

void judge(const std::string& file, const std::function<void(const Json& vector)>& checks) {
  judge_each("memberlist", file + ".jsonl", checks);
}

Config profile(const std::string& name) {
  if (name == "wan") return Config::wan();
  if (name == "local") return Config::local();
  return Config::lan();
}

Config local_config(Config config) {
  config.name = "me";
  config.advertise = {from_hex("7f000001"), 7946};
  config.bind_port = 7946;
  return config;
}

Endpoint endpoint_of(const std::string& text) {
  Endpoint out;
  const auto colon = text.rfind(':');
  out.port = static_cast<std::uint16_t>(std::stoi(text.substr(colon + 1)));
  for (std::size_t at = 0; at < colon; at = text.find_first_of(".:", at) + 1)
    out.ip.push_back(static_cast<char>(std::stoi(text.substr(at))));
  return out;
}

// Returns the member events in the notation of the vectors.
Json events_of(const Outputs& outputs) {
  Json out = Json::array();
  for (const auto& output : outputs) {
    const auto* event = std::get_if<MemberEvent>(&output);
    if (event == nullptr) continue;
    const char* names[] = {"join:", "update:", "leave:", "conflict:"};
    out.push_back(names[static_cast<int>(event->kind)] + event->member.name);
  }
  return out;
}

Json nodes_of(const MemberTable& table) {
  Json out = Json::object();
  for (const auto& member : table)
    out[member->name] = {{"incarnation", member->incarnation},
                         {"meta", member->meta.present ? Json(to_hex(member->meta.bytes)) : Json()},
                         {"pmax", member->versions.protocol_max},
                         {"port", member->endpoint.port},
                         {"state", state_name(member->state)},
                         {"suspicionTimer", member->suspicion != nullptr}};
  return out;
}

std::multiset<std::string> queued_messages(const BroadcastQueue& queue) {
  std::multiset<std::string> out;
  for (const auto& item : queue) out.insert(to_hex(item.message));
  return out;
}

struct TestMembership {
  explicit TestMembership(const Json& vector)
      : context(configured(vector), delegate, 1), membership(context) {
    context.now = TimePoint(24h);
    membership.start();
    reset_outputs();
  }

  static Config configured(const Json& vector) {
    auto config = local_config(profile(vector["config"]["profile"].get<std::string>()));
    config.meta = from_hex(vector["self"]["meta"].get<std::string>());
    config.dead_node_reclaim =
        Duration(vector["config"]["DeadNodeReclaimTimeNs"].get<std::int64_t>());
    return config;
  }

  void reset_outputs() {
    context.outputs.clear();
    membership.queue().clear();
  }

  void apply(const Json& in) {
    const auto op = in["op"].get<std::string>();
    const auto body = in.contains("hex") ? from_hex(in["hex"].get<std::string>()).substr(1) : "";
    if (op == "alive") {
      Alive message;
      REQUIRE(decode(body, message).ok);
      membership.alive(message);
    } else if (op == "suspect") {
      Suspect message;
      REQUIRE(decode(body, message).ok);
      membership.suspect(message);
    } else if (op == "dead") {
      Dead message;
      REQUIRE(decode(body, message).ok);
      membership.dead(message);
    } else if (op == "merge") {
      PushPull remote;
      remote.nodes.push_back(node_of(in["node"]));
      CHECK(membership.merge(remote));
    } else if (op == "leave") {
      membership.leave({});
    } else {
      REQUIRE(op == "age-dead");
      context.now += 1h;
    }
  }

  Delegate delegate;
  Context context;
  Membership membership;
};

}  // namespace

TEST_CASE("memberlist: messages change the member table like in the original") {
  judge("transitions", [](const Json& vector) {
    TestMembership me(vector);
    std::size_t step_number = 0;
    for (const auto& step : vector["steps"]) {
      INFO(vector["id"].get<std::string>()
           << " " << vector["desc"].get<std::string>() << ", step " << ++step_number);
      me.apply(step["in"]);
      CHECK(nodes_of(me.membership.table()) == step["nodes"]);
      CHECK(events_of(me.context.outputs) == step["events"]);
      CHECK(me.context.health.score() == step["health"].get<int>());
      std::multiset<std::string> expected;
      for (const auto& message : step["newBroadcasts"])
        expected.insert(
            to_hex(message_of(static_cast<Kind>(message["code"].get<int>()), message["fields"])));
      CHECK(queued_messages(me.membership.queue()) == expected);
      int present = 0;
      for (const auto& member : me.membership.table()) present += member->is_present();
      CHECK(present == step["members"].get<int>());
      me.reset_outputs();
    }
  });
}

TEST_CASE("memberlist: responses to packets equal the original's") {
  judge("ingest", [](const Json& vector) {
    auto config = local_config(Config::lan());
    config.meta = "m";
    const auto& recorded = vector["config"];
    config.wire.label = recorded["Label"].get<std::string>();
    config.wire.compress = recorded["EnableCompression"].get<bool>();
    config.wire.skip_label_check = vector["skipInboundLabelCheck"].get<bool>();
    config.versions.protocol = recorded["ProtocolVersion"].get<std::uint8_t>();
    const auto wire = config.wire;
    Delegate delegate;
    Memberlist memberlist(config, delegate, 1);
    const TimePoint now(24h);
    memberlist.start(now);
    const auto from = endpoint_of(vector["from"].get<std::string>());
    // Pings until the member's own join was broadcast often enough. Its responses carry no
    // broadcasts after that.
    auto in = wire;
    if (in.skip_label_check) in.label.clear();
    for (int i = 0; i < 4; ++i)
      memberlist.packet_received(now, from, encode_packet(in, encode(Ping{}), false));
    REQUIRE(memberlist.membership().queue().empty());
    memberlist.take_outputs();

    memberlist.packet_received(now, from, from_hex(vector["hex"].get<std::string>()));
    Json replies = Json::array();
    Json users = Json::array();
    for (const auto& output : memberlist.take_outputs()) {
      if (const auto* user = std::get_if<UserData>(&output)) users.push_back(to_hex(user->bytes));
      const auto* packet = std::get_if<SendPacket>(&output);
      if (packet == nullptr) continue;
      auto reads = wire;
      reads.skip_label_check = false;
      PacketReader reader(reads, packet->bytes);
      const auto part = reader.next();
      REQUIRE(part);
      REQUIRE(*part);
      const auto kind = static_cast<Kind>((**part)[0]);
      replies.push_back(
          {{"code", static_cast<int>(kind)}, {"fields", *fields_of(kind, (*part)->substr(1))}});
      const auto& expected = vector["replies"].at(replies.size() - 1);
      CHECK(packet->to == endpoint_of(expected["to"].get<std::string>()));
    }
    REQUIRE(replies.size() == vector["replies"].size());
    for (std::size_t i = 0; i < replies.size(); ++i) {
      CHECK(replies[i]["code"] == vector["replies"][i]["messages"][0]["code"]);
      CHECK(replies[i]["fields"] == vector["replies"][i]["messages"][0]["fields"]);
    }
    CHECK(users == vector["userMessages"]);
  });
}

TEST_CASE("memberlist: the broadcast queue returns the same messages in the same order") {
  judge("queue", [](const Json& vector) {
    BroadcastQueue queue;
    const auto limit = vector["limit"].get<unsigned>();
    CHECK(limit == retransmit_limit(vector["retransmitMult"].get<unsigned>(),
                                    vector["numNodes"].get<std::size_t>()));
    Json finished = Json::array();
    std::size_t number = 0;
    for (const auto& step : vector["steps"]) {
      INFO(vector["id"].get<std::string>() << ", step " << ++number);
      finished.clear();
      finished = Json::array();
      if (step["op"] == "queue") {
        const auto id = step["msgId"].get<std::string>();
        auto message = id;
        message.resize(step["len"].get<std::size_t>(), '.');
        queue.add(step["name"].get<std::string>(), message,
                  [&finished, id] { finished.push_back(id); });
      } else {
        Json out = Json::array();
        for (const auto& message : queue.take(step["overhead"].get<std::size_t>(),
                                              step["limit"].get<std::size_t>(), limit))
          out.push_back(message.substr(0, 4));
        CHECK(out == step["out"]);
      }
      CHECK(finished == step["finished"]);
      CHECK(queue.size() == step["queued"].get<std::size_t>());
    }
  });
}

TEST_CASE("memberlist: the formulas give the same results") {
  judge("formulas", [](const Json& vector) {
    const auto kind = vector["kind"].get<std::string>();
    if (kind == "cluster-size") {
      const auto config = profile(vector["profile"].get<std::string>());
      const auto n = vector["n"].get<std::size_t>();
      const auto times = suspicion_times(config.suspicion_multiplier,
                                         config.suspicion_max_multiplier, config.probe_interval, n);
      CHECK(times.expected_confirmations == vector["k"].get<unsigned>());
      CHECK(times.min.count() == vector["suspicionMinNs"].get<std::int64_t>());
      CHECK(times.max.count() == vector["suspicionMaxNs"].get<std::int64_t>());
      CHECK(push_pull_interval(config.push_pull_interval, n).count() ==
            vector["pushPullNs"].get<std::int64_t>());
      CHECK(retransmit_limit(config.retransmit_multiplier, n) ==
            vector["retransmitLimit"].get<unsigned>());
      if (!vector.contains("totalNsAfterConfirmations")) return;
      unsigned confirmed = 0;
      for (const auto& total : vector["totalNsAfterConfirmations"])
        CHECK(suspicion_timeout(times, confirmed++).count() == total.get<std::int64_t>());
    } else if (kind == "remaining-suspicion") {
      const SuspicionTimes times{vector["minMs"].get<int>() * 1ms, vector["maxMs"].get<int>() * 1ms,
                                 vector["k"].get<unsigned>()};
      const auto total = suspicion_timeout(times, vector["confirmations"].get<unsigned>());
      CHECK((total - vector["elapsedMs"].get<int>() * 1ms).count() ==
            vector["remainingNs"].get<std::int64_t>());
    } else if (kind == "awareness") {
      Awareness health(vector["max"].get<unsigned>());
      for (const auto& step : vector["steps"]) {
        health.apply(step["delta"].get<int>());
        CHECK(health.score() == step["score"].get<int>());
        CHECK(health.scale(1s).count() == step["scaled1s"].get<std::int64_t>());
      }
    } else {
      REQUIRE(kind == "compound-split");
      const std::vector<std::string> messages(vector["messages"].get<std::size_t>(), "xx");
      const auto packets = make_compounds(messages);
      REQUIRE(packets.size() == vector["packets"].size());
      for (std::size_t i = 0; i < packets.size(); ++i) {
        CHECK(packets[i].size() == vector["packets"][i]["bytes"].get<std::size_t>());
        CHECK(static_cast<std::uint8_t>(packets[i][1]) == vector["packets"][i]["count"].get<int>());
      }
    }
  });
}

}  // namespace memberlist_core_test
