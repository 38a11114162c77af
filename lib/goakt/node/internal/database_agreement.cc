#include "goakt/node/internal/database_agreement.h"

#include "goakt/base/hash.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/state/engine.h"

#include <algorithm>

namespace goakt::node {

namespace {

// Returns a member whose database takes precedence over `own`, or an empty text.
std::string find_dissenter(const cluster::Membership& membership, const std::string& own,
                           bool only_older) {
  const auto uses_another = [&](const cluster::NodeMeta& node) {
    return node.goaktd && !node.goaktd->state.empty() && node.goaktd->state != own;
  };
  // Unlike members(), this does not wait for the gossip thread.
  if (std::ranges::none_of(membership.peers(), uses_another)) return {};
  for (const cluster::MemberInfo& member : membership.members()) {
    if (member.self && only_older) break;
    if (member.is_present() && member.node && uses_another(*member.node)) return member.id;
  }
  return {};
}

}  // namespace

void DatabaseAgreement::open(std::weak_ptr<cluster::Membership> membership) {
  MutexLock lock(mutex_);
  membership_ = std::move(membership);
}

Status DatabaseAgreement::admit(state::Connection& connection) {
  MutexLock lock(mutex_);
  if (!refusal_.empty()) return fail(ErrorCode::state_unavailable, refusal_);
  const auto membership = membership_.lock();
  if (!membership) return fail(ErrorCode::state_unavailable, "the node has not joined the cluster");
  if (!announced_.empty()) return compare(*membership, announced_);

  lock.unlock();
  const Result<Uuid> id = connection.store_id();
  lock.lock();
  // The request that waits for this one has not been sent, so its outcome is known.
  if (!id) return fail(ErrorCode::state_unavailable, id.error().message());
  const std::string own = stable_hash_text(id->to_string(), 8);
  GOAKT_CHECK(compare(*membership, own));
  if (std::exchange(announced_, own).empty()) membership->announce_database(own);
  return {};
}

Status DatabaseAgreement::compare(cluster::Membership& membership, const std::string& own) {
  if (refusal_.empty()) {
    const std::string dissenter = find_dissenter(membership, own, !announced_.empty());
    if (dissenter.empty()) return {};
    refusal_ = "this node refuses its database, because " + dissenter +
               " uses another one; correct the settings state.* and restart it";
    log_.error("this node runs no durable actors", {{"reason", refusal_}});
    if (!announced_.empty()) membership.announce_database({});
  }
  return fail(ErrorCode::state_unavailable, refusal_);
}

}  // namespace goakt::node
