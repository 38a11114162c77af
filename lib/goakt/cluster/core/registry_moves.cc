#include "goakt/base/errors.h"
#include "goakt/cluster/core/registry.h"

#include <algorithm>
#include <chrono>
#include <utility>

// The part of the registry that passes the name of a running actor to another node. The record is
// replaced in one write, so the name can be resolved all the time.

namespace goakt::cluster {

bool Registry::is_member(std::string_view host_port) const {
  const std::vector<std::string> members = options_.members();
  return std::find(members.begin(), members.end(), host_port) != members.end();
}

Status Registry::check_move(const std::string& name) {
  MutexLock lock(mutex_);
  GOAKT_CHECK(find_movable(name));
  return {};
}

Result<MovingName> Registry::find_movable(const std::string& name) const {
  const auto found = names_.find(name);
  if (found == names_.end() || found->second.is_released)
    return unexpected(errors::actor_not_found(name));
  if (!is_active_ || !is_open_ || found->second.phase != Phase::held)
    return unexpected(not_ready());
  auto record = ActorRecord::decode(found->second.value);
  if (!record->relocatable)
    return fail(ErrorCode::invalid_argument, "the actor is not relocatable");
  return MovingName{*std::move(record), store_identity_, found->second.version};
}

Result<MovingName> Registry::begin_move(const std::string& name) {
  const StateChange change(mutex_, calls_);
  GOAKT_TRY(MovingName moving, find_movable(name));
  searches_.erase(name);
  erase(name);
  return moving;
}

void Registry::take_over(ActorRecord record, const MovingName& name, Callback<void> done) {
  begin_claim(std::move(record), name, ClaimMode::take_over, std::move(done));
}

void Registry::give_back(const std::string& name) {
  {
    MutexLock lock(mutex_);
    if (const auto found = names_.find(name); found != names_.end())
      found->second.restored = found->second.previous;
  }
  release(name);
}

void Registry::take_back(const MovingName& name, Callback<void> done) {
  begin_claim(name.record, name, ClaimMode::take_back, std::move(done));
}

void Registry::take_back_if_unused(const ClaimPtr& claim, Version version) {
  // An owner that is moving the actor on does not use the name either, but changes the record soon.
  constexpr Duration kMinAge = std::chrono::seconds(30);
  Obstacle& obstacle = obstacles_[claim->name];
  if (obstacle.version != version) obstacle = {version, clock_.now()};
  if (clock_.now() - obstacle.since >= kMinAge) return admit(claim, version, true);
  reject(claim, errors::actor_already_exists(claim->name));
}

void Registry::end_move(const std::string& name) {
  MutexLock lock(mutex_);
  obstacles_.erase(name);
  // If a write of take_back() is still applied, its record must be removed now.
  if (const auto search = searches_.find(name); search != searches_.end())
    std::erase_if(search->second.restored, [](const auto& one) { return one.first == one.second; });
}

void Registry::forget_name(const std::string& name) {
  MutexLock lock(mutex_);
  forget_resolved(name);
}

}  // namespace goakt::cluster
