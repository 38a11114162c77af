#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/errors.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/server.h"
#include "goakt/remote/socket_dialer.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/sentinel.h"
#include "tests/unit/remote/cable.h"
#include "tests/unit/remote/support.h"

#include <atomic>
#include <future>
#include <internal/goaktd.pb.h>
#include <internal/peers.pb.h>
#include <internal/remoting.pb.h>

namespace client_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

// The messages that an actor has received. Thread-safe.
class Journal {
 public:
  void write(const std::string& line) {
    std::lock_guard lock(mutex_);
    lines_ += (lines_.empty() ? "" : " ") + line;
    ++count_;
  }

  std::string read() const {
    std::lock_guard lock(mutex_);
    return lines_;
  }

  std::size_t count() const {
    std::lock_guard lock(mutex_);
    return count_;
  }

 private:
  mutable std::mutex mutex_;
  std::string lines_;
  std::size_t count_ = 0;
};

// Records its messages, and replies to some of them.
class Scribe final : public Actor {
 public:
  explicit Scribe(Journal& journal) : journal_(journal) {}

  void receive(ReceiveContext& ctx) override {
    if (const auto* end = ctx.message<Terminated>()) return journal_.write("end:" + end->path);
    const auto* text = ctx.message<StringValue>();
    if (text == nullptr) return;
    journal_.write(text->value());
    if (text->value() == "ping" && !ctx.is_ask()) ctx.tell(ctx.sender(), words("pong"));
    if (text->value() == "fail") return ctx.reject(Error::user("bank.Overdrawn", "not enough"));
    if (ctx.is_ask() && text->value() != "silent") ctx.response(words("re:" + text->value()));
  }

 private:
  Journal& journal_;
};

// Forwards asks to another actor.
struct Asker final : Actor {
  explicit Asker(Pid to) : far(to) {}

  Task<Result<StringValue>> pass_on(const StringValue& message, ReceiveContext& ctx) {
    auto answer = co_await ctx.ask<StringValue>(far, message, kTimeout);
    if (!answer) co_return unexpected(answer.error().clone());
    co_return *answer;
  }

  Pid far;
  static constexpr auto handles = handlers(&Asker::pass_on);
};

// Replies after it has spawned a child with the name in the message, if there is one.
struct Ancestor final : Actor {
  void receive(ReceiveContext& ctx) override {
    const auto* name = ctx.message<StringValue>();
    if (name != nullptr && (name->value().empty() || ctx.spawn<Ancestor>(name->value())))
      ctx.response(words("ok"));
  }
};

struct Node {
  Node(const std::shared_ptr<Cable>& cable, std::uint16_t at, ClientOptions options = {})
      : port(at) {
    SystemOptions system_options;
    system_options.port = port;
    auto made = ActorSystem::create("sys", std::move(system_options));
    REQUIRE(made);
    system = *std::move(made);
    REQUIRE(system->start());
    auto spawned = system->spawn<Scribe>("scribe", {}, std::ref(journal));
    REQUIRE(spawned);
    scribe = *spawned;
    client = std::make_shared<Client>(*system, cable, std::move(options));
    service = std::make_unique<Service>(*system, ServiceOptions{.client = client});
    cable->attach(port, *service);
  }

  Pid pid(std::uint16_t at, const std::string& name) const {
    const auto address = Address::parse("goakt://sys@127.0.0.1:" + std::to_string(at) + "/" + name);
    REQUIRE(address);
    const auto made = client->pid_of(*address);
    REQUIRE(made);
    return *made;
  }

  std::uint16_t port;
  Journal journal;
  std::unique_ptr<ActorSystem> system;
  Pid scribe;
  std::shared_ptr<Client> client;
  std::unique_ptr<Service> service;
};

struct Fixture {
  explicit Fixture(const ClientOptions& options = {}) : a(cable, 9001, options), b(cable, 9002) {}

  ~Fixture() {
    a.client->close(Duration::zero());
    b.client->close(Duration::zero());
    cable->stop();
  }

  std::shared_ptr<Cable> cable = std::make_shared<Cable>();
  Node a;
  Node b;
};

