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
  std::size_t max_of_caller GOAKT_GUARDED_BY(mutex) = SIZE_MAX;
  std::size_t requests GOAKT_GUARDED_BY(mutex) = 0;
  std::array<std::size_t, kQuotaPriorities> used GOAKT_GUARDED_BY(mutex) = {};
  Callers callers GOAKT_GUARDED_BY(mutex);
};

CallerQuota::CallerQuota(Limit limit, std::size_t capacity, std::size_t bytes)
    : state_(std::make_shared<State>(limit, capacity)),
      bytes_per_place_(std::max<std::size_t>(bytes / std::max<std::size_t>(capacity, 1), 1)) {}

bool CallerQuota::is_exhausted(Limit limit) {
  return exhausted_quotas(limit) != 0;
}

Quota::Share CallerQuota::take(Claimant claimant, std::size_t bytes) {
  const auto priority = static_cast<std::size_t>(claimant.priority);
  const std::size_t places = places_for(bytes);
  State& state = *state_;
  MutexLock lock(state.mutex);
  const auto caller = state.callers.try_emplace(std::move(claimant), 0).first;
  const bool fits =
      caller->second + places <= std::min(state.for_one(priority), state.max_of_caller) &&
      state.has_room(priority, places);
  state.set_places(caller, caller->second + (fits ? places : 0));
  if (at_limit(state.limit, !fits)) return nullptr;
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

void CallerQuota::limit_each_caller(std::size_t places) {
  MutexLock lock(state_->mutex);
  state_->max_of_caller = places;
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
