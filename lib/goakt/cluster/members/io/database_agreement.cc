#include "goakt/cluster/members/io/database_agreement.h"

#include "goakt/base/hash.h"
#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/durable/storage/engine.h"

namespace goakt::cluster {

namespace {

// Returns a member whose database takes precedence over `own`, or an empty text.
std::string find_dissenter(const MemberList& membership, const MemberStates& states,
                           const std::string& own, bool only_older) {
  const auto uses_another = [&](const MemberStatus& status) {
    return !status.database.empty() && status.database != own;
  };
  // Unlike members(), this does not wait for the gossip thread.
  if (!states.any_other(uses_another)) return {};
  for (const MemberInfo& member : membership.members()) {
    if (member.self && only_older) break;
    if (member.is_present() && uses_another(states.of(member))) return member.name();
  }
  return {};
}

}  // namespace

void DatabaseAgreement::open(std::weak_ptr<const MemberList> membership,
                             std::shared_ptr<MemberStates> states,
                             std::weak_ptr<remote::Client> client) {
  MutexLock lock(mutex_);
  membership_ = std::move(membership);
  states_ = std::move(states);
  client_ = std::move(client);
}

Status DatabaseAgreement::admit(storage::Connection& connection) {
  MutexLock lock(mutex_);
  if (!refusal_.empty()) return fail(ErrorCode::state_unavailable, refusal_);
  const auto membership = membership_.lock();
  if (!membership) return fail(ErrorCode::state_unavailable, "the node has not joined the cluster");
  if (announced_.empty()) {
    lock.unlock();
    const Result<Uuid> id = connection.store_id();
    lock.lock();
    // The request that waits for this one has not been sent, so its outcome is known.
    if (!id) return fail(ErrorCode::state_unavailable, id.error().message());
    // Another connection may have been faster.
    if (announced_.empty() && refusal_.empty()) {
      const std::string own = stable_hash_text(id->to_string(), 8);
      exchange_statuses(*membership);
      GOAKT_CHECK(compare(*membership, own));
      set_announced(own);
    }
  }
  return is_confirmed_ ? compare(*membership, announced_) : confirm(*membership);
}

// Responses contain the databases of the members, so of two that announce theirs at once, at least
// one sees the other's here.
Status DatabaseAgreement::confirm(const MemberList& membership) {
  const std::vector<std::string> silent = exchange_statuses(membership);
  GOAKT_CHECK(compare(membership, announced_));
  const auto uses_same = [own = announced_](const MemberStatus& status) {
    return status.database == own;
  };
  is_confirmed_ = silent.empty() || states_->any_other(uses_same);
  if (is_confirmed_) return {};
  return fail(ErrorCode::state_unavailable, "the member " + membership.name_of(silent.front()) +
                                                " has not reported which database it uses");
}

Status DatabaseAgreement::compare(const MemberList& membership, const std::string& own) {
  if (refusal_.empty()) {
    const std::string dissenter = find_dissenter(membership, *states_, own, !announced_.empty());
    if (dissenter.empty()) return {};
    refusal_ = "this node refuses its database, because " + dissenter +
               " uses another one; correct the settings state.* and restart it";
    log_.error("this node runs no durable grains", {{"reason", refusal_}});
    set_announced({});
    exchange_statuses(membership);
  }
  return fail(ErrorCode::state_unavailable, refusal_);
}

void DatabaseAgreement::set_announced(const std::string& database) {
  announced_ = database;
  states_->change_own([&](MemberStatus& status) { status.database = database; });
}

std::vector<std::string> DatabaseAgreement::exchange_statuses(const MemberList& membership) {
  const auto client = client_.lock();
  return client ? states_->announce(membership.members(), *client) : std::vector<std::string>();
}

}  // namespace goakt::cluster
