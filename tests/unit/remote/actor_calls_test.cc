#include "goakt/remote/actor_calls.h"

#include "goakt/actor/extension.h"
#include "goakt/actor/inspection/inspect.h"
#include "goakt/base/names.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"
#include "tests/unit/remote/cable.h"
#include "tests/unit/remote/support.h"

#include <algorithm>
#include <atomic>
#include <internal/actor.pb.h>
#include <internal/remoting.pb.h>

namespace actor_calls_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

class Label final : public Dependency {
 public:
  explicit Label(std::string text = {}) : text_(std::move(text)) {}

  std::string id() const override { return "label"; }

  std::string type_name() const override { return "test.Label"; }

  Result<std::string> marshal() const override { return text_; }

  Status unmarshal(std::string_view bytes) override {
    text_ = bytes;
    return {};
  }

 private:
  std::string text_;
};

struct Echo final : Actor {
  void receive(ReceiveContext& ctx) override {
    const auto* text = ctx.message<StringValue>();
    if (text == nullptr) return;
    if (text->value() == "fail") return ctx.err(Error::user("test.Broken", "as told"));
    ctx.response(words(text->value()));
  }
};

struct Node {
  explicit Node(std::uint16_t port) {
    SystemOptions options;
    options.port = port;
    auto made = ActorSystem::create("sys", std::move(options));
    REQUIRE(made);
    system = *std::move(made);
    system->inject("test.Label", [] { return std::make_shared<Label>(); });
    REQUIRE(system->start());
    service = std::make_unique<Service>(
        *system,
        ServiceOptions{.make_actor = [this](std::string_view kind,
                                            SpawnOptions& defaults) -> Result<internal::ActorSpec> {
                         if (kind != "test.echo") return fail(ErrorCode::type_not_registered);
                         defaults = of_kind;
                         auto spec = internal::spec_of<Echo>(defaults);
                         spec.kind = "test.echo";
                         return spec;
                       },
                       .kinds = [] { return std::vector<std::string>{"test.echo"}; }});
  }

  SpawnOptions of_kind;
  std::unique_ptr<ActorSystem> system;
  std::unique_ptr<Service> service;
};

// Returns the record of an actor that 10.0.0.9 has run.
std::string record_of(const std::string& name, const SpawnOptions& options,
                      const std::string& kind = "test.echo") {
  internalpb::Actor record;
  REQUIRE(record.ParseFromString(encode_options(options).value()));
  record.set_address("goakt://sys@10.0.0.9:1/" + name);
  record.set_type(kind);
  record.set_relocatable(options.relocatable);
  record.set_role(options.role);
  return record.SerializeAsString();
}

struct Fixture {
  Fixture() { cable->attach(9002, *there.service); }

  ~Fixture() {
    client.close(Duration::zero());
    cable->stop();
  }

  Pid pid(const Address& address) {
    const auto made = client.pid_of(address);
    REQUIRE(made);
    return *made;
  }

  template <class Query>
  Result<typename Query::Response> ask(Query query) {
    return client.call({"127.0.0.1", 9002}, std::move(query), kTimeout).get();
  }

  // For the requests of GoAkt that a goaktd answers, but never sends.
  template <class Answer, class Query>
  Answer ask_about(const std::string& name) {
    const auto frame =
        send_message(client, 9002, wire::about<Query>({"127.0.0.1", 9002}, name)).get();
    REQUIRE(frame);
    const auto parsed = wire::parse_frame(*frame, wire::FrameKind::response);
    Answer answer;
    REQUIRE(parsed->type_name == answer.GetTypeName());
    REQUIRE(answer.ParseFromString(std::string(parsed->body)));
    return answer;
  }

  std::string marshalled_label(const std::string& name) {
    const auto answer =
        ask_about<internalpb::RemoteDependenciesResponse, internalpb::RemoteDependenciesRequest>(
            name);
    REQUIRE(answer.dependencies_size() == 1);
    CHECK(answer.dependencies(0).type_name() == "test.Label");
    return answer.dependencies(0).bytea();
  }

  std::shared_ptr<Cable> cable = std::make_shared<Cable>();
  Node here{9001};
  Node there{9002};
  Client client{*here.system, cable};
};

}  // namespace

TEST_CASE("a node rejects requests that name another host") {
  Fixture f;
  const auto answer = f.client.call({"localhost", 9002}, wire::FindActor{"one"}, kTimeout).get();
  REQUIRE(!answer);
  CHECK(answer.error().message() == "invalid argument: invalid host");
}

