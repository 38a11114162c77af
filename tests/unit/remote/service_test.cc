#include "goakt/remote/service.h"

#include "goakt/actor/messages.h"
#include "goakt/actor/ports/directory.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/remote/placement_handler.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/serializers.h"
#include "tests/unit/remote/support.h"

#include <future>
#include <internal/cluster.pb.h>
#include <internal/peers.pb.h>
#include <internal/remoting.pb.h>
#include <stdexcept>
#include <thread>

namespace service_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

// The messages that actors have received. Thread-safe.
class Journal {
 public:
  void write(const std::string& line) {
    std::lock_guard lock(mutex_);
    lines_ += (lines_.empty() ? "" : " ") + line;
  }

  std::string read() const {
    std::lock_guard lock(mutex_);
    return lines_;
  }

 private:
  mutable std::mutex mutex_;
  std::string lines_;
};

class Scribe final : public Actor {
 public:
  explicit Scribe(Journal& journal) : journal_(journal) {}

  void receive(ReceiveContext& ctx) override {
    const auto* text = ctx.message<StringValue>();
    if (text == nullptr) return;
    journal_.write(text->value());
    if (text->value() == "who") return ctx.response(words(ctx.sender().path()));
    if (text->value() == "fail") return ctx.reject(Error::user("bank.Overdrawn", "not enough"));
    if (text->value() == "throw") throw std::runtime_error("broken");
    if (ctx.is_ask() && text->value() != "silent") ctx.response(words("re:" + text->value()));
  }

 private:
  Journal& journal_;
};

// A node with one connection, without a socket.
struct Fixture {
  explicit Fixture(ServiceOptions service_options = {}, SystemOptions options = {},
                   ClusterPorts ports = {}) {
    options.port = 9000;
    auto made = RemoteAccess::create_system("sys", std::move(options), std::move(ports));
    REQUIRE(made);
    system = *std::move(made);
    REQUIRE(system->start());
    REQUIRE(system->spawn<Scribe>("scribe", {}, std::ref(journal)));
    service = std::make_unique<Service>(*system, std::move(service_options));
    session = service->open(connection.transport());
  }

  ~Fixture() {
    session.reset();
    service.reset();
    static_cast<void>(system->stop());
  }

  static std::string at(const std::string& name) { return "goakt://sys@127.0.0.1:9000/" + name; }

  std::string batch(std::string_view type,
                    const std::vector<std::pair<std::string, std::string>>& to,
                    std::optional<std::chrono::nanoseconds> timeout = {},
                    std::string_view sender = {}) {
    wire::Buffer out;
    wire::BatchWriter writer(out, type);
    for (const auto& [receiver, text] : to) {
      const Message message = Message::of(words(text));
      auto payload = serializers.encode(message);
      REQUIRE(payload);
      REQUIRE(*writer.add(sender, receiver, *payload));
    }
    REQUIRE(writer.finish(timeout));
    return std::string(out.view());
  }

  // Sends a request and waits for its response.
  std::string send(const std::string& frame) {
    connection.receive(*session, frame);
    if (connection.is_paused()) connection.run_posted(*session);
    return connection.sent();
  }

  template <class A>
  A call(const google::protobuf::MessageLite& request) {
    const auto all = responses<A>(send(frame_of(request)));
    REQUIRE(all.size() == 1);
    return all[0];
  }

  std::string error_of(const std::string& frame) {
    const std::string bytes = send(frame);
    const auto answer = wire::parse_frame(bytes, wire::FrameKind::response);
    REQUIRE(answer);
    REQUIRE(answer->type_name == wire::kErrorType);
    const auto error = wire::parse_error(answer->body);
    REQUIRE(error);
    return std::to_string(static_cast<int>(error->code)) + ' ' + error->message;
  }

