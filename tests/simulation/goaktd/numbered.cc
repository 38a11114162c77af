#include "tests/simulation/goaktd/numbered.h"

#include "goakt/goakt.h"
#include "goakt/plugin/plugin.h"
#include "tests/simulation/goaktd/deployment.h"
#include "tests/simulation/goaktd/operation.h"
#include "tests/simulation/goaktd/os/network.h"

#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <string_view>

namespace sim::goaktd::numbered {

namespace {

using google::protobuf::Int64Value;

// A message has its number times this, plus the index of its stream, because the handle of a sender
// that has moved may have lost its name.
constexpr std::int64_t kMaxStreams = 16;

struct Stream {
  std::int64_t index = 0;
  std::int64_t sent = 0;  // to each grain
  std::array<std::int64_t, kGrains> handled{};
};

// What has really happened, in the memory that all nodes share.
struct Ledger {
  std::map<std::string, Stream> streams;  // by the name of the sender
  std::array<const os::Host*, kGrains> hosts{};
  std::map<std::string, const os::Host*> relay_hosts;  // by the name of the sender
  std::string datacenter;
  bool has_relays = false;
  bool is_sending = false;
};

Ledger& ledger() {
  static Ledger shared;
  return shared;
}

struct Beat {};

class Listener final : public goakt::Actor {
  goakt::Task<void> take(const Int64Value& number, goakt::ReceiveContext& ctx) {
    auto& [sender, stream] = *std::ranges::find(ledger().streams, number.value() % kMaxStreams,
                                                [](const auto& one) { return one.second.index; });
    const std::int64_t expected = ++stream.handled.at(index_);
    if (number.value() / kMaxStreams != expected)
      violation("listener " + std::to_string(index_) + " has got " +
                std::to_string(number.value() / kMaxStreams) + " instead of " +
                std::to_string(expected) + " from " + sender);
    if (expected % 8 != 0) co_return;
    auto pause = ctx.sleep(std::chrono::milliseconds(4));
    static_cast<void>(co_await pause);
  }

  std::size_t index_ = 0;

 public:
  static constexpr std::string_view kind = "listener";
  static constexpr auto handles = goakt::handlers(&Listener::take);

  goakt::Status pre_start(goakt::Context& ctx) override {
    index_ = std::stoul(std::string(ctx.grain().name()));
    const os::Host& host = os::this_process().host;
    ledger().hosts.at(index_) = &host;
    note("listener " + std::to_string(index_) + " starts on " + os::address_text(host));
    return {};
  }
};

void tell_listeners(const Int64Value& number, goakt::ReceiveContext& ctx) {
  for (int index = 0; index < kGrains; ++index) {
    const goakt::GrainId grain(Listener::kind, std::to_string(index));
    const std::string& datacenter = ledger().datacenter;
    ctx.tell(datacenter.empty() ? grain : grain.in_datacenter(datacenter), number);
  }
}

// Has the name of the sender whose tells it repeats.
class Relay final : public goakt::Actor {
  void take(const Int64Value& number, goakt::ReceiveContext& ctx) { tell_listeners(number, ctx); }

 public:
  static constexpr std::string_view kind = "number-relay";
  static constexpr auto handles = goakt::handlers(&Relay::take);

  goakt::Status pre_start(goakt::Context& ctx) override {
    ledger().relay_hosts[std::string(ctx.grain().name())] = &os::this_process().host;
    return {};
  }
};

class Counter final : public goakt::Actor {
  void begin(const goakt::PostStart&, goakt::ReceiveContext& ctx) {
    ctx.schedule(Beat{}, std::chrono::milliseconds(2), "beat");
  }

  void beat(const Beat&, goakt::ReceiveContext& ctx) {
    Stream& stream = ledger().streams.at(ctx.self().name());
    const std::int64_t ahead = stream.sent - std::ranges::min(stream.handled);
    if (!ledger().is_sending && ahead == 0) return ctx.shutdown();
    // The backlogs stay bounded, so that a run takes little time.
    constexpr std::int64_t kMaxAhead = 100;
    if (!ledger().is_sending || ahead >= kMaxAhead) return;
    Int64Value number;
    number.set_value(++stream.sent * kMaxStreams + stream.index);
    if (ledger().has_relays)
      ctx.tell(goakt::GrainId(Relay::kind, ctx.self().name()), number);
    else
      tell_listeners(number, ctx);
  }

 public:
  static constexpr std::string_view kind = "numberer";
  static constexpr auto handles = goakt::handlers(&Counter::begin, &Counter::beat);
};

Node* node_on(const os::Host* host, const std::vector<Node*>& nodes) {
  const auto found =
      std::ranges::find_if(nodes, [host](const Node* node) { return &node->host() == host; });
  return found == nodes.end() ? nullptr : *found;
}

void await_arrival(const std::map<std::string, Stream>& goals) {
  within(std::chrono::seconds(20), "the tells have arrived", [&]() -> std::string {
    for (const auto& [sender, goal] : goals)
      if (const std::int64_t least = std::ranges::min(ledger().streams.at(sender).handled);
          least < goal.sent)
        return "a listener has " + std::to_string(least) + " of " + std::to_string(goal.sent) +
               " from " + sender;
    return {};
  });
}

}  // namespace

void register_kinds(goakt::Plugin& plugin) {
  plugin.grain<Listener>();
  plugin.grain<Relay>();
  plugin.actor<Counter>(Counter::kind, {.long_lived = true, .relocatable = false});
}

void begin(const std::vector<Node*>& nodes, const std::string& datacenter) {
  ledger().datacenter = datacenter;
  ledger().is_sending = true;
  for (const Node* node : nodes) {
    const std::string name = "numberer-" + node->name();
    ledger().streams.try_emplace(name, Stream{std::ssize(ledger().streams)});
    goakt::Json body;
    body.set("name", name).set("kind", Counter::kind).set("node", node->name());
    if (const Reply reply = node->post("/v1/actors", body); reply.status != 201)
      violation("the spawn of " + name + " has failed: " + reply.text());
  }
  await_progress();
}

void begin_with_relays(const std::vector<Node*>& nodes) {
  ledger().has_relays = true;
  begin(nodes);
}

void move_relays(const std::vector<Node*>& nodes) {
  for (const auto& [name, host] : ledger().relay_hosts) {
    Node& source = *node_on(host, nodes);
    const Node& target = *pick(without(nodes, source));
    // Its sender may activate it elsewhere, so the operation can fail.
    Operation(source, "/v1/grains/number-relay/" + name + "/move", {{"to", target.name()}})
        .await_end();
  }
}

std::string path_of(int grain) {
  return "/v1/grains/listener/" + std::to_string(grain);
}

Node* node_of(int grain, const std::vector<Node*>& nodes) {
  return node_on(ledger().hosts.at(static_cast<std::size_t>(grain)), nodes);
}

void await_progress() {
  std::map<std::string, Stream> goals = ledger().streams;
  for (auto& [sender, goal] : goals) ++goal.sent;
  await_arrival(goals);
}

void finish() {
  ledger().is_sending = false;
  await_arrival(ledger().streams);
}

}  // namespace sim::goaktd::numbered
