#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ref.h"

#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <vector>

// The death watch of a name or a grain is a lookup, followed by the ordinary watch of the handle
// that it finds. Unless noted, everything runs in the watcher's turn.
//
// A grain is looked up by a message, so that the lookup activates it and precedes the watcher's
// later tells: the grain replies to WatchGrain, and the sender of that reply is the handle. The
// reply also names the activation, because those tells may end it and begin another one before the
// watch arrives.
namespace goakt::internal {

// One death watch: the address that the watcher has given, and the actor to which it leads now.
struct Watched {
  Ref target;
  Pid actor;  // empty during a lookup
};

// The death watches that one actor holds on actor names and grain ids, and on handles whose actors
// have moved to another node. It is stored in CellExtension::named_watches.
class NamedWatches {
 public:
  // Begin and end the watch of an address in any form. Both are idempotent.
  void add(Cell& cell, const Ref& target);
  void remove(Cell& cell, const Ref& target);

  // Ends the lookup of `target`, unless it has ended. An empty handle makes it end in Terminated.
  void on_found(Cell& cell, const Ref& target, const Pid& actor, std::string_view activation = {});

  // Continues a watch with another handle, after the watcher or the actor has moved.
  void adopt(Cell& cell, const Watched& watched);

  // Returns all watches of the cell, also those of plain handles.
  std::vector<Watched> list(const Cell& cell) const;

  bool contains(const Pid& actor) const { return by_actor_.contains(actor); }

  // Returns the addresses by which an actor that has ended was watched, unless that is only its
  // handle, and forgets them.
  std::vector<Ref> take(const Pid& ended);
  // Forgets all. The caller ends the watches of the handles.
  void clear();

 private:
  struct Watch {
    std::uint64_t lookup;  // tells its result from that of an earlier watch of the same address
    Pid actor = {};        // empty during the lookup
  };

  void look_up(Cell& cell, const Ref& target, std::uint64_t lookup);

  std::uint64_t lookups_ = 0;
  std::unordered_map<Ref, Watch> by_target_;
  // Invariant: These actors are in CellExtension::watched. Each list has the addresses that lead to
  // the actor, among them its handle if that is watched as well.
  std::unordered_map<Pid, std::vector<Ref>> by_actor_;
};

// ReceiveContext::watch and unwatch.
void watch_address(Cell& cell, const Ref& target);
void unwatch_address(Cell& cell, const Ref& target);

// NamedWatches::list and NamedWatches::adopt.
std::vector<Watched> watches_of(const Cell& cell);
void continue_watch(Cell& cell, const Watched& watched);

// Ends the watch that a Terminated reports, and sets Terminated::actor. Returns false if the
// message must be ignored, for example because the watch follows an actor that has moved.
bool accept_terminated(Cell& cell, Envelope& notice);

// Returns true if the message is a WatchGrain or its reply, which has then been acted on.
bool handle_grain_lookup(Cell& cell, const Envelope& message);

// Ends the lookup at once whose WatchGrain has become a dead letter for the address `grain`. Has no
// effect for a watcher on another node, whose lookup times out instead. Thread-safe.
void fail_grain_lookup(const Pid& watcher, std::string_view grain);

}  // namespace goakt::internal
