#pragma once

#include "goakt/cluster/members/split_brain/arbitration.h"
#include "goakt/cluster/members/split_brain/name_admissions.h"

#include <optional>

namespace goakt::cluster {

// The part of the SplitBrainResolver that finds out which members are reachable. It exchanges
// heartbeats with the other members. It records the results, together with what gossip reports, in
// the resolver's table of members (VoterTable). It makes no decisions: it neither fences a member
// nor changes the state of this node. It runs in the resolver's strand.
class FailureDetector {
 public:
  // The network operations that the FailureDetector needs. Nodes are addressed by their gossip
  // addresses.
  struct Transport {
    std::function<void(const std::string& address, std::string bytes)> send_packet;
    // Uses a connection. Calls `on_ended` if it finds proof that the process has ended. A refusal
    // is none, because it may come from a firewall.
    std::function<void(const MemberProcess& to, std::string bytes, std::function<void()> on_ended)>
        send_reliably;
    // Lets gossip exchange its list of members with the one at that address.
    std::function<void(const std::string& address)> join;
    // Opens and closes a connection, which is the heartbeat of a member that has no resolver. Also
    // gets the id of that member, which is the address of its map.
    std::function<void(const std::string& address, std::function<void()> on_connected)> connect;
    // Lets gossip report the member as failed, without waiting for its own suspicion.
    std::function<void(const MemberProcess&)> declare_dead = [](const MemberProcess&) {};
  };

  // Runs a step as an input of the resolver. The step returns true if it has found new evidence.
  using RunInput = std::function<void(const std::function<bool()>& step)>;

  FailureDetector(ResolverNode& node, const Arbitration& arbitration, coro::Strand& strand,
                  RunInput run_input)
      : node_(node), arbitration_(arbitration), strand_(strand), run_input_(std::move(run_input)) {}

  void open(Transport transport) { transport_ = std::move(transport); }

  // Something has changed that the other members should learn at once.
  void request_round() { is_round_due_ = true; }

  // Sends a round if one is due, or repeats its requests that have no response.
  void send_heartbeats();
  // Returns when time alone makes one of the two due.
  TimePoint next_heartbeats() const;
  void request(const Voter& voter, bool is_reliable,
               const NameAdmissions::Claim* question = nullptr);
  void declare_dead(const MemberProcess& process);
  // Does so once for each silent member that another one has fenced, unless gossip has lost it.
  void report_missed_failures();

  // Takes a report of gossip. Returns true if the presence of the member has changed.
  bool on_member(const MemberProcess& process, Presence presence, bool is_goaktd);
  // Returns the entry of the sender, or null if the message must be ignored.
  Voter* sender_of(const Heartbeat& message);
  // Takes what the sender says about itself. Returns false if a later message has arrived before.
  bool take_state(Voter& voter, const Heartbeat& message);
  void take_response(Voter& voter, const Heartbeat& message);
  // `name_use` is the answer to the question in the request, if that gets one.
  void respond(Voter& voter, const Heartbeat& message, std::optional<NameUse> name_use);
  // For a node that has left, or whose strategy is "off".
  void respond_without_vote(const Heartbeat& message);

 private:
  Heartbeat heartbeat_for(const Voter& voter) const;
  void send(const MemberProcess& to, const Heartbeat& message);
  void probe(const Voter& voter, bool is_repeated);
  void repair_gossip();
  // The transport calls these two outside of the strand.
  void on_connected(ProcessKey process, TimePoint sent);
  void on_ended(ProcessKey process);

  ResolverNode& node_;
  const Arbitration& arbitration_;
  coro::Strand& strand_;
  const RunInput run_input_;
  Transport transport_;
  TimePoint last_round_ = Voter::kNever;
  bool is_round_due_ = false;
  // The requests of the last round that have no response were repeated.
  bool has_repeated_ = false;
};

}  // namespace goakt::cluster
