// The duplex protocol between nodes, over sockets.

#include "goakt/base/async/completion.h"
#include "goakt/remote/duplex/channel.h"
#include "goakt/remote/idle_connection.h"
#include "goakt/remote/internal/tell_order.h"
#include "goakt/remote/wire/member_requests.h"
#include "tests/unit/net/identity.h"
#include "tests/unit/remote/sockets.h"

#include <atomic>
#include <future>
#include <internal/remoting.pb.h>
#include <optional>
#include <vector>

namespace duplex_test {

using namespace goakt;
using namespace goakt::remote;
using namespace std::chrono_literals;
using google::protobuf::Int32Value;

namespace {

struct Echo final : Actor {
  StringValue echo(const StringValue& message) { return message; }

  static constexpr auto handles = handlers(&Echo::echo);
};

// Replies with the idempotency keys and the callers of all messages so far.
struct KeyLog final : Actor {
  StringValue note(const StringValue&, ReceiveContext& ctx) {
    keys += !ctx.context() ? "-" : ctx.context()->idempotency_key;
    keys += ctx.caller().subject();
    return words(keys);
  }

  static constexpr auto handles = handlers(&KeyLog::note);

  std::string keys;
};

// Counts the tells that arrive in their order.
struct Sequence final : Actor {
  explicit Sequence(std::atomic<int>* counter) : next(counter) {}

  void count(const StringValue& message) {
    if (message.value() == std::to_string(*next)) ++*next;
  }

  Int32Value total(const Int32Value&) const {
    Int32Value value;
    value.set_value(*next);
    return value;
  }

  static constexpr auto handles = handlers(&Sequence::count, &Sequence::total);

  std::atomic<int>* next;
};

// Replies when the test opens the gate.
struct Gated final : Actor {
  Gated(std::atomic<int>* counter, std::shared_future<void> opened)
      : entered(counter), gate(std::move(opened)) {}

  StringValue pass(const StringValue& message) {
    ++*entered;
    gate.wait();
    return message;
  }

  static constexpr auto handles = handlers(&Gated::pass);

  std::atomic<int>* entered;
  std::shared_future<void> gate;
};

SocketNode node_with(Protocol protocol, net::Compression codec = net::Compression::none) {
  return SocketNode({.compression = codec}, {.tell_timeout = kTimeout, .protocols = {protocol}});
}

// A node whose timers fire only in advance().
struct TimedNode {
  explicit TimedNode(const ClientOptions& options = {})
      : node({}, options, {.clock = clock, .seed = 1}) {}

  void advance(Duration duration) const {
    clock->advance(duration);
    node.system->run_until_idle();
  }

  const std::shared_ptr<FakeClock> clock = std::make_shared<FakeClock>();
  const SocketNode node;
};

// One side of a connection on a plain socket, which behaves as GoAkt 4.6 does according to its
// source.
class RawPeer final : duplex::Receiver {
 public:
  RawPeer(const RawSocket& socket, duplex::Role role, const duplex::Hello& hello = {})
      : socket_(socket), channel_(role, hello) {}

  // These return false if the other side closes the connection instead.
  bool dial() {
    write_hello(duplex::FrameType::hello);
    return !read().empty();
  }

  bool accept() {
    if (read().empty()) return false;
    write_hello(duplex::FrameType::hello_ack);
    return true;
  }

  void send(const duplex::Message& message) {
    auto owner = net::Bytes::own(std::string(message.payload));
    duplex::Message owned = message;
    owned.payload = owner.view();
    REQUIRE(channel_.send(owned, std::move(owner), duplex::Order::keep));
    socket_.write(channel_.take_output(1 << 30).view());
  }

  struct Received {
    std::uint64_t correlation;
    std::string type;
    std::string payload;
  };

  // Returns nothing at the end of the stream.
  std::optional<Received> receive() {
    while (!received_) {
      const std::string frame = read();
      if (frame.empty() || !channel_.receive(frame, *this)) break;
    }
    return std::exchange(received_, std::nullopt);
  }

 private:
  void write_hello(duplex::FrameType type) {
    wire::Buffer frame;
    duplex::append_hello(frame, type, channel_.agreed());
    socket_.write(frame.view());
  }