// Reads the watchers on the actor's thread.
bool is_watched(const Pid& pid) {
  auto promise = std::make_shared<std::promise<bool>>();
  auto future = promise->get_future();
  internal::post(pid, [promise](internal::Cell& cell) {
    const auto* x = internal::extension_or_null(cell);
    promise->set_value(x != nullptr && !x->watchers.empty());
  });
  return future.get();
}

}  // namespace

TEST_CASE("an asynchronous request gets the reply or the error as a message") {
  Journal replies;
  Fixture f;
  // The first node stands in for one of GoAkt.
  f.a.service->handlers().set(std::string(wire::kTellType), [&](const Request& request,
                                                                Responder responder) {
    wire::Batch batch;
    CHECK(wire::parse_tell(request.body, batch));
    for (const wire::RemoteMessage& told : batch.messages) {
      CHECK(told.receiver == f.a.scribe.path());
      const auto reply = std::get<wire::AsyncResponse>(wire::parse_sentinel(told.payload).value());
      const auto* text = reply.message.as<StringValue>();
      replies.write(reply.correlation_id + "=" + (text != nullptr ? text->value() : reply.error));
    }
    responder.send(net::Bytes::own(frame_of(internalpb::RemoteTellResponse())));
  });
  SessionConnection connection;
  const auto session = f.b.service->open(connection.transport());
  const auto send = [&](const std::string& name, const std::string& text) {
    const std::size_t before = replies.count();
    const auto payload =
        wire::encode(wire::AsyncRequest{std::to_string(before), wire::ReplyKind::actor,
                                        f.a.scribe.path(), Message::of(words(text))});
    wire::Buffer frame;
    wire::BatchWriter writer(frame, wire::kTellType);
    REQUIRE(writer.add({}, f.a.pid(9002, name).path(), *payload));
    REQUIRE(writer.finish({}));
    connection.receive(*session, std::string(frame.view()));
    REQUIRE(eventually([&] { return replies.count() > before; }));
  };
  send("scribe", "hi");
  send("scribe", "fail");
  send("ghost", "hi");
  CHECK(replies.read() == "0=re:hi 1=not enough 2=address not found");
}

TEST_CASE("tells to a remote actor arrive in order") {
  Fixture f;
  const Pid far = f.a.pid(9002, "scribe");
  CHECK(far.path() == "goakt://sys@127.0.0.1:9002/scribe");
  CHECK_FALSE(far.is_local());
  std::string all;
  for (int i = 0; i < 2000; ++i) {
    CHECK(far.tell(words(std::to_string(i))));
    all += (i == 0 ? "" : " ") + std::to_string(i);
  }
  CHECK(eventually([&] { return f.b.journal.count() == 2000; }));
  CHECK(f.b.journal.read() == all);
  CHECK(f.cable->dialled() == 1);
}

TEST_CASE("a remote actor can send messages to the sender of a tell") {
  Fixture f;
  CHECK(f.a.pid(9002, "scribe").tell_from(f.a.scribe, words("ping")));
  CHECK(eventually([&] { return f.a.journal.read() == "pong"; }));
}

TEST_CASE("a remote actor replies to asks") {
  Fixture f;
  const Pid far = f.a.pid(9002, "scribe");
  const auto answer = far.ask<StringValue>(words("x"), kTimeout);
  REQUIRE(answer);
  CHECK(answer->value() == "re:x");
  const auto refused = far.ask<StringValue>(words("fail"), kTimeout);
  REQUIRE(!refused);
  CHECK(refused.error().message() == "not enough");
  const auto gone = f.a.pid(9002, "ghost").ask<StringValue>(words("x"), kTimeout);
  REQUIRE(!gone);
  CHECK(gone.error().is(ErrorCode::actor_not_found));
  CHECK(f.cable->dialled() == 1);  // one connection served all three
}

TEST_CASE("with the legacy protocol, a rejection arrives as a text") {
  Fixture f({.protocols = {Protocol::legacy}});
  const auto refused = f.a.pid(9002, "scribe").ask<StringValue>(words("fail"), kTimeout);
  REQUIRE(!refused);
  CHECK(refused.error().message() == "remote send failed\nnot enough");
}

