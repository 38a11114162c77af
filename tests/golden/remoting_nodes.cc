#include "tests/golden/remoting_nodes.h"

#include "goakt/actor/extension.h"
#include "goakt/actor/held_message.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/cluster/topics/remote_topics.h"
#include "goakt/net/connect.h"
#include "goakt/remote/wire/frame.h"
#include "tests/golden/remoting_orders.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <condition_variable>
#include <functional>
#include <list>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <utility>

namespace golden {

using namespace goakt;
using google::protobuf::StringValue;

namespace {

constexpr auto kTimeout = std::chrono::seconds(30);

// Registers the types of the recorded messages, which a node knows only if an actor handles them.
const std::vector<const MessageType*>& known_types() {
  using namespace google::protobuf;
  static const std::vector<const MessageType*> types = {
      &message_type<StringValue>(), &message_type<BytesValue>(), &message_type<Int64Value>(),
      &message_type<BoolValue>()};
  return types;
}

Message copy_of(const ReceiveContext& ctx) {
  const MessageType& type = ctx.message_type();
  Envelope* copy = internal::new_envelope();
  type.copy_construct(internal::reserve_value(*copy, type), ctx.message_value());
  return Message(copy);
}

struct NotOnTheWire {};

class Echo final : public Actor {
 public:
  Status pre_start(goakt::Context&) override {
    static_cast<void>(known_types());
    return {};
  }

  void receive(ReceiveContext& ctx) override {
    if (ctx.message<PostStart>() != nullptr) return;
    const auto* text = ctx.message<StringValue>();
    if (text == nullptr || !special(ctx, text->value())) ctx.response(copy_of(ctx));
  }

 private:
  bool special(ReceiveContext& ctx, const std::string& text) {
    StringValue answer;
    if (text == "no-reply") return true;
    if (text == "panic") throw std::runtime_error("panic");
    if (text == "err") return ctx.err(Error::user("main.SuspendError", "err")), true;
    if (text == "stash") return stash(ctx), true;
    if (text == "unstash") return unstash(ctx), true;
    if (text == "reply-unencodable") return ctx.response(NotOnTheWire()), true;
    if (text == "sender") {
      answer.set_value(ctx.sender().path());
    } else if (text == "header") {
      const auto* header = !ctx.context() ? nullptr : ctx.context()->find("x-trace-id");
      answer.set_value(header == nullptr ? "" : *header);
    } else {
      return false;
    }
    ctx.response(std::move(answer));
    return true;
  }

  void stash(ReceiveContext& ctx) {
    if (leaving_ > 0) return static_cast<void>(--leaving_);
    ++stashed_;
    ctx.stash();
  }

  // Messages that return from the stash are ignored.
  void unstash(ReceiveContext& ctx) {
    leaving_ = std::exchange(stashed_, 0);
    ctx.unstash_all();
  }

  int stashed_ = 0;
  int leaving_ = 0;
};

class Sink final : public Actor {
 public:
  void receive(ReceiveContext&) override {}
};

class CounterGrain final : public Actor {
 public:
  void receive(ReceiveContext& ctx) override {
    const auto* text = ctx.message<StringValue>();
    if (text == nullptr || text->value() == "tell") return;
    if (text->value() == "fail") return ctx.reject(Error::user("errorString", "grain failure"));
    if (text->value() == "silent") return static_cast<void>(unanswered_.emplace_back(ctx));
    ctx.response(copy_of(ctx));
  }

 private:
  std::list<HeldMessage> unanswered_;
};

class BadInit final : public Actor {
 public:
  Status pre_start(goakt::Context&) override { return fail("errorString", "init refused"); }

  void receive(ReceiveContext&) override {}
};

// Serialized as ID=VALUE.
class Dep final : public Dependency {
 public:
  Dep() = default;

  Dep(std::string id, std::string value) : id_(std::move(id)), value_(std::move(value)) {}

  std::string id() const override { return id_; }

  std::string type_name() const override { return "main.dep"; }

  Result<std::string> marshal() const override { return id_ + '=' + value_; }

  Status unmarshal(std::string_view bytes) override {
    const auto equals = bytes.find('=');
    if (equals == std::string_view::npos) return fail(ErrorCode::invalid_argument);
    id_ = bytes.substr(0, equals);
    value_ = bytes.substr(equals + 1);
    return {};
  }

