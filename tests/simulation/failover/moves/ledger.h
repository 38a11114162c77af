#pragma once

#include "tests/simulation/world.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace sim::moves {

// Records what really happens to actors and their messages, whatever the nodes know. Invariants:
//
//   state travels      An actor continues after a move, on its target or its source, and has
//                      counted all messages so far.
//   no message lost    Each message that an actor or its forwarder has accepted is handled once.
//   order kept         An actor handles the messages that one process sends to its name in order.
//   node confirmed     Such a message is sent only to a node that has had the actor in the last 5
//                      seconds, and not to one whose end the sender has noticed.
//
// The exceptions are in docs/actors/clustering.md. A node fails if its process ends, or if it is
// on the losing side of a split. A pause is no failure, nor is the loss of a session.
// - An actor may lose its state if its node or the target of its move fails, or if one of them
//   loses its session and another node takes over the name. So it may if the distributed map has
//   lost its record and the name has had two actors (`may_double`).
// - A message is lost with the process that has it or to which it is being sent, or with the actor
//   that its node has had to stop. Both happen without a move, too.
// - A forwarder makes a dead letter of it if no node has the actor, except those that will lose it.
// - Messages can be overtaken if a flush fails or finds no member, if they have travelled for 20
//   seconds, or if the actor returns to a node that has forwarded its messages.
// Connections do not break here; a cut delays them. No fault lasts as long as a forwarder waits.
class Ledger {
 public:
  // An actor from its spawn on, through all of its moves.
  using Life = std::size_t;
  using Message = std::uint64_t;
  // A process that sends by name. Messages without one have no order.
  using Sender = std::uint64_t;

  explicit Ledger(World& world) : world_(world) {}

  // Both the source and the target of a move may get the name, each on its side of a split. The one
  // that has paused may continue later, if the other one has failed.
  bool uses_map = false;
  // The names that the store does not protect, so that their actors may run twice until one of the
  // two is stopped. That may become known after its effects.
  std::set<std::string> may_double;

  // -- Actors. `count` is the state: the number of messages that the actor has handled.
  Life on_spawn(const std::string& name);
  // The actor has started on that node, or continues there.
  void on_run(Life life, MachineId node);

  void on_move(Life life, MachineId target) { lives_[life].target = target; }

  // The move has ended, and `source` has the actor no more.
  void on_forward(Life life, MachineId source);

  // The move has failed, and the actor continues on its source.
  void on_return(Life life, std::uint64_t count);
  // Another node has taken over the name.
  void on_name_lost(Life life);
  // Its node has a session again, and has registered the name.
  void on_name_regained(Life life);

  // A node has failed on which the actor starts, runs or waits for its move.
  void excuse(Life life) { lives_[life].is_excused = true; }

  // The node has to stop the actor. If that is moving, it may still arrive on its target.
  void on_stop(Life life, MachineId node);
  // An actor has ended that has run, or has waited for its move.
  void on_end(Life life, MachineId node);

  // -- Messages
  Sender new_sender() { return ++last_sender_; }

  Message on_send(const std::string& name, MachineId node, std::optional<Sender> sender);
  // The messages that are on their way to the name may be overtaken.
  void excuse_order(const std::string& name);
  void on_transmit(Message message, MachineId to);
  void on_accept(Message message, Life life);
  void on_handle(Message message, Life life, std::uint64_t count);
  // The node has no actor and no forwarder for it, or stops the actor that has it.
  void on_refuse(Message message);
  // A forwarder or another sender does not find the actor.
  void on_give_up(Message message);

  // -- Nodes
  // Excuses the actors that move to it.
  void on_failure(MachineId node);
  // It has lost its session, so that other nodes may take over the names of its actors.
  void on_suspended(MachineId node);
  // The process has ended, or a new one begins.
  void on_exit(MachineId node);
  // The other nodes have noticed that the process has ended.
  void on_connections_lost(MachineId node);

  // Returns the name to which a message is still on its way, or an empty text.
  std::string open_message() const;
  // Throws a Violation. Call it when nothing moves or fails. `running` are the actors of all nodes.
  void check(const std::set<Life>& running);

 private:
  struct History {
    std::string name;
    // Of its latest move, unless that has failed.
    std::optional<MachineId> target = {};
    std::uint64_t count = 0;
    // It may lose its state. That may become known after its effects.
    bool is_excused = false;
    // The name has had another actor at the same time, which excuses this one if `may_double`.
    bool has_rival = false;
    // Its node or its target has lost its session, and has not registered the name since.
    bool is_suspended = false;
    // Another node has taken over the name, which excuses this actor if `is_suspended`.
    bool is_name_taken = false;
    bool was_outdated = false;
  };

  // The latest time that an actor has spent on a node.
  struct Stay {
    Life life = 0;
    // Not set while it lasts.
    std::optional<TimePoint> end = {};
    // The actor has ended there, or the process has since the actor has moved on.
    bool has_failed = false;
    // The node has to stop the actor.
    bool is_stopped = false;
    // Describes a message that was given up meanwhile. That is a loss unless the actor ends here.
    std::string loss = {};
  };

  struct OpenMessage {
    std::string name;
    MachineId node = 0;
    std::optional<Sender> sender = {};
    TimePoint sent_at = {};
    std::optional<Life> accepted_by = {};
  };

  void check_order(Message message, Life life);
  std::string describe(const OpenMessage& refused) const;
  // Throws after the current step, because exceptions must not pass the registry.
  void report(const std::string& invariant, const std::string& what);

  World& world_;
  std::vector<History> lives_;
  std::map<Message, OpenMessage> open_;
  Message last_message_ = 0;
  Sender last_sender_ = 0;
  // The latest message of each sender that an actor has handled.
  std::map<std::pair<Life, Sender>, Message> latest_;
  // By name and node.
  std::map<std::pair<std::string, MachineId>, Stay> stays_;
};

}  // namespace sim::moves