TEST_CASE("a coroutine can ask a remote actor") {
  Fixture f;
  const auto asker = f.a.system->spawn<Asker>("asker", {}, f.a.pid(9002, "scribe"));
  REQUIRE(asker);
  const auto answer = static_cast<const Pid&>(*asker).ask<StringValue>(words("x"), kTimeout);
  REQUIRE(answer);
  CHECK(answer->value() == "re:x");
}

TEST_CASE("an ask is forwarded through three nodes") {
  Fixture f;
  Node c(f.cable, 9003);
  REQUIRE(f.b.system->spawn<Asker>("relay", {}, f.b.pid(9003, "scribe")));
  const auto first = f.a.system->spawn<Asker>("relay", {}, f.a.pid(9002, "relay"));
  REQUIRE(first);
  const auto answer = first->ask<StringValue>(words("hi"), kTimeout);
  REQUIRE(answer);
  CHECK(answer->value() == "re:hi");
  CHECK(c.journal.read() == "hi");
  for (Node* node : {&f.a, &f.b, &c}) node->client->close(Duration::zero());
  f.cable->stop();
}

TEST_CASE("a legacy ask without a reply times out, and the next one succeeds") {
  Fixture f({.protocols = {Protocol::legacy}});
  const Pid far = f.a.pid(9002, "scribe");
  const auto none = far.ask<StringValue>(words("silent"), std::chrono::milliseconds(20));
  REQUIRE(!none);
  CHECK(none.error().is(ErrorCode::request_timeout));
  CHECK(far.ask<StringValue>(words("x"), kTimeout));
}

TEST_CASE("a request has its own timeout on a connection that has had a longer one") {
  Fixture f;
  const auto lookup = [&](Duration timeout) {
    return send_message(*f.a.client, 9002, internalpb::RemoteLookupRequest(), timeout);
  };
  REQUIRE(lookup(std::chrono::hours(1)).get());
  f.cable->discard_sent(true);
  auto lost = lookup(std::chrono::milliseconds(20));
  REQUIRE(lost.wait_for(kTimeout) == std::future_status::ready);
  CHECK(lost.get().error().is(ErrorCode::request_timeout));
}

TEST_CASE("messages to an unreachable node become dead letters with the reason") {
  Fixture f;
  const Pid far = f.a.pid(9009, "nobody");
  CHECK(far.tell(words("lost")));
  CHECK(eventually([&] { return f.a.system->dead_letters_count(far.path()) == 1; }));
  const auto letters = f.a.system->dead_letters();
  REQUIRE(!letters.empty());
  CHECK(letters.back().type == "google.protobuf.StringValue");
  CHECK(letters.back().reason == "remote send failed: endpoint cannot be reached");
  const auto answer = far.ask<StringValue>(words("x"), kTimeout);
  REQUIRE(!answer);
  CHECK(answer.error().is(ErrorCode::unreachable));
}

TEST_CASE("frames in flight are lost with their connection, and later ones use a new one") {
  Fixture f;
  const Pid far = f.a.pid(9002, "scribe");
  CHECK(far.tell(words("first")));
  CHECK(eventually([&] { return f.b.journal.count() == 1; }));
  f.cable->discard_sent(true);
  CHECK(far.tell(words("lost")));
  f.cable->cut();
  CHECK(eventually([&] { return f.a.system->dead_letters_count(far.path()) == 1; }));
  f.cable->discard_sent(false);
  CHECK(far.tell(words("second")));
  CHECK(eventually([&] { return f.b.journal.read() == "first second"; }));
}

TEST_CASE("the connection to a peer that does not acknowledge tells is closed") {
  ClientOptions options;
  options.tell_timeout = std::chrono::milliseconds(20);
  Fixture f(options);
  const Pid far = f.a.pid(9002, "scribe");
  f.cable->discard_sent(true);
  CHECK(far.tell(words("lost")));
  CHECK(eventually([&] { return f.a.system->dead_letters_count(far.path()) == 1; }));
  CHECK(f.a.system->dead_letters().back().reason == "remote send failed: request timed out");
}

TEST_CASE("close sends queued messages and rejects later ones") {
  Fixture f;
  const Pid far = f.a.pid(9002, "scribe");
  for (int i = 0; i < 1000; ++i) CHECK(far.tell(words("x")));
  f.a.client->close(kTimeout);
  CHECK(eventually([&] { return f.b.journal.count() == 1000; }));
  const Status late = far.tell(words("late"));
  REQUIRE(!late);
  CHECK(late.error().code() == ErrorCode::remoting_disabled);
}

