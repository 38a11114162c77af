#pragma once

#include "goakt/base/clock.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace goakt {
class Plugin;
}

namespace sim::features {

class Deployment;

// Actors that an operator keeps moving during the events, while all nodes send them tells. Some
// fail to start on their target, and so does one at its first relocation. Unlike a probe, this
// class sees each instance and each message:
//
// - No instance handles a message after its successor has done so, and none is handled twice.
// - Unless a node fails, each instance continues from the last state of its predecessor.
// - Without any fault, each tell is handled, and those of one sender keep their order. The
//   exception is an actor that returns to a node while tells that the node has forwarded are on
//   their way.
// - After the events, each actor handles tells again.
class Travellers {
 public:
  struct Promises {
    bool keeps_memory = false;
    bool keeps_messages = false;
  };

  void register_kinds(goakt::Plugin& plugin);
  // Starts those that do not exist. Returns false if that must be repeated.
  bool spawn(Deployment& deployment);
  void begin(Promises promises);
  // Ends the moves. Call it when the events have ended.
  void settle();
  // Runs the world until each actor has handled a tell that was sent since settle().
  void finish();

 private:
  class Traveller;
  class Sender;

  struct Itinerary {
    int instances = 0;
    int last_instance = 0;  // that has handled a tell
    std::size_t handled = 0;
    bool refuses_to_arrive = false;
    bool refuses_relocation = false;       // the next start without a snapshot fails
    std::map<int, std::size_t> last_tell;  // by sender
    std::map<int, goakt::TimePoint> left;  // by process
    goakt::TimePoint returned_at_once;
    goakt::TimePoint caught_up_with;
  };

  struct Tell {
    int sender;
    goakt::TimePoint sent;
    bool is_handled = false;
  };

  void keep_going();
  void send();
  void move(const std::string& name);
  void require(bool holds, const std::string& subject, const char* violation);

  Deployment* deployment_ = nullptr;
  Promises promises_;
  std::map<std::string, Itinerary> actors_{{"traveller-0", {}}, {"traveller-1", {}}};
  std::vector<Tell> tells_;
  int processes_ = 0;
  int senders_ = 0;
  goakt::TimePoint settled_ = goakt::TimePoint::max();
};

}  // namespace sim::features
