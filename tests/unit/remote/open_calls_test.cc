// The tables and caches that an ask passes on both nodes.

#include "goakt/remote/duplex/channel.h"
#include "goakt/remote/internal/call_table.h"
#include "goakt/remote/internal/duplex_connection.h"
#include "goakt/remote/internal/outgoing_ask.h"
#include "goakt/remote/wire/batch.h"
#include "tests/unit/remote/sockets.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace open_calls_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

// Replies with its label, the address of the sender and the message.
struct Mirror final : Actor {
  explicit Mirror(std::string text) : label(std::move(text)) {}

  StringValue reflect(const StringValue& message, ReceiveContext& ctx) {
    return words(label + ' ' + ctx.sender().path() + ' ' + message.value());
  }

  static constexpr auto handles = handlers(&Mirror::reflect);

  std::string label;
};

// Never replies.
struct Mute final : Actor {
  explicit Mute(std::atomic<bool>* asked) : was_asked(asked) {}

  Task<StringValue> wait(const StringValue&, ReceiveContext& ctx) {
    *was_asked = true;
    static_cast<void>(co_await ctx.sleep(kNever));
    co_return StringValue();
  }

  static constexpr auto handles = handlers(&Mute::wait);

  std::atomic<bool>* was_asked;
};

// Sends asks with deliver_or_return(), and answers those that come back.
struct Returning final : RemoteRoute {
  explicit Returning(std::shared_ptr<RemoteRoute> next) : route(std::move(next)) {}

  Status deliver(const Address& to, Envelope* envelope) override {
    Message message(envelope);
    return route->deliver_or_return(to, message, [](const Address& missing, Message ask) {
      const std::string text = ask.as<StringValue>()->value() + " from " + missing.text();
      RemoteAccess::answer(ask.get()->origin, Message::of(words(text)));
    });
  }

  void watch(const Address&, const Pid&, std::function<void(Status)>) override {}

  void unwatch(const Address&, const Pid&) override {}

  void command(const Address&, RemoteCommand, Duration, std::function<void(Status)>) override {}

  std::shared_ptr<RemoteRoute> route;
};

// Passes asks to a connection that the test's thread runs.
struct DirectRoute final : RemoteRoute {
  DirectRoute(const RemoteAccess& access, ClientConnection& to) : runtime(access), connection(to) {}

  Status deliver(const Address&, Envelope* envelope) override {
    const Message dropped(envelope);
    return fail(ErrorCode::invalid_message);
  }

  Status deliver_or_return(const Address& to, Message& message, OnMissing on_missing) override {
    GOAKT_TRY(OutgoingAsk ask,
              OutgoingAsk::of(runtime, options, to, message, std::move(on_missing)));
    connection.ask(std::move(ask), TimePoint::max());
    return {};
  }

  void watch(const Address&, const Pid&, std::function<void(Status)>) override {}

  void unwatch(const Address&, const Pid&) override {}

  void command(const Address&, RemoteCommand, Duration, std::function<void(Status)>) override {}

  const RemoteAccess runtime;
  ClientConnection& connection;
  const ClientOptions options{.serializers = std::make_shared<wire::Serializers>()};
};

// The two directions of a connection that the test's thread runs.
struct Pipe {
  std::shared_ptr<net::ConnectionHandler> handler;
  std::string sent;
};

struct PipeTransport final : Transport {
  explicit PipeTransport(Pipe& shared) : pipe(shared) {}

  void start(std::shared_ptr<net::ConnectionHandler> handler) override {
    pipe.handler = std::move(handler);
  }

  Status send(net::Bytes bytes) override {
    pipe.sent += bytes.view();
    return {};
  }

  bool is_congested() const override { return false; }

  void pause() override {}

  void resume() override {}

  void close() override {}

  bool post(net::Function<void()>) override { return false; }

  Pipe& pipe;
};

// The result is the text of the reply, or that of the error.
std::future<std::string> begin_ask(const Pid& to, const Pid& from, const std::string& text) {
  const auto result = std::make_shared<std::promise<std::string>>();
  std::future<std::string> future = result->get_future();
  RemoteAccess(*to.system())
      .ask_async(to, Message::of(words(text)), from, kTimeout, [result](Result<Message> reply) {
        result->set_value(reply ? reply->as<StringValue>()->value() : reply.error().message());
      });
  return future;
}

}  // namespace

TEST_CASE("the table of calls finds each call while it grows and others stay open") {
  duplex::Channel channel(duplex::Role::dialer, {});
  CallTable<int> table;
  CHECK(!table.take(1));
  std::map<std::uint64_t, int> open;
  for (int i = 0; i < 1000; ++i) {
    const std::uint64_t correlation = table.reserve(channel);
    table.add(correlation, i);
    CHECK(!table.take(correlation + (1 << 20)));
    if (i % 7 == 0)
      open.emplace(correlation, i);
    else
      CHECK(bool(table.take(correlation) == i));
  }
  table.trim();
  const auto all = table.select([](int) { return true; });
  CHECK(all.size() == open.size());
  CHECK(std::ranges::is_sorted(all));
  for (const auto& [correlation, call] : open) {
    CHECK(bool(table.take(correlation) == call));
    CHECK(!table.take(correlation));
  }
  CHECK(table.empty());
}