TEST_CASE("requests to several nodes wait for their responses at the same time") {
  Fixture f({.protocols = {Protocol::legacy}});  // a lost request then disturbs no later one
  internalpb::RemoteLookupRequest request;
  request.set_host("127.0.0.1");
  request.set_port(9002);
  request.set_name("scribe");
  f.cable->discard_sent(true);
  auto silent = send_message(*f.a.client, 9002, request, kTimeout);
  const auto unreachable = send_message(*f.a.client, 9009, request, kTimeout).get();
  REQUIRE(!unreachable);
  CHECK(unreachable.error().is(ErrorCode::unreachable));
  CHECK(silent.wait_for(std::chrono::seconds(0)) == std::future_status::timeout);
  f.cable->discard_sent(false);
  CHECK(send_message(*f.a.client, 9002, request, kTimeout).get());
  f.cable->cut();
  const auto lost = silent.get();
  REQUIRE(!lost);
  CHECK(lost.error().is(ErrorCode::connection_lost));
}

TEST_CASE("an actor is reached by an address with all its ancestors, but not with others") {
  Fixture f;
  const auto ask = [&](const std::string& name, const std::string& child = "") {
    return f.a.pid(9002, name).ask<StringValue>(words(child), kTimeout).has_value();
  };
  REQUIRE(f.b.system->spawn<Ancestor>("top"));
  REQUIRE(ask("top", "middle"));
  REQUIRE(ask("top/middle", "leaf"));
  CHECK(ask("middle/leaf"));
  CHECK(ask("top/middle/leaf"));
  CHECK_FALSE(ask("scribe/middle/leaf"));
  static_cast<void>(f.a.pid(9002, "scribe/middle/leaf").stop_blocking(kTimeout));
  CHECK(ask("middle/leaf"));
  REQUIRE(f.a.pid(9002, "top/middle/leaf").stop_blocking(kTimeout));
  CHECK_FALSE(ask("middle/leaf"));
}

TEST_CASE("a peer that may be GoAkt (Go) gets only the direct parent of a sender") {
  Journal senders;
  Fixture f({.protocols = {Protocol::legacy}});
  REQUIRE(f.b.system->spawn_function("who", [&](ReceiveContext& ctx) -> Status {
    if (ctx.message<StringValue>() != nullptr) senders.write(ctx.sender().path());
    return {};
  }));
  const Pid top = *f.a.system->spawn<Ancestor>("a");
  REQUIRE(top.ask<StringValue>(words("b"), kTimeout));
  REQUIRE(top.child("b")->ask<StringValue>(words("c"), kTimeout));
  const Pid leaf = *top.child("b")->child("c");
  const RemoteAccess runtime(*f.a.system);
  REQUIRE(runtime.tell(f.a.pid(9002, "who"), Message::of(words("tell")), leaf));
  runtime.ask_async(f.a.pid(9002, "who"), Message::of(words("ask")), leaf, kTimeout,
                    [](const Result<Message>&) {});
  REQUIRE(eventually([&] { return senders.count() == 2; }));
  CHECK(senders.read() == "goakt://sys@127.0.0.1:9001/b/c goakt://sys@127.0.0.1:9001/b/c");
}

TEST_CASE("the handle for an address of this node is the local one") {
  const Fixture f;
  CHECK(f.a.pid(9001, "scribe") == f.a.scribe);
  CHECK(f.a.pid(9002, "scribe") == f.a.pid(9002, "scribe"));
}

TEST_CASE("an actor can watch a remote actor") {
  Fixture f;
  const Pid far = f.a.pid(9002, "scribe");
  const auto watcher = f.a.system->spawn_function("watcher", [&](ReceiveContext& ctx) -> Status {
    if (const auto* end = ctx.message<Terminated>()) f.a.journal.write("end:" + end->path);
    if (ctx.message<StringValue>() != nullptr) {
      ctx.watch(far);
      ctx.response(words("ok"));
    }
    return {};
  });
  REQUIRE(watcher);
  REQUIRE(watcher->ask<StringValue>(words("watch"), kTimeout));
  // Watching is asynchronous, and the watcher is not notified of its success.
  REQUIRE(eventually([&] { return is_watched(f.b.scribe); }));
  CHECK(far.tell(PoisonPill()));
  CHECK(eventually([&] { return f.a.journal.read() == "end:" + far.path(); }));
}

