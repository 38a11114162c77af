// The duplex protocol without I/O. The expected bytes are computed from GoAkt's layouts.

#include "goakt/remote/duplex/channel.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace channel_test {

using namespace goakt;
using namespace goakt::duplex;

namespace {

std::string unhex(std::string_view digits) {
  std::string bytes;
  for (std::size_t i = 0; i < digits.size(); ++i)
    if (digits[i] != ' ')
      bytes += static_cast<char>(std::stoi(std::string(digits.substr(i++, 2)), nullptr, 16));
  return bytes;
}

std::string raw_frame(FrameHeader header, std::string_view body) {
  wire::Buffer out;
  append_frame(out, header, body);
  return std::string(out.view());
}

// One side of a connection, which records what it receives.
struct Side final : Receiver {
  Side(Role role, const Hello& agreed = {}, std::size_t chunk_size = 1024)
      : channel(role, agreed, chunk_size) {}

  void on_message(const duplex::Message& message, std::size_t cost) override {
    received.push_back(std::string(message.receiver) + ':' + std::string(message.payload));
    costs += cost;
  }

  void on_tells(const wire::Batch& tells, const duplex::Message&, std::size_t) override {
    for (const auto& tell : tells.messages)
      received.push_back(std::string(tell.receiver) + ':' + std::string(tell.payload));
  }

  void on_error(std::uint64_t, const wire::RemoteError& error) override {
    received.push_back(error.message);
  }

  void send(std::string_view receiver, std::string payload, Order order = Order::keep,
            FrameType kind = FrameType::data) {
    auto owner = net::Bytes::own(std::move(payload));
    const duplex::Message message{
        .kind = kind,
        .correlation = order == Order::any ? channel.next_correlation() : 0,
        .receiver = receiver,
        .serializer = Serializer::custom,
        .payload = owner.view()};
    REQUIRE(channel.send(message, std::move(owner), order));
  }

  std::string output() { return std::string(channel.take_output(1 << 30).view()); }

  // Returns false if the connection must be closed.
  bool receive(std::string_view bytes) {
    unread += bytes;
    const auto consumed = channel.receive(unread, *this);
    if (consumed) unread.erase(0, *consumed);
    return consumed.has_value();
  }

  Channel channel;
  std::string unread;
  std::vector<std::string> received;
  std::size_t costs = 0;
};

using Texts = std::vector<std::string>;
const std::string kLarge(5000, 'x');

}  // namespace

TEST_CASE("duplex frames have GoAkt's layout") {
  CHECK(raw_frame({FrameType::data, 3, 1, 7}, std::string(42, ' ')).substr(0, kHeaderSize) ==
        unhex("02 03 03 01 0000002a 0000000000000007"));
  wire::Buffer hello;
  append_hello(hello, FrameType::hello, {.lane = 1});
  CHECK(hello.view() == unhex("02 01 00 01 00000015 0000000000000000 0805 2801 4080808008 "
                              "4880808008 5080808008 5804"));
  Side acceptor(Role::acceptor, {.lane = 1});
  acceptor.channel.grant(4 * 1024 * 1024);
  CHECK(acceptor.output() == unhex("02 07 00 01 00000004 0000000000000000 80808002"));
  CHECK(acceptor.receive(raw_frame({.lane = 1}, unhex("00 01 61 00 01 62 00 01 74 02") + "body")));
  CHECK(acceptor.received == Texts{"b:body"});
}

