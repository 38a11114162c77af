#include "goakt/server/common/caller_quota.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system_options.h"
#include "goakt/base/mutex.h"
#include "goakt/base/resources.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/common/message.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <utility>

namespace goakt::server {

namespace {

constexpr std::size_t kQuotaPriorities = 3;
// For large requests, a caller of low priority gets one of this many parts of a quota.
constexpr std::size_t kPartsForLowPriority = 16;

// The number of exhausted quotas with that name. It belongs to the process, as in count_limit().
std::atomic<int>& exhausted_quotas(Limit limit) {
  static_assert(sizeof limit == 1);
  static std::array<std::atomic<int>, 256> counts;
  return counts[static_cast<std::size_t>(limit)];
}

Claimant::Priority quota_priority_of(const Request& request) {
  using enum Claimant::Priority;
  if (request.role == Role::none || request.role == Role::viewer || request.identity.is_user())
    return low;
  const bool is_webhook = request.head != nullptr;
  // A forwarded request has the name of its caller, but not the listener.
  const bool is_remote = request.is_forwarded || request.is_relayed;
  const bool is_socket =
      is_remote ? request.caller == "socket" : request.listener == ListenerKind::socket;
  return is_webhook || is_socket ? reserved : normal;
}

}  // namespace

Claimant Claimant::of(const Request& request) {
  return {quota_priority_of(request), request.identity ? request.identity.id() : request.caller};
}

struct CallerQuota::State {
  // A caller without places has no entry, so the open requests bound its size.
  using Callers = std::map<Claimant, std::size_t>;

  State(Limit name, std::size_t places) : limit(name), capacity(places) {}

  std::size_t for_one(std::size_t priority) const {
    return capacity - (kQuotaPriorities - 1 - priority) * (capacity / 4);
  }

  // Returns true if a caller that has `held` places may have `places` more.
  bool is_within_share(std::size_t priority, std::size_t held, std::size_t places) const {
    // A caller's only request is served whatever its size.
    const bool is_large_and_low = priority == 0 && places > 1 && held != 0;
    return held + places <=
           (is_large_and_low ? capacity / kPartsForLowPriority : for_one(priority));
  }

  bool has_room(std::size_t priority, std::size_t places) const GOAKT_REQUIRES(mutex) {
    for (std::size_t each = 0; each < kQuotaPriorities; ++each) {
      places += used[each];
      if (each >= priority && places > for_one(each) + capacity / 4) return false;
    }
    return true;
  }

  void set_places(Callers::iterator caller, std::size_t places) GOAKT_REQUIRES(mutex) {
    std::size_t& sum = used[static_cast<std::size_t>(caller->first.priority)];
    const bool had_room = has_room(0, 1);
    sum = sum - std::exchange(caller->second, places) + places;
    if (had_room != has_room(0, 1)) exhausted_quotas(limit) += had_room ? 1 : -1;
    if (places == 0) callers.erase(caller);
  }

  const Limit limit;
  const std::size_t capacity;
  Mutex mutex;
  std::size_t requests GOAKT_GUARDED_BY(mutex) = 0;
  std::array<std::size_t, kQuotaPriorities> used GOAKT_GUARDED_BY(mutex) = {};
  Callers callers GOAKT_GUARDED_BY(mutex);
};

CallerQuota::CallerQuota(Limit limit, std::size_t capacity, std::size_t bytes)
    : state_(std::make_shared<State>(limit, capacity)),
      bytes_per_place_(std::max<std::size_t>(bytes / std::max<std::size_t>(capacity, 1), 1)) {}

std::size_t CallerQuota::largest_request(Claimant::Priority priority, std::size_t bytes) {
  return bytes / (priority == Claimant::Priority::low ? kPartsForLowPriority : 4);
}

bool CallerQuota::is_exhausted(Limit limit) {
  return exhausted_quotas(limit) != 0;
}

Quota::Share CallerQuota::take(Claimant claimant, std::size_t bytes) {
  auto share = take_places(std::move(claimant), places_for(bytes), SIZE_MAX);
  return share ? *std::move(share) : Quota::Share();
}

tl::expected<Quota::Share, Limit> CallerQuota::take_one_of(std::size_t most, Claimant claimant) {
  return take_places(std::move(claimant), 1, most);
}

tl::expected<Quota::Share, Limit> CallerQuota::take_places(Claimant claimant, std::size_t places,
                                                           std::size_t most) {
  const auto priority = static_cast<std::size_t>(claimant.priority);
  State& state = *state_;
  MutexLock lock(state.mutex);
  const auto caller = state.callers.try_emplace(std::move(claimant), 0).first;
  const std::size_t held = caller->second;
  const bool fits =
      state.is_within_share(priority, held, places) && state.has_room(priority, places);
  const bool is_allowed = held + places <= most;
  state.set_places(caller, held + (fits && is_allowed ? places : 0));
  if (at_limit(state.limit, !fits)) return tl::unexpected<Limit>(state.limit);
  if (at_limit(Limit::user_requests, !is_allowed))
    return tl::unexpected<Limit>(Limit::user_requests);
  ++state.requests;
  lock.unlock();
  return Quota::Share(&state, [kept = state_, caller, places](void*) {
    MutexLock returning(kept->mutex);
    --kept->requests;
    kept->set_places(caller, caller->second - places);
  });
}

std::size_t CallerQuota::places_for(std::size_t bytes) const {
  return std::min(1 + bytes / bytes_per_place_, std::max<std::size_t>(capacity() / 4, 1));
}

std::size_t CallerQuota::requests() const {
  MutexLock lock(state_->mutex);
  return state_->requests;
}

std::size_t CallerQuota::capacity() const {
  return state_->capacity;
}

std::size_t quota_bytes(const operations::LocalNode& node) {
  const std::uint64_t configured = RemoteAccess(node.system()).options().memory.limit;
  const std::uint64_t limit = std::min(memory::limit(), configured != 0 ? configured : UINT64_MAX);
  return std::clamp<std::size_t>(limit / 16, 1 << 20, Quota::kRequestBytes);
}

}  // namespace goakt::server
