#include "reliable.h"
#include "replica.h"
#include "streams.h"

#include <goakt/goakt.h>

#include <google/protobuf/empty.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <string>
#include <utility>

namespace {

using google::protobuf::Empty;
using google::protobuf::StringValue;

StringValue text(std::string value) {
  StringValue message;
  message.set_value(std::move(value));
  return message;
}

// Behaves like the actor of the Go peer: replies to asks, records tells, and fails at "fail".
class Echo final : public goakt::Actor {
  void say(const StringValue& message, goakt::ReceiveContext& ctx) {
    if (message.value() == "fail") return ctx.err(goakt::Error::user("interop.Failed", "as told"));
    if (ctx.is_ask()) return ctx.response(text("re:" + message.value()));
    heard_ += (heard_.empty() ? "" : " ") + message.value();
    if (message.value().starts_with("ping"))
      ctx.tell(ctx.sender(), text("pong" + message.value().substr(4)));
  }

  StringValue heard(const Empty&) { return text(heard_); }

  std::string heard_;

 public:
  static constexpr auto handles = goakt::handlers(&Echo::say, &Echo::heard);
};

// Executes commands for a remote actor, like "watch ADDRESS", and records the Terminated messages
// it gets.
class Watcher final : public goakt::Actor {
  goakt::Result<StringValue> order(const StringValue& message, goakt::ReceiveContext& ctx) {
    const auto nodes = goakt::remote::RemoteNodes::of(ctx.system());
    if (!nodes) return goakt::fail("interop.Alone", "this node has no remoting");
    const auto space = message.value().find(' ');
    const std::string word = message.value().substr(0, space);
    GOAKT_TRY(const goakt::Pid far, nodes->pid_of(message.value().substr(space + 1)));
    if (word == "watch") ctx.watch(far);
    if (word == "tell") ctx.tell(far, text("ping"));
    if (word == "stop") GOAKT_CHECK(far.stop());
    if (word == "restart") GOAKT_CHECK(far.restart());
    if (word == "reinstate") GOAKT_CHECK(far.reinstate());
    return text(word);
  }

  void ended(const goakt::Terminated& message) {
    ended_ += (ended_.empty() ? "" : " ") + message.path;
  }

  StringValue report(const Empty&) { return text(ended_); }

  std::string ended_;

 public:
  static constexpr auto handles =
      goakt::handlers(&Watcher::order, &Watcher::ended, &Watcher::report);
};

// Behaves like the grain of the Go peer: counts the tells "note", and replies to other texts with
// the address of its node and that number.
class SharedGrain final : public goakt::Actor {
  void say(const StringValue& message, goakt::ReceiveContext& ctx) {
    if (message.value() == "note") return static_cast<void>(++notes_);
    const std::string path = ctx.self().path();
    const std::size_t host = path.find('@') + 1;
    ctx.response(
        text(path.substr(host, path.find('/', host) - host) + ' ' + std::to_string(notes_)));
  }

  int notes_ = 0;

 public:
  static constexpr auto handles = goakt::handlers(&SharedGrain::say);
};

// Executes commands for a name or a grain of the cluster, like "ask NAME". Replies with the result
// or the error.
class Caller final : public goakt::Actor {
  goakt::Task<StringValue> order(const StringValue& message, goakt::ReceiveContext& ctx) {
    const auto space = message.value().find(' ');
    const std::string word = message.value().substr(0, space);
    const std::string name = message.value().substr(space + 1);
    if (word == "ask-grain") {
      auto of_grain = ctx.ask<StringValue>(goakt::GrainId(name), text("hi"), kTimeout);
      const auto reply = co_await std::move(of_grain);
      co_return text(outcome(reply));
    }
    if (word != "ask") co_return text(run(word, name, ctx));
    auto pending = ctx.ask<StringValue>(name, text("hi"), kTimeout);
    const auto reply = co_await std::move(pending);
    co_return text(outcome(reply));
  }

  static std::string run(const std::string& word, const std::string& name,
                         goakt::ReceiveContext& ctx) {
    if (word == "system-ask")
      return outcome(ctx.system().ask<StringValue>(name, text("hi"), kTimeout));
    if (word == "find") {
      const auto actor = ctx.system().actor_of(name);
      return actor ? actor->path() : actor.error().message();
    }
    if (word == "tell") ctx.tell(name, text("told"));
    if (word == "tell-grain") ctx.tell(goakt::GrainId(name), text("note"));
    // These take a prefix of names or of addresses.
    for (int i = 0; word == "tell-many" && i < kMany; ++i)
      ctx.tell(name + std::to_string(i), Empty());
    for (int i = 0; word == "address-many" && i < kMany; ++i) {
      const auto actor =
          goakt::remote::RemoteNodes::of(ctx.system())->pid_of(name + std::to_string(i));
      if (!actor) return actor.error().message();
    }
    return word;
  }

  static std::string outcome(const goakt::Result<StringValue>& reply) {
    return reply ? reply->value() : reply.error().message();
  }

  static constexpr std::chrono::seconds kTimeout{60};
  static constexpr int kMany = 10'000;

 public:
  static constexpr auto handles = goakt::handlers(&Caller::order);
};

}  // namespace

GOAKT_PLUGIN("interop", plugin) {
  plugin.actor<Echo>("main.echo");  // GoAkt's name for the type Echo of package main
  plugin.actor<Watcher>("interop.watcher");
  plugin.actor<Caller>("interop.caller");
  plugin.grain<SharedGrain>("main.sharedgrain", {});
  add_reliable_delivery(plugin);
  add_replica(plugin);
  add_streams(plugin);
}