  // Returns the replies to a batch of asks, like "a b".
  std::string ask(const std::string& frame) {
    std::string all;
    for (const auto& response : responses<internalpb::RemoteAskResponse>(send(frame)))
      for (const std::string& payload : response.messages()) {
        const auto incoming = serializers.decode(payload);
        REQUIRE(incoming);
        all += (all.empty() ? "" : " ") + std::get<Message>(*incoming).as<StringValue>()->value();
      }
    return all;
  }

  Journal journal;
  wire::Serializers serializers;
  std::unique_ptr<ActorSystem> system;
  std::unique_ptr<Service> service;
  SessionConnection connection;
  std::shared_ptr<Session> session;
};

template <class Q>
Q named(const std::string& name) {
  Q query;
  query.set_host("127.0.0.1");
  query.set_port(9000);
  query.set_name(name);
  return query;
}

}  // namespace

TEST_CASE("tells are delivered in order, or become dead letters") {
  Fixture f;
  const auto told = responses<internalpb::RemoteTellResponse>(
      f.send(f.batch(wire::kTellType, {{f.at("scribe"), "a"},
                                       {f.at("ghost"), "lost"},
                                       {"nonsense", "lost too"},
                                       {f.at("scribe"), "b"}})));
  CHECK(told.size() == 1);
  CHECK(eventually([&] { return f.journal.read() == "a b"; }));
  const auto letters = f.system->dead_letters();
  REQUIRE(letters.size() == 1);
  CHECK(letters[0].receiver == f.at("ghost"));
  CHECK(letters[0].reason == "actor not found");
}

TEST_CASE("an actor that is asked never runs on the thread of the connection") {
  Fixture f;
  f.connection.receive(*f.session, f.batch(wire::kTellType, {{f.at("scribe"), "first"}}));
  REQUIRE(eventually([&] { return f.journal.read() == "first"; }));
  REQUIRE(eventually([&] { return f.system->actor_of("scribe")->mailbox_depth() == 0; }));
  std::promise<std::thread::id> ran;
  REQUIRE(f.system->spawn_function("idle", [&ran](ReceiveContext& ctx) -> Status {
    ran.set_value(std::this_thread::get_id());
    ctx.response(*ctx.message<StringValue>());
    return {};
  }));
  f.connection.receive(*f.session,
                       f.batch(wire::kAskType, {{f.at("idle"), "hi"}}, std::chrono::seconds(5)));
  CHECK(ran.get_future().get() != std::this_thread::get_id());
}

TEST_CASE("a full mailbox that blocks senders delays only its connection") {
  Fixture f;
  std::promise<void> gate;
  const auto opened = gate.get_future().share();
  SpawnOptions options;
  options.mailbox = Mailbox::bounded(1, Overflow::block);
  options.dispatcher = DispatcherKind::blocking;
  REQUIRE(f.system->spawn_function(
      "slow",
      [&f, opened](ReceiveContext& ctx) -> Status {
        const auto* text = ctx.message<StringValue>();
        if (text == nullptr) return {};
        opened.wait();
        f.journal.write(text->value());
        return {};
      },
      std::move(options)));
  const std::string slow = f.at("slow");
  f.connection.receive(
      *f.session,
      f.batch(wire::kTellType,
              {{slow, "1"}, {slow, "2"}, {slow, "3"}, {slow, "4"}, {f.at("scribe"), "5"}}));
  CHECK(f.connection.is_paused());
  CHECK(f.connection.sent().empty());
  gate.set_value();
  f.connection.run_posted(*f.session);
  CHECK(responses<internalpb::RemoteTellResponse>(f.connection.sent()).size() == 1);
  CHECK(eventually([&] { return f.journal.read().size() == 9; }));
  CHECK(f.journal.read().starts_with("1 2"));
  CHECK(f.system->dead_letters_count() == 0);
}

TEST_CASE("the asks of one request are executed in order") {
  Fixture f;
  CHECK(f.ask(f.batch(wire::kAskType, {{f.at("scribe"), "x"}, {f.at("scribe"), "y"}})) ==
        "re:x re:y");
  CHECK(f.ask(f.batch(wire::kAskType, {})).empty());
}

