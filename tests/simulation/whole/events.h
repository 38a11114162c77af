#pragma once

#include "tests/simulation/whole/deployment.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::operations {
class Operation;
}

namespace sim::features {

class Events;

// One kind of thing that happens to clusters.
struct Event {
  enum class Nature : std::uint8_t {
    operation,    // An operator moves actors, which keep their state.
    disturbance,  // Actors keep their state, unless their node stops meanwhile.
    failure,
  };

  // Each step of an event holds a copy. The event has ended when none is left.
  using Hold = std::shared_ptr<const int>;

  std::string_view name;
  Nature nature;
  void (Events::*begin)(Machine node, const Hold& hold);
};

// Lets events happen to a deployment, at the same time if they overlap.
//
// Faults strike at any moment. The steps of the operator, such as a start or a stop, block while
// the world runs, so they take turns.
class Events {
 public:
  static std::span<const Event> all();

  Events(Deployment& deployment, const Event& first, const Event& second)
      : deployment_(deployment), first_(first), second_(second) {}

  // Returns true if the two events must not cost any actor its state.
  bool keep_memory() const;
  bool are_operations() const;
  // Call it before the application starts.
  void prepare();
  // Returns when both events have ended.
  void run();

 private:
  using Hold = Event::Hold;
  using Step = std::function<void()>;
  using Links = std::vector<std::pair<Machine, Machine>>;

  // -- The events

  void kill(Machine node, const Hold& hold);
  void lose_machine(Machine node, const Hold& hold);
  void freeze(Machine node, const Hold& hold);
  void partition(Machine node, const Hold& hold);
  void split(Machine node, const Hold& hold);
  void isolate(Machine node, const Hold& hold);
  void break_connections(Machine node, const Hold& hold);
  template <Machine kServer>
  void cut_one(Machine node, const Hold& hold);
  template <Machine kServer>
  void cut_all(Machine node, const Hold& hold);
  void wipe_registry(Machine node, const Hold& hold);
  void drain(Machine node, const Hold& hold);
  void update(Machine node, const Hold& hold);
  void roll_back(Machine node, const Hold& hold);
  void scale_out(Machine node, const Hold& hold);
  void scale_in(Machine node, const Hold& hold);
  void restart_all(Machine node, const Hold& hold);
  void restart_without_registry(Machine node, const Hold& hold);
  void suffer_outage(Machine node, const Hold& hold);
  void reach_day_50(Machine node, const Hold& hold);

  // -- Their steps

  void begin(const Event& event, const Hold& hold);
  void operate(Duration delay, const Hold& hold, Step step);
  // Runs the step as soon as no call of the node is on the stack.
  void strike(Machine node, const Hold& hold, const Step& step);
  Duration draw_duration();
  void cut(const Links& links, const Hold& hold);
  void retire(Machine node, const Hold& hold);
  void stop(Machine node);
  // Tries again after a failure, as a service manager does.
  void start(
      Machine node, const Hold& hold, const Step& then = [] {});
  void take_all_down(Duration time, const Hold& hold, const Step& meanwhile);
  void start_application(int attempts, const Hold& hold);
  // Replaces the processes of the nodes with those versions, one after the other.
  void replace(std::vector<std::pair<Machine, std::string>> versions, const Hold& hold);
  std::vector<goakt::GrainId> eager_grains_of(Machine node);
  void follow_drain(Machine node, const std::shared_ptr<goakt::operations::Operation>& operation,
                    std::vector<goakt::GrainId> awaited, const Hold& hold);
  void note(Machine node, const std::string& what);

  Deployment& deployment_;
  goakt::TestCluster& cluster_ = deployment_.cluster;
  goakt::testkit::World& world_ = deployment_.world;
  const Event& first_;
  const Event& second_;
  const TimePoint born_ = deployment_.now();
  std::deque<Step> agenda_;  // the steps of the operator that are due
};

}  // namespace sim::features
