#include "goakt/cluster/members/split_brain/failure_detector.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

// Longer heartbeats travel through a connection.
constexpr std::size_t kMaxHeartbeatPacket = 1000;

void FailureDetector::send_heartbeats() {
  const TimePoint now = node_.now;
  const bool is_round = std::exchange(is_round_due_, false) || last_round_ <= now - node_.interval;
  if (!is_round && (has_repeated_ || last_round_ > now - node_.interval / 2)) return;
  has_repeated_ = !is_round;
  if (is_round) last_round_ = now;
  for (const Voter& voter : node_.voters) {
    if (voter.reported == Presence::present) {
      if (!is_round && voter.contact >= last_round_) continue;
      if (!voter.has_resolver) probe(voter, !is_round);
      // The repetition uses a connection, in case the network drops packets only or the process has
      // ended.
      if (voter.has_resolver || !is_round) request(voter, !is_round);
    } else if (voter.is_member() && is_round) {
      // A connection may also show that the process has ended.
      request(voter, true);
    }
  }
  if (!is_round) repair_gossip();
}

TimePoint FailureDetector::next_heartbeats() const {
  return last_round_ + (has_repeated_ ? node_.interval : node_.interval / 2);
}

Heartbeat FailureDetector::heartbeat_for(const Voter& voter) const {
  Heartbeat message{.sender = node_.voters.self(),
                    .receiver = voter.key,
                    .sent = node_.now,
                    .term = node_.voters.term(),
                    .state = node_.state,
                    .view = node_.view,
                    .options = node_.options};
  for (const Voter& other : node_.voters)
    if (other.standing == Voter::Standing::fenced ||
        (&other == &voter && other.standing == Voter::Standing::gone))
      message.fences.push_back({other.key, other.latest.term});
  return message;
}

void FailureDetector::send(const MemberProcess& to, const Heartbeat& message) {
  strand_.output([this, to, key = message.receiver, bytes = message.encode(),
                  is_reliable = message.is_reliable] {
    if (is_reliable || bytes.size() > kMaxHeartbeatPacket)
      transport_.send_reliably(to, bytes, [this, key] { on_ended(key); });
    else
      transport_.send_packet(to.address, bytes);
  });
}

void FailureDetector::request(const Voter& voter, bool is_reliable,
                              const NameAdmissions::Claim* question) {
  Heartbeat message = heartbeat_for(voter);
  message.is_reliable = is_reliable;
  if (question != nullptr) {
    message.name = question->name;
    message.name_version = question->version;
  }
  for (const Voter& other : node_.voters)
    if (other.is_member() && (!other.is_present() || arbitration_.suspects(other)))
      message.silent.push_back(other.key);
  send(voter.process, message);
}

void FailureDetector::probe(const Voter& voter, bool is_repeated) {
  // The repetition uses the other port, in case only one is closed.
  strand_.output([this, address = is_repeated ? voter.process.address : voter.process.id,
                  process = voter.key, sent = node_.now] {
    transport_.connect(address, [this, process, sent] { on_connected(process, sent); });
  });
}

// Gossip reaches a member only with high probability, and repairs a miss after up to 30 seconds.
// Joins and singletons would wait for that, because they need a common view.
void FailureDetector::repair_gossip() {
  // While a member is absent, views differ for that reason. Otherwise, one exchange suffices.
  bool compares_views = node_.voters.all_members(&Voter::is_present);
  for (const Voter& voter : node_.voters) {
    if (!voter.is_member() || voter.contact < last_round_) continue;
    const bool disagrees = compares_views && voter.has_resolver && voter.latest.view != node_.view;
    if (voter.is_present() && !disagrees) continue;
    compares_views = false;
    strand_.output([this, address = voter.process.address] { transport_.join(address); });
  }
}

void FailureDetector::declare_dead(const MemberProcess& process) {
  strand_.output(std::bind_front(transport_.declare_dead, process));
}

// Gossip sends a death only a few times, also to the members that are lost, and a member that knows
// a later incarnation ignores it. A member that has missed it would route the map's requests to the
// lost one until its own suspicion ends, which is slow because no other member confirms it any
// more. A fence, in contrast, is repeated until all members have it.
void FailureDetector::report_missed_failures() {
  for (Voter& fenced : node_.voters) {
    if (!fenced.is_missed_by_gossip || !node_.is_silent(fenced.key)) continue;
    fenced.is_missed_by_gossip = false;
    declare_dead(fenced.process);
  }
}