TEST_CASE("an ask has its remote sender") {
  Fixture f;
  const std::string sender = "goakt://other@10.0.0.1:9/kid/caller";
  CHECK(f.ask(f.batch(wire::kAskType, {{f.at("scribe"), "who"}}, {}, sender)) == sender);
}

TEST_CASE("the sender of an ask keeps all ancestors in its address") {
  Fixture f;
  const std::string sender = "goakt://other@10.0.0.1:9/a/b/caller";
  CHECK(f.ask(f.batch(wire::kAskType, {{f.at("scribe"), "who"}}, {}, sender)) == sender);
}

TEST_CASE("the first failed ask fails its request") {
  Fixture f;
  CHECK(
      f.error_of(f.batch(wire::kAskType, {{f.at("scribe"), "fail"}, {f.at("scribe"), "never"}})) ==
      "6 remote send failed\nnot enough");
  CHECK(f.error_of(f.batch(wire::kAskType, {{f.at("ghost"), "x"}, {f.at("scribe"), "never"}})) ==
        "1 (actor address=" + f.at("ghost") + ") address not found");
  CHECK(f.journal.read() == "fail");
}

TEST_CASE("an ask times out if the actor does not reply or fails") {
  Fixture f;
  const std::chrono::milliseconds timeout(20);
  CHECK(f.error_of(f.batch(wire::kAskType, {{f.at("scribe"), "silent"}}, timeout)) ==
        "7 remote send failed\nrequest timed out");
  CHECK(f.error_of(f.batch(wire::kAskType, {{f.at("scribe"), "throw"}}, timeout)) ==
        "7 remote send failed\nrequest timed out");
}

TEST_CASE("a reply without a serializer is an error response") {
  struct Local {};

  Fixture f;
  REQUIRE(f.system->spawn_function("odd", [](ReceiveContext& ctx) -> Status {
    if (ctx.is_ask()) ctx.response(Local());
    return {};
  }));
  CHECK(f.error_of(f.batch(wire::kAskType, {{f.at("odd"), "x"}}))
            .starts_with("6 invalid message\nno serializer found for message type"));
  CHECK_FALSE(f.connection.is_closed());
}

TEST_CASE("for GoAkt, the reply Ack is a google.protobuf.Empty") {
  Fixture f;
  REQUIRE(f.system->spawn_function("willing", [](ReceiveContext& ctx) -> Status {
    ctx.response(Ack());
    return {};
  }));
  const auto answers = responses<internalpb::RemoteAskResponse>(
      f.send(f.batch(wire::kAskType, {{f.at("willing"), "x"}})));
  REQUIRE(answers.size() == 1);
  const auto incoming = f.serializers.decode(answers[0].messages(0));
  REQUIRE(incoming);
  CHECK(std::get<Message>(*incoming).type_name() == "google.protobuf.Empty");
}

TEST_CASE("a tell of GoAkt whose type is unknown becomes a dead letter") {
  Fixture f;
  wire::Buffer frame;
  wire::BatchWriter writer(frame, wire::kTellType);
  REQUIRE(writer.add({}, f.at("scribe"), *wire::OutgoingPayload::named("shop.Order", "")));
  REQUIRE(writer.finish({}));
  f.send(std::string(frame.view()));
  const auto letters = f.system->dead_letters();
  REQUIRE(letters.size() == 1);
  CHECK(letters[0].type == "shop.Order");
  CHECK(letters[0].reason.starts_with("invalid message"));
}

TEST_CASE("an actor is not found after a remote stop") {
  Fixture f;
  f.call<internalpb::RemoteStopResponse>(named<internalpb::RemoteStopRequest>("scribe"));
  CHECK(f.error_of(frame_of(named<internalpb::RemoteLookupRequest>("scribe"))) ==
        "1 (actor address=" + f.at("scribe") + ") address not found");
}