TEST_CASE("an actor is spawned on another node with all supported options") {
  Fixture f;
  RemoteSpawn spawn{.name = "one", .kind = "test.echo"};
  spawn.options.passivation = Passivation::messages_count_based(7);
  spawn.options.stashing = true;
  spawn.options.relocatable = false;
  spawn.options.role = "web";
  spawn.options.reentrancy = Reentrancy{.mode = ReentrancyMode::allow_all, .max_in_flight = 3};
  auto supervisor = std::make_shared<Supervisor>();
  supervisor->any_error(Directive::resume);
  spawn.options.supervisor = supervisor;
  spawn.options.dependencies = {std::make_shared<Label>("red")};
  const auto made = f.ask(spawn);
  REQUIRE(made);
  CHECK(made->text() == "goakt://sys@127.0.0.1:9002/one");

  CHECK(f.ask(wire::FindActor{"one"})->text() == made->text());
  CHECK(*f.ask(GetKind{"one"}) == "test.echo");
  CHECK(*f.ask(GetRole{"one"}) == "web");
  const auto parent =
      f.ask_about<internalpb::RemoteParentResponse, internalpb::RemoteParentRequest>("one");
  CHECK(parent.address().ends_with(names::kUserGuardian));
  CHECK(*f.ask(IsInState{"one", RemoteState::running}));
  CHECK_FALSE(*f.ask(IsInState{"one", RemoteState::relocatable}));
  CHECK_FALSE(*f.ask(IsInState{"one", RemoteState::suspended}));
  CHECK(f.ask(GetPassivation{"one"})->messages() == 7);
  CHECK(f.ask_about<internalpb::RemoteStashSizeResponse, internalpb::RemoteStashSizeRequest>("one")
            .size() == 0);
  CHECK(f.ask(GetMetric{"one"})->restarts == 0);
  CHECK(f.ask(GetDependencies{"one"}) == std::vector<std::string>{"label"});
  CHECK(f.marshalled_label("one") == "red");
  const auto facts = inspect(*f.there.system->actor_of("one"));
  REQUIRE(facts);
  CHECK(facts->stashing);
  REQUIRE(facts->reentrancy);
  CHECK(facts->reentrancy->max_in_flight == 3);
  REQUIRE(facts->supervisor);
  CHECK(facts->supervisor->directive_for("*") == Directive::resume);
}

TEST_CASE("a child is spawned on another node under its parent") {
  Fixture f;
  REQUIRE(f.ask(RemoteSpawn{.name = "parent", .kind = "test.echo"}));
  const auto made = f.ask(RemoteSpawn{.name = "child", .kind = "test.echo", .parent = "parent"});
  REQUIRE(made);
  CHECK(made->text() == "goakt://sys@127.0.0.1:9002/parent/child");
  CHECK(*f.ask(GetKind{"parent/child"}) == "test.echo");
  CHECK(f.ask(wire::GetChildren{"parent"})->front().text() == made->text());
  const auto top = f.ask(wire::GetChildren{std::string(names::kUserGuardian)});
  REQUIRE(top);
  CHECK(std::count_if(top->begin(), top->end(),
                      [](const Address& a) { return a.name() == "parent"; }) == 1);
}

TEST_CASE("spawning an unknown kind on another node fails") {
  Fixture f;
  const auto unknown = f.ask(RemoteSpawn{.name = "one", .kind = "test.ghost"});
  REQUIRE(!unknown);
  CHECK(unknown.error().code() == ErrorCode::type_not_registered);
  const auto nowhere = f.ask(GetKind{"one"});
  REQUIRE(!nowhere);
  CHECK(nowhere.error().code() == ErrorCode::address_not_found);
}

TEST_CASE("a node starts the actors of another one again, with their options") {
  Fixture f;
  REQUIRE(f.ask(RemoteSpawn{.name = "runs", .kind = "test.echo"}));
  SpawnOptions options{.passivation = Passivation::messages_count_based(7), .role = "web"};
  options.dependencies = {std::make_shared<Label>("red")};
  const auto failures =
      f.ask(wire::Relocate{"10.0.0.9:1",
                           {record_of("one", options), record_of("two", {}, "test.ghost"),
                            record_of("runs", {}), record_of("bound", {.relocatable = false})}});
  REQUIRE(failures);
  REQUIRE(failures->size() == 1);
  CHECK(failures->front().name == "two");
  CHECK(failures->front().reason == "actor type is not registered");
  CHECK(*f.ask(GetRole{"one"}) == "web");
  CHECK(f.ask(GetPassivation{"one"})->messages() == 7);
  CHECK(f.marshalled_label("one") == "red");
  CHECK(*f.ask(IsInState{"one", RemoteState::relocatable}));
  CHECK_FALSE(f.ask(wire::FindActor{"bound"}));
  const auto kinds = f.ask(wire::GetKinds());
  CHECK(kinds == std::vector<std::string>{"test.echo"});
}