TEST_CASE("the watch of an activation fails if its address has another one by now") {
  Fixture f({.watch_timeout = kTimeout});
  const auto far = RemoteHandles::pin(f.a.pid(9002, "scribe"));
  const auto watch = [&](const std::string& activation) {
    const auto result = std::make_shared<std::promise<Status>>();
    auto future = result->get_future();
    far->route->watch_activation(far->address, activation, f.a.scribe,
                                 [result](Status done) { result->set_value(std::move(done)); });
    return future.get();
  };
  const std::string former = RemoteHandles::activation_of(f.b.scribe);
  REQUIRE(f.b.scribe.stop_blocking());
  const auto next = f.b.system->spawn<Scribe>("scribe", {}, std::ref(f.b.journal));
  REQUIRE(next);
  const Status late = watch(former);
  CHECK((!late && late.error().is(ErrorCode::actor_not_found)));
  CHECK_FALSE(is_watched(*next));
  CHECK(watch(RemoteHandles::activation_of(*next)));
  CHECK(is_watched(*next));
}

TEST_CASE("a watch and its Terminated arrive although their first attempts fail") {
  Fixture f({.watch_timeout = kTimeout});
  const Pid far = f.a.pid(9002, "scribe");
  const auto watcher = f.a.system->spawn_function("watcher", [&](ReceiveContext& ctx) -> Status {
    if (ctx.message<Terminated>() != nullptr) f.a.journal.write("end");
    if (ctx.message<StringValue>() != nullptr) ctx.watch(far);
    return {};
  });
  REQUIRE(watcher);
  f.cable->detach(9001);
  f.cable->detach(9002);
  REQUIRE(watcher->tell(words("watch")));
  REQUIRE(eventually([&] { return f.a.client->stats().failed_requests >= 2; }));
  f.cable->attach(9002, *f.b.service);
  REQUIRE(eventually([&] { return is_watched(f.b.scribe); }));
  REQUIRE(f.b.scribe.stop_blocking());
  REQUIRE(eventually([&] { return f.b.client->stats().failed_requests >= 2; }));
  CHECK(f.a.journal.count() == 0);
  f.cable->attach(9001, *f.a.service);
  CHECK(eventually([&] { return f.a.journal.read() == "end"; }));
  CHECK(eventually([&] { return f.b.client->stats().pending_system_messages == 0; }));
}

TEST_CASE("a system message is handled once, and its repetition gets the same response") {
  Fixture f;
  const auto send = [&](std::uint64_t number, auto query, const std::string& name) {
    query.set_host("127.0.0.1");
    query.set_port(9002);
    query.set_name(name);
    query.set_watcher_address(f.a.scribe.path());
    goaktd::v1::SystemMessagesRequest request;
    request.set_sender(7);
    goaktd::v1::SystemMessage& message = *request.add_messages();
    message.set_number(number);
    message.set_frame(frame_of(query));
    goaktd::v1::SystemMessagesResponse response;
    const auto received = send_message(*f.a.client, 9002, request).get();
    REQUIRE(received);
    REQUIRE(response.ParseFromString(
        std::string(wire::parse_frame(*received, wire::FrameKind::response)->body)));
    REQUIRE(response.frames_size() == 1);
    return std::string(response.frames(0));
  };
  const std::string confirmed = frame_of(internalpb::RemoteWatchResponse());
  send(1, internalpb::RemoteUnWatchRequest(), "scribe");
  CHECK(send(2, internalpb::RemoteWatchRequest(), "scribe") == confirmed);
  send(1, internalpb::RemoteUnWatchRequest(), "scribe");
  CHECK(is_watched(f.b.scribe));
  CHECK(send(2, internalpb::RemoteWatchRequest(), "scribe") == confirmed);

  const std::string missing = send(3, internalpb::RemoteWatchRequest(), "late");
  CHECK(missing != confirmed);
  REQUIRE(f.b.system->spawn<Ancestor>("late"));
  CHECK(send(3, internalpb::RemoteWatchRequest(), "late") == missing);
}