TEST_CASE("the runtime's own actors cannot be stopped or watched") {
  Fixture f;
  CHECK(f.error_of(frame_of(named<internalpb::RemoteStopRequest>("GoAktUserGuardian"))) ==
        "5 (actor=GoAktUserGuardian) actor not found");
  auto watch = named<internalpb::RemoteWatchRequest>("GoAktDeathWatch");
  watch.set_watcher_address("goakt://other@10.0.0.1:9/w");
  CHECK(f.error_of(frame_of(watch)) == "5 (actor=GoAktDeathWatch) actor not found");
}

TEST_CASE("a member of a cluster knows the actors of all nodes") {
  // Resolves "office" to the local actor.
  struct OneName final : goakt::Directory {
    void claim(const Pid& actor, std::function<void(Status)> done) override {
      scribe = actor;
      done({});
    }

    void release(std::string_view) override {}

    void resolve(std::string_view name, std::function<void(Result<Pid>)> done) override {
      if (name == "office") return done(scribe);
      done(fail(name == "slow" ? ErrorCode::request_timeout : ErrorCode::actor_not_found));
    }

    Result<Pid> handle_of(std::string_view) override { return scribe; }

    void forget_node(std::string_view) override {}

    Pid scribe;
  };

  Fixture f({}, {}, {.directory = std::make_shared<OneName>()});
  using Lookup = internalpb::RemoteLookupRequest;
  const auto address_of = [&](const std::string& name) {
    return f.call<internalpb::RemoteLookupResponse>(named<Lookup>(name)).address();
  };
  CHECK(address_of("scribe") == f.at("scribe"));
  CHECK(address_of("office") == f.at("scribe"));
  CHECK(f.error_of(frame_of(named<Lookup>("ghost"))) ==
        "1 (actor address=" + f.at("ghost") + ") address not found");
  CHECK(f.error_of(frame_of(named<Lookup>("office/desk"))) ==
        "1 (actor address=" + f.at("office/desk") + ") address not found");
  CHECK(f.error_of(frame_of(named<Lookup>("slow"))).ends_with("request timed out"));
}

TEST_CASE("the records of a Go node are released before its actors are relocated") {
  internalpb::RelocateBatchRequest batch;
  batch.set_departed_node("10.0.0.9:1");
  internalpb::Actor& actor = *batch.add_actors();
  actor.set_address("goakt://sys@10.0.0.9:1/a");
  actor.set_relocatable(true);
  batch.add_actors()->set_owner_birthdate(1);
  batch.add_grains()->mutable_grain_id()->set_value("kind/g");
  batch.mutable_grains(0)->set_eager_relocation(true);
  Journal calls;
  ServiceOptions options;
  options.kinds = [] { return std::vector<std::string>(); };
  options.make_actor = [&](std::string_view, SpawnOptions&) -> Result<internal::ActorSpec> {
    calls.write("spawn");
    return fail(ErrorCode::type_not_registered);
  };
  options.release_go_records = [&](const auto& node, const auto& actors, const auto& grains) {
    CHECK(grains == std::vector{batch.grains(0).SerializeAsString()});
    calls.write(node + " " + std::to_string(actors.size()));
    return Status();
  };
  Fixture f(std::move(options));
  const auto response = f.call<internalpb::RelocateBatchResponse>(batch);
  CHECK(calls.read() == "10.0.0.9:1 1 spawn");
  REQUIRE(response.failures_size() == 1);
  CHECK(response.failures(0).id() == "a");
}

TEST_CASE("a producer is not relocated without its queue of GoAkt") {
  ServiceOptions options;
  options.kinds = [] { return std::vector<std::string>(); };
  options.make_actor = [](std::string_view, SpawnOptions&) -> Result<internal::ActorSpec> {
    return internal::ActorSpec();
  };
  Fixture f(std::move(options));
  internalpb::RelocateBatchRequest batch;
  internalpb::Actor& record = *batch.add_actors();
  record.set_address("goakt://sys@10.0.0.9:1/a");
  record.set_relocatable(true);
  record.mutable_reliable_delivery()->mutable_producer()->set_durable_queue_id("queue");
  const auto response = f.call<internalpb::RelocateBatchResponse>(batch);
  REQUIRE(response.failures_size() == 1);
  CHECK(response.failures(0).message() == "only GoAkt (Go) nodes have durable queues");
}

