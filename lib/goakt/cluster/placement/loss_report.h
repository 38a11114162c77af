#pragma once

#include "goakt/actor/message/loss.h"
#include "goakt/base/export.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace goakt::cluster {

// A summary of what is lost when actors move, such as their state, children or queued messages,
// grouped by the type of loss. It serves both as the forecast for a plan and as the result of an
// operation. Its size is bounded. Plain value.
class GOAKT_INTERNAL_API LossReport {
 public:
  enum class Kind : std::uint8_t {
    // As Loss::Kind.
    state,
    child,
    messages,
    timer,
    // The state of grains that are not durable.
    grains,
    // Actors that do not move, and stop with their node.
    stopped,
    // These two are not certain: actors whose node cannot describe them, and children that return
    // only if their parents spawn them again.
    unknown,
    respawn,
    // Only in the plan of a drain: those that can be replayed until the node stops.
    dead_letters,
  };

  struct Item {
    Kind kind = Kind::state;
    // The path of an actor or the kind of grains. It is empty for actors that are only counted.
    std::string name = {};
    std::string reason = {};
    std::uint64_t count = 1;
  };

  // For each kind. Further items are only counted. A result has fewer, because the history stores
  // it.
  static constexpr std::size_t kMaxItems = 10'000;
  static constexpr std::size_t kMaxResultItems = 100;

  void add(const Item& item);
  void add(const Loss& loss);

  bool empty() const { return groups_.empty(); }

  // See Loss::concerns_state().
  bool concerns_state() const {
    return groups_.contains(Kind::state) || groups_.contains(Kind::child);
  }

  // Fails with invalid_argument, and names the losses, unless there are only those of the last two
  // kinds: what a parent does is up to the application, and dead letters were lost before.
  Status check_lossless() const;
  // Returns one phrase for each kind, such as "the state of 1 actor: a (it saves no snapshot)",
  // joined by semicolons.
  std::string describe() const;
  // Returns an array of the schema Loss in docs/openapi.yaml.
  Json to_json(std::size_t max_items = kMaxResultItems) const;

 private:
  struct Group {
    std::uint64_t count = 0;
    std::multimap<std::string, Item> items = {};  // by name
  };

  static std::string summary_of(Kind kind, const Group& group);

  std::map<Kind, Group> groups_;
};

}  // namespace goakt::cluster
