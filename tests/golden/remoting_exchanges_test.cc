// Sends recorded requests to a live server and compares its responses with the recorded ones.

#include "goakt/remote/wire/frame.h"
#include "goakt/remote/wire/remote_error.h"
#include "tests/golden/golden.h"
#include "tests/golden/remoting_messages.h"
#include "tests/golden/remoting_nodes.h"

#include <doctest/doctest.h>
#include <google/protobuf/util/message_differencer.h>

#include <cstdlib>
#include <internal/remoting.pb.h>

namespace remoting_exchanges_test {

using namespace goakt;
using namespace goakt::wire;
using golden::text;
using nlohmann::json;

namespace {

struct Exchange {
  std::string name;
  std::vector<json> requests;
  std::vector<json> responses;
};

std::vector<Exchange> exchanges() {
  std::vector<Exchange> found;
  for (const json& vector : golden::load("remoting", "vectors.jsonl")) {
    const std::string name = text(vector, "exchange");
    if (name.empty()) continue;
    auto known = std::find_if(found.begin(), found.end(),
                              [&](const Exchange& exchange) { return exchange.name == name; });
    if (known == found.end()) known = found.insert(found.end(), Exchange{name, {}, {}});
    if (text(vector, "frame_kind") == "stream-end") continue;
    (text(vector, "direction") == "request" ? known->requests : known->responses).push_back(vector);
  }
  return found;
}

// Returns the port behind the last colon of "127.0.0.1:21502" or
// "goakt://golden@127.0.0.1:21502/x".
int port_in(const std::string& address) {
  const auto colon = address.rfind(':');
  return colon == address.npos ? 0 : std::atoi(address.c_str() + colon + 1);
}

// Returns the port of the node that the exchange was recorded with: the one that its first request
// names or, if there is no such node, that of the first node.
int port_of(const Exchange& exchange) {
  constexpr int kFirstPort = 21501;
  constexpr int kLastPort = 21508;
  const json content = exchange.requests[0].value("proto_json", json::object());
  if (!content.is_object()) return kFirstPort;
  int port = content.value("port", port_in(text(content, "nodeAddress")));
  if (content.contains("grain")) port = content["grain"].value("port", 0);
  if (content.contains("remoteMessages"))
    port = port_in(text(content["remoteMessages"][0], "receiver"));
  return port < kFirstPort || port > kLastPort ? kFirstPort : port;
}

// Returns why an exchange cannot be replayed, or "". Requests of features that our node lacks are
// replayed if a node with the feature has refused them for a reason that ours checks too.
std::string reason_to_skip(const Exchange& exchange) {
  for (const json& request : exchange.requests)
    if (text(request, "frame_hex").empty()) return "too long for the file";
  if (exchange.name == "ask.reply_nil") return "of a value that only Go has";
  if (exchange.name == "grain.ask_unhandled") return "of an error that names a Go type";
  if (exchange.name == "ask.bad_receiver_three_segments") return "of an address that 4.6 accepts";
  const std::string type = text(exchange.requests[0], "type_name");
  const json answer =
      exchange.responses.empty() ? json() : exchange.responses[0].value("proto_json", json());
  const std::string error = answer.is_object() ? text(answer, "message") : "";
  const bool is_cluster =
      type.ends_with("PersistPeerStateRequest") || type.ends_with("RelocateBatchRequest") ||
      type.ends_with("GetNodeMetricRequest") || type.ends_with("GetKindsRequest");
  if (port_of(exchange) == 21502 || (is_cluster && error != "cluster is not enabled"))
    return "of clusters";
  return "";
}

std::unique_ptr<google::protobuf::Message> message_of(std::string_view bytes, std::string& type) {
  const auto frame = parse_frame(bytes, FrameKind::response);
  REQUIRE(frame);
  type = frame->type_name;
  auto message = golden::new_message(type);
  REQUIRE(message);
  REQUIRE(message->ParseFromArray(frame->body.data(), static_cast<int>(frame->body.size())));
  return message;
}

// Returns the part of a volatile text that is always the same: without its UUID or its last line.
std::string stable_part(const std::string& error) {
  constexpr std::size_t kUuidSize = 36;
  constexpr std::size_t kFirstDash = 8;
  const auto is_uuid = [](std::string_view part) {
    return part.size() == kUuidSize && part.find('-') == kFirstDash &&
           part.find_first_not_of("0123456789abcdef-") == part.npos;
  };
  for (std::size_t at = 0; at + kUuidSize <= error.size(); ++at)
    if (is_uuid(std::string_view(error).substr(at, kUuidSize)))
      return error.substr(0, at) + "UUID" + error.substr(at + kUuidSize);
  return error.substr(0, error.rfind('\n'));
}

void check_answer(const json& recorded, const std::string& frame) {
  std::string type;
  std::string wanted_type;
  const auto answer = message_of(frame, type);
  const auto wanted = message_of(golden::from_hex(text(recorded, "frame_hex")), wanted_type);
  CAPTURE(answer->ShortDebugString());
  CAPTURE(wanted->ShortDebugString());
  REQUIRE(type == wanted_type);
  const bool is_volatile = recorded.contains("volatile");
  if (type == kErrorType) {
    const auto ours = parse_error(parse_frame(frame, FrameKind::response)->body);
    const std::string bytes = golden::from_hex(text(recorded, "frame_hex"));
    const auto theirs = parse_error(parse_frame(bytes, FrameKind::response)->body);
    REQUIRE(ours);
    REQUIRE(theirs);
    CHECK(ours->code == theirs->code);
    if (is_volatile)
      CHECK(stable_part(ours->message) == stable_part(theirs->message));
    else
      CHECK(ours->message == theirs->message);
    return;
  }
  if (is_volatile) return;
  google::protobuf::util::MessageDifferencer differences;
  if (type == "internalpb.RemoteChildrenResponse")
    differences.set_repeated_field_comparison(
        google::protobuf::util::MessageDifferencer::RepeatedFieldComparison::AS_SET);
  CHECK(differences.Compare(*answer, *wanted));
  if (type != "internalpb.RemoteChildrenResponse")
    CHECK(golden::to_hex(frame) == text(recorded, "frame_hex"));
}

class Nodes {
 public:
  ~Nodes() { loops_.stop(); }