TEST_CASE("the table of calls shrinks after a burst although calls stay open") {
  duplex::Channel channel(duplex::Role::dialer, {});
  CallTable<int> table;
  for (int i = 1; i <= 1000; ++i) table.add(table.reserve(channel), i);
  // These two need 128 entries.
  for (std::uint64_t i = 1; i <= 1000; ++i)
    if (i != 1 && i != 65) CHECK(table.take(i).has_value());
  table.trim();
  CHECK(table.capacity() == 128);
  CHECK(table.take(1).value_or(0) == 1);
  CHECK(table.take(65).value_or(0) == 65);
}

TEST_CASE("asks of all sizes have their own senders and replies, in both protocols") {
  for (const Protocol protocol : {Protocol::duplex, Protocol::legacy}) {
    const SocketNode near({}, {.tell_timeout = kTimeout, .protocols = {protocol}});
    const SocketNode far;
    REQUIRE(far.system->spawn<Mirror>("mirror", SpawnOptions(), "m"));
    const Pid mirror = near.pid(far.endpoint().port(), "mirror");
    std::vector<Pid> senders;
    for (const char* name : {"a", "b", "c"}) {
      const auto spawned = near.system->spawn<Mirror>(name, SpawnOptions(), "");
      REQUIRE(spawned);
      senders.push_back(*spawned);
    }
    // The second round reuses the entries of the first, and its cached handles.
    for (int round = 0; round < 2; ++round) {
      std::vector<std::pair<std::string, std::future<std::string>>> asks;
      for (std::size_t size = 1; size < 1'000'000; size *= 3) {
        const Pid& sender = senders[asks.size() % senders.size()];
        const std::string text(size, static_cast<char>('a' + round));
        asks.emplace_back("m " + sender.path() + ' ' + text, begin_ask(mirror, sender, text));
      }
      for (auto& [expected, reply] : asks) CHECK(bool(reply.get() == expected));
    }
  }
}

TEST_CASE("a connection does not use the cached handle of an actor that has ended") {
  const SocketNode near({}, {.tell_timeout = kTimeout});
  const SocketNode far;
  const Pid mirror = near.pid(far.endpoint().port(), "mirror");
  for (const std::string label : {"first", "second"}) {
    const auto actor = far.system->spawn<Mirror>("mirror", SpawnOptions(), label);
    REQUIRE(actor);
    for (int i = 0; i < 2; ++i) CHECK(begin_ask(mirror, {}, "x").get().starts_with(label));
    REQUIRE(actor->stop_blocking(kTimeout));
  }
  const auto missing = mirror.ask<StringValue>(words("x"), kTimeout);
  CHECK((!missing && missing.error().is(ErrorCode::actor_not_found)));
}

TEST_CASE("a node that does not have a grain gives back an ask that may be returned") {
  for (const Protocol protocol : {Protocol::duplex, Protocol::legacy}) {
    const SocketNode near({}, {.tell_timeout = kTimeout});
    const SocketNode far({}, {.protocols = {protocol}});
    const std::string path = far.path(GrainId("cart", "7").path());
    const auto grain = near.client->remote_actor(*Address::parse(path));
    REQUIRE(grain);
    const RemoteAccess& runtime = near.client->runtime();
    const auto returning =
        runtime.handles().make_pid(grain->address, std::make_shared<Returning>(grain->route));
    const auto plain = runtime.handles().make_pid(grain->address, grain->route);
    REQUIRE((returning && plain));
    for (const std::string& text : {std::string("x"), std::string(5000, 'x')})
      CHECK(bool(begin_ask(*returning, {}, text).get() == text + " from " + path));
    // For any other ask, the node tries to activate the grain.
    CHECK(begin_ask(*plain, {}, "x").get().ends_with(error_text(ErrorCode::grain_not_registered)));
  }
}

TEST_CASE("an ask that may be returned also comes back from a node that stops or has gone") {
  const SocketNode near({}, {.tell_timeout = kTimeout});
  const SocketNode far;
  const auto comes_back = [&](std::uint16_t port) {
    const std::string path = SocketNode::path_at(port, GrainId("cart", "7").path());
    const auto grain = near.client->remote_actor(*Address::parse(path));
    REQUIRE(grain);
    const auto returning = near.client->runtime().handles().make_pid(
        grain->address, std::make_shared<Returning>(grain->route));
    REQUIRE(returning);
    return begin_ask(*returning, {}, "x").get() == "x from " + path;
  };
  REQUIRE(comes_back(far.endpoint().port()));  // opens the connection
  far.server->close();
  CHECK(comes_back(far.endpoint().port()));
  CHECK(comes_back(1));
}