  std::string read() const {
    const std::string header = socket_.read(duplex::kHeaderSize);
    if (header.size() < duplex::kHeaderSize) return {};
    return header + socket_.read(load_big_endian<std::uint32_t>(header.data() + 4));
  }

  void on_message(const duplex::Message& message, std::size_t) override {
    received_ = {message.correlation, std::string(message.type), std::string(message.payload)};
  }

  const RawSocket& socket_;
  duplex::Channel channel_;
  std::optional<Received> received_;
};

constexpr ProtocolOptions kWithGoakt{.allow_duplex_with_goakt = true};

}  // namespace

TEST_CASE("nodes connect with each codec and TLS unless they are pinned to different protocols") {
  using enum net::Compression;
  const net::Identity identity("node", nullptr, "IP:127.0.0.1");
  const auto server_tls =
      *net::TlsContext::server({.certificate = identity.certificate(), .key = identity.key()});
  const auto client_tls = *net::TlsContext::client({.authorities = identity.certificate()});
  const auto connects = [&](Protocol dialer, Protocol acceptor, net::Compression codec, bool tls) {
    const ServerOptions server{.compression = codec, .tls = tls ? server_tls : nullptr};
    const SocketNode near(server, {.tell_timeout = kTimeout, .protocols = {dialer}}, {},
                          tls ? client_tls : nullptr);
    const SocketNode far(server, {.protocols = {acceptor}});
    REQUIRE(far.system->spawn<Echo>("echo"));
    const auto reply =
        near.pid(far.endpoint().port(), "echo").ask<StringValue>(words("x"), kTimeout);
    if (!reply) CHECK(!reply.error().is(ErrorCode::request_timeout));
    return reply.has_value();
  };
  const auto protocols = {Protocol::legacy, Protocol::automatic, Protocol::duplex};
  for (const net::Compression codec : {none, gzip, zstd, brotli})
    for (const Protocol dialer : protocols)
      for (const Protocol acceptor : protocols) {
        INFO(net::to_string(codec), " ", int(dialer), " to ", int(acceptor));
        const bool agree =
            dialer == acceptor || dialer == Protocol::automatic || acceptor == Protocol::automatic;
        CHECK(connects(dialer, acceptor, codec, false) == agree);
        CHECK(connects(dialer, acceptor, codec, true) == agree);
      }
}

TEST_CASE("tells and asks keep their idempotency keys in both protocols") {
  for (const Protocol protocol : {Protocol::legacy, Protocol::duplex}) {
    const SocketNode near = node_with(protocol);
    const SocketNode far = node_with(protocol);
    REQUIRE(far.system->spawn<KeyLog>("log"));
    const PidOf<KeyLog> log(near.pid(far.endpoint().port(), "log"));
    REQUIRE(log.tell(with_key("a", words("x"))));
    REQUIRE(log.tell(words("x")));
    REQUIRE(log.tell(with_key("B", words("x"))));
    const Result<StringValue> reply = log.ask(with_key("c", words("x")), kTimeout);
    REQUIRE(reply);
    CHECK(reply->value() == "a-Bc");

    const auto alice = goakt::Caller::user("Alice");
    REQUIRE(log.tell(with_caller(alice, words("x"))));
    // A value of a context never becomes a caller.
    REQUIRE(log.tell(Message::of(words("x"))
                         .with_context(make_context(
                             {{std::string(wire::kCallerHeader), std::string(alice.encode())}}))));
    const Result<StringValue> last =
        log.ask(with_caller(alice, with_key("d", words("x"))), kTimeout);
    REQUIRE(last);
    CHECK(last->value() == "a-BcAlice-dAlice");
  }
}

TEST_CASE("ten thousand requests in flight share one duplex connection") {
  const SocketNode near = node_with(Protocol::automatic);
  const SocketNode far = node_with(Protocol::automatic);
  REQUIRE(far.system->spawn<Echo>("echo"));
  std::vector<std::future<Result<std::string>>> replies;
  for (int i = 0; i < 10'000; ++i) {
    const std::string frame = request_of<internalpb::RemoteAskRequest>(
        far.path("echo"), {"ask " + std::to_string(i) + '.'});
    internalpb::RemoteAskRequest ask;
    REQUIRE(
        ask.ParseFromString(std::string(wire::parse_frame(frame, wire::FrameKind::request)->body)));
    replies.push_back(send_message(*near.client, far.endpoint().port(), ask, kTimeout));
  }
  for (std::size_t i = 0; i < replies.size(); ++i)
    REQUIRE(replies[i].get().value_or("").ends_with("ask " + std::to_string(i) + '.'));
  CHECK(far.server->connections() == 1);
}

TEST_CASE("an ask and a reply of several megabytes cross a duplex connection") {
  const SocketNode near = node_with(Protocol::duplex);
  const SocketNode far = node_with(Protocol::duplex);
  REQUIRE(far.system->spawn<Echo>("echo"));
  const std::string large(9 * 1024 * 1024, 'x');
  for (int i = 0; i < 2; ++i) {  // more than the window
    const auto reply =
        near.pid(far.endpoint().port(), "echo").ask<StringValue>(words(large), kTimeout);
    REQUIRE(reply);
    CHECK(bool(reply->value() == large));
  }
}

TEST_CASE("tells are acknowledged and keep their order, with duplex and after a fall-back") {
  for (const Protocol protocol : {Protocol::duplex, Protocol::legacy}) {
    std::atomic<int> next = 0;
    const SocketNode near = node_with(Protocol::automatic);
    const SocketNode far = node_with(protocol);
    REQUIRE(far.system->spawn<Sequence>("sequence", SpawnOptions(), &next));
    const Pid pid = near.pid(far.endpoint().port(), "sequence");
    for (int i = 0; i < 5000; ++i) REQUIRE(pid.tell(words(std::to_string(i))));
    CHECK(eventually([&] { return next == 5000 && near.client->stats().pending_tells == 0; }));
    CHECK(near.client->stats().failed_tells == 0);
  }
}

TEST_CASE("an ask does not overtake earlier tells to its actor") {
  for (const Protocol protocol : {Protocol::duplex, Protocol::legacy}) {
    std::atomic<int> next = 0;
    const SocketNode near = node_with(protocol);
    const SocketNode far = node_with(protocol);
    REQUIRE(far.system->spawn<Sequence>("sequence", SpawnOptions(), &next));
    const Pid pid = near.pid(far.endpoint().port(), "sequence");
    for (int sent = 0; sent < 3000;) {
      for (int i = 0; i < 30; ++i) REQUIRE(pid.tell(words(std::to_string(sent++))));
      REQUIRE(pid.ask<Int32Value>(Int32Value(), kTimeout).value_or(Int32Value()).value() == sent);
    }
  }
}

TEST_CASE("replies arrive in any order, and a timeout or a late reply disturbs no other ask") {
  std::atomic<int> entered = 0;
  std::promise<void> gate;
  const SocketNode near = node_with(Protocol::duplex);
  const SocketNode far({}, {}, {.workers = 2});
  REQUIRE(far.system->spawn<Gated>("gated", SpawnOptions(), &entered, gate.get_future().share()));
  REQUIRE(far.system->spawn<Echo>("echo"));
  const Pid gated = near.pid(far.endpoint().port(), "gated");
  auto first =
      std::async(std::launch::async, [&] { return gated.ask<StringValue>(words("1"), kTimeout); });
  CHECK(eventually([&] { return entered == 1; }));
  CHECK(!gated.ask<StringValue>(words("2"), 20ms));
  CHECK(near.pid(far.endpoint().port(), "echo").ask<StringValue>(words("3"), kTimeout));
  gate.set_value();
  CHECK(first.get().value_or(StringValue()).value() == "1");
  CHECK(gated.ask<StringValue>(words("4"), kTimeout).value_or(StringValue()).value() == "4");
  CHECK(far.server->connections() == 1);
}

TEST_CASE("a blocked mailbox causes back-pressure and no loss, while other calls are answered") {
  std::atomic<int> entered = 0;
  std::promise<void> gate;
  const SocketNode near = node_with(Protocol::duplex);
  const SocketNode far({}, {}, {.workers = 2});
  SpawnOptions narrow;
  narrow.mailbox = Mailbox::bounded(1, Overflow::block);
  REQUIRE(far.system->spawn<Gated>("gated", narrow, &entered, gate.get_future().share()));
  REQUIRE(far.system->spawn<Echo>("echo"));
  const std::uint16_t port = far.endpoint().port();
  const Pid gated = near.pid(port, "gated");
  int accepted = 0;
  for (const StringValue large = words(std::string(1024 * 1024, 'x')); gated.tell(large);)
    ++accepted;

  CHECK(near.pid(port, "echo").ask<StringValue>(words("x"), kTimeout));
  CHECK(near.client->call({"127.0.0.1", port}, wire::FindActor{"gated"}, kTimeout).get());
  auto flushed = Completion<>::of([&](auto done) {
    near.client->runtime().handles().command(gated, RemoteCommand::flush, kTimeout,
                                             std::move(done));
  });
  CHECK(!flushed->is_done());

  gate.set_value();
  CHECK(flushed->wait());
  CHECK(eventually([&] { return entered == accepted && near.client->stats().pending_tells == 0; }));
  CHECK(near.client->stats().failed_tells == 0);
}

TEST_CASE("tells for a full mailbox delay no other actor, and arrive in order before an ask") {
  constexpr int kTells = 10'000;
  std::atomic<int> slow_next = 0;
  std::atomic<int> idle_next = 0;
  std::promise<void> gate;
  const SocketNode near = node_with(Protocol::duplex);
  const SocketNode far({}, {}, {.workers = 2});
  SpawnOptions narrow;
  narrow.mailbox = Mailbox::bounded(64, Overflow::block);
  const auto count = [&slow_next,
                      opened = gate.get_future().share()](ReceiveContext& ctx) -> Status {
    const auto* text = ctx.message<StringValue>();
    if (text == nullptr) return {};
    opened.wait();
    if (text->value() == std::to_string(slow_next)) ++slow_next;
    if (ctx.is_ask()) ctx.response(words(std::to_string(slow_next)));
    return {};
  };
  REQUIRE(far.system->spawn_function("slow", count, narrow));
  REQUIRE(far.system->spawn<Sequence>("idle", SpawnOptions(), &idle_next));
  const Pid slow = near.pid(far.endpoint().port(), "slow");
  const Pid idle = near.pid(far.endpoint().port(), "idle");
  for (int i = 0; i < kTells; ++i) {
    CHECK(slow.tell(words(std::to_string(i))));
    CHECK(idle.tell(words(std::to_string(i))));
  }
  CHECK(idle.ask<Int32Value>(Int32Value(), kTimeout).value_or(Int32Value()).value() == kTells);
  CHECK(near.client->stats().backlogged_tells > kTells - 200);
  CHECK(near.client->congested_actors(0s) == std::vector{far.path("slow")});
  // It would be refused if it did not wait, because the mailbox is full.
  const auto early = slow.ask<StringValue>(words("ask"), 50ms);
  CHECK((!early && early.error().is(ErrorCode::request_timeout)));

  gate.set_value();
  // These meet the backlog at each stage of its end.
  for (int i = kTells; i < 2 * kTells; ++i) CHECK(slow.tell(words(std::to_string(i))));
  Result<StringValue> total = slow.ask<StringValue>(words("ask"), kTimeout);
  CHECK(near.client->stats().backlogged_tells == 0);
  if (total)
    CHECK(total->value() == std::to_string(2 * kTells));
  else
    CHECK(total.error().is(ErrorCode::mailbox_full));
  CHECK(eventually([&] { return slow_next == 2 * kTells; }));
  CHECK(near.client->stats().failed_tells == 0);
}

TEST_CASE("the backlog of a full mailbox becomes dead letters with its connection") {
  std::atomic<int> entered = 0;
  std::promise<void> gate;
  const SocketNode near = node_with(Protocol::duplex);
  SocketNode far({}, {}, {.workers = 2});
  SpawnOptions narrow;
  narrow.mailbox = Mailbox::bounded(1, Overflow::block);
  REQUIRE(far.system->spawn<Gated>("gated", narrow, &entered, gate.get_future().share()));
  const Pid gated = near.pid(far.endpoint().port(), "gated");
  for (int i = 0; i < 5000; ++i) CHECK(gated.tell(words("x")));
  CHECK(eventually([&] {
    const ClientStats stats = near.client->stats();
    return stats.backlogged_tells == stats.pending_tells;
  }));
  far.loops.stop();
  CHECK(eventually([&] { return near.client->stats().pending_tells == 0; }));
  CHECK(near.system->dead_letters_count(gated.path()) >= 4998);
  gate.set_value();
}

TEST_CASE("requests that wait for tells are limited by their size, and expire") {
  TellOrder order;
  const TimePoint now = {};
  order.add_tell(1);
  order.add_tell(2);
  order.hold(2, {.bytes = 1, .expiry = now + 2s, .resume = {}});
  order.hold(1, {.bytes = 256 * 1024 * 1024, .expiry = now + 1s, .resume = {}});
  CHECK(order.is_full());
  CHECK(order.take_expired(now + 1s).size() == 1);
  CHECK(!order.is_full());
  CHECK(order.finish(1).empty());
  CHECK(order.finish(1).size() == 1);
  CHECK(!order.has_pending_tell(2));
}

TEST_CASE("the requests behind a backlog leave room for those to other actors") {
  TellOrder order;
  const auto hold = [&](std::uint64_t backlog, int count, bool is_limited = true) {
    for (int i = 0; i < count; ++i)
      order.hold_behind_backlog(backlog, 1,
                                {.bytes = 1, .expiry = {}, .resume = {}, .is_limited = is_limited});
  };
  hold(1, 16'384, false);
  CHECK(!order.is_full(1));
  hold(1, 16'384);
  CHECK(order.is_full(1));
  CHECK(!order.is_full(2));

  // These were accepted while they waited behind the tell buffer.
  hold(1, 65'536);
  CHECK(order.is_full(2));
  CHECK(!order.is_full());
  hold(2, 49'152);
  CHECK(order.is_full());

  CHECK(order.finish_backlog(1, 1).size() == 98'304);
  CHECK(!order.is_full(1));
  CHECK(order.is_full(2));
}

TEST_CASE("the time for which an ask waits behind tells counts towards its deadline") {
  std::promise<void> acknowledge;
  std::promise<Duration> remaining;
  const FakeNode far(
      [&, may_acknowledge = acknowledge.get_future().share()](const RawSocket& socket, int number) {
        const std::string request = read_frame(socket);
        if (number == 0)
          may_acknowledge.wait();
        else
          remaining.set_value(
              *wire::Metadata::parse(wire::parse_frame(request, wire::FrameKind::request)->metadata)
                   ->remaining);
        socket.write(response_to(request));
        return respond_to_all(socket);
      });

  struct Handler final : RemoteAskHandler {
    void on_reply(Result<Message>) override { has_ended = true; }

    std::atomic<bool> has_ended = false;
  } handler;

  const TimedNode near({.tell_timeout = kNever, .protocols = kFakeNodeProtocol});
  const Pid pid = near.node.pid(far.port(), "actor");
  CHECK(pid.tell(words("x")));
  near.node.client->runtime().ask(pid, internal::to_message(words("y")), {},
                                  near.clock->now() + 10s, handler);
  near.advance(4s);
  acknowledge.set_value();
  CHECK(remaining.get_future().get() == 6s);
  CHECK(eventually([&] { return handler.has_ended.load(); }));
}

TEST_CASE("a closed client fails requests to a node that it has not used before") {
  SocketNode near;
  near.client->close(Duration::zero());
  near.loops.stop();
  const auto found = near.client->call({"127.0.0.1", 9}, wire::FindActor{"actor"}, kTimeout).get();
  CHECK((!found && found.error().is(ErrorCode::remoting_disabled)));
}

TEST_CASE("a stopping node finishes open asks and refuses new ones") {
  std::atomic<int> entered = 0;
  std::promise<void> gate;
  const SocketNode near = node_with(Protocol::duplex);
  const SocketNode far({}, {}, {.workers = 2});
  REQUIRE(far.system->spawn<Gated>("gated", SpawnOptions(), &entered, gate.get_future().share()));
  const Pid gated = near.pid(far.endpoint().port(), "gated");
  auto open =
      std::async(std::launch::async, [&] { return gated.ask<StringValue>(words("1"), kTimeout); });
  CHECK(eventually([&] { return entered == 1; }));
  auto stopped = std::async(std::launch::async, [&] { return far.system->stop(); });
  CHECK(eventually([&] { return !far.system->is_running(); }));
  const auto refused = gated.ask<StringValue>(words("2"), kTimeout);
  CHECK((!refused && refused.error().is(ErrorCode::remoting_disabled)));
  gate.set_value();
  CHECK(open.get());
  CHECK(stopped.get());
}

TEST_CASE("a lost connection fails its open asks, and none is sent again") {
  const FakeNode far([](const RawSocket& socket, int) {
    RawPeer peer(socket, duplex::Role::acceptor, {.lane = 2, .is_goaktd = true});
    CHECK((peer.accept() && peer.receive()));
    return FakeNode::End::reset;
  });
  const SocketNode near = node_with(Protocol::automatic);
  const auto lost = near.pid(far.port(), "actor").ask<StringValue>(words("x"), kTimeout);
  CHECK((!lost && lost.error().is(ErrorCode::connection_lost)));
  CHECK(far.accepted() == 1);
}

TEST_CASE(
    "a legacy peer is probed after 30 seconds, and tells keep their order across the switch") {
  std::atomic<int> next = 0;
  std::atomic<int> next_at_switch = 0;
  const auto count = [&](const std::string& text) { CHECK(text == std::to_string(next++)); };
  // The connections: a refused handshake, legacy tells, the probe, duplex tells.
  const FakeNode far([&](const RawSocket& socket, int number) {
    if (number == 1)
      for (std::string frame; !(frame = read_frame(socket)).empty();) {
        for (const std::string& text : texts_of_tells(frame)) count(text);
        socket.write(response_to(frame));
      }
    RawPeer peer(socket, duplex::Role::acceptor, {.lane = number == 3});
    if (number < 2 || !peer.accept()) return FakeNode::End::close;
    while (const auto batch = peer.receive()) {
      if (next_at_switch == 0) next_at_switch = next.load();
      internalpb::RemoteTellRequest tells;
      CHECK(tells.ParseFromString(batch->payload));
      for (const auto& tell : tells.remote_messages()) count(text_of(tell.message()));
    }
    return FakeNode::End::close;
  });
  const TimedNode near({.tell_timeout = kNever, .protocols = kWithGoakt});
  const Pid pid = near.node.pid(far.port(), "actor");
  int sent = 0;
  const auto tell = [&] { return pid.tell(words(std::to_string(sent++))).has_value(); };
  for (const Duration pause : {29s, 1s}) {
    CHECK((tell() && eventually([&] { return next == sent; })));
    CHECK(far.accepted() == 2);
    near.advance(pause);
  }
  CHECK(eventually([&] { return tell() && next_at_switch != 0; }));
  CHECK(eventually([&] { return next == sent && near.node.client->stats().pending_tells == 0; }));
  CHECK(near.node.client->stats().lost_connections == 0);
}

TEST_CASE("a peer that is silent before or after the handshake is dropped") {
  const TimedNode far;
  const auto connections = [&] { return far.node.server->connections(); };
  const RawSocket mute(far.node.endpoint());
  const RawSocket halting(far.node.endpoint());
  halting.write("\x02\x01");
  const RawSocket greeting(far.node.endpoint());
  REQUIRE(RawPeer(greeting, duplex::Role::dialer, {.is_goaktd = true}).dial());
  CHECK(eventually([&] { return connections() == 3; }));
  far.advance(11s);
  CHECK(mute.read(1).empty());
  CHECK(halting.read(1).empty());
  CHECK(greeting.read(duplex::kHeaderSize).size() == duplex::kHeaderSize);  // a ping
  CHECK(eventually([&] {
    far.advance(5s);
    return connections() == 0;
  }));
}

TEST_CASE("a connection that tests the link stays open while it sends nothing else") {
  struct End {
    std::shared_ptr<net::ConnectionHandler> handler;
    bool is_closed = false;
  };

  struct Inline final : Transport {
    explicit Inline(End& its_end) : end(its_end) {}

    void start(std::shared_ptr<net::ConnectionHandler> handler) override {
      end.handler = std::move(handler);
    }

    Status send(net::Bytes) override { return {}; }

    bool is_congested() const override { return false; }

    void pause() override {}

    void resume() override {}

    void close() override { end.is_closed = true; }

    bool post(net::Function<void()> task) override {
      task();
      return true;
    }

    End& end;
  };

  const TimedNode far;
  Service service(*far.node.system, {});
  End idle, mute;
  for (End* const end : {&idle, &mute}) service.accept(std::make_unique<Inline>(*end));
  CHECK(idle.handler->on_data(kIdleGreeting) == kIdleGreeting.size());
  far.advance(11s);
  CHECK(mute.is_closed);
  CHECK_FALSE(idle.is_closed);
  idle.handler->on_data(kIdleGreeting);
  CHECK(idle.is_closed);
}

TEST_CASE("a peer that is not a goaktd gets the duplex protocol only if that is allowed") {
  for (const bool is_allowed : {false, true}) {
    const SocketNode far({}, {.protocols = {.allow_duplex_with_goakt = is_allowed}});
    const RawSocket socket(far.endpoint());
    CHECK(RawPeer(socket, duplex::Role::dialer).dial() == is_allowed);
  }
}

TEST_CASE("tells on an older connection of a sender are discarded after a newer one") {
  std::atomic<int> next = 0;
  const SocketNode far;
  REQUIRE(far.system->spawn<Sequence>("sequence", SpawnOptions(), &next));
  const auto hello = [](std::uint64_t stream, std::uint64_t attempt) {
    return duplex::Hello{.lane = 1, .is_goaktd = true, .stream = stream, .attempt = attempt};
  };
  const auto is_accepted = [&](RawPeer& peer, const std::string& text) {
    const std::string frame =
        request_of<internalpb::RemoteTellRequest>(far.path("sequence"), {text});
    peer.send({.correlation = 1,
               .type = wire::kTellType,
               .payload = wire::parse_frame(frame, wire::FrameKind::request)->body});
    const auto reply = peer.receive();
    return reply && reply->type == "internalpb.RemoteTellResponse";
  };
  const RawSocket first(far.endpoint()), second(far.endpoint()), third(far.endpoint()),
      fourth(far.endpoint());
  RawPeer older(first, duplex::Role::dialer, hello(7, 1));
  RawPeer delayed(second, duplex::Role::dialer, hello(7, 2));
  RawPeer newer(third, duplex::Role::dialer, hello(7, 3));
  RawPeer other(fourth, duplex::Role::dialer, hello(8, 1));
  REQUIRE(older.dial());
  CHECK(is_accepted(older, "0"));
  REQUIRE(newer.dial());
  CHECK(is_accepted(newer, "1"));
  CHECK(!is_accepted(older, "2"));
  REQUIRE(delayed.dial());
  CHECK(!is_accepted(delayed, "2"));
  REQUIRE(other.dial());
  CHECK(is_accepted(other, "x"));
  CHECK(is_accepted(newer, "x"));
  const SocketNode near;
  const auto total =
      near.pid(far.endpoint().port(), "sequence").ask<Int32Value>(Int32Value(), kTimeout);
  CHECK(total.value_or(Int32Value()).value() == 2);
}

TEST_CASE("GoAkt's three forms of a tell arrive in order, and its errors are replies") {
  std::atomic<int> next = 0;
  const SocketNode far({}, {.protocols = kWithGoakt});
  REQUIRE(far.system->spawn<Sequence>("sequence", SpawnOptions(), &next));
  const std::string receiver = far.path("sequence");
  const RawSocket socket(far.endpoint());
  RawPeer peer(socket, duplex::Role::dialer);
  REQUIRE(peer.dial());

  peer.send({.receiver = receiver,
             .type = "google.protobuf.StringValue",
             .serializer = duplex::Serializer::protobuf,
             .payload = payload_of("0")});
  const std::string legacy = request_of<internalpb::RemoteTellRequest>(receiver, {"1", "2"});
  peer.send({.type = wire::kTellType,
             .payload = wire::parse_frame(legacy, wire::FrameKind::request)->body});
  const auto with_length = [](const std::string& text) { return char(text.size()) + text; };
  peer.send({.type = duplex::kTellBatchType,
             .payload = std::string("\0\0\0\1\0\0\0", 7) + with_length(receiver) + '\0' +
                        with_length(payload_of("3"))});
  CHECK(eventually([&] { return next == 4; }));

  // No tell has been acknowledged, so this is the first reply.
  peer.send({.correlation = 7,
             .receiver = far.path("nobody"),
             .serializer = duplex::Serializer::custom,
             .payload = payload_of("x")});
  const auto reply = peer.receive();
  REQUIRE(reply);
  CHECK(reply->correlation == 7);
  CHECK(reply->type == "internalpb.Error");
}

}  // namespace duplex_test
