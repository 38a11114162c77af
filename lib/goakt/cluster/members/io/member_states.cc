#include "goakt/cluster/members/io/member_states.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/limits.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <atomic>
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

bool exchanges_status(const Member& member) {
  return member.is_peer() && member.abilities.reports_status;
}

}  // namespace

MemberStates::MemberStates(std::shared_ptr<CurrentView> view) : view_(std::move(view)) {
  const ClusterView alone = view_->get();
  own_ = alone.self().status;
  own_.birthdate = alone.self().birthdate.time_since_epoch().count();
  own_.sequence = 1;  // Even the defaults are a report.
  view_->set_status(own_);
}

MemberStatus MemberStates::own() const {
  MutexLock lock(mutex_);
  return own_;
}

MemberStatus MemberStates::own_condition() const {
  MutexLock lock(mutex_);
  return {.state = own_.state,
          .weight = own_.weight,
          .lacks_database = own_.lacks_database,
          .is_overloaded = own_.is_overloaded,
          .is_unproven = own_.is_unproven};
}

void MemberStates::change_own(const std::function<void(MemberStatus&)>& change) {
  MutexLock lock(mutex_);
  const MemberStatus before = own_;
  change(own_);
  if (own_ == before) return;
  own_.sequence = before.sequence + 1;
  view_->set_status(own_);
}

void MemberStates::remember(MemberStatus status, std::uint64_t acknowledged, int grace) {
  if (status.id == view_->self_id()) return;
  MutexLock lock(mutex_);
  if (at_limit(Limit::member_states,
               exchanges_.size() >= kMaxStatuses && !exchanges_.contains(status.id)))
    return;
  Exchange& exchange = exchanges_[status.id];
  if (exchange.birthdate != status.birthdate) exchange = {status.birthdate, 0, 0, grace};
  exchange.acknowledged = std::max(exchange.acknowledged, acknowledged);
  if (status.sequence <= exchange.received) return;
  exchange.received = status.sequence;
  view_->set_status(std::move(status));
}

void MemberStates::share_marks(std::function<storage::Marks()> source) {
  MutexLock lock(mutex_);
  marks_ = std::move(source);
}

std::string MemberStates::exchange(const std::string& encoded) {
  const std::optional<MemberStatus> theirs = read_status(encoded);
  if (theirs) remember(*theirs, 0, kUnlistedGrace);
  MemberStatus ours = own();
  // A node of another datacenter sends no status.
  if (MutexLock lock(mutex_); !theirs && marks_) ours.marks = marks_();
  return ours.encode();
}

std::vector<const Member*> MemberStates::find_uninformed(const ClusterView& view,
                                                         std::uint64_t sequence) const {
  std::vector<const Member*> uninformed;
  MutexLock lock(mutex_);
  for (const Member& member : view.members()) {
    if (!exchanges_status(member)) continue;
    const auto found = exchanges_.find(member.id);
    if (found == exchanges_.end() || found->second.acknowledged < sequence ||
        WallTime(Duration(found->second.birthdate)) != member.birthdate)
      uninformed.push_back(&member);
  }
  return uninformed;
}

void MemberStates::forget_absent(const ClusterView& view) {
  std::set<MemberId> listed;
  for (const Member& member : view.members())
    if (exchanges_status(member)) listed.insert(member.id);
  MutexLock lock(mutex_);
  for (auto one = exchanges_.begin(); one != exchanges_.end();) {
    auto& [id, exchange] = *one;
    const bool is_listed = listed.contains(id);
    if (is_listed) exchange.grace = 0;
    const bool stays = is_listed || exchange.grace-- > 0;
    if (!stays) view_->drop_status(id);
    one = stays ? std::next(one) : exchanges_.erase(one);
  }
}

void MemberStates::begin_announcing(remote::Client& client, const std::function<void()>& done) {
  const ClusterView view = view_->get();
  const MemberStatus ours = own();
  forget_absent(view);
  const std::vector<const Member*> uninformed = find_uninformed(view, ours.sequence);
  if (uninformed.empty()) return done();
  const auto open = std::make_shared<std::atomic<std::size_t>>(uninformed.size());
  const auto on_response = [self = shared_from_this(), sequence = ours.sequence, open,
                            done](Result<std::string> response) {
    if (const auto theirs = read_status(response.value_or(""))) self->remember(*theirs, sequence);
    if (--*open == 0) done();
  };
  const wire::ExchangeStatus request{ours.encode()};
  for (const Member* member : uninformed)
    client.call(member->address(), request, kStatusExchangeTimeout).then(on_response);
}

std::vector<MemberId> MemberStates::announce(remote::Client& client) {
  const ClusterView view = view_->get();
  const std::uint64_t sequence = own().sequence;
  const auto answered = std::make_shared<Completion<>>();
  begin_announcing(client, [answered] { answered->finish({}); });
  // The timeouts of the client are timers of the actor system, which never fire after it has
  // stopped.
  answered->wait_for(kStatusExchangeTimeout);
  std::vector<MemberId> silent;
  for (const Member* member : find_uninformed(view, sequence)) silent.push_back(member->id);
  return silent;
}

}  // namespace goakt::cluster