TEST_CASE("a Terminated for an earlier process at the same address is discarded") {
  Fixture f;
  const Pid far = f.a.pid(9002, "scribe");
  f.cable->detach(9001);
  f.a.client->runtime().handles().watch(far, f.a.scribe);
  REQUIRE(eventually([&] { return is_watched(f.b.scribe); }));
  REQUIRE(f.b.scribe.stop_blocking());
  // That takes about a second, which is more than the last attempt needs to arrive.
  REQUIRE(eventually([&] { return f.b.client->stats().failed_requests >= 12; }));
  std::atomic<int> tells = 0;
  Service successor(*f.a.system, {.client = f.a.client});
  successor.handlers().set(std::string(wire::kTellType),
                           [&](const Request&, Responder) { ++tells; });
  f.cable->attach(9001, successor);
  CHECK(eventually([&] { return f.b.client->stats().pending_system_messages == 0; }));
  CHECK(tells == 0);
  f.cable->detach(9001);
}

TEST_CASE("a restart of an outsider ends the watches of its previous process, and no others") {
  Fixture f({.watch_timeout = kTimeout});
  const auto later = f.b.system->spawn<Ancestor>("later");
  REQUIRE(later);
  const Pid far = f.a.pid(9002, "scribe");
  const Pid far_later = f.a.pid(9002, "later");
  const auto watcher = f.a.system->spawn_function("watcher", [&](ReceiveContext& ctx) -> Status {
    if (const auto* end = ctx.message<Terminated>()) f.a.journal.write("end:" + end->path);
    if (const auto* text = ctx.message<StringValue>()) {
      if (text->value() == "first") ctx.watch(far);
      if (text->value() == "later") ctx.watch(far_later);
      if (text->value() == "last") f.a.journal.write("last");
    }
    return {};
  });
  REQUIRE(watcher);
  const auto is_confirmed = [&](const Pid& actor) {
    return is_watched(actor) && f.a.client->stats().pending_system_messages == 0;
  };
  REQUIRE(watcher->tell(words("first")));
  REQUIRE(eventually([&] { return is_confirmed(f.b.scribe); }));
  Service successor(*f.b.system, {.client = f.b.client});
  f.cable->attach(9002, successor);
  f.cable->cut();
  f.cable->await_tasks();
  CHECK(watcher->tell(words("later")));
  CHECK(eventually([&] { return is_confirmed(*later) && f.a.journal.count() != 0; }));
  CHECK(watcher->tell(words("last")));
  CHECK(eventually([&] { return f.a.journal.read() == "end:" + far.path() + " last"; }));
  f.cable->attach(9002, *f.b.service);
  f.cable->cut();
  f.cable->await_tasks();
  // Nothing but a probe reveals this change.
  const auto remote = RemoteHandles::pin(f.a.pid(9002, "GoAktProbe"));
  CHECK(eventually([&] {
    remote->route->command(remote->address, RemoteCommand::probe, kTimeout, [](const Status&) {});
    return f.a.journal.read() == "end:" + far.path() + " last end:" + far_later.path();
  }));
}

TEST_CASE("the probe of an outsider succeeds while it responds, in both protocols") {
  for (const Protocol protocol : {Protocol::duplex, Protocol::legacy}) {
    Fixture f({.protocols = {protocol}});
    const auto remote = RemoteHandles::pin(f.a.pid(9002, "GoAktProbe"));
    const auto probe = [&] {
      const auto result = std::make_shared<std::promise<Status>>();
      auto future = result->get_future();
      remote->route->command(remote->address, RemoteCommand::probe, kTimeout,
                             [result](Status done) { result->set_value(std::move(done)); });
      return future.get();
    };
    CHECK(probe());
    f.cable->detach(9002);
    f.cable->cut();
    f.cable->await_tasks();
    const Status failed = probe();
    CHECK((!failed && failed.error().is(ErrorCode::unreachable)));
  }
}

