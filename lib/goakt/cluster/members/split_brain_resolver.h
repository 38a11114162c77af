#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/base/thread_role.h"
#include "goakt/cluster/members/cluster_report.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/cluster/members/name_admissions.h"
#include "goakt/cluster/members/node_names.h"
#include "goakt/cluster/members/split_brain_lease.h"
#include "goakt/cluster/members/split_brain_status.h"
#include "goakt/cluster/members/split_brain_strategy.h"
#include "goakt/cluster/members/voter_table.h"
#include "goakt/cluster/store/store.h"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// The options of the split-brain resolver, which must be the same on all members.
struct SplitBrainOptions {
  SplitBrainStrategy strategy = {};
  // For how long the response to a heartbeat is valid. Four are sent in this time.
  Duration timeout = std::chrono::seconds(4);
  // For how long a side that loses keeps its paused actors.
  Duration stable_after = std::chrono::seconds(20);
  // The number of names that other members may have asked about recently.
  std::size_t max_asked_names = 250'000;
  NameOf name_of = unnamed;

  // Covers what decides whether two sides can win: the strategy and the timeout.
  std::uint64_t digest() const;
};

// Lets at most one side of a split cluster run actors (docs/design/012-split-brain.md).
//
// A node is active while all members, or a side that wins, respond to its heartbeats. Otherwise it
// pauses, and continues only when all members respond again. A member that gossip has lost is
// fenced when a side that wins has not responded to it for longer than the timeout: it has paused
// then, and stops its actors when it learns of the fence. Only then are its names free. A member
// that has left, or whose machine refuses connections, needs no fence.
//
// A firewall can refuse connections too, and both sides continue then. When they meet again, only a
// side that would have won the split tells the other one to stop. The other side stops by itself.
//
// If the store lease decides (docs/design/063-the-store-lease.md), the side of its arbiter wins, a
// member is fenced only after its removal from the record, and only a listed node begins a cluster.
//
// The class is a state machine on a strand, without threads and timers. It calls the
// functions that it was given on any thread; they must not block. Thread-safe.
class GOAKT_INTERNAL_API SplitBrainResolver {
 public:
  using Done = std::function<void(Status)>;
  using OnVerdict = std::function<void(const std::vector<std::string>& inactive, bool is_settled)>;

  // The addresses are those of gossip.
  struct Transport {
    std::function<void(const std::string& address, std::string bytes)> send_packet;
    // Uses a connection. Calls `on_refused` if the member's machine says that its process has
    // ended.
    std::function<void(const MemberProcess& to, std::string bytes,
                       std::function<void()> on_refused)>
        send_reliably;
    // Lets gossip exchange its list of members with the one at that address.
    std::function<void(const std::string& address)> join;
    // Opens and closes a connection, which is the heartbeat of a member that has no resolver. Also
    // gets the id of that member, which is the address of its map.
    std::function<void(const std::string& address, std::function<void()> on_connected)> connect;
    // Lets gossip report the member as failed, without waiting for its own suspicion.
    std::function<void(const MemberProcess&)> declare_dead = [](const MemberProcess&) {};
  };

  struct Actors {
    // Called one at a time, in order. Pauses, stops or resumes the actors.
    std::function<void(const SplitBrainStatus&)> on_state = [](const SplitBrainStatus&) {};
    // Gets the name and the version that a member has passed to admit(). Must not call the
    // resolver.
    std::function<NameUse(const std::string&, Version)> use_of = [](const auto&, Version) {
      return NameUse::none;
    };
    // The actors may handle messages until that time, at which the responses of the members expire.
    // It is TimePoint::min() while the node is paused or down. Called in order with `on_state`.
    std::function<void(TimePoint)> on_deadline = {};
  };

  // The strategy "lease" uses an entry of `lease_store`. Without one, a StoreLease decides.
  SplitBrainResolver(Clock& clock, SplitBrainOptions options,
                     std::shared_ptr<Store> lease_store = nullptr);

  const SplitBrainOptions& options() const noexcept { return options_; }

