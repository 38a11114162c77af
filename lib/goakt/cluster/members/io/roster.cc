#include "goakt/cluster/members/io/roster.h"

#include "goakt/cluster/go/adapter.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

namespace goakt::cluster {

namespace {

Member failed_member(const FailureRecord& record, const ClusterView& view) {
  Member member = member_of(record.node, record.birthdate);
  member.standing = Standing::gone;
  member.gossip.liveness = Liveness::failed;
  member.gossip.since = record.since;
  // As in NodeNames, which knows only the members that this process has seen.
  const auto has_its_name = [&](const Member& other) {
    return other.is_present() && other.node.name == record.node.name;
  };
  if (!record.node.name.empty() && std::ranges::none_of(view.members(), has_its_name))
    member.name = record.node.name;
  return member;
}

}  // namespace

Roster::Roster(const CurrentView& view, records::Records& records, Clock& clock, Executor executor)
    : view_(view),
      records_(records),
      clock_(clock),
      saver_(
          records, std::move(executor),
          [this](records::Transaction& transaction) {
            MutexLock lock(mutex_);
            failed_.write(transaction);
          },
          [this] {
            MutexLock lock(mutex_);
            failed_.note_saved();
          }) {}

std::vector<Member> Roster::members() {
  MutexLock lock(mutex_);
  const ClusterView view = view_.get();
  std::vector<Member> members = view.members();
  std::erase_if(members, std::not_fn(&Member::has_metadata));
  failed_.observe(members, records_.cached(), clock_.wall());
  // A member that is cut off may still reach the database, but is wrong about the others.
  if (failed_.has_unsaved() && view.has_quorum()) saver_.wake();
  // The entries take their place, because those are the same on all members.
  std::erase_if(members, std::mem_fn(&Member::has_failed));
  std::ranges::remove_copy_if(view.members(), std::back_inserter(members), &Member::has_metadata);
  for (const FailureRecord& record : failed_.failed())
    if (std::ranges::count(members, MemberId(record.node.peers_address()), &Member::id) == 0)
      members.push_back(failed_member(record, view));
  std::ranges::stable_sort(members, {}, &Member::birthdate);
  return members;
}

bool Roster::forget(const MemberId& id) {
  MutexLock lock(mutex_);
  const bool is_found = failed_.forget(id, clock_.wall());
  lock.unlock();
  saver_.flush();
  return is_found;
}

}  // namespace goakt::cluster