TEST_CASE("with the legacy protocol, a watch and its Terminated are plain messages") {
  Fixture f({.protocols = {Protocol::legacy}});
  // The other node has yet to find out that this one has no duplex protocol.
  Service legacy(*f.a.system, {.client = f.a.client, .protocols = {Protocol::legacy}});
  f.cable->attach(9001, legacy);
  f.a.client->runtime().handles().watch(f.a.pid(9002, "scribe"), f.a.scribe);
  REQUIRE(eventually([&] { return is_watched(f.b.scribe); }));
  REQUIRE(f.b.scribe.stop_blocking());
  CHECK(eventually([&] {
    const ClientStats stats = f.b.client->stats();
    return stats.tells == 1 && stats.pending_tells == 0;
  }));
  CHECK(f.b.client->stats().failed_tells == 0);
  f.cable->detach(9001);
}

TEST_CASE("an actor that watches an actor of a failed node is notified once") {
  Fixture f;
  const Pid far = f.a.pid(9002, "scribe");
  REQUIRE(f.a.system->spawn_function("watcher", [&](ReceiveContext& ctx) -> Status {
    if (ctx.message<Terminated>() != nullptr)
      f.a.journal.write("end:" + std::string(ctx.sender().path()));
    if (const auto* text = ctx.message<StringValue>()) {
      if (text->value() == "watch") ctx.watch(far);
      f.a.journal.write(text->value());
    }
    return {};
  }));
  const Pid watcher = f.b.pid(9001, "watcher");
  REQUIRE(watcher.tell(words("watch")));
  REQUIRE(eventually([&] { return is_watched(f.b.scribe); }));
  const RemoteHandles handles(*f.a.system);
  handles.node_left("127.0.0.1:900");
  handles.node_left("127.0.0.2:9002");
  REQUIRE(watcher.tell(words("others")));
  REQUIRE(eventually([&] { return f.a.journal.read() == "watch others"; }));
  handles.node_left("127.0.0.1:9002");
  const std::string notified = "watch others end:" + std::string(far.path());
  REQUIRE(eventually([&] { return f.a.journal.read() == notified; }));
  // The node was only unreachable: its own report comes late, and before its next message.
  REQUIRE(f.b.scribe.stop_blocking());
  REQUIRE(eventually([&] {
    const ClientStats stats = f.b.client->stats();
    return stats.requests == 1 && stats.pending_system_messages == 0;
  }));
  REQUIRE(watcher.tell(words("last")));
  CHECK(eventually([&] { return f.a.journal.read() == notified + " last"; }));
}

TEST_CASE("nodes communicate over sockets, with and without compression") {
  for (const auto compression : {net::Compression::none, net::Compression::zstd}) {
    net::LoopGroup loops;
    const auto cable = std::make_shared<Cable>();
    Node b(cable, 9002);
    auto opened =
        Server::open(loops, std::make_shared<Service>(*b.system), {.compression = compression});
    REQUIRE(opened);

    // Connects to the actual port of the node, whose addresses have port 9002.
    class PortMapper final : public Dialer {
     public:
      PortMapper(const net::LoopGroup& on, net::Compression compressed, std::uint16_t real)
          : sockets_(on, {.compression = compressed}), port_(real) {}

      void dial(const std::string& host, std::uint16_t,
                net::Function<void(Result<std::unique_ptr<Transport>>)> done) override {
        sockets_.dial(host, port_, std::move(done));
      }

     private:
      SocketDialer sockets_;
      const std::uint16_t port_;
    };

    SystemOptions options;
    options.port = 9001;
    auto system = ActorSystem::create("sys", std::move(options));
    REQUIRE(system);
    REQUIRE((*system)->start());
    Client client(**system,
                  std::make_shared<PortMapper>(loops, compression, opened->local().port()));
    const auto far = client.pid_of(*Address::parse("goakt://sys@127.0.0.1:9002/scribe"));
    REQUIRE(far);
    for (int i = 0; i < 1000; ++i) CHECK(far->tell(words(std::string(100, 'x'))));
    const auto answer = far->ask<StringValue>(words("x"), kTimeout);
    REQUIRE(answer);
    CHECK(answer->value() == "re:x");
    CHECK(eventually([&] { return b.journal.count() == 1001; }));
    client.close(kTimeout);
    opened->close();
    loops.stop();
    cable->stop();
  }
}

}  // namespace client_test