bool FailureDetector::on_member(const MemberProcess& process, Presence presence, bool is_goaktd) {
  Voter* const voter = node_.voters.add(process, node_.now);
  if (voter == nullptr) return false;
  // Only gossip can report that such a member was restarted with a clock that has gone back.
  if (process.birthdate != voter->process.birthdate && !(is_goaktd && voter->has_resolver))
    VoterTable::replace(*voter, process, node_.now);
  if (!is_goaktd) voter->has_resolver = false;
  const Presence before = voter->presence();
  voter->reported = presence;
  voter->reported_birthdate = process.birthdate;
  if (voter->presence() == before) return false;
  voter->is_missed_by_gossip = false;
  if (!voter->is_present()) {
    request_round();
  } else {
    if (before == Presence::failed) node_.expect_merge();
    if (voter->has_resolver) {
      request(*voter, false);
    } else {
      voter->standing = Voter::Standing::member;
      voter->contact = node_.now;
    }
  }
  return true;
}

void FailureDetector::on_connected(ProcessKey process, TimePoint sent) {
  run_input_([&] {
    Voter* const voter = node_.voters.find(process);
    if (voter == nullptr || !voter->is_present()) return false;
    voter->standing = Voter::Standing::member;
    voter->contact = std::max(voter->contact, sent);
    return true;
  });
}

void FailureDetector::on_ended(ProcessKey process) {
  run_input_([&] {
    Voter* const voter = node_.voters.find(process);
    if (voter == nullptr || !voter->is_member()) return false;
    // Members on other machines learn of it through the fence.
    voter->standing = Voter::Standing::fenced;
    // Gossip needs up to a minute if few members are left to confirm its suspicions. A Go member
    // may have left, which only gossip can tell.
    if (voter->has_resolver && voter->is_present()) declare_dead(voter->process);
    return true;
  });
}

Voter* FailureDetector::sender_of(const Heartbeat& message) {
  if (message.is_response &&
      (message.receiver != node_.voters.self_key() || message.request_sent > node_.now))
    return nullptr;
  Voter* const voter = node_.voters.add(message.sender, node_.now);
  if (voter == nullptr || voter->process.birthdate == message.sender.birthdate) return voter;
  // It is a late message of an earlier process, unless the clock of that machine has gone back.
  if (!message.is_response || message.request_sent <= voter->known_since) return nullptr;
  VoterTable::replace(*voter, message.sender, node_.now);
  return voter;
}

bool FailureDetector::take_state(Voter& voter, const Heartbeat& message) {
  // The messages of the input that activates a node have the same time, and the network can reorder
  // them. No process returns to `joining`.
  const auto order_of = [](const Heartbeat& heartbeat) {
    return std::pair(heartbeat.sent, heartbeat.state != ResolverState::joining);
  };
  if (order_of(message) < order_of(voter.latest)) return false;
  if (!voter.is_member() && message.term > voter.latest.term) voter.readmit(node_.now);
  voter.latest = message;
  if (message.state == ResolverState::left) voter.standing = Voter::Standing::gone;
  if (message.state == ResolverState::off) voter.has_resolver = false;
  // A message from before the fence can arrive late. A live resolver returns with a new term.
  if (voter.is_member() || !voter.has_resolver) voter.is_missed_by_gossip = false;
  return true;
}

void FailureDetector::take_response(Voter& voter, const Heartbeat& message) {
  if (message.request_sent < voter.contact) return;
  // A heal delivers old responses. Their sender would begin to count as a member that is missing.
  if (voter.is_returning && !voter.counts() && message.request_sent < voter.known_since) return;
  voter.contact = message.request_sent;
  voter.response = message;
}

void FailureDetector::respond(Voter& voter, const Heartbeat& message,
                              std::optional<NameUse> name_use) {
  // The response to any other member has a fence, and does not count there.
  if (voter.is_member()) voter.answered = node_.now;
  Heartbeat response = heartbeat_for(voter);
  response.is_response = true;
  response.is_reliable = message.is_reliable;
  response.request_sent = message.sent;
  // A member that was fenced counts votes among members that may have been replaced since.
  response.is_vote = voter.is_member() && !voter.is_returning;
  response.has_lease = node_.has_lease;
  for (const ProcessKey key : message.silent)
    if (key != node_.voters.self_key() && node_.is_silent(key)) response.silent.push_back(key);
  if (name_use) {
    response.name = message.name;
    response.name_use = *name_use;
  }
  send(voter.process, response);
}

void FailureDetector::respond_without_vote(const Heartbeat& message) {
  if (message.is_response) return;
  send(message.sender, {.is_response = true,
                        .is_reliable = message.is_reliable,
                        .sender = node_.voters.self(),
                        .receiver = message.sender.key(),
                        .sent = node_.now,
                        .state = node_.state,
                        .request_sent = message.sent,
                        .options = node_.options});
}

}  // namespace goakt::cluster
