#include "goakt/cluster/lease/lease_policy.h"

#include "goakt/base/assert.h"
#include "goakt/cluster/lease/table_sample.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>
#include <vector>

namespace goakt::cluster {

namespace {

// Each crash of a node leaves a row behind, and each exchange then reads all rows.
constexpr std::size_t kMaxKeptRows = 256;

// An arbiter stays named while other members may rely on its votes.
void unlist(storage::LeaseRecord& record, ProcessKey process) {
  std::erase_if(record.members, [&](const auto& member) { return member.process == process; });
  if (record.members.empty()) record.arbiter = 0;
}

// This is measured by the server's clock, so it may guide a decision, but grants nothing.
bool is_writing(const storage::LeaseRow& row, Duration lease) {
  return row.silence < lease / 2;
}

bool can_follow(const storage::Epoch& later, const storage::Epoch& earlier) {
  return later == earlier || later.number > earlier.number;
}

}  // namespace

LeasePolicy::LeasePolicy(storage::LeaseNode node, LeaseTimes times, ProcessKey predecessor,
                         std::uint64_t random_seed)
    : node_(std::move(node)), own_times_(times), predecessor_(predecessor), random_(random_seed) {}

void LeasePolicy::assert_invariants() const {
  // The node never falls behind the stored record, although the store may fall behind the node.
  GOAKT_ASSERT(!stored_at_ || record_.epoch.number >= stored_.record.epoch.number);
  // The resolver gets the facts of the record from which the changes are computed.
  GOAKT_ASSERT(facts_.arbiter == record_.arbiter);
  GOAKT_ASSERT(facts_.listed.contains(self_) == is_listed());
  for (const ProcessKey process : facts_.deposed) GOAKT_ASSERT(!facts_.listed.contains(process));
  // Nobody may conclude anything from a record that was not read, or not read lately.
  GOAKT_ASSERT(stored_at_ || record_.members.empty());
  GOAKT_ASSERT((stored_at_ && !error_) || facts_.current_until == TimePoint::min());
}

LeaseTimes LeasePolicy::times() const {
  return {std::max(own_times_.lease, record_.duration)};
}

LeaseState LeasePolicy::state() const {
  if (has_left_) return LeaseState::left;
  if (is_superseded()) return LeaseState::foreign;
  if (!stored_at_) return LeaseState::unknown;
  if (is_listed()) return LeaseState::listed;
  if (is_foreign()) return LeaseState::foreign;
  return record_.members.empty() ? LeaseState::vacant : LeaseState::waiting;
}

StoreRole LeasePolicy::role() const {
  // A node that has only seen a replica has nothing to compare with the claim.
  if (is_superseded()) return stored_at_ ? StoreRole::superseded : StoreRole::standby;
  if (node_.datacenter.empty() || !stored_at_) return StoreRole::none;
  if (is_foreign()) return is_listed() ? StoreRole::handing_over : StoreRole::standby;
  // A cluster that names no datacenter may be of any one.
  if (record_.datacenter.empty() && state() == LeaseState::waiting) return StoreRole::none;
  const auto is_of_former_owner = [&](const storage::LeaseRow& row) {
    return !row.node.datacenter.empty() && row.node.datacenter != node_.datacenter &&
           record_.find(row.node.process) != nullptr;
  };
  return record_.members.empty() || std::ranges::any_of(stored_.rows, is_of_former_owner)
             ? StoreRole::taking_over
             : StoreRole::serving;
}

storage::LeasePass LeasePolicy::pass() const {
  storage::LeasePass pass{.epoch = record_.epoch.number};
  if (is_superseded()) return pass;
  if (is_listed()) pass.ticket = record_.find(self_)->ticket;
  if (node_.datacenter.empty()) return pass;
  pass.may_read = !is_listed() && !is_rewound();
  pass.expires = confirmed_at_ + own_times_.lease;
  return pass;
}

LeaseStatus LeasePolicy::status() const {
  storage::ServerIdentity server = stored_.identity;
  server.is_superseded = stored_.record.is_tombstone();
  return {.state = state(),
          .pass = pass(),
          .record = record_,
          .rows = stored_.rows,
          .server = server,
          .read_at = stored_at_.value_or(TimePoint::min()),
          .error = error_.value_or(""),
          .role = role(),
          .owner = is_behind_claim() ? datacenters_.claim.datacenter : record_.datacenter,
          .is_renewed = is_renewed(),
          .is_paused = is_paused(),
          .silent_datacenters = silent_datacenters()};
}

// The silence of a row does not suffice, because a node that has lost its cluster keeps reading.
bool LeasePolicy::is_renewing(const storage::LeaseRow& row) const {
  return stored_.record.find(row.node.process) != nullptr && is_writing(row, times().lease) &&
         renewals_.silence_of(row.node.process) < times().lease / 2;
}

bool LeasePolicy::is_renewed() const {
  return std::ranges::any_of(stored_.rows, std::bind_front(&LeasePolicy::is_renewing, this));
}

bool LeasePolicy::is_calm() const {
  const auto is_well = [this](const storage::LeaseRow& row) {
    const ProcessKey process = row.node.process;
    return is_renewing(row) && (process == self_ || cluster_.active_peers.contains(process));
  };
  // After an outage, all processes seem to renew during their grace period.
  return !error_ && !is_rewound() && returned_at_ <= now_ - times().lease &&
         cluster_.role == ClusterReport::Role::accepted &&
         cluster_.bid == ClusterReport::Bid::none && record_.arbiter == 0 &&
         stored_.rows.size() == record_.members.size() &&
         std::ranges::all_of(stored_.rows, is_well);
}

// --- Datacenters ---

bool LeasePolicy::set_datacenters(DatacenterFacts facts) {
  return std::exchange(datacenters_, facts) != facts;
}

bool LeasePolicy::is_paused() const {
  return !node_.datacenter.empty() && cluster_.role <= ClusterReport::Role::waiting;
}

std::set<std::string> LeasePolicy::silent_datacenters() const {
  std::set<std::string> silent;
  if (node_.datacenter.empty()) return silent;
  for (const storage::LeaseRow& row : stored_.rows) silent.insert(row.node.datacenter);
  for (const storage::LeaseRow& row : stored_.rows)
    if (is_writing(row, times().lease)) silent.erase(row.node.datacenter);
  silent.erase(node_.datacenter);
  silent.erase("");
  return silent;
}

// These rows are all that tells a returning datacenter that another one may have been promoted. A
// node that has not read the table lately cannot know whether there are any.
Duration LeasePolicy::row_retention() const {
  const std::set<std::string> silent = silent_datacenters();
  const auto is_forgotten = [this](const auto& name) {
    return datacenters_.forgotten.contains(name);
  };
  const bool is_informed = stored_at_ && !error_ && now_ - *stored_at_ < times().lease;
  const bool keeps =
      !node_.datacenter.empty() && stored_.rows.size() < kMaxKeptRows &&
      (!is_informed || (!silent.empty() && std::ranges::none_of(silent, is_forgotten)));
  return keeps ? Duration(std::chrono::years(10)) : storage::kLeaseRowRetention;
}

bool LeasePolicy::is_foreign() const {
  return !node_.datacenter.empty() && !record_.datacenter.empty() &&
         node_.datacenter != record_.datacenter;
}

bool LeasePolicy::is_behind_claim() const {
  const StoreClaim& claim = datacenters_.claim;
  // A node that is starting learns nothing from the claim of its own datacenter.
  if (claim.datacenter.empty() || (!stored_at_ && claim.datacenter == node_.datacenter))
    return false;
  const std::int64_t lead = claim.epoch - record_.epoch.number;
  // The claim of the owner is often a few changes ahead of what this node has read.
  if (claim.datacenter == record_.datacenter) return lead > kPromotionStep / 2;
  // Promotions on two copies of a record reach the same epoch.
  return lead > 0 || (lead == 0 && claim.datacenter < record_.datacenter);
}

bool LeasePolicy::is_superseded() const {
  return is_behind_claim() || (!node_.datacenter.empty() && record_.is_tombstone());
}

bool LeasePolicy::is_transferring_to(const std::string& datacenter) const {
  return datacenters_.transfer == StoreTransfer{record_.datacenter, datacenter};
}

std::optional<storage::LeaseChange> LeasePolicy::next_change_of_standby() {
  GOAKT_ASSERT(!is_rewound());
  storage::LeaseChange change = draft();
  // The server must remember that it is outdated, because the control plane may forget it. Only a
  // promotion ends that, even for the datacenter that has made the claim.
  const StoreClaim& claim = datacenters_.claim;
  if (is_behind_claim() && !(record_.is_tombstone() && record_.datacenter == claim.datacenter)) {
    change.record = {.datacenter = claim.datacenter, .duration = record_.duration};
    return seal(std::move(change));
  }
  if (!is_transferring_to(node_.datacenter) || cluster_.role != ClusterReport::Role::accepted)
    return std::nullopt;
  // Even if no member is listed, a standby may still have a pass for the previous server.
  if (first_response_at_ > now_ - times().lease) return std::nullopt;
  take_store(change);
  if (change.record == record_) return std::nullopt;
  change.record.epoch = {std::max(record_.epoch.number, claim.epoch) + kPromotionStep, draw()};
  return change;
}

// --- Responses ---

void LeasePolicy::on_error(const Error& error) {
  error_ = error.message();
  facts_.current_until = TimePoint::min();
  assert_invariants();
}

void LeasePolicy::on_response(const storage::LeaseRequest& request, TimePoint sent, TimePoint now,
                              storage::LeaseView view) {
  now_ = now;
  ++responses_;
  first_response_at_ = std::min(first_response_at_, now);
  if (view.is_sample) view = with_sample(stored_, view);
  if (should_adopt(view)) adopt(view.record);
  const bool is_new_server =
      stored_at_ && (view.server != stored_.server || view.record.epoch != record_.epoch);
  const Duration elapsed = now - stored_at_.value_or(now);
  // A database that is slow for this node may delay the renewals of the others as well.
  renewals_.observe(view, std::min(elapsed, own_times_.interval() * 3 / 2));
  if (is_new_server || error_ || elapsed > times().lease) {
    renewals_.restart(times().lease);
    returned_at_ = now;
    delay_smaller_side(times().lease);
  }
  if (is_new_server) {
    new_server_at_ = now;
    delay_smaller_side(times().succession() + times().head_start());
  }
  if (record_.arbiter != 0 && record_.arbiter != self_) delay_smaller_side(times().head_start());
  stored_ = std::move(view);
  stored_at_ = now;
  error_.reset();
  if (request.renews || !is_listed()) confirmed_at_ = sent;
  facts_.current_until =
      is_server_older_than(times().lease) ? sent + times().lease : TimePoint::min();
  extend_arbiter_term(request, sent);
  // A term ends with the first record that no longer names and lists this node.
  GOAKT_ASSERT(facts_.arbiter_until <= now_ || (record_.arbiter == self_ && is_listed()));
  assert_invariants();
}

// Otherwise the store was rewound, and the node writes its own record again.
bool LeasePolicy::should_adopt(const storage::LeaseView& view) const {
  // A tombstone belongs to one server, and must not be written to another.
  if (record_.is_tombstone() || can_follow(view.record.epoch, record_.epoch)) return true;
  // This node's cluster has never committed to its new server, and another one is renewing there.
  return view.identity.id != stored_.identity.id && view.identity.is_served &&
         view.record.cluster != record_.cluster && view.record.datacenter == record_.datacenter;
}

void LeasePolicy::adopt(const storage::LeaseRecord& record) {
  if (is_listed() && record.find(self_) == nullptr) facts_.removed_at = now_;
  if (record.cluster != record_.cluster) facts_.deposed = facts_.listed;
  record_ = record;
  facts_.arbiter = record.arbiter;
  facts_.listed.clear();
  for (const storage::LeaseMember& member : record.members) {
    facts_.listed.insert(member.process);
    facts_.deposed.erase(member.process);
  }
  if (is_listed()) node_.cluster = record.cluster;
  // If it enters again, this node has only a copy of its directory.
  if (!facts_.listed.contains(predecessor_)) predecessor_ = 0;
}

void LeasePolicy::extend_arbiter_term(const storage::LeaseRequest& request, TimePoint sent) {
  if (record_.arbiter != self_ || !is_listed()) {
    facts_.arbiter_until = std::min(facts_.arbiter_until, now_);
    return;
  }
  if (cluster_.bid == ClusterReport::Bid::none || !is_server_older_than(times().succession()))
    return;
  // After an arbiter's term, its resignation may be on its way. Only a new epoch makes that fail.
  const bool has_changed = request.change && request.change->record.epoch == record_.epoch;
  if (has_changed || sent < facts_.arbiter_until)
    facts_.arbiter_until = sent + own_times_.arbiter_term();
}

void LeasePolicy::delay_smaller_side(Duration delay) {
  smaller_side_from_ = std::max(smaller_side_from_, now_ + delay);
}

// --- Requests ---

storage::LeaseRequest LeasePolicy::next_request(TimePoint now, ClusterReport cluster) {
  GOAKT_ASSERT(!has_left_);
  now_ = now;
  cluster_ = std::move(cluster);
  storage::LeaseRequest request{
      .node = node_, .change = next_change(), .retention = row_retention()};
  const storage::LeaseRecord& intended = request.change ? request.change->record : record_;
  request.renews = intended.find(self_) != nullptr &&
                   cluster_.role != ClusterReport::Role::retired && !is_paused();
  if (request.renews && !request.change && is_calm())
    request.sample = sample_after(stored_, self_, responses_);
  // A change that kept the stored epoch would let a competing change succeed as well.
  GOAKT_ASSERT(!request.change || request.change->record.epoch != request.change->expected);
  return request;
}

storage::LeaseRequest LeasePolicy::leave() {
  has_left_ = true;
  cluster_ = {};
  if (!is_listed()) return {.node = node_, .leaves = true, .retention = row_retention()};
  storage::LeaseChange change = draft();
  unlist(change.record, self_);
  return {.node = node_,
          .change = seal(std::move(change)),
          .leaves = true,
          .retention = row_retention()};
}

std::optional<storage::LeaseChange> LeasePolicy::next_change() {
  if (!stored_at_ || error_) return std::nullopt;
  if (is_rewound()) {
    if (stored_.record.is_tombstone()) return std::nullopt;
    return restoration();
  }
  // Another node may know a later record, and needs time to write it again.
  if (!is_server_older_than(times().lease)) return std::nullopt;
  if (state() == LeaseState::foreign) return next_change_of_standby();

  storage::LeaseChange change = draft();
  unlist(change.record, predecessor_);
  if (is_listed()) {
    follow_transfer(change);
    remove_others(change);
    dismiss_arbiter(change);
    shorten_lease(change);
    if (should_bid(change.record.arbiter)) {
      change.record.arbiter = self_;
      if (cluster_.role != ClusterReport::Role::accepted) remove_absent(change);
      return seal(std::move(change));
    }
  } else {
    enter(change);
  }
  if (change.record == record_) return std::nullopt;
  return seal(std::move(change));
}

// The record keeps its epoch if it can, so that the node with the latest one has the last word.
storage::LeaseChange LeasePolicy::restoration() {
  GOAKT_ASSERT(is_rewound());
  GOAKT_ASSERT(!stored_.record.is_tombstone());
  return record_.epoch.number > stored_.record.epoch.number ? draft() : seal(draft());
}

void LeasePolicy::enter(storage::LeaseChange& change) {
  GOAKT_ASSERT(change.record.find(self_) == nullptr);
  GOAKT_ASSERT(!is_foreign());
  if (cluster_.role < ClusterReport::Role::candidate || !cluster_.may_enter) return;
  storage::LeaseRecord& record = change.record;
  const auto is_active_peer = [&](const storage::LeaseMember& member) {
    return cluster_.active_peers.contains(member.process);
  };
  if (std::ranges::none_of(record.members, is_active_peer)) return take_store(change);
  if (cluster_.role != ClusterReport::Role::accepted) return;
  record.duration = times().lease;
  record.members.push_back({self_, draw()});
}

void LeasePolicy::take_store(storage::LeaseChange& change) {
  // A process can seem to have expired only because the server is new, or has lost its renewals.
  GOAKT_ASSERT(!is_rewound() && is_server_older_than(times().lease));
  storage::LeaseRecord& record = change.record;
  const auto has_expired = [&](const storage::LeaseMember& member) {
    return rely_on_expiry(change, member.process, times().lease);
  };
  if (!std::ranges::all_of(record.members, has_expired)) return;
  if (record.arbiter != 0 && !rely_on_expiry(change, record.arbiter, times().succession())) return;
  record = {.datacenter = node_.datacenter, .cluster = draw(), .duration = own_times_.lease};
  record.members.push_back({self_, draw()});
}

// A hand-over names the new owner first. That one waits until all members have left or expired.
void LeasePolicy::follow_transfer(storage::LeaseChange& change) const {
  GOAKT_ASSERT(is_listed());
  const std::optional<StoreTransfer>& transfer = datacenters_.transfer;
  if (is_foreign()) {
    if (datacenters_.has_released) unlist(change.record, self_);
  } else if (transfer && is_transferring_to(transfer->to)) {
    change.record.datacenter = transfer->to;
  } else if (record_.datacenter.empty()) {
    change.record.datacenter = node_.datacenter;
  }
}

void LeasePolicy::remove_others(storage::LeaseChange& change) const {
  GOAKT_ASSERT(is_listed());
  // The network that has brought the database back may be about to bring the members back too.
  if (now_ < facts_.arbiter_until && returned_at_ <= now_ - times().head_start())
    for (const ProcessKey process : cluster_.silent) unlist(change.record, process);
  if (cluster_.role < ClusterReport::Role::candidate) return;
  for (const ProcessKey process : facts_.listed) {
    if (process == self_ || cluster_.members.contains(process)) continue;
    if (cluster_.ended.contains(process) || rely_on_expiry(change, process, times().lease))
      unlist(change.record, process);
  }
}

// A restore may have undone the victory of processes that have lacked the database ever since. They
// must lose their tickets before this node continues.
void LeasePolicy::remove_absent(storage::LeaseChange& change) const {
  GOAKT_ASSERT(change.record.arbiter == self_);
  for (const ProcessKey process : facts_.listed)
    if (process != self_ && !cluster_.active_peers.contains(process) &&
        rely_on_expiry(change, process, 2 * times().interval()))
      unlist(change.record, process);
}

// The arbiter is dismissed when no member can be running on the strength of its votes.
void LeasePolicy::dismiss_arbiter(storage::LeaseChange& change) const {
  ProcessKey& arbiter = change.record.arbiter;
  if (arbiter == self_) {
    if (cluster_.bid == ClusterReport::Bid::none &&
        facts_.arbiter_until <= now_ - times().last_vote())
      arbiter = 0;
  } else if (arbiter != 0) {
    const bool is_forgotten = cluster_.is_complete && !cluster_.members.contains(arbiter) &&
                              change.record.find(arbiter) == nullptr;
    if (is_forgotten || rely_on_expiry(change, arbiter, times().succession())) arbiter = 0;
  }
}

// The lease lasts as long as the longest timeout among the listed processes requires.
void LeasePolicy::shorten_lease(storage::LeaseChange& change) const {
  const auto has_own_timeout = [this](const storage::LeaseMember& member) {
    return member.process == self_ || cluster_.alike.contains(member.process);
  };
  if (cluster_.role == ClusterReport::Role::accepted && record_.arbiter == 0 &&
      std::ranges::all_of(record_.members, has_own_timeout))
    change.record.duration = own_times_.lease;
}

bool LeasePolicy::should_bid(ProcessKey arbiter) const {
  using Bid = ClusterReport::Bid;
  // The previous server may have named an arbiter of which this one knows nothing.
  if (cluster_.bid == Bid::none || !is_server_older_than(times().succession())) return false;
  if (arbiter != 0) return arbiter == self_ && now_ >= facts_.arbiter_until;
  if (cluster_.bid == Bid::larger_side) return true;
  if (cluster_.bid == Bid::smaller_side) return now_ >= smaller_side_from_;
  return now_ >= smaller_side_from_ + times().head_start();
}

bool LeasePolicy::rely_on_expiry(storage::LeaseChange& change, ProcessKey process,
                                 Duration silence) const {
  if (renewals_.silence_of(process) < silence) return false;
  change.unrenewed.push_back(renewals_.counter_of(process));
  return true;
}

storage::LeaseChange LeasePolicy::draft() const {
  GOAKT_ASSERT(stored_at_.has_value());
  return {.expected = stored_.record.epoch, .record = record_, .server = stored_.server};
}

storage::LeaseChange LeasePolicy::seal(storage::LeaseChange change) {
  change.record.epoch = {record_.epoch.number + 1, draw()};
  return change;
}

std::uint64_t LeasePolicy::draw() {
  return random_() | 1;
}

}  // namespace goakt::cluster
