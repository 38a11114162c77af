#pragma once

#include "goakt/base/clock.h"
#include "tests/simulation/whole/messages/faults.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

namespace sim::messages {

// Of the bounded mailboxes.
inline constexpr std::size_t kCapacity = 4;

// Follows each message and actor of a run, and checks the invariants:
//
//   once        A message is handled at most once.
//   order       The tells of one sender to one name are handled in their order, and before its
//               later asks, unless they were reported as dead letters first.
//   accounted   A tell is handled or is reported as a dead letter, unless its node or that of its
//               receiver crashes. An ask ends, with its own reply or with an error.
//   one-actor   An actor handles nothing after a successor with its name has started.
//   served      While no fault affects their two nodes, a message to an idle actor is handled
//               within kServiceTime, whatever happens to other mailboxes, links and nodes.
//   failover    While a node is down or has lost the store, the others take over its actors.
//               Those of a crashed node start again in the same time even if the node comes back.
//   terminated  A watcher gets exactly one Terminated for an actor that has ended. Unless their
//               nodes were separated, it comes after the end, and after the actor's earlier tells.
//   no-pause    A node that reaches the store does not pause its actors.
//   leader      A node that has lost the store does not remain the leader of the others.
class Ledger {
 public:
  // The number of a message. Later ones have greater numbers.
  using Id = std::size_t;

  // The messages of one sender to one name.
  struct Flow {
    std::string sender;
    std::string receiver;
    Machine from;
    // With a handle, the index of the incarnation that it refers to.
    std::optional<std::size_t> handle = {};

    std::vector<Id> tells = {};
    Id last_tell = 0;  // that was handled
    Id last_ask = 0;
    // Dead letters may have lost their message, so only their times are known.
    std::vector<TimePoint> reports = {};
  };

  // `world` and `faults` must outlive it. Prints each event to `history`, unless that is null.
  Ledger(World& world, const Faults& faults, std::ostream* history)
      : world_(world), faults_(faults), history_(history), start_(now()) {}

  // -- Nodes and actors. What a crashed process reports while it is destroyed has no effect.

  void on_crash(Machine node);
  void on_restart(Machine node);
  void on_pause(Machine node);
  void on_leader(Machine observer, std::string_view address);
  // Returns the index of the new incarnation of that name.
  std::size_t on_start(const std::string& name, Machine node);
  void on_stop(const std::string& name, std::size_t incarnation);

  // -- Messages

  Flow& add_flow(std::string sender, std::string receiver, Machine from, bool has_handle);
  Id on_send(Flow& flow, bool is_ask);
  void on_handle(Id id, std::size_t incarnation);
  void on_ask_end(Id id, std::optional<Id> reply);
  void on_dead_letter(Machine node, std::string_view sender, std::string_view receiver,
                      std::string_view reason);

  // -- Watches. The receiver of the flow watches its sender.

  void on_watch(const Flow& flow);
  // `is_watched`: the watch has reached the actor's node.
  void on_last_tell(const Flow& flow, bool is_watched);
  // `waiting`: the messages in the watcher's mailbox, which Terminated overtakes.
  void on_terminated(const std::string& watcher, std::uint64_t waiting);

  // -- The end

  // Returns a violation of an invariant that time could still repair.
  std::optional<std::string> find_unfinished() const;
  void finish();

  TimePoint start() const { return start_; }

  // The first one.
  const std::optional<std::string>& violation() const { return violation_; }

  std::uint64_t digest() const { return digest_; }

 private:
  struct Sent {
    Flow* flow;
    bool is_ask;
    TimePoint time;
    std::optional<TimePoint> handled = {};
    std::optional<TimePoint> replied = {};
    bool has_ended = false;  // of an ask
  };

  struct Incarnation {
    Machine node;
    TimePoint started;
    bool has_stopped = false;
    std::optional<TimePoint> crashed = {};
  };

  struct Watch {
    const Flow* flow;
    bool follows_tells = false;
    int notifications = 0;
  };

  TimePoint now() const { return world_.clock().now(); }

  bool is_reported_since(const Flow& flow, TimePoint time) const;
  // Returns true if more of the tells before that message wait than a mailbox holds.
  bool has_backlog(const Flow& flow, Id before) const;
  // Returns a tell that is neither handled nor reported, beyond `excused` ones.
  std::optional<Id> find_missing(const Flow& flow, std::uint64_t excused) const;
  void check_service(Id id);
  void check_failover();
  std::string describe(Id id) const;
  void violate(std::string_view invariant, const std::string& what);
  // `text` is called only for the history.
  template <class Text>
  void note(std::uint64_t value, const Text& text);

  World& world_;
  const Faults& faults_;
  std::ostream* const history_;
  const TimePoint start_;
  std::optional<Machine> crashed_;
  std::map<std::string, std::vector<Incarnation>, std::less<>> actors_;
  std::deque<Flow> flows_;
  std::vector<Sent> sent_;
  std::map<std::string, Watch> watches_;  // by watcher
  std::optional<std::string> violation_;
  std::uint64_t digest_ = 0;
};

}  // namespace sim::messages
