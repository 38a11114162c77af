#pragma once

#include "goakt/cluster/dmap/config.h"
#include "tests/simulation/map/node.h"
#include "tests/simulation/world.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sim::map {

// Members of a distributed map whose entries are written, removed, read and listed all the time,
// while members join, leave and fail. After each round of changes, the cluster comes to rest.
//
// Invariants:
// - entry: a read returns the value of the last successful write, or "not found" after a removal.
//   The outcome of a write that has failed is open: it may also be executed later.
// - winner: of several conditional writes at the same time, exactly one succeeds.
// - reply: each request has a reply after kReplyTime.
// - place: some seconds after the last change, all members have the same routing table, each
//   entry is exactly where it belongs, and no requests are open.
// - memory: a member needs only memory for its entries.
//
// What the protocol cannot guarantee, and the rounds for which the invariants are relaxed:
// - A member that does not respond for seconds, or that others cannot reach, is replaced. Until the
//   cluster is whole again, both sides accept writes (the write quorum is 1), and the latest
//   one survives. So after such a round, an entry may have any value that was written or removed
//   during the round. Entries that nobody has changed must be unharmed (Round::split).
// - The same applies if gossip says that a running member has left, because of a late message about
//   the previous process on the same machine.
// - Entries are lost if all members with copies crash before others have got new ones. So only
//   `replicas - 1` members crash in one round, all at once.
class Cluster {
 public:
  explicit Cluster(std::uint64_t seed);
  ~Cluster();

  void run();
  // Prints the changes of members, and the requests and replies that concern the key of the
  // violation.
  void print_history(const std::string& violation, std::ostream& out) const;

  World world;

 private:
  enum class Round : std::uint8_t {
    // Members join and leave.
    graceful,
    // Members crash, and may start again.
    crash,
    // Members are paused, or cannot reach each other.
    split
  };

  struct Key {
    std::string map;
    std::string name;
    // What a read may return. "" stands for no entry.
    std::set<std::string> possible{""};
    // The results of failed writes, which may still be executed.
    std::set<std::string> late = {};
    bool is_busy = false;
  };

  using Done = std::function<void(const dmap::Reply&)>;

  struct Request {
    MachineId machine = 0;
    TimePoint limit;
    std::string text;
    Done done;
  };

  // Several conditional writes of one key at the same time.
  struct Race {
    std::size_t open = 0;
    std::vector<std::string> winners = {};
    std::set<std::string> unknown = {};
  };

  // -- members
  void start_new();
  void crash(MachineId id);
  void leave(MachineId id);
  void end_left();
  std::vector<MachineId> running();
  // The members that accept requests of clients.
  std::vector<MachineId> usable();

  Node& node(MachineId id) { return static_cast<Node&>(world.machine(id)); }

  // A member was told that another one has left or failed.
  void on_lost(const dmap::MemberRecord& record);

  // -- rounds
  void run_round(Round round);
  void change_members();
  void crash_members();
  void split();
  void run_for(Duration how_long);
  void settle();
  // Returns what is not in its place, or nothing.
  std::optional<std::string> misplaced();
  void check_entries();

  // -- requests
  void use_map();
  void request(MachineId id, const dmap::Arguments& arguments, Done done);
  void finish(std::uint64_t number, const dmap::Reply& reply);
  void write(Key& key);
  void remove(Key& key);
  void read(Key& key, MachineId id);
  void list(Key& key, MachineId id);
  void race(Key& key);
  void start_race(Key& key, std::int64_t version);
  void end_race(Key& key, const Race& race);
  // `value` was written successfully.
  void wrote(Key& key, const std::string& value);
  // Writing `value` has failed, perhaps after it was executed in part.
  void failed(Key& key, const std::string& value);
  // A read has returned `value`.
  void found(const Key& key, const std::string& value);
  std::string new_value(Key& key);
  MachineId any(const std::vector<MachineId>& ids);
  void check_requests();
  void report(const std::string& invariant, const std::string& what);
  void log(std::string text);

  dmap::Config config_;
  Round round_ = Round::graceful;
  // No changes of members, and all is in its place: requests must not fail.
  bool is_calm_ = false;
  std::vector<Key> keys_;
  std::uint64_t values_ = 0;
  std::map<std::uint64_t, Request> requests_;
  std::uint64_t last_request_ = 0;
  // Members that leave as soon as their clients have all replies.
  std::set<MachineId> retiring_;
  std::set<MachineId> paused_;
  std::vector<std::string> log_;
  // Callbacks cannot throw. The next step does.
  std::optional<Violation> violation_;
};

}  // namespace sim::map