TEST_CASE("a cordoned node refuses a relocation as a whole") {
  struct Cordoned final : PlacementHandler {
    bool accepts_actors() const override { return false; }

    std::optional<Substitute> find_substitute(const RedirectedActor&) override {
      return std::nullopt;
    }

    std::vector<MoveResult> move_away(const MoveRequest&) override { return {}; }
  };

  ServiceOptions options;
  options.placement = std::make_shared<Cordoned>();
  options.kinds = [] { return std::vector<std::string>(); };
  options.make_actor = [](std::string_view, SpawnOptions&) -> Result<internal::ActorSpec> {
    return fail(ErrorCode::type_not_registered);
  };
  Fixture f(std::move(options));
  internalpb::RelocateBatchRequest batch;
  batch.add_actors()->set_address("goakt://sys@10.0.0.9:1/a");
  CHECK(f.error_of(frame_of(batch)).ends_with("the node is cordoned"));
}

TEST_CASE("a member of a cluster tells others its load and its kinds") {
  internalpb::GetNodeMetricRequest load;
  load.set_node_address("127.0.0.1:9000");
  internalpb::GetKindsRequest kinds;
  kinds.set_node_address("127.0.0.1:9000");
  {
    Fixture alone;
    CHECK(alone.error_of(frame_of(load)) == "5 cluster is not enabled");
    CHECK(alone.error_of(frame_of(kinds)) == "5 cluster is not enabled");
  }
  ServiceOptions options;
  options.kinds = [] { return std::vector<std::string>{"Shop.Order", "till"}; };
  Fixture f(std::move(options));
  CHECK(f.call<internalpb::GetNodeMetricResponse>(load).load() == 1);
  const auto known = f.call<internalpb::GetKindsResponse>(kinds).kinds();
  CHECK(std::vector<std::string>(known.begin(), known.end()) ==
        std::vector<std::string>{"shop.order", "till"});
  load.set_node_address("127.0.0.1:9001");
  CHECK(f.error_of(frame_of(load)) == "3 invalid host");
}

TEST_CASE("an actor that panicked is not found, one with another failure is suspended") {
  Fixture f;
  REQUIRE(f.system->spawn_function("weak", [](ReceiveContext& ctx) -> Status {
    if (ctx.is_ask()) return fail("main.Error", "broken");
    return {};
  }));
  const std::chrono::milliseconds timeout(20);
  f.send(f.batch(wire::kAskType, {{f.at("scribe"), "throw"}}, timeout));
  CHECK(f.error_of(f.batch(wire::kAskType, {{f.at("weak"), "x"}}, timeout)) ==
        "7 remote send failed\nrequest timed out");
  REQUIRE(eventually([&] { return !f.system->actor_of("scribe"); }));
  REQUIRE(eventually([&] { return f.system->actor_of("weak")->is_suspended(); }));
  auto state = named<internalpb::RemoteStateRequest>("scribe");
  state.set_state(internalpb::STATE_SUSPENDED);
  CHECK(f.error_of(frame_of(state)) ==
        "1 (actor address=" + f.at("scribe") + ") address not found");
  state.set_name("weak");
  CHECK(f.call<internalpb::RemoteStateResponse>(state).state());
  CHECK(f.error_of(frame_of(named<internalpb::RemoteKindRequest>("weak"))) ==
        "1 (actor=" + f.at("weak") + ") actor not found");
  f.call<internalpb::RemoteReinstateResponse>(named<internalpb::RemoteReinstateRequest>("weak"));
  CHECK(f.system->actor_of("weak")->is_running());
}