  golden::Node& at(int port) {
    auto& node = nodes_[port];
    if (!node) node = std::make_unique<golden::Node>(port, loops_);
    return *node;
  }

  net::Loop loop() { return loops_.make(); }

 private:
  std::map<int, std::unique_ptr<golden::Node>> nodes_;
  net::LoopGroup loops_;
};

void replay(Nodes& nodes, const Exchange& exchange) {
  golden::Node& node = nodes.at(port_of(exchange));
  node.prepare(exchange.name, golden::contents_of(exchange.requests));
  std::vector<std::string> requests;
  for (const json& request : exchange.requests)
    requests.push_back(golden::from_hex(text(request, "frame_hex")));
  if (exchange.responses.empty()) {
    // Ours may answer an error where Go closes the connection.
    const auto received = golden::exchange(nodes.loop(), node, requests, golden::Until::response);
    if (!received.frames.empty())
      CHECK(parse_frame(received.frames[0], FrameKind::response)->type_name == kErrorType);
    return;
  }
  const auto received = golden::exchange(nodes.loop(), node, requests, golden::Until::response,
                                         exchange.responses.size());
  REQUIRE(received.frames.size() == exchange.responses.size());
  for (std::size_t i = 0; i < received.frames.size(); ++i)
    check_answer(exchange.responses[i], received.frames[i]);
}

}  // namespace

TEST_CASE("a live server sends the recorded responses") {
  golden::Summary summary("remoting exchanges");
  Nodes nodes;
  for (const Exchange& exchange : exchanges()) {
    if (exchange.requests.empty()) continue;
    if (const std::string why = reason_to_skip(exchange); !why.empty()) {
      summary.add("not-replayed (" + why + ")");
      continue;
    }
    summary.judge(exchange.name, [&] { replay(nodes, exchange); });
    summary.add(exchange.responses.empty() ? "unanswered" : "answered");
  }
}

TEST_CASE("malformed input has the recorded result on a live server") {
  golden::Summary summary("remoting malformed, live");
  Nodes nodes;
  for (const json& vector : golden::load("remoting", "malformed.jsonl")) {
    const std::string after = text(vector, "connection_after");
    if (text(vector, "name").find("_to_") != std::string::npos || after.starts_with("open (")) {
      summary.add("not-replayed");
      continue;
    }
    const bool is_closed = after.starts_with("closed");
    summary.judge(vector, [&] {
      const auto replies = static_cast<std::size_t>(vector.value("replies", 0));
      const auto received = golden::exchange(
          nodes.loop(), nodes.at(21501), {golden::from_hex(text(vector, "sent_hex"))},
          is_closed ? golden::Until::closed : golden::Until::response, replies);
      CHECK(received.is_closed == is_closed);
      REQUIRE(received.frames.size() == replies);
      if (replies != 0)
        CHECK(golden::to_hex(received.frames[0]) == text(vector, "reply_frame_hex"));
    });
    summary.add(is_closed ? "closed" : "answered");
  }
}

TEST_CASE("the connection is closed after a bad frame that follows a good one") {
  Nodes nodes;
  const auto malformed = golden::load("remoting", "malformed.jsonl");
  const auto bytes = [&](std::string_view name) {
    for (const json& vector : malformed)
      if (text(vector, "name") == name) return golden::from_hex(text(vector, "sent_hex"));
    return std::string();
  };
  const std::string good = bytes("good_plain");
  const std::string bad = bytes("unknown_type");
  if (good.empty() || bad.empty()) return;
  for (int i = 0; i < 20; ++i) {
    // In one segment, and in two.
    const auto requests = i % 2 == 0 ? std::vector{good + bad} : std::vector{good, bad};
    const auto received =
        golden::exchange(nodes.loop(), nodes.at(21501), requests, golden::Until::closed);
    CHECK(received.is_closed);
    CHECK(received.frames.size() == 1);
  }
}

}  // namespace remoting_exchanges_test
