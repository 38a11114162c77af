#include "tests/simulation/whole/travellers.h"

#include "tests/simulation/whole/deployment.h"
#include "tests/simulation/whole/messages/faults.h"
#include "whole.pb.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <sstream>
#include <string_view>
#include <utility>

namespace sim::features {

using namespace std::chrono_literals;

class Travellers::Traveller final : public goakt::Actor {
 public:
  Traveller(Travellers* all, int process) : all_(*all), process_(process) {}

  std::optional<std::string> save_snapshot() const override {
    return std::to_string(handled_) + " " + name_ + " " + std::to_string(process_);
  }

  goakt::Status restore_snapshot(std::string_view snapshot) override {
    int source = 0;
    std::istringstream(std::string(snapshot)) >> handled_ >> name_ >> source;
    if (source == process_) return {};
    Itinerary& own = all_.actors_.at(name_);
    const TimePoint now = own.left[source] = all_.deployment_->now();
    if (own.left.contains(process_) && now - own.left[process_] < 200ms) own.returned_at_once = now;
    if (!std::exchange(own.refuses_to_arrive, false)) return {};
    return goakt::fail("sim.Refused", "it does not start here");
  }

  goakt::Status pre_start(goakt::Context& ctx) override {
    const bool has_snapshot = !std::exchange(name_, ctx.actor_name()).empty();
    Itinerary& own = all_.actors_.at(name_);
    if (!has_snapshot) refuses_to_start_ = std::exchange(own.refuses_relocation, false);
    if (refuses_to_start_) return goakt::fail("sim.Refused", "it does not start now");
    instance_ = ++own.instances;
    all_.deployment_->verdict.note(name_ + " starts on " + ctx.system().cluster_state().self.name);
    return {};
  }

 private:
  void handle(const whole::Number& m) {
    const auto id = static_cast<std::size_t>(m.value());
    Tell& tell = all_.tells_.at(id);
    Itinerary& own = all_.actors_.at(name_);
    all_.require(instance_ >= std::exchange(own.last_instance, instance_), name_, "runs twice");
    all_.require(!std::exchange(tell.is_handled, true), name_, "has handled a tell twice");
    all_.require(++handled_ == ++own.handled || !all_.promises_.keeps_memory, name_,
                 "has lost state without a failure");
    all_.require(id >= std::exchange(own.last_tell[tell.sender], id) ||
                     tell.sent <= own.returned_at_once || !all_.promises_.keeps_messages,
                 name_, "has got tells out of order");
    own.caught_up_with = std::max(own.caught_up_with, tell.sent);
  }

  Travellers& all_;
  const int process_;
  std::string name_;
  bool refuses_to_start_ = false;
  int instance_ = 0;
  std::size_t handled_ = 0;

 public:
  static constexpr std::string_view kind = "sim.traveller";
  static constexpr auto handles = goakt::handlers(&Traveller::handle);
};

class Travellers::Sender final : public goakt::Actor {
  void send(const whole::Step&, goakt::ReceiveContext& ctx) {
    for (const auto& [name, itinerary] : all_.actors_) {
      whole::Number id;
      id.set_value(std::ssize(all_.tells_));
      all_.tells_.push_back({number_, ctx.clock().now()});
      ctx.tell(name, id);
    }
  }

  Travellers& all_;
  const int number_ = ++all_.senders_;

 public:
  static constexpr std::string_view kind = "sim.sender";
  static constexpr auto handles = goakt::handlers(&Sender::send);

  explicit Sender(Travellers* all) : all_(*all) {}
};

void Travellers::register_kinds(goakt::Plugin& plugin) {
  plugin.actor<Traveller>(Traveller::kind, {.long_lived = true}, this, ++processes_);
  plugin.grain<Sender>({}, this);
}

bool Travellers::spawn(Deployment& deployment) {
  deployment_ = &deployment;
  return std::ranges::all_of(actors_, [&](const auto& actor) {
    const std::vector<Machine> nodes = deployment.serving();
    if (nodes.empty()) return false;
    const auto pid =
        deployment.cluster.node(nodes[0]).system().spawn_on(actor.first, Traveller::kind);
    return pid || pid.error().is(goakt::ErrorCode::actor_already_exists);
  });
}

void Travellers::begin(Promises promises) {
  promises_ = promises;
  actors_.begin()->second.refuses_relocation = true;
  keep_going();
}

void Travellers::keep_going() {
  auto& world = deployment_->world;
  for (int i = 0; i < 3; ++i) world.after(messages::up_to(world, 30ms), [this] { send(); });
  for (const auto& [name, itinerary] : actors_)
    if (deployment_->now() < settled_ && world.random().chance(0.5)) move(name);
  world.after(messages::up_to(world, 3s), [this] { keep_going(); });
}

void Travellers::send() {
  const std::vector<Machine> nodes = deployment_->serving();
  if (nodes.empty()) return;
  const Machine node = nodes[deployment_->world.random().below(nodes.size())];
  const goakt::GrainOf<Sender> sender(deployment_->prober_of(node).name());
  static_cast<void>(deployment_->cluster.node(node).system().tell(sender, whole::Step()));
}

void Travellers::move(const std::string& name) {
  // As the command does, this leaves nodes alone that are being drained.
  std::vector<Machine> nodes = deployment_->serving();
  std::erase(nodes, deployment_->operated);
  const std::optional<Machine> source = deployment_->cluster.node_of(name);
  if (std::erase(nodes, source) == 0 || nodes.empty()) return;
  goakt::Rng& random = deployment_->world.random();
  const Machine target = nodes[random.below(nodes.size())];
  Itinerary& own = actors_.at(name);
  own.refuses_to_arrive = random.chance(0.25);
  deployment_->verdict.note(name + " is to move to n" + std::to_string(target) +
                            (own.refuses_to_arrive ? ", in vain" : ""));
  deployment_->process(*source).move(
      {name}, target, [this, name, &own, before = own.instances](const auto& results) {
        own.refuses_to_arrive = false;
        if (results && results->at(0) && own.instances == before)
          deployment_->verdict.violate(kHonesty, whole::ACTOR,
                                       "a move has succeeded, but " + name + " has not arrived");
      });
}

void Travellers::settle() {
  settled_ = deployment_->now();
}

void Travellers::finish() {
  for (const auto& actor : actors_)
    if (!deployment_->world.run_until(
            [&] { return actor.second.caught_up_with >= settled_; },
            std::max<Duration>(settled_ + kPatience - deployment_->now(), {})))
      deployment_->verdict.violate(kRecovery, whole::ACTOR, actor.first + " gets no tells");
  if (!promises_.keeps_messages) return;
  for (const Tell& tell : tells_)
    require(tell.is_handled || tell.sent >= settled_, "a tell", "is lost without a fault");
}

void Travellers::require(bool holds, const std::string& subject, const char* violation) {
  if (!holds) deployment_->verdict.violate(kSafety, whole::ACTOR, subject + " " + violation);
}

}  // namespace sim::features
