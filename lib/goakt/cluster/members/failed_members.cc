#include "goakt/cluster/members/failed_members.h"

#include "goakt/base/limits.h"
#include "goakt/cluster/members/member.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>

namespace goakt::cluster {

namespace {

bool is_listed(const FailureRecord& entry) {
  return entry.state == FailureRecord::State::failed;
}

std::pair<std::string, std::int64_t> id_and_birthdate(const FailureRecord& entry) {
  return {entry.node.peers_address(), entry.birthdate};
}

std::pair<std::string, std::int64_t> id_and_birthdate(const Member& member) {
  return {member.node.peers_address(), member.birthdate.time_since_epoch().count()};
}

// Returns true if `member` is a later process at the address, or with the name, of `entry`.
bool is_successor(const Member& member, const FailureRecord& entry) {
  if (member.node.peers_address() == entry.node.peers_address())
    return id_and_birthdate(member) != id_and_birthdate(entry);
  return !entry.node.name.empty() && member.node.name == entry.node.name;
}

// An orchestrator can start a replacement before gossip suspects anything, so a single later
// process with the same name does not count. On the same host it does: host names are the default.
bool shares_name(const Member& member, const std::vector<Member>& members) {
  const auto is_namesake = [&](const Member& other) {
    return &other != &member && is_live(other.gossip.liveness) &&
           other.node.name == member.node.name;
  };
  const auto may_replace_it = [&](const Member& other) {
    return is_namesake(other) && other.birthdate > member.birthdate &&
           other.node.host != member.node.host;
  };
  const int replacements = std::ranges::any_of(members, may_replace_it) ? 1 : 0;
  return !member.node.name.empty() && std::ranges::count_if(members, is_namesake) > replacements;
}

// Both are about the same process.
void merge_record(FailureRecord& ours, const FailureRecord& theirs) {
  const auto failure_of = [](const FailureRecord& entry) {
    return std::pair(entry.state == FailureRecord::State::left, entry.round);
  };
  if (failure_of(ours) < failure_of(theirs)) ours = theirs;
  if (failure_of(ours) != failure_of(theirs)) return;
  ours.state = std::max(ours.state, theirs.state);
  ours.since = std::min(ours.since, theirs.since);
  ours.cluster_size = std::max(ours.cluster_size, theirs.cluster_size);
  ours.node.name = std::min(ours.node.name, theirs.node.name);
}

}  // namespace

void FailedMembers::observe(const std::vector<Member>& members, WallTime now) {
  std::map<Process, Seen> seen;
  for (const Member& member : members) {
    const Process process = id_and_birthdate(member);
    const auto known = seen_.find(process);
    const Seen before = known != seen_.end() ? known->second
                                             : Seen{member.gossip.liveness, count(members),
                                                    shares_name(member, members)};
    // Another member may learn of a failure first, so only a change is evidence of a return. This
    // process needs none.
    if (known == seen_.end() || member.is_self ||
        is_live(before.liveness) != is_live(member.gossip.liveness))
      note_change(member, before);
    seen[process] = {member.gossip.liveness, before.cluster_size, before.shares_name};
  }
  trim(now);
  dismiss_replaced(members);
  const std::uint32_t size = count(members);
  for (const Member& member : members)
    if (member.gossip.liveness == Liveness::alive)
      seen[id_and_birthdate(member)] = {member.gossip.liveness, size, shares_name(member, members)};
  seen_ = std::move(seen);
}

void FailedMembers::note_change(const Member& member, const Seen& before) {
  FailureRecord* const entry = find(id_and_birthdate(member));
  if (is_live(member.gossip.liveness)) {
    if (entry != nullptr) entry->state = std::max(entry->state, FailureRecord::State::returned);
    return;
  }
  FailureRecord record{.node = member.node,
                       .birthdate = member.birthdate.time_since_epoch().count(),
                       .since = member.gossip.since.time_since_epoch().count(),
                       .state = member.gossip.liveness == Liveness::left
                                    ? FailureRecord::State::left
                                    : FailureRecord::State::failed,
                       .cluster_size = before.cluster_size};
  if (before.shares_name) record.node.name.clear();
  if (entry == nullptr) return entries_.push_back(std::move(record));
  record.round = entry->round + (entry->state == FailureRecord::State::returned ? 1 : 0);
  merge_record(*entry, record);
}

void FailedMembers::dismiss_replaced(const std::vector<Member>& members) {
  for (auto entry = entries_.begin(); entry != entries_.end(); ++entry) {
    const auto succeeds = [&](const Member& member) {
      return is_live(member.gossip.liveness) && is_successor(member, *entry);
    };
    // The successor may have come and gone while this copy was out of date.
    const auto has_succeeded = [&](const FailureRecord& later) {
      return later.birthdate > entry->birthdate &&
             later.node.peers_address() == entry->node.peers_address();
    };
    if (is_listed(*entry) && (std::ranges::any_of(members, succeeds) ||
                              std::any_of(std::next(entry), entries_.end(), has_succeeded)))
      entry->state = FailureRecord::State::dismissed;
  }
  // A member that only makes up for an orderly leave does not raise the count above what it was.
  for (FailureRecord& entry : entries_)
    if (is_listed(entry) && count(members) > entry.cluster_size)
      entry.state = FailureRecord::State::dismissed;
}

std::uint32_t FailedMembers::count(const std::vector<Member>& members) {
  std::set<std::string> ids;
  for (const FailureRecord& entry : entries_)
    if (is_listed(entry)) ids.insert(entry.node.peers_address());
  for (const Member& member : members) {
    // The entries can be ahead of gossip, and behind it.
    const FailureRecord* const entry = find(id_and_birthdate(member));
    if (member.gossip.liveness != Liveness::left &&
        (entry == nullptr || entry->state == FailureRecord::State::returned))
      ids.insert(member.node.peers_address());
  }
  return static_cast<std::uint32_t>(ids.size());
}

void FailedMembers::merge(std::span<const FailureRecord> theirs, WallTime now) {
  for (const FailureRecord& record : theirs) {
    if (FailureRecord* const entry = find(id_and_birthdate(record)))
      merge_record(*entry, record);
    else
      entries_.push_back(record);
  }
  trim(now);
}

bool FailedMembers::forget(const MemberId& id) {
  bool is_found = false;
  for (FailureRecord& entry : entries_) {
    if (!is_listed(entry) || entry.node.peers_address() != id.text()) continue;
    entry.state = FailureRecord::State::dismissed;
    is_found = true;
  }
  return is_found;
}

std::vector<FailureRecord> FailedMembers::failed() const {
  std::vector<FailureRecord> listed;
  std::ranges::copy_if(entries_, std::back_inserter(listed), is_listed);
  return listed;
}

FailureRecord* FailedMembers::find(const Process& process) {
  const auto found = std::ranges::find_if(entries_, [&](const FailureRecord& entry) {
    return entry.birthdate == process.second && entry.node.peers_address() == process.first;
  });
  return found == entries_.end() ? nullptr : &*found;
}

void FailedMembers::trim(WallTime now) {
  const std::int64_t expired = (now - kRetention).time_since_epoch().count();
  // An entry from a clock that is far ahead would never expire, and would crowd out the others.
  const std::int64_t implausible = (now + kRetention).time_since_epoch().count();
  std::erase_if(entries_, [&](const FailureRecord& entry) {
    return entry.since <= expired || entry.since > implausible || entry.node.host.empty();
  });
  std::ranges::sort(entries_, {}, [](const FailureRecord& entry) {
    return std::tuple(entry.since, entry.birthdate, entry.node.peers_address());
  });
  while (entries_.size() > kMaxEntries) {
    auto dropped = std::ranges::find_if_not(entries_, is_listed);
    if (at_limit(Limit::failed_members, dropped == entries_.end())) dropped = entries_.begin();
    entries_.erase(dropped);
  }
}

}  // namespace goakt::cluster