TEST_CASE("an ask that may be returned is not sent to a node that has fallen silent") {
  const auto clock = std::make_shared<FakeClock>();
  const SocketNode node({}, {}, {.clock = clock, .seed = 1});
  const RemoteAccess& runtime = node.client->runtime();
  Pipe pipe;
  std::shared_ptr<ClientConnection> connection;
  DuplexConnection::start(runtime, std::make_unique<PipeTransport>(pipe),
                          {Traffic::asks, false, kNever, std::make_shared<wire::Serializers>()},
                          [&](Result<std::shared_ptr<ClientConnection>> opened) {
                            if (opened) connection = *opened;
                          });
  wire::Buffer hello;
  duplex::append_hello(hello, duplex::FrameType::hello_ack, {.lane = 2, .is_goaktd = true});
  pipe.handler->on_data(hello.view());
  REQUIRE(bool(connection));
  const auto grain = runtime.handles().make_pid(
      *Address::parse(SocketNode::path_at(1, GrainId("cart", "7").path())),
      std::make_shared<Returning>(std::make_shared<DirectRoute>(runtime, *connection)));
  REQUIRE(grain);
  const auto comes_back = [&] {
    return begin_ask(*grain, {}, "x").wait_for(Duration::zero()) == std::future_status::ready;
  };
  CHECK(!comes_back());
  CHECK(!comes_back());
  clock->advance(std::chrono::seconds(2));
  CHECK(comes_back());
  wire::Buffer pong;
  duplex::append_frame(pong, {.type = duplex::FrameType::pong, .lane = 2}, {});
  pipe.handler->on_data(pong.view());
  CHECK(!comes_back());
  connection->close();
}

TEST_CASE("the open asks of a duplex connection fail when the server closes") {
  std::atomic<bool> was_asked = false;
  const SocketNode near({}, {.tell_timeout = kTimeout});
  const SocketNode far;
  REQUIRE(far.system->spawn<Mute>("mute", SpawnOptions(), &was_asked));
  auto reply = begin_ask(near.pid(far.endpoint().port(), "mute"), {}, "x");
  REQUIRE(eventually([&] { return was_asked.load(); }));
  far.server->close();
  CHECK(reply.get() == "remote send failed\nremoting is not enabled");
}

TEST_CASE("the permissions of a client also apply to the asks of the duplex protocol") {
  const SocketNode node;
  Service service(*node.system);
  Pipe pipe;
  service.accept(std::make_unique<PipeTransport>(pipe), {}, PeerIdentity::client);
  duplex::Channel channel(duplex::Role::dialer, {.is_goaktd = true});
  wire::Buffer hello;
  duplex::append_hello(hello, duplex::FrameType::hello, channel.agreed());
  pipe.handler->on_data(hello.view());
  const auto response_to_ask = [&](const std::string& sender, const std::string& receiver) {
    pipe.sent.clear();
    REQUIRE(channel.send({.correlation = channel.next_correlation(),
                          .sender = sender,
                          .receiver = receiver,
                          .serializer = duplex::Serializer::custom,
                          .payload = payload_of("x")},
                         {}, duplex::Order::any));
    pipe.handler->on_data(channel.take_output(1 << 20).view());
    return pipe.sent;
  };
  const auto has = [](const std::string& bytes, std::string_view text) {
    return bytes.find(text) != std::string::npos;
  };
  CHECK(has(response_to_ask(node.path("a"), node.path("b")), "a client may not name a sender"));
  CHECK(has(response_to_ask("", node.path("GoAktRootGuardian")), "a client may not send"));
  CHECK(has(response_to_ask("", node.path("nobody")), "not found"));
}

TEST_CASE("a single ask and its reply have the size limits of a batch of one") {
  const std::string receiver = SocketNode::path_at(1, "actor");
  const std::string metadata(10, '\0');
  for (std::size_t size = 860; size < 920; ++size) {
    const std::string payload(size, 'x');
    wire::Buffer frame;
    wire::BatchWriter writer(frame, wire::OpenFrame(frame, wire::kAskType, metadata), 1000);
    CHECK(wire::check_ask_size({}, receiver, metadata.size(), size, 1000).has_value() ==
          writer.add({}, receiver, wire::OutgoingPayload::raw_view(payload)).has_value());
  }
  const std::size_t largest = wire::kLargestMaxFrameSize - 8 - wire::kAskResponseType.size() - 5;
  CHECK(wire::check_reply_size(largest));
  CHECK(!wire::check_reply_size(largest + 1));
}

}  // namespace open_calls_test