TEST_CASE("the handshake yields the minima, and no compression unless both sides have the same") {
  const Hello agreed = negotiate(
      {.compression = net::Compression::zstd, .is_goaktd = true},
      {.revision = 3, .lane = 9, .compression = net::Compression::gzip, .window = 65'536});
  CHECK(agreed == Hello{.revision = 3, .lane = 9, .window = 65'536});
  for (std::uint32_t revision = 1; revision <= 6; ++revision)
    CHECK(negotiate({}, {.revision = revision}).revision == std::min(revision, 5U));
}

TEST_CASE("limits of zero in a handshake select the defaults, and revision zero is refused") {
  const auto parsed = [](const Hello& hello) {
    wire::Buffer frame;
    append_hello(frame, FrameType::hello, hello);
    return parse_hello(**next_frame(frame.view(), kMaxHelloSize), FrameType::hello);
  };
  CHECK(parsed({.max_frame_size = 0, .max_message_size = 0, .window = 0, .max_chunk_groups = 0}) ==
        Hello{.max_frame_size = wire::kSmallestMaxFrameSize});
  CHECK(!parsed({.revision = 0}));
}

TEST_CASE("chunked tells keep their place, however the stream is split") {
  Side dialer(Role::dialer);
  dialer.send("a", "1");
  dialer.send("a", kLarge);
  dialer.send("a", "2");
  const std::string stream = dialer.output();
  for (const std::size_t step : {std::size_t{1}, std::size_t{17}, stream.size()}) {
    Side acceptor(Role::acceptor);
    for (std::size_t at = 0; at < stream.size(); at += step)
      REQUIRE(acceptor.receive(stream.substr(at, step)));
    CHECK(acceptor.received == Texts{"a:1", "a:" + kLarge, "a:2"});
  }
}

TEST_CASE("a small ask passes a large one that is being sent") {
  Side dialer(Role::dialer);
  Side acceptor(Role::acceptor);
  dialer.send("a", kLarge, Order::any);
  REQUIRE(acceptor.receive(dialer.channel.take_output(1).view()));
  dialer.send("b", "small", Order::any);
  REQUIRE(acceptor.receive(dialer.output()));
  CHECK(acceptor.received == Texts{"b:small", "a:" + kLarge});
}

TEST_CASE("messages wait for credit without loss, while pings pass") {
  Side dialer(Role::dialer, {.window = 4096});
  Side acceptor(Role::acceptor, {.window = 4096});
  for (int i = 0; i < 100; ++i) dialer.send("a", std::string(100, 'x'));
  REQUIRE(acceptor.receive(dialer.output()));
  CHECK(acceptor.costs <= 4096);
  dialer.channel.ping();
  REQUIRE(acceptor.receive(dialer.output()));
  CHECK(acceptor.output().size() == kHeaderSize);
  for (int round = 0; round < 3; ++round) {
    acceptor.channel.grant(std::exchange(acceptor.costs, 0));
    REQUIRE(dialer.receive(acceptor.output()));
    REQUIRE(acceptor.receive(dialer.output()));
  }
  CHECK(acceptor.received.size() == 100);
}

TEST_CASE("messages without an owner are copied, and keep their order while they wait") {
  Side dialer(Role::dialer, {.window = 4096});
  Side acceptor(Role::acceptor, {.window = 4096});
  Texts sent;
  for (std::size_t i = 0; i < 30; ++i) {
    const std::string payload(i % 10 == 9 ? 3000 : 500, static_cast<char>('A' + i));
    REQUIRE(dialer.channel.send(
        {.receiver = "a", .serializer = Serializer::custom, .payload = payload}, {}, Order::keep));
    sent.push_back("a:" + payload);
  }
  // A congested transport takes the new entry of the table, but no message.
  REQUIRE(acceptor.receive(dialer.channel.take_output(0).view()));
  CHECK(acceptor.received.empty());
  for (int round = 0; round < 30; ++round) {
    REQUIRE(acceptor.receive(dialer.output()));
    acceptor.channel.grant(std::exchange(acceptor.costs, 0));
    REQUIRE(dialer.receive(acceptor.output()));
  }
  CHECK(acceptor.received == sent);
  CHECK(dialer.channel.queued_bytes() == 0);
}

TEST_CASE("chunked replies of more than a window do not stall") {
  Side dialer(Role::dialer, {.window = 4096});
  Side acceptor(Role::acceptor, {.window = 4096});
  for (int i = 0; i < 5; ++i) acceptor.send({}, kLarge, Order::any, FrameType::reply);
  for (int round = 0; round < 20; ++round) {
    REQUIRE(dialer.receive(acceptor.output()));
    REQUIRE(acceptor.receive(dialer.output()));
  }
  CHECK(dialer.received == Texts(5, ':' + kLarge));
}

TEST_CASE("an aborted group and a fifth group leave the lane usable") {
  Side dialer(Role::dialer);
  Side acceptor(Role::acceptor);
  for (std::uint64_t group = 1; group <= 5; ++group)
    REQUIRE(acceptor.receive(
        raw_frame({FrameType::chunk, kFirstChunk, 0, group}, unhex("00 8020 61"))));
  REQUIRE(dialer.receive(acceptor.output()));
  CHECK(dialer.received == Texts{"too many large transfers"});
  REQUIRE(acceptor.receive(raw_frame({FrameType::chunk, kLastChunk, 0, 1}, unhex("01"))));
  dialer.send("a", kLarge);
  REQUIRE(acceptor.receive(dialer.output()));
  CHECK(acceptor.received == Texts{"a:" + kLarge});
}

TEST_CASE("addresses beyond a full table are sent with each message") {
  Side dialer(Role::dialer);
  Side acceptor(Role::acceptor);
  for (std::size_t i = 0; i <= kTableSize; ++i) dialer.send(std::to_string(i), "x");
  REQUIRE(acceptor.receive(dialer.output()));
  CHECK(acceptor.received.back() == "8192:x");
}

TEST_CASE("a batch of tells is delivered whole or not at all, and table ids may have gaps") {
  Side acceptor(Role::acceptor);
  REQUIRE(acceptor.receive(raw_frame({.type = FrameType::table}, unhex("00 07 01 61"))));
  const std::string head = unhex("0000 0000 0016") + std::string(kTellBatchType) + '\0';
  for (const char* batch : {"000001", "00000001", "00000001 00000000", "00000001 00000000 010500",
                            "00000001 0000 07 00 0178 ff", "00000001 0000 07 00 0179"})
    REQUIRE(acceptor.receive(raw_frame({}, head + unhex(batch))));
  CHECK(acceptor.received == Texts{"a:y"});
}

TEST_CASE("violations of the protocol close the connection") {
  const auto reaction = [](const std::string& bytes) -> std::string {
    Side acceptor(Role::acceptor);
    if (acceptor.receive(bytes)) return "open";
    return acceptor.output().empty() ? "silent" : "error";
  };
  CHECK(reaction(raw_frame({.flags = 0x10}, {})) == "silent");
  CHECK(reaction(raw_frame({.flags = kExpectsReply}, {})) == "silent");
  CHECK(reaction(raw_frame({.type = FrameType::ping, .lane = 1}, {})) == "error");
  CHECK(reaction(raw_frame({.type = FrameType::hello}, {})) == "error");
  CHECK(reaction(raw_frame({}, unhex("01 02 03 00"))) == "error");
  for (const char* entry : {"01 00 01 78", "01 01 00", "01 01 02 61"})
    CHECK(reaction(raw_frame({.type = FrameType::table}, unhex(entry))) == "error");
  CHECK(reaction(raw_frame({.type = FrameType::table}, unhex("01 01 8827") + kLarge)) == "error");
  for (const char* chunk : {"01 05 61", "00 00", "00 01 6161"})
    CHECK(reaction(raw_frame({FrameType::chunk, kFirstChunk, 0, 1}, unhex(chunk))) == "error");
  CHECK(reaction(raw_frame({.type = FrameType::credit}, unhex("80"))) == "open");
}

TEST_CASE("a silent peer is dropped, and an idle one that answers pings is not") {
  Side dialer(Role::dialer);
  Side acceptor(Role::acceptor);
  for (int i = 0; i < 20; ++i) {
    REQUIRE(dialer.channel.tick());
    REQUIRE(acceptor.receive(dialer.output()));
    REQUIRE(dialer.receive(acceptor.output()));
  }
  for (int i = 0; i < Channel::kMaxSilentTicks; ++i) CHECK(dialer.channel.tick());
  CHECK(!dialer.channel.tick());
}

}  // namespace channel_test
