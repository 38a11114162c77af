#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/cluster/members/split_brain/split_brain_strategy.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace goakt::cluster {

// What gossip says about a member.
enum class Presence : std::uint8_t { unknown, present, failed, left };

// The state that the split-brain resolver keeps about one other member, such as when it has last
// responded and whether it may run actors. All times are by this node's clock.
struct Voter {
  enum class Standing : std::uint8_t {
    // It may run actors.
    member,
    // Its actors have paused and will not continue. Other members may not have learned that yet.
    fenced,
    // Its process has ended, or all members have fenced it.
    gone
  };

  static constexpr TimePoint kNever = TimePoint::min();

  MemberProcess process = {};
  ProcessKey key = 0;
  TimePoint known_since{};
  Standing standing = Standing::member;
  // False for GoAkt nodes, and for the strategy "off". They vote by accepting connections.
  bool has_resolver = true;
  // It was fenced, and the members have not agreed on a view with it since.
  bool is_returning = false;
  // Another member has fenced it while gossip reported it as present, and since then it has not
  // returned, and gossip has reported no change.
  bool is_missed_by_gossip = false;

  // The last report of gossip about this id, which may concern another process.
  Presence reported = Presence::unknown;
  std::int64_t reported_birthdate = 0;

  // Its latest message, and its latest response.
  Heartbeat latest = {.sent = kNever};
  Heartbeat response = {};
  // When this node sent the latest request to which it has responded.
  TimePoint contact = kNever;
  // When this node has last responded to it.
  TimePoint answered{};

  bool is_member() const { return standing == Standing::member; }

  // A member counts from its first response, so that a node that joins changes no majority before.
  bool counts() const { return is_member() && contact != kNever; }

  Presence presence() const {
    return reported_birthdate == process.birthdate ? reported : Presence::unknown;
  }

  bool is_present() const { return presence() == Presence::present; }

  // It has returned after a fence.
  void readmit(TimePoint now);
};

// The members among which the split-brain resolver counts votes. Not thread-safe.
//
// Members learn of joins and departures at different times. As in Raft's joint consensus, a side of
// a partition must therefore win in two sets: the last set of members on which all members agreed,
// and the current set.
class GOAKT_INTERNAL_API VoterTable {
 public:
  using Filter = std::function<bool(const Voter&)>;

  // Limits that protect against faulty peers, and for clusters whose addresses keep changing.
  static constexpr std::size_t kMaxVoters = 4096;
  static constexpr std::size_t kMaxGone = 256;

  explicit VoterTable(MemberProcess self = {});

  const MemberProcess& self() const { return self_.process; }

  ProcessKey self_key() const { return self_.key; }

  // That of this node (Heartbeat::term).
  std::uint64_t term() const { return self_.latest.term; }

  void set_term(std::uint64_t term) { self_.latest.term = term; }

  // Iterates over the other members, including those that are fenced or gone.
  auto begin() { return voters_.begin(); }

  auto end() { return voters_.end(); }

  auto begin() const { return voters_.begin(); }

  auto end() const { return voters_.end(); }

  // Returns the entry for the id of the process, or null if the table is full. A newer process
  // replaces the known one, which has ended then. Invalidates other pointers to entries.
  Voter* add(const MemberProcess& process, TimePoint now);
  // Lets the entry describe another process with its id.
  static void replace(Voter& voter, const MemberProcess& process, TimePoint now);
  const Voter* find(ProcessKey key) const;
  Voter* find(ProcessKey key);

  // Returns true if the condition holds for all whose standing is `member`.
  bool all_members(const Filter& condition) const;
  // Returns a digest of this node and those members that count and are included. It covers their
  // terms, so that a view from before a fence does not pass for one after the member's return.
  std::uint64_t view(const Filter& is_included) const;
  // Returns true if this node wins together with the members that are on its side and vote for it.
  bool wins(const SplitBrainStrategy& strategy, bool has_lease, const Filter& is_on_side) const;
  // If the active members count exactly those that respond, stops counting the others and
  // returns true. Other members are not asked, because they may be waiting to do the same.
  bool adopt_view(const Filter& responds);
  // All members that count have the same view. Invalidates pointers to entries.
  void agree();

 private:
  // Returns this node and the members that count, the oldest first.
  std::vector<ProcessKey> current() const;

  Voter self_;
  std::vector<Voter> voters_;
  // What current() returned when all members last agreed.
  std::vector<ProcessKey> agreed_;
};

}  // namespace goakt::cluster