TEST_CASE("requests about system actors are answered as by a Go node") {
  Fixture f;
  const std::string root = "GoAktRootGuardian";
  CHECK(f.call<internalpb::RemoteLookupResponse>(named<internalpb::RemoteLookupRequest>(root))
            .address() == f.at(root));
  CHECK(f.error_of(frame_of(named<internalpb::RemoteParentRequest>(root))) ==
        "1 (actor=" + f.at(root) + ") actor not found");
  CHECK(f.call<internalpb::RemoteParentResponse>(
             named<internalpb::RemoteParentRequest>("GoAktUserGuardian"))
            .address() == f.at(root));
  CHECK(f.call<internalpb::RemoteKindResponse>(named<internalpb::RemoteKindRequest>(root)).kind() ==
        "actor.rootguardian");
}

namespace {

ServiceOptions spawning(Journal& journal) {
  ServiceOptions options;
  options.make_actor = [&](std::string_view kind,
                           SpawnOptions& defaults) -> Result<internal::ActorSpec> {
    if (!names::is_same_type(kind, "scribe"))
      return fail(ErrorCode::type_not_registered, "no such kind");
    auto spec = internal::spec_of<Scribe>(defaults, std::ref(journal));
    spec.kind = "scribe";
    return spec;
  };
  return options;
}

}  // namespace

TEST_CASE("a child is spawned with its parent's kind in any case") {
  Journal made;
  Fixture f(spawning(made));
  internalpb::RemoteSpawnRequest spawn;
  spawn.set_host("127.0.0.1");
  spawn.set_port(9000);
  spawn.set_actor_name("new");
  spawn.set_actor_type(" SCRIBE");
  spawn.mutable_init_timeout();          // zero: the node's default
  spawn.mutable_passivation_strategy();  // none: the node's default
  CHECK(f.call<internalpb::RemoteSpawnResponse>(spawn).address() == f.at("new"));
  internalpb::RemoteSpawnChildRequest child;
  child.set_host("127.0.0.1");
  child.set_port(9000);
  child.set_parent("new");
  child.set_actor_name("child");
  child.set_actor_type("Scribe ");
  CHECK(f.call<internalpb::RemoteSpawnChildResponse>(child).address() == f.at("new/child"));
  child.set_actor_type("other");
  CHECK(f.error_of(frame_of(child)) == "5 child and parent kinds must be the same");
}

TEST_CASE("an actor is spawned with the options of the request") {
  Journal made;
  Fixture f(spawning(made));
  internalpb::RemoteSpawnRequest spawn;
  spawn.set_host("127.0.0.1");
  spawn.set_port(9000);
  spawn.set_actor_name("new");
  spawn.set_actor_type("scribe");
  spawn.set_role("api");
  spawn.mutable_passivation_strategy()->mutable_messages_count_based()->set_max_messages(7);
  CHECK(f.call<internalpb::RemoteSpawnResponse>(spawn).address() == f.at("new"));
  CHECK(
      f.call<internalpb::RemoteRoleResponse>(named<internalpb::RemoteRoleRequest>("new")).role() ==
      "api");
  CHECK(f.call<internalpb::RemotePassivationStrategyResponse>(
             named<internalpb::RemotePassivationStrategyRequest>("new"))
            .passivation_strategy()
            .messages_count_based()
            .max_messages() == 7);
  spawn.set_actor_type("stranger");
  CHECK(f.error_of(frame_of(spawn)) == "5 actor type is not registered");
}

TEST_CASE("requests for another host or port are rejected") {
  Fixture f;
  auto lookup = named<internalpb::RemoteLookupRequest>("scribe");
  lookup.set_host("localhost");
  CHECK(f.error_of(frame_of(lookup)) == "3 invalid host");
  lookup.set_host("127.0.0.1");
  lookup.set_port(9001);
  CHECK(f.error_of(frame_of(lookup)) == "3 invalid host");
}

namespace {

class Slow final : public Actor {
  Task<StringValue> wait(const StringValue& text, ReceiveContext& ctx) {
    static_cast<void>(co_await ctx.sleep(std::chrono::hours(1)));
    co_return StringValue(text);
  }

