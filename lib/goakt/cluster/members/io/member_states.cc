#include "goakt/cluster/members/io/member_states.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/limits.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <set>
#include <utility>

namespace goakt::cluster {

namespace {

// These limit the memory that peers can occupy.
constexpr std::size_t kMaxStatusBytes = 256 << 10;
constexpr std::size_t kMaxStatuses = 4'096;
// About five seconds.
constexpr int kUnlistedGrace = 10;

std::optional<MemberStatus> read_status(const std::string& encoded) {
  return encoded.size() > kMaxStatusBytes ? std::nullopt : MemberStatus::decode(encoded);
}

wire::Call<wire::ExchangeStatus> exchange_with(const MemberInfo& member, const MemberStatus& ours,
                                               remote::Client& client) {
  return client.call(HostPort{member.node->host, member.node->remoting_port},
                     wire::ExchangeStatus{ours.encode()}, kStatusExchangeTimeout);
}

}  // namespace

MemberStatus MemberStates::own() const {
  MutexLock lock(mutex_);
  return own_;
}

MemberStatus MemberStates::own_condition() const {
  MutexLock lock(mutex_);
  return {.state = own_.state,
          .weight = own_.weight,
          .lacks_database = own_.lacks_database,
          .is_overloaded = own_.is_overloaded};
}

void MemberStates::change_own(const std::function<void(MemberStatus&)>& change) {
  MutexLock lock(mutex_);
  const MemberStatus before = own_;
  change(own_);
  if (own_ != before) own_.sequence = before.sequence + 1;
  compare_with_others();
}

void MemberStates::change_failed(const std::function<void(FailedMembers&)>& change) {
  MutexLock lock(mutex_);
  const std::vector<FailureRecord> before = failed_.entries();
  change(failed_);
  if (failed_.entries() != before) ++own_.sequence;
}

MemberStatus MemberStates::outgoing() const {
  MutexLock lock(mutex_);
  MemberStatus status = own_;
  status.absences = failed_.entries();
  return status;
}

const MemberStates::Other* MemberStates::find(const MemberInfo& member) const {
  const auto found = others_.find(member.id);
  const bool is_current = found != others_.end() && found->second.status.birthdate ==
                                                        member.birthdate.time_since_epoch().count();
  return is_current ? &found->second : nullptr;
}

MemberStatus MemberStates::of(const MemberInfo& member) const {
  MutexLock lock(mutex_);
  if (member.self) return own_;
  if (const Other* const other = find(member)) return other->status;
  return {.id = member.id,
          .remoting = member.node ? member.node->remoting_address() : NodeAddress()};
}

bool MemberStates::any_other(const std::function<bool(const MemberStatus&)>& matches) const {
  MutexLock lock(mutex_);
  return std::ranges::any_of(others_, [&](const auto& one) { return matches(one.second.status); });
}

std::vector<MemberStatus> MemberStates::newer() const {
  std::vector<MemberStatus> found;
  if (!is_outdated_) return found;
  MutexLock lock(mutex_);
  for (const auto& [id, other] : others_)
    if (own_.is_outdated_by(other.status)) found.push_back(other.status);
  return found;
}

bool MemberStates::newer_handles(std::string_view kind, std::string_view type) const {
  if (!is_outdated_) return false;
  MutexLock lock(mutex_);
  for (const auto& [id, other] : others_)
    if (other.status.state < NodeState::draining && own_.is_outdated_by(other.status) &&
        other.status.handles(kind, type))
      return true;
  return false;
}

void MemberStates::compare_with_others() {
  bool is_outdated = false;
  for (const auto& [id, other] : others_) is_outdated |= own_.is_outdated_by(other.status);
  is_outdated_ = is_outdated;
}

void MemberStates::remember(MemberStatus status, std::uint64_t acknowledged, int grace) {
  change_failed([&](FailedMembers& ours) {
    ours.merge(std::exchange(status.absences, {}), SystemClock::instance().wall());
  });
  MutexLock lock(mutex_);
  if (at_limit(Limit::member_states,
               others_.size() >= kMaxStatuses && !others_.contains(status.id)))
    return;
  Other& other = others_[status.id];
  if (other.status.birthdate != status.birthdate) other = {.status = {}, .grace = grace};
  other.acknowledged = std::max(other.acknowledged, acknowledged);
  if (status.sequence > other.status.sequence) other.status = std::move(status);
  compare_with_others();
}

std::string MemberStates::exchange(const std::string& encoded) {
  if (const auto status = read_status(encoded)) remember(*status, 0, kUnlistedGrace);
  return outgoing().encode();
}

std::vector<const MemberInfo*> MemberStates::find_uninformed(const std::vector<MemberInfo>& members,
                                                             std::uint64_t sequence) {
  std::vector<const MemberInfo*> uninformed;
  std::set<std::string_view> present;
  MutexLock lock(mutex_);
  for (const MemberInfo& member : members) {
    if (!member.is_other_goaktd()) continue;
    present.insert(member.id);
    if (const Other* const other = find(member); !other || other->acknowledged < sequence)
      uninformed.push_back(&member);
  }
  for (auto other = others_.begin(); other != others_.end();) {
    const bool is_present = present.contains(other->first);
    if (is_present) other->second.grace = 0;
    other = is_present || other->second.grace-- > 0 ? std::next(other) : others_.erase(other);
  }
  compare_with_others();
  return uninformed;
}

void MemberStates::begin_announcing(const std::vector<MemberInfo>& members, remote::Client& client,
                                    const std::function<void()>& done) {
  const MemberStatus ours = outgoing();
  const std::vector<const MemberInfo*> uninformed = find_uninformed(members, ours.sequence);
  if (uninformed.empty()) return done();
  const auto open = std::make_shared<std::atomic<std::size_t>>(uninformed.size());
  const auto on_response = [self = shared_from_this(), sequence = ours.sequence, open,
                            done](Result<std::string> response) {
    if (const auto theirs = read_status(response.value_or(""))) self->remember(*theirs, sequence);
    if (--*open == 0) done();
  };
  for (const MemberInfo* member : uninformed)
    exchange_with(*member, ours, client).then(on_response);
}

std::vector<std::string> MemberStates::announce(const std::vector<MemberInfo>& members,
                                                remote::Client& client) {
  const std::uint64_t sequence = own().sequence;
  const auto answered = std::make_shared<Completion<>>();
  begin_announcing(members, client, [answered] { answered->finish({}); });
  // The timeouts of the client are timers of the actor system, which never fire after it has
  // stopped.
  answered->wait_for(kStatusExchangeTimeout);
  std::vector<std::string> silent;
  MutexLock lock(mutex_);
  for (const MemberInfo& member : members) {
    const Other* const other = find(member);
    if (member.is_other_goaktd() && (!other || other->acknowledged < sequence))
      silent.push_back(member.id);
  }
  return silent;
}

}  // namespace goakt::cluster
