#include "tests/simulation/whole/probes.h"

#include "tests/simulation/whole/messages/faults.h"

#include <algorithm>
#include <chrono>
#include <vector>

namespace sim::features {

using namespace std::chrono_literals;

namespace {

constexpr Duration kProbeTimeout = 4s;

}  // namespace

Probes::Probes(Deployment& deployment, bool keeps_memory) : deployment_(deployment) {
  int feature = 0;
  for (Track& track : tracks_) {
    track.probe.set_feature(static_cast<whole::Feature>(feature++));
    track.probe.set_keeps_memory(keeps_memory);
    track.progressed = deployment.now();
    keep_probing(track);
  }
  keep_checking();
}

void Probes::keep_probing(Track& track) {
  auto& world = deployment_.world;
  const std::vector<Machine> nodes = deployment_.serving();
  // A frozen node does not even report its timeout.
  if (!nodes.empty() && (!track.is_open || deployment_.now() > track.asked + kProbeTimeout))
    send(track, nodes[world.random().below(nodes.size())]);
  world.after(1s + messages::up_to(world, 3s), [this, &track] { keep_probing(track); });
}

void Probes::send(Track& track, Machine node) {
  const std::int64_t round = track.probe.round() + 1;
  track.probe.set_round(round);
  track.is_open = true;
  track.asked = deployment_.now();
  const auto done = [=, this, &track,
                     life = std::weak_ptr(life_)](goakt::Result<whole::Reading> reading) {
    if (life.expired() || round != track.probe.round()) return;
    track.is_open = false;
    if (reading)
      judge(track, *reading);
    else
      track.state = reading.error().message();
    // A node that stops ends its asks in the order of their slots, which earlier runs have
    // shuffled.
    if (!reading && reading.error().is(goakt::ErrorCode::system_shutting_down)) return;
    deployment_.verdict.note(Feature_Name(track.probe.feature()) + " through n" +
                             std::to_string(node) + ": " + track.state);
  };
  deployment_.cluster.node(node).system().ask_async<whole::Reading>(
      deployment_.prober_of(node), track.probe, kProbeTimeout, done);
}

void Probes::judge(Track& track, const whole::Reading& reading) {
  const whole::Feature feature = track.probe.feature();
  if (!reading.violation().empty())
    deployment_.verdict.violate(kSafety, feature, reading.violation());
  if (reading.progress() != track.probe.last().progress()) track.progressed = deployment_.now();
  *track.probe.mutable_last() = reading;
  track.state = std::to_string(reading.progress()) + " of " + std::to_string(reading.goal());
  if (reading.has_instance()) track.state += " on " + reading.instance().node();
  // The rule is a preference, which must hold again once its node is back.
  if (feature == whole::PLACEMENT_RULE && !reading.instance().is_on_big_node() &&
      !deployment_.retired.contains(deployment_.big_node))
    return;
  track.goals.push_back({track.asked, reading.goal()});
  for (const Goal& goal : track.goals)
    if (goal.progress <= reading.progress()) track.caught_up_with = goal.asked;
  std::erase_if(track.goals, [&](const Goal& goal) { return goal.asked <= track.caught_up_with; });
}

void Probes::keep_checking() {
  if (const std::string finding = deployment_.check(); !finding.empty()) {
    deployment_.verdict.note("the cluster reports " + finding);
    healthy_since_ = deployment_.now();
  }
  for (const Track& track : tracks_)
    if (deployment_.now() - std::max(track.progressed, healthy_since_) > kPatience)
      deployment_.verdict.violate(kHonesty, track.probe.feature(),
                                  "it is stuck in a healthy cluster: " + track.state);
  deployment_.world.after(2s, [this] { keep_checking(); });
}

void Probes::expect_recovery() {
  const TimePoint begin = deployment_.now();
  const auto is_behind = [&](const Track& track) { return track.caught_up_with < begin; };
  const auto wait = [&] {
    for (auto left = kPatience; left > 0s && std::ranges::any_of(tracks_, is_behind); --left)
      deployment_.pass(1s);
  };
  wait();
  for (const Track& track : tracks_)
    if (is_behind(track))
      deployment_.verdict.violate(kRecovery, track.probe.feature(),
                                  "it has not caught up: " + track.state);
  wait();  // shows whether the cluster admits it
}

}  // namespace sim::features
