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
//
// The exceptions are those of docs/actors/moving.md:
// - An actor may lose its state if its node or the target of its move fails: the process ends,
//   loses its session, or is on the losing side of a split. A pause is no such failure. So it may
//   while the distributed map loses records (`may_double`).
// - Messages may be lost if the actor itself ends, with its process or because its node stops it.
//   From then on, its forwarders guarantee nothing. The failure of a target on which it has not
//   started is no such case, unless the map, or its part on a losing side, lacks the record.
// - Messages are lost with the process that has them or to which they are sent. This includes the
//   forwarder on a former node of the actor, a node that has stopped it, and one that fails to
//   relocate it.
// Such a node may refuse the messages of that actor for the rest of the actor's life. The other
// exceptions end with the next check(). Connections do not break here; a cut delays them.
class Ledger {
 public:
  // An actor from its spawn on, through all of its moves.
  using Life = std::size_t;
  using Message = std::uint64_t;

  explicit Ledger(World& world) : world_(world) {}

  // Both the source and the target of a move may get the name, each on its side of a split. The one
  // that has paused may continue later, if the other one has failed.
  bool uses_map = false;
  // The store may lose records, so that an actor runs twice until one of the two is stopped.
  bool may_double = false;
  // Nothing fails, so that a message must not be refused even before an actor has accepted it.
  bool must_accept = false;

  // -- Actors. `count` is the state: the number of messages that the actor has handled.
  Life on_spawn(const std::string& name);
  // The record may have been written, so that other nodes send to this one.
  void on_failed_spawn(const std::string& name, MachineId node);
  void on_move(Life life, MachineId source, MachineId target);

  // The move has ended. `to` is not its target if the actor has been started elsewhere meanwhile.
  void on_forward(Life life, MachineId to) { lives_[life].forwarders.insert(to); }

  // The move has failed, and the actor continues on its source.
  void on_return(Life life, std::uint64_t count);
  // Another node has taken over the name.
  void on_name_lost(Life life);

  // A node has failed on which the actor starts, runs or waits for its move.
  void excuse(Life life) { lives_[life].is_excused = true; }

  // The forwarder on a failed target does not find the name.
  void on_missing_record(const std::string& name, MachineId node) {
    missing_records_.emplace(name, node);
  }

  // An actor has ended that has run, or has waited for its move.
  void on_end(Life life, MachineId node);

  // -- Messages
  Message on_send(const std::string& name, MachineId node);
  void on_transmit(Message message, MachineId to);
  void on_accept(Message message, Life life);
  void on_handle(Message message, Life life, std::uint64_t count);
  void on_refuse(Message message);

  // -- Nodes
  // Excuses the actors that move to it.
  void on_failure(MachineId node);
  // The process has ended, or a new one begins.
  void on_exit(MachineId node);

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
    // The nodes that may forward its messages, and those that may have to refuse them.
    std::set<MachineId> forwarders = {};
    std::set<MachineId> refusing_nodes = {};
    // It may lose its state. That may become known after its effects.
    bool is_excused = false;
    // The name has had another actor at the same time, which excuses this one if `may_double`.
    bool has_rival = false;
    bool was_outdated = false;
  };

  struct OpenMessage {
    std::string name;
    MachineId node = 0;
    std::optional<Life> accepted_by = {};
  };

  // Throws after the current step, because exceptions must not pass the registry.
  void report(const std::string& invariant, const std::string& what);

  World& world_;
  std::vector<History> lives_;
  std::map<Message, OpenMessage> open_;
  Message last_message_ = 0;
  // Since the last check(): the names whose actors have ended, the actors that have lost a message,
  // the nodes that have failed, and the calls of on_missing_record().
  std::set<std::string> ended_;
  std::map<Life, std::string> losses_;
  std::set<MachineId> failed_;
  std::set<std::pair<std::string, MachineId>> missing_records_;
};

}  // namespace sim::moves
