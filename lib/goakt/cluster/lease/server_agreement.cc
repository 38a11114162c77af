#include "goakt/cluster/lease/server_agreement.h"

#include "goakt/base/limits.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <chrono>

namespace goakt::cluster {

namespace {

// Each node makes an exchange with its server once a second.
constexpr Duration kMaxReportAge = std::chrono::milliseconds(1500);
constexpr Duration kDoubtAfter = std::chrono::milliseconds(2500);
// A failover lets nodes differ for a moment, but not in two rounds of the link monitor.
constexpr Duration kLastingConflict = kLinkInterval * 3 / 2;
// By then, a node that has moved to another server has asked each member that it does not see
// there.
constexpr Duration kComparisonTime = kDoubtAfter + kLinkInterval + kMaxReportAge;
// Limits the memory that peers can occupy.
constexpr std::size_t kMaxKnownPeers = 4096;
constexpr std::size_t kMaxConflicts = 64;

const storage::LeaseRow* row_of(const LeaseStatus& lease, ProcessKey process) {
  const auto row = std::ranges::lower_bound(
      lease.rows, process, {}, [](const storage::LeaseRow& one) { return one.node.process; });
  return row != lease.rows.end() && row->node.process == process ? &*row : nullptr;
}

}  // namespace

void ServerAgreement::observe(TimePoint now, const LeaseStatus& lease) {
  std::erase_if(conflicts_, [&](const auto& item) { return item.second.is_outdated(now); });
  if (!lease.error.empty()) has_failed_since_ = true;
  if (!lease.error.empty() || lease.read_at == TimePoint::min()) return;
  const bool is_new_server = lease.server.id != lease_.server.id;
  if (is_new_server || has_failed_since_) reached_since_ = lease.read_at;
  if (is_new_server) {
    previous_server_ = lease_.server.id;
    moved_at_ = previous_server_ == 0 ? TimePoint::min() : lease.read_at;
    sharing_.clear();
  } else {
    note_writes(lease);
  }
  lease_ = lease;
  has_failed_since_ = false;
}

bool ServerAgreement::Conflict::is_lasting() const {
  return is_certain && confirmed_at - since >= kLastingConflict;
}

bool ServerAgreement::Conflict::is_outdated(TimePoint now) const {
  return confirmed_at + kLinkReportTime <= now;
}

void ServerAgreement::note_writes(const LeaseStatus& lease) {
  std::erase_if(sharing_, [&](const auto& item) {
    return row_of(lease, item.first) == nullptr && item.second < lease_.read_at;
  });
  for (const storage::LeaseRow& row : lease.rows) {
    const storage::LeaseRow* const before = row_of(lease_, row.node.process);
    if (before == nullptr || row.renewals != before->renewals || row.silence < before->silence)
      sharing_[row.node.process] = lease.read_at;
  }
}

bool ServerAgreement::is_current(TimePoint now) const {
  return !has_failed_since_ && lease_.read_at > now - kMaxReportAge;
}

bool ServerAgreement::has_just_reached_server() const {
  return reached_since_ + kComparisonTime > lease_.read_at;
}

ServerReport ServerAgreement::report(TimePoint now) const {
  // Such a node commits nothing.
  if (lease_.role == StoreRole::superseded) return {};
  return {.store = lease_.server.store,
          .server = lease_.server.id,
          .previous_server = previous_server_,
          .cluster = lease_.is_held() ? lease_.record.cluster : 0,
          .epoch = lease_.record.epoch.token,
          .is_current = is_current(now),
          .is_complete = lease_.server.is_complete};
}

// --- Comparisons ---

Status ServerAgreement::compare(TimePoint now, const PeerServer& peer, bool has_started) {
  const ProcessKey process = peer.process.key();
  const ServerReport own = report(now);
  const ServerReport& theirs = peer.report;
  if (stores_.size() >= kMaxKnownPeers) stores_.clear();
  if (theirs.store != 0) stores_[process] = theirs.store;
  // A superseded node reports nothing but its marks.
  if (!theirs.marks.counters.empty()) stores_.emplace(process, 0);
  // A node that has given way reaches no server, and keeps comparing the one that it has left.
  // node::StoreAdmission deals with another store.
  const bool can_compare =
      own.server != 0 && (own.is_current || !obstacle().empty()) && theirs.store == own.store;
  const auto known = conflicts_.find(process);
  if (own.server != 0 && theirs.server == own.server) {
    if (sharing_.size() < kMaxKnownPeers) sharing_.emplace(process, now);
  } else if (can_compare && theirs.is_current) {
    // Just after a failover, a current report can still name the server that has ended.
    const bool both_run = !lease_.is_held() || now - reached_since_ >= kMaxReportAge;
    const bool gives_way = both_run && peer.has_started && should_give_way(theirs, has_started);
    return note_conflict(now, peer, true, gives_way);
  } else if (can_compare && known != conflicts_.end() && known->second.is_certain &&
             known->second.gives_way) {
    return note_conflict(now, peer, true, true);  // An outage of its server changes nothing.
  } else if (own.cluster != 0 && theirs.cluster != 0 && own.cluster != theirs.cluster &&
             theirs.store == own.store) {
    // Two clusters stay apart while one of them lacks its server, or their merge would stop one.
    return note_conflict(now, peer, false, false);
  } else if (can_compare && peer.has_started && lease_.state == LeaseState::waiting &&
             !sharing_.contains(process) && listed_on_own_server() == 0) {
    return note_conflict(now, peer, false, true);
  }
  conflicts_.erase(process);
  return {};
}

std::ptrdiff_t ServerAgreement::listed_on_own_server() const {
  return std::ranges::count_if(lease_.record.members, [this](const storage::LeaseMember& member) {
    return sharing_.contains(member.process);
  });
}

bool ServerAgreement::should_give_way(const ServerReport& theirs, bool has_started) const {
  if (!theirs.is_complete || !lease_.server.is_complete) return theirs.is_complete;
  if (!lease_.is_held())
    return (theirs.cluster != 0 || !has_started) && listed_on_own_server() == 0;
  if (theirs.cluster != lease_.record.cluster) return false;
  const bool has_left = previous_server_ == theirs.server;
  if (has_left == (theirs.previous_server == lease_.server.id))
    return lease_.server.id > theirs.server;
  // Unless the cluster has split, its server still runs. Otherwise one side has had a failover.
  return has_left == (theirs.epoch == lease_.record.epoch.token);
}

Status ServerAgreement::note_conflict(TimePoint now, const PeerServer& peer, bool is_certain,
                                      bool gives_way) {
  const ProcessKey process = peer.process.key();
  const auto known = conflicts_.find(process);
  const Conflict conflict{peer, known == conflicts_.end() ? now : known->second.since, now,
                          is_certain, gives_way};
  // A restore drill must not disturb this node. It is starting, or knows that it has a copy.
  const bool may_serve = peer.has_started && peer.report.is_complete;
  if (may_serve && (known != conflicts_.end() ||
                    !at_limit(Limit::link_reports, conflicts_.size() >= kMaxConflicts)))
    conflicts_[process] = conflict;
  return fail(ErrorCode::state_conflict, describe(conflict));
}

std::string ServerAgreement::describe(const Conflict& conflict) {
  return conflict.peer.name +
         (conflict.is_certain
              ? " commits to another server of PostgreSQL than this node"
              : " runs, but its writes are not seen in this node's database; it commits to another "
                "server, or has lost its own and needs a reload with the new state.postgres.url");
}

std::vector<std::string> ServerAgreement::in_doubt(
    TimePoint now, const std::vector<MemberProcess>& members) const {
  std::vector<std::string> addresses;
  for (const auto& [process, conflict] : conflicts_)
    addresses.push_back(conflict.peer.process.address);
  const bool is_new = lease_.server.id != 0 && (!lease_.is_held() || has_just_reached_server());
  // A member on the same server may not know of the commits that this node misses there, and this
  // node needs the marks of each member once.
  for (const MemberProcess& member : members)
    if (!conflicts_.contains(member.key()) &&
        (!lease_.server.is_complete || (is_new && !stores_.contains(member.key())) ||
         silence_of(now, member.key()) >= kDoubtAfter))
      addresses.push_back(member.address);
  return addresses;
}

// --- Conclusions ---

// A member cannot tell a good failover from a copy or a loss until all others have followed it, or
// have had the time to object. Each of them knows commits that this one does not.
bool ServerAgreement::is_comparing() const {
  const std::ptrdiff_t members = std::ssize(lease_.record.members);
  return lease_.is_held() && members > 1 && moved_at_ > lease_.read_at - kComparisonTime &&
         listed_on_own_server() < members;
}

storage::ServerRule ServerAgreement::rule() const {
  storage::ServerRule rule;
  if (lease_.read_at != TimePoint::min()) rule.confirmed = is_comparing() ? 0 : lease_.server.id;
  if (lease_.server.is_superseded) rule.superseded = lease_.server.id;
  for (const auto& [process, conflict] : conflicts_)
    if (conflict.is_certain && conflict.gives_way) rule.required = conflict.peer.report.server;
  return rule;
}

std::string ServerAgreement::obstacle() const {
  for (const auto& [process, conflict] : conflicts_)
    if (conflict.gives_way && (conflict.is_certain ? conflict.peer.report.server != lease_.server.id
                                                   : !sharing_.contains(process)))
      return describe(conflict);
  return {};
}

bool ServerAgreement::may_enter(const std::set<ProcessKey>& members) const {
  const auto uses_store = [this](ProcessKey process) {
    const auto reported = stores_.find(process);
    return lease_.record.find(process) != nullptr ||
           (reported != stores_.end() && reported->second == lease_.server.store);
  };
  const auto shares_server = [this](ProcessKey process) { return sharing_.contains(process); };
  // A starting node has not seen a failover, so is_comparing() does not hold it back. A member that
  // stays away from this server may know of a commit that the others do not. So may one that renews
  // there, because it also does that while it refuses the server.
  const auto may_object = [this](ProcessKey process) {
    if (sharing_.contains(process)) return !stores_.contains(process);
    return lease_.record.find(process) != nullptr && has_just_reached_server();
  };
  return obstacle().empty() && std::ranges::none_of(members, may_object) &&
         (std::ranges::none_of(members, uses_store) || std::ranges::any_of(members, shares_server));
}

std::vector<std::string> ServerAgreement::on_other_servers(TimePoint now) const {
  std::vector<std::string> names;
  for (const auto& [process, conflict] : conflicts_)
    if (conflict.is_lasting() && !conflict.is_outdated(now)) names.push_back(conflict.peer.name);
  std::ranges::sort(names);
  return names;
}

Duration ServerAgreement::silence_of(TimePoint now, ProcessKey process) const {
  const storage::LeaseRow* const row = row_of(lease_, process);
  // Other members watch a row that is not in this node's sample.
  if (!is_current(now) || (row != nullptr && row->is_stale)) return Duration::zero();
  const auto seen = sharing_.find(process);
  const TimePoint since =
      std::max(reached_since_, seen == sharing_.end() ? reached_since_ : seen->second);
  const Duration observed = std::max(lease_.read_at - since, Duration::zero());
  // A process that is not listed does not count its exchanges, so most of them cannot be seen.
  return row != nullptr && lease_.record.find(process) == nullptr ? std::min(observed, row->silence)
                                                                  : observed;
}

}  // namespace goakt::cluster
