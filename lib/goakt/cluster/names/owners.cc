#include "goakt/cluster/names/owners.h"

#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"

#include <algorithm>

namespace goakt::cluster {

coro::Task<Result<bool>> has_session_ended(Store& store, NodeSession session) {
  if (session.number == NodeSession::kNone) co_return true;
  GOAKT_CO_TRY(const auto entry, co_await store.get(session_key(session)));
  co_return !entry.has_value();
}

void Owners::update(const std::vector<NodeSession>& sessions,
                    const std::vector<NodeAddress>& present, TimePoint now) {
  sessions_.clear();
  for (const NodeSession& session : sessions) sessions_[session.node].push_back(session);
  members_ = std::unordered_set<NodeAddress>(present.begin(), present.end());
  now_ = now;
  std::erase_if(lapses_, [this](const Lapse& lapse) { return !may_return(lapse.session.node); });
}

OwnerState Owners::state_of(const NodeSession& owner) {
  if (!owner.is_goaktd()) return is_member(owner.node) ? OwnerState::alive : OwnerState::gone;
  if (owner.number == NodeSession::kNone) return OwnerState::gone;
  if (const auto held = sessions_.find(owner.node); held != sessions_.end())
    for (const NodeSession& session : held->second)
      if (session.is_same_process(owner)) return OwnerState::alive;
  if (!may_return(owner.node)) return OwnerState::gone;
  auto lapse = std::ranges::find_if(
      lapses_, [&](const Lapse& one) { return one.session.is_same_process(owner); });
  if (lapse == lapses_.end()) lapse = lapses_.insert(lapse, Lapse{owner, now_});
  return now_ - lapse->since < kLostSessionGrace ? OwnerState::in_grace : OwnerState::cut_off;
}

bool Owners::has_absent() const {
  return std::ranges::any_of(sessions_, [this](const auto& one) { return !is_member(one.first); });
}

}  // namespace goakt::cluster