TEST_CASE("options that the protocol lacks are neither lost nor ignored") {
  Fixture f;
  const auto patient = std::make_shared<Supervisor>();
  patient->exponential_backoff(std::chrono::seconds(1), std::chrono::seconds(9));
  f.there.of_kind = {.passivation = Passivation::messages_count_based(7), .supervisor = patient};
  REQUIRE(f.ask(RemoteSpawn{.name = "one", .kind = "test.echo", .options = {.long_lived = true}}));
  CHECK(*f.ask(GetPassivation{"one"}) == Passivation::long_lived());
  REQUIRE(f.ask(RemoteSpawn{"child", "test.echo", "one", {.role = "web"}}));
  CHECK(f.ask(GetRole{"one/child"}).value_or("") == "web");

  REQUIRE(f.ask(wire::Relocate{"10.0.0.9:1", {record_of("moved", f.there.of_kind)}}));
  const auto facts = inspect(*f.there.system->actor_of("moved"));
  REQUIRE((facts && facts->supervisor));
  CHECK(facts->supervisor->max_delay() == patient->max_delay());
}

TEST_CASE("a supervisor keeps its rule for all errors beside its exceptions") {
  Fixture f;
  const auto supervisor = std::make_shared<Supervisor>();
  supervisor->any_error(Directive::restart).directive("app.Fatal", Directive::stop);
  const SpawnOptions options{.supervisor = supervisor};
  REQUIRE(f.ask(RemoteSpawn{.name = "spawned", .kind = "test.echo", .options = options}));
  REQUIRE(f.ask(wire::Relocate{"10.0.0.9:1", {record_of("moved", options)}}));

  for (const char* name : {"spawned", "moved"}) {
    const auto facts = inspect(*f.there.system->actor_of(name));
    REQUIRE((facts && facts->supervisor));
    CHECK(facts->supervisor->directives() == supervisor->directives());
    CHECK(facts->supervisor->directive_for("app.Other") == Directive::restart);
  }
}

TEST_CASE("a remote actor is restarted and stopped, and only a stop reports that it is missing") {
  Fixture f;
  REQUIRE(f.ask(RemoteSpawn{.name = "one", .kind = "test.echo"}));
  REQUIRE(f.ask(CommandActor{CommandActor::Verb::restart, "one"}));
  CHECK(f.ask(GetMetric{"one"})->restarts == 1);
  REQUIRE(f.ask(CommandActor{CommandActor::Verb::stop, "one"}));
  CHECK_FALSE(f.ask(wire::FindActor{"one"}));
  const Status missed = f.ask(CommandActor{CommandActor::Verb::stop, "one"});
  REQUIRE_FALSE(missed);
  CHECK(missed.error().is(ErrorCode::address_not_found));
  CHECK(f.ask(CommandActor{CommandActor::Verb::restart, "one"}));
  CHECK(f.ask(CommandActor{CommandActor::Verb::reinstate, "one"}));
}

TEST_CASE("a handle stops, restarts and reinstates a remote actor") {
  Fixture f;
  const auto made = f.ask(RemoteSpawn{.name = "one", .kind = "test.echo"});
  REQUIRE(made);
  const Pid pid = f.pid(*made);
  REQUIRE(pid.restart_blocking());
  CHECK(f.ask(GetMetric{"one"})->restarts == 1);
  CHECK(pid.tell(words("fail")));
  REQUIRE(eventually([&] { return *f.ask(IsInState{"one", RemoteState::suspended}); }));
  CHECK(pid.reinstate());
  REQUIRE(eventually([&] { return *f.ask(IsInState{"one", RemoteState::running}); }));
  CHECK(pid.ask<StringValue>(words("again"), kTimeout)->value() == "again");
  REQUIRE(pid.stop_blocking());
  CHECK_FALSE(f.ask(wire::FindActor{"one"}));
  CHECK(pid.stop_blocking());
}

TEST_CASE("a node that lacks an actor says so without an error") {
  Fixture f;
  REQUIRE(f.ask(RemoteSpawn{.name = "one", .kind = "test.echo"}));
  CHECK(f.ask(wire::HasActor{"one"}).value_or(false));
  CHECK_FALSE(f.ask(wire::HasActor{"two"}).value_or(true));
}

TEST_CASE("a call fails after the transport has stopped") {
  Fixture f;
  f.cable->stop();
  const auto answer = f.ask(wire::GetKinds());
  REQUIRE(!answer);
}

}  // namespace actor_calls_test