 private:
  std::string id_;
  std::string value_;
};

template <class A>
internal::ActorSpec spec(const SpawnOptions& options, std::string_view kind) {
  auto made = internal::spec_of<A>(options);
  made.kind = kind;
  return made;
}

Result<internal::ActorSpec> make_actor(std::string_view kind, SpawnOptions& options) {
  const auto is = [kind](const char* name) { return names::is_same_type(kind, name); };
  if (is("main.echo")) return spec<Echo>(options, "main.echo");
  if (is("main.sink")) return spec<Sink>(options, "main.sink");
  if (is("main.badinit")) return spec<BadInit>(options, "main.badinit");
  if (is("main.dep") || is("main.counter")) return fail(ErrorCode::instance_not_an_actor);
  return fail(ErrorCode::type_not_registered);
}

bool eventually(const std::function<bool()>& condition) {
  const auto deadline = std::chrono::steady_clock::now() + kTimeout;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(std::chrono::microseconds(200));
  }
  return true;
}

StringValue text_message(const std::string& text) {
  StringValue message;
  message.set_value(text);
  return message;
}

remote::ServiceOptions service_options(int port) {
  remote::ServiceOptions options;
  options.make_actor = make_actor;
  auto serializers = std::make_shared<wire::Serializers>();
  if (port != 21508) {
    REQUIRE(serializers->add<Order>(wire::Format::cbor, "main.order"));
    REQUIRE(serializers->add<Untagged>(wire::Format::cbor, "main.untagged"));
    REQUIRE(serializers->add<JsonOrder>(wire::Format::json, "main.jorder"));
  }
  options.serializers = std::move(serializers);
  if (port == 21503)
    options.extract = [](std::span<const wire::Header> headers) -> Result<ContextRef> {
      if (const auto* refused = wire::find_header(headers, "X-Fail"))
        return fail("errorString", "propagator refused: " + std::string(refused->value));
      return wire::context_of(headers);
    };
  return options;
}

}  // namespace

Node::Node(int port, const net::LoopGroup& loops) : port_(port) {
  SystemOptions options;
  options.passivation_timeout = std::chrono::minutes(2);  // as GoAkt
  options.port = port;
  auto system =
      RemoteAccess::create_system(port == 21507 ? "peer" : "golden", std::move(options),
                                  {.topic_relay = std::make_shared<cluster::RemoteTopics>()});
  REQUIRE(system);
  system_ = *std::move(system);
  REQUIRE(system_->start());
  system_->inject<Dep>();
  spawn_actors();
  remote::ServerOptions server;
  if (port == 21504) compression_ = net::Compression::gzip;
  if (port == 21505) compression_ = net::Compression::zstd;
  if (port == 21506) compression_ = net::Compression::brotli;
  server.compression = compression_;
  auto opened = remote::Server::open(
      loops, std::make_shared<remote::Service>(*system_, service_options(port)), server);
  REQUIRE(opened);
  server_ = std::make_unique<remote::Server>(*std::move(opened));
}

Node::~Node() {
  server_->close();
}

void Node::spawn_actors() {
  const auto add = [this](const char* name, const char* kind, SpawnOptions options = {}) {
    auto made = make_actor(kind, options);
    REQUIRE(internal::spawn_from_spec(*system_, name, *std::move(made), std::move(options)));
  };
  add("echo", "main.echo", {.long_lived = true, .stashing = true});
  add("sink", "main.sink");
  if (port_ == 21507) add("watcher", "main.sink");
  if (port_ != 21501) return;
  REQUIRE(system_->register_grain<CounterGrain>("main.counter", {}));
  SpawnOptions with_dependency;
  with_dependency.dependencies = {std::make_shared<Dep>("db-conn", "v1")};
  with_dependency.role = "api";
  add("depActor", "main.echo", std::move(with_dependency));
  add("timed", "main.echo", {.passivation = Passivation::time_based(std::chrono::seconds(90))});
  add("counted", "main.echo", {.passivation = Passivation::messages_count_based(1000)});
  for (const char* name : {"susp", "sus2", "stopme", "victim", "victim2"}) add(name, "main.echo");
  SpawnOptions options;
  const auto echo = system_->actor_of("echo");
  REQUIRE(echo);
  REQUIRE(internal::spawn_child(*echo, "kid", *make_actor("main.echo", options), options));
}

void Node::give_stash(int messages) {
  const auto echo = system_->actor_of("echo");
  REQUIRE(echo);
  if (messages < stashed_) REQUIRE(echo->tell(text_message("unstash")));
  for (int i = stashed_ > messages ? 0 : stashed_; i < messages; ++i)
    REQUIRE(echo->tell(text_message("stash")));
  stashed_ = messages;
  REQUIRE(eventually([&] {
    const auto metric = echo->metric();
    return metric && metric->stash_size == static_cast<std::uint64_t>(messages);
  }));
}