 public:
  static constexpr auto handles = handlers(&Slow::wait);
};

}  // namespace

TEST_CASE("pending asks fail when the service closes") {
  Fixture f;
  const auto slow = f.system->spawn<Slow>("slow");
  REQUIRE(slow);
  f.connection.receive(*f.session,
                       f.batch(wire::kAskType, {{f.at("slow"), "x"}}, std::chrono::hours(1)));
  REQUIRE(f.connection.is_paused());
  REQUIRE(eventually([&] { return slow->processed_count() == 1; }));
  f.service->close();
  f.connection.run_posted(*f.session);
  const std::string bytes = f.connection.sent();
  const auto frame = wire::parse_frame(bytes, wire::FrameKind::response);
  REQUIRE(frame);
  const auto error = wire::parse_error(frame->body);
  REQUIRE(error);
  CHECK(error->message == "remote send failed\nremoting is not enabled");
}

TEST_CASE("a closed service rejects all requests") {
  Fixture f;
  f.service->close();
  CHECK(f.error_of(frame_of(named<internalpb::RemoteLookupRequest>("scribe"))) ==
        "5 remoting is not enabled");
  CHECK(f.error_of(f.batch(wire::kTellType, {})) == "5 remoting is not enabled");
}

TEST_CASE("requests that change the node are reported with the peer and the result") {
  std::mutex mutex;
  std::vector<std::string> changes;
  ServiceOptions options;
  options.on_change = [&](const ChangeRecord& change) {
    std::lock_guard lock(mutex);
    changes.push_back(change.peer.to_string() + ' ' + std::string(change.action) + ' ' +
                      std::string(change.actor) + ' ' + std::string(change.error));
  };
  Fixture f(std::move(options));
  f.session = f.service->open(f.connection.transport(), *net::Endpoint::parse("10.0.0.9:77"));
  internalpb::RemoteSpawnRequest spawn;
  spawn.set_host("127.0.0.1");
  spawn.set_port(9000);
  spawn.set_actor_name("new");
  spawn.set_actor_type("ghost");
  f.send(frame_of(spawn));
  internalpb::RemoteSpawnChildRequest child;
  child.set_host("127.0.0.1");
  child.set_port(9000);
  child.set_parent("scribe");
  child.set_actor_name("new");
  f.send(frame_of(child));
  f.send(frame_of(named<internalpb::RemoteReinstateRequest>("scribe")));
  f.send(frame_of(named<internalpb::RemoteReSpawnRequest>("scribe")));
  f.send(frame_of(named<internalpb::RemoteStateRequest>("scribe")));
  f.send(frame_of(named<internalpb::RemoteStopRequest>("scribe")));
  f.send(frame_of(named<internalpb::RemoteStopRequest>("scribe")));
  std::lock_guard lock(mutex);
  REQUIRE(changes.size() == 6);
  CHECK(changes[0].starts_with("10.0.0.9:77 spawn new actor type"));
  CHECK(changes[1].starts_with("10.0.0.9:77 spawn scribe/new "));
  CHECK(changes[1].size() > std::string("10.0.0.9:77 spawn scribe/new ").size());
  CHECK(changes[2] == "10.0.0.9:77 reinstate scribe ");
  CHECK(changes[3] == "10.0.0.9:77 restart scribe ");
  CHECK(changes[4] == "10.0.0.9:77 stop scribe ");
  CHECK(changes[5] ==
        "10.0.0.9:77 stop scribe (actor address=" + f.at("scribe") + ") address not found");
}

TEST_CASE("a request that needs a thread is rejected while its pool is full, and others are not") {
  Fixture f({.max_pool_bytes = 0});
  CHECK(f.error_of(frame_of(named<internalpb::RemoteStopRequest>("scribe"))) ==
        "8 too many requests wait for a thread of this node");
  f.call<internalpb::RemoteLookupResponse>(named<internalpb::RemoteLookupRequest>("scribe"));
}

}  // namespace service_test