  // Sets a function that gets SplitBrainStatus::inactive and is_settled(): at once, and whenever
  // one of them changes. It is called inside the strand, and so before Actors::on_state for the
  // same input. It must not call the resolver. May precede open().
  void on_verdict(OnVerdict observer);

  // Call it once, before all other inputs.
  void open(MemberProcess self, Transport transport);
  // Lets the node become active. Call it once, when the first search for other members has ended.
  void start(Actors actors);
  // Tells the other members that the actors of this node have stopped for good.
  void leave();
  // Lets open calls fail, and ignores further inputs.
  void close();

  // Call it every tick_interval(), or when the function of on_tick_needed() asks for it.
  void tick();
  // Sets a function that must cause a tick() after the given delay, and not before. Call it once,
  // after open().
  void on_tick_needed(std::function<void(Duration)> request);

  Duration tick_interval() const noexcept { return options_.timeout / 20; }

  // Gossip reports another member.
  void on_member(const MemberProcess& process, Presence presence, bool is_goaktd);
  // Takes application data of gossip. Ignores what is no heartbeat.
  void on_message(std::string_view bytes);

  // These two are for StoreLease, and may precede open(). The first takes what it has read, and
  // returns what follows. The second sets a function that is called when that result changes.
  ClusterReport report_cluster(const LeaseFacts& facts);
  void on_report_changed(std::function<void()> request);

  // Fences the members that do not respond, because an operator says that they do not run. Returns
  // their ids. With `is_dead`, it fences them only if that holds for all of them.
  std::vector<std::string> down_unreachable(const VoterTable::Filter& is_dead = {});

  SplitBrainStatus status();
  // Returns the ids of the members that have responded to a heartbeat that was sent within that
  // time.
  std::set<std::string> responders(Duration within);
  // Returns true while this node holds the lease that decides a split, so that its side wins.
  bool is_arbiter();
  // Fails with cluster_quorum unless this node may run actors and use the store. Cheap.
  [[nodiscard]] Status check();

  // Returns true if the actors of all members that gossip has lost may start elsewhere, and the
  // distributed map is not being merged.
  bool is_settled() const noexcept { return is_settled_; }

  // Returns true if admit() would not wait, unless it has to ask all members.
  bool admits_at_once() const noexcept { return is_settled_ && !admissions_.has_asked_names(); }

  // Waits until this node may claim the name, which Actors::use_of must already report. If the
  // store cannot be trusted, or if `asks_all`, that is when all members have confirmed that they do
  // not use it. `version` is that of the actor's last record, or 0 for a new actor. Errors:
  // actor_already_exists, cluster_quorum.
  void admit(const std::string& name, Version version, bool asks_all, Done done);

 private:
  static bool has_actors(ResolverState state) {
    return state == ResolverState::active || state == ResolverState::paused;
  }

  // Reads the clock, and pauses if the responses have expired. Returns false if inputs are ignored.
  bool begin_input();
  // Draws all conclusions from the inputs so far.
  void decide();

  VoterTable::Filter responded_within(Duration time) const;

  bool is_silent(ProcessKey process);

  // Returns true if all members that count, or a side that wins, respond.
  bool has_support() const { return has_support_at(now_, has_lease_); }

  // The same for a later time, if no further response arrives.
  bool has_support_at(TimePoint time, bool has_lease) const;
  // Returns the first time at which that is false.
  TimePoint end_of_support();
  void report_deadline();
  // Returns true if the members that respond count exactly each other.
  bool has_common_view() const;
  // Returns true if all members respond and are present.
  bool is_whole() const;
  // Returns true if an active member responds.
  bool meets_active() const;
  void fence_absent_members();
  void try_to_activate();
  void set_state(ResolverState state);
  SplitBrainStatus current_status();
  std::vector<std::string> inactive_members() const;
  void report_verdict();