void Node::spawn(const char* name) {
  SpawnOptions options;
  REQUIRE(internal::spawn_from_spec(*system_, name, *make_actor("main.echo", options), options));
}

void Node::spawn_child(const char* name) {
  const auto echo = system_->actor_of("echo");
  REQUIRE(echo);
  SpawnOptions options;
  REQUIRE(internal::spawn_child(*echo, name, *make_actor("main.echo", options), options));
}

// The default supervision stops an actor that panics.
void Node::panic(const char* name) {
  if (const auto pid = system_->actor_of(name)) static_cast<void>(pid->tell(text_message("panic")));
  REQUIRE(eventually([&] { return !system_->actor_of(name); }));
}

void Node::suspend(const char* name) {
  const auto pid = system_->actor_of(name);
  REQUIRE(pid);
  if (!pid->is_suspended()) REQUIRE(pid->tell(text_message("err")));
  REQUIRE(eventually([&] { return pid->is_suspended(); }));
}

void Node::prepare(const std::string& exchange, const nlohmann::json& requests) {
  const std::string all = requests.dump();
  const auto mentions = [&](const std::string& name) {
    return all.find('"' + name + '"') != all.npos || all.find('/' + name + '"') != all.npos;
  };
  if (port_ == 21508) spawn("echo");
  if (port_ != 21501) return;
  // A spawned actor does not exist before, except for "echo".
  for (const auto& request : requests) {
    if (!request.is_object() || request.contains("parent")) continue;
    const std::string name = request.value("actorName", std::string());
    if (!name.empty() && name != "echo") static_cast<void>(system_->kill(name));
  }
  if (mentions("sp1") && !exchange.starts_with("spawn.")) spawn("sp1");
  if (exchange == "spawnchild.existing" || exchange == "children.some") spawn_child("kid3");
  if (exchange == "stop.already_stopped") static_cast<void>(system_->kill("stopme"));
  if (exchange == "ask.panic")
    spawn("susp");
  else if (mentions("susp"))
    panic("susp");
  if (mentions("sus2")) {
    if (exchange.find("after") != exchange.npos) is_reinstated_ = true;
    if (is_reinstated_)
      REQUIRE(system_->actor_of("sus2")->reinstate());
    else
      suspend("sus2");
    if (exchange == "suspended.reinstate") is_reinstated_ = true;
  }
  give_stash(exchange == "stashsize.two" ? 2 : 0);
}

namespace {

class Client final : public net::ConnectionHandler {
 public:
  Client(Until until, std::size_t count) : until_(until), count_(count) {}

  void start(net::Connection connection, const std::vector<std::string>& requests,
             const std::shared_ptr<Client>& self) {
    connection_ = std::move(connection);
    connection_.start(self);
    for (const std::string& request : requests)
      if (!connection_.send(request)) return;
  }

  std::size_t on_data(std::string_view bytes) override {
    std::lock_guard lock(mutex_);
    std::size_t used = 0;
    for (auto next = wire::next_frame(bytes); next && !next->empty();
         next = wire::next_frame(bytes.substr(used))) {
      received_.frames.emplace_back(*next);
      used += next->size();
    }
    changed_.notify_all();
    return used;
  }

  void on_close(Status) override { closed(); }

  void closed() {
    std::lock_guard lock(mutex_);
    received_.is_closed = true;
    changed_.notify_all();
  }

  Received wait() {
    std::unique_lock lock(mutex_);
    CHECK(changed_.wait_for(lock, kTimeout, [&] {
      return received_.is_closed ||
             (until_ == Until::response && received_.frames.size() >= count_);
    }));
    return received_;
  }

  // Call on the loop's thread.
  void end() { connection_.abort(); }

 private:
  const Until until_;
  const std::size_t count_;
  net::Connection connection_;
  std::mutex mutex_;  // guards received_
  std::condition_variable changed_;
  Received received_;
};

}  // namespace

Received exchange(const net::Loop& loop, const Node& node, const std::vector<std::string>& requests,
                  Until until, std::size_t count) {
  auto client = std::make_shared<Client>(until, count);
  net::ConnectOptions options;
  options.connection.compression = node.compression();
  options.connection.read_limit = wire::kLargestMaxFrameSize;
  net::connect(loop, node.local(), options, [client, requests](Result<net::Connection> connected) {
    if (connected)
      client->start(*std::move(connected), requests, client);
    else
      client->closed();
  }).detach();
  Received received = client->wait();
  loop.post([client] { client->end(); });
  return received;
}

}  // namespace golden
