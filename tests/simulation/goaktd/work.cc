#include "tests/simulation/goaktd/work.h"

#include "goakt/durable/durable.h"
#include "goakt/goakt.h"
#include "goakt/plugin/plugin.h"
#include "tests/simulation/goaktd/deployment.h"
#include "tests/simulation/goaktd/os/network.h"

#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <map>
#include <string_view>

namespace sim::goaktd::work {

namespace {

using google::protobuf::Int64Value;

constexpr Duration kShortestStay = std::chrono::minutes(2);

std::map<std::string, Grain> all_grains;

// The message is the work in milliseconds.
class Busy final : public goakt::Durable<Int64Value> {
  Int64Value run(const Int64Value& milliseconds) {
    os::sleep(std::chrono::milliseconds(milliseconds.value()));
    change().set_value(state().value() + 1);
    return state();
  }

 public:
  static constexpr std::string_view kind = "busy";
  static constexpr auto handles = goakt::handlers(&Busy::run);
  static constexpr auto exposes = goakt::messages<Int64Value>();

  // A grain that becomes idle while it is moved may get its next call only minutes later.
  goakt::Status pre_start(goakt::Context& ctx) override {
    Grain& grain = all_grains.at(std::string(ctx.grain().name()));
    const os::Host& host = os::this_process().host;
    if (grain.host != nullptr && grain.host != &host) {
      note(grain.name + " has moved to " + os::address_text(host));
      grain.moves.push_back(os::now());
    }
    grain.host = &host;
    return {};
  }
};

// Returns when the call has been acknowledged.
void call(Grain& grain, const Nodes& nodes) {
  const std::string number = std::to_string(++grain.sent);
  const std::int64_t milliseconds = grain.work / std::chrono::milliseconds(1);
  for (;; os::sleep_up_to(std::chrono::milliseconds(500))) {
    const Reply reply = pick(nodes)->ask("/v1/grains/busy/" + grain.name, milliseconds, number);
    if (reply.status != 200) continue;
    if (std::stoll(reply.body.text()) != grain.sent)
      violation(grain.name + " has replied to call " + number + " with " + reply.text());
    grain.acknowledged = grain.sent;
    return;
  }
}

[[noreturn]] void run_caller(Grain& grain, const Nodes& nodes) {
  for (;;) {
    while (grain.work == Duration::zero()) os::wait(&grain);
    call(grain, nodes);
  }
}

// Returns the reasons of the grain's events `grain.moved`, the oldest first.
std::vector<std::string> reported_moves(const Grain& grain, const Nodes& nodes) {
  std::vector<std::string> reasons;
  for (const Node* node : nodes) {
    const Reply reply = node->get("/v1/events?type=grain.moved&limit=1000");
    for (const goakt::Json& event : reply.body.items("items"))
      if (event.text("actor").ends_with("/" + grain.name)) reasons.push_back(event.text("reason"));
  }
  return reasons;
}

}  // namespace

void register_kind(goakt::Plugin& plugin) {
  // A grain that was deactivated could return on another node without having been moved.
  plugin.grain<Busy>({.deactivate_after = std::chrono::seconds(0)});
}

Grains activate(int count, const Node& first, const Nodes& nodes) {
  Grains grains;
  for (int i = 0; i < count; ++i) {
    const std::string name = "busy-" + std::to_string(all_grains.size());
    Grain* const grain = &all_grains.emplace(name, Grain{name}).first->second;
    within(std::chrono::seconds(30), name + " is active", [&] {
      const Reply reply = first.ask("/v1/grains/busy/" + name, 0, "1");
      return reply.status == 200 ? "" : reply.text();
    });
    grain->sent = grain->acknowledged = 1;
    os::start_thread(os::this_process(), [grain, nodes] { run_caller(*grain, nodes); });
    grains.push_back(grain);
  }
  return grains;
}

void keep_busy(const Grains& grains, Duration work) {
  for (Grain* const grain : grains) {
    grain->work = work;
    os::wake(grain);
  }
}

void finish(const Grains& grains) {
  keep_busy(grains, Duration::zero());
  within(std::chrono::seconds(30), "all calls have their replies", [&] {
    for (const Grain* grain : grains)
      if (grain->acknowledged != grain->sent) return "one to " + grain->name + " has none";
    return std::string();
  });
}

Grains on(const Node& node, Grains grains) {
  std::erase_if(grains, [&](const Grain* grain) { return grain->host != &node.host(); });
  return grains;
}

std::string crowded(const Grains& grains, const Nodes& nodes, std::size_t limit) {
  for (const Node* node : nodes)
    if (const std::size_t count = on(*node, grains).size(); count > limit)
      return node->name() + " has " + std::to_string(count) + " busy grains";
  return {};
}

std::string moved(const Grains& grains) {
  for (const Grain* grain : grains)
    if (!grain->moves.empty()) return grain->name + " has moved";
  return {};
}

std::string restless(const Grains& grains, const Nodes& nodes) {
  for (Grain* const grain : grains) {
    const std::vector<TimePoint>& moves = grain->moves;
    if (moves.size() > 2) return grain->name + " has moved three times";
    if (moves.size() < 2 || moves[1] - moves[0] >= kShortestStay || grain->has_missed_target)
      continue;
    const std::vector<std::string> reasons = reported_moves(*grain, nodes);
    grain->has_missed_target =
        !reasons.empty() && reasons.front().find("(the target was ") != std::string::npos;
    if (!grain->has_missed_target) return grain->name + " has moved twice within two minutes";
  }
  return {};
}

std::string misreported(const Grains& grains, const Nodes& nodes) {
  for (const Node* node : nodes)
    for (const Grain* grain : on(*node, grains)) {
      if (grain->moves.empty()) continue;
      const std::vector<std::string> reasons = reported_moves(*grain, nodes);
      const std::string latest = reasons.empty() ? "nothing" : reasons.back();
      if (latest.substr(0, latest.find(':')).find(" to " + node->name()) == std::string::npos)
        return grain->name + " runs on " + node->name() + ", but its event says " + latest;
    }
  return {};
}

}  // namespace sim::goaktd::work