  Heartbeat heartbeat_for(const Voter& voter);
  void send(const MemberProcess& to, const Heartbeat& message);
  void request(const Voter& voter, bool is_reliable,
               const NameAdmissions::Claim* question = nullptr);
  void probe(const Voter& voter, bool is_repeated);
  bool is_calm() const;
  void request_tick();
  void send_heartbeats();
  void repair_gossip();
  void take_state(Voter& voter, const Heartbeat& message);
  void on_request(Voter& voter, const Heartbeat& message);
  void on_response(Voter& voter, const Heartbeat& message);
  void on_connected(ProcessKey process, TimePoint sent);
  void on_refused(ProcessKey process);
  // The member has responded after its machine had refused connections.
  void retract_refusal(Voter& voter);
  // Stops the actors, because they may also run on other members.
  void give_way();

  void continue_admissions();

  // -- Leases (split_brain_arbitration.cc)

  ClusterReport::Bid bid() const;
  void ask_arbiter();
  bool is_missed_by_arbiter(const Voter& voter) const;
  void declare_lost_members();
  // The first message of a process has arrived, and both it and this node have actors.
  void meet_other_cluster(Voter& stranger);
  void request_etcd_lease();
  // Returns until when this node holds the lease that decides a split.
  TimePoint end_of_lease() const;
  ClusterReport::Role lease_role() const;
  ClusterReport current_report();
  void notify_if_report_changed();

  // This and the following functions return false unless the store lease decides.
  bool has_current_record() const { return store_decides_ && now_ < store_.current_until; }

  bool is_unlisted(ProcessKey process) const;
  // Returns true if the record shows that this node is not on the side that serves the store.
  bool is_excluded() const;
  // Returns true if this node is listed, and no other listed one can be active without it.
  bool may_found_cluster();
  // Returns true if this node is listed, and is the arbiter or has its vote. It is not fenced then.
  bool is_with_arbiter() const;
  // Returns true if no other side is known to have won.
  bool awaits_arbiter() const;

  Clock& clock_;
  const SplitBrainOptions options_;
  const bool store_decides_;
  // Between two rounds of heartbeats.
  const Duration interval_ = options_.timeout / 4;
  // Members that use different leases could both win.
  const std::uint64_t digest_ = options_.digest() + (store_decides_ ? 1 : 0);
  Transport transport_;  // set by open()
  // It has no timers, and its outputs must not wait.
  const std::shared_ptr<coro::Strand> strand_ =
      std::make_shared<coro::Strand>(clock_, Executor().inlined(ThreadRole::control));
  // These are changed inside the strand.
  std::atomic<ResolverState> state_;
  std::atomic<bool> is_settled_;

  Actors actors_;
  OnVerdict on_verdict_;
  // What it has last been called with.
  std::vector<std::string> last_inactive_;
  bool was_settled_ = false;
  bool is_open_ = false;
  bool has_started_ = false;
  VoterTable voters_;
  // The time of the current input.
  TimePoint now_{};
  // The wait for an arbiter does not count.
  TimePoint state_since_{};
  // What Actors::on_deadline has last been called with.
  TimePoint deadline_ = TimePoint::max();
  // down_unreachable() has fenced members. The others adopt that only when this node is active.
  bool has_operator_fence_ = false;
  std::uint64_t downs_ = 0;
  std::uint64_t view_ = 0;
  bool has_lease_ = false;
  // Until then, the distributed map may return what a member had before it was cut off.
  TimePoint merging_until_ = Voter::kNever;
  std::function<void(Duration)> request_tick_;
  // The earliest tick that has been requested and has not come.
  TimePoint next_tick_ = TimePoint::max();
  TimePoint last_round_ = Voter::kNever;
  // Something has changed that the other members should learn at once.
  bool is_round_due_ = false;
  // The requests of the last round that have no response were repeated.
  bool has_repeated_ = false;
  NameAdmissions admissions_;
  LeaseFacts store_;
  // When this node has last become the arbiter.
  TimePoint arbiter_since_{};
  std::function<void()> report_changed_;
  ClusterReport last_report_;
  SplitBrainLease lease_;
};

}  // namespace goakt::cluster
