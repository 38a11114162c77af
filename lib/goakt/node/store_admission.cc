#include "goakt/node/store_admission.h"

#include "goakt/base/async/completion.h"
#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/store/store.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/node/known_store.h"

namespace goakt::node {

namespace {

bool announces_store(const cluster::MemberStatus& status, Uuid store) {
  return Uuid::parse(status.database) == store;
}

// Returns the id that etcd has afterwards.
Result<std::string> note_store_in(cluster::Store& etcd, const std::string& id, bool replaces) {
  const std::string key = "store-id";
  const auto create = [&](auto done) { etcd.create(key, id, Duration::zero(), std::move(done)); };
  GOAKT_TRY(cluster::StoreWrite write, block_on_call<cluster::StoreWrite>(create));
  if (!write.applied && replaces && write.entry.value != id) {
    const auto replace = [&](auto done) {
      etcd.replace(key, id, write.entry.version, std::move(done));
    };
    GOAKT_TRY(write, block_on_call<cluster::StoreWrite>(replace));
  }
  return write.applied ? id : write.entry.value;
}

}  // namespace

void StoreAdmission::open(IdSources id_sources) {
  MutexLock lock(mutex_);
  id_sources_ = std::move(id_sources);
}

Status StoreAdmission::admit(storage::Connection& connection) {
  MutexLock lock(mutex_);
  if (is_member_ && !id_sources_.view)
    return fail(ErrorCode::state_unavailable, "the node has not joined the cluster");
  if (proposed_.is_none() && refusal_.empty()) {
    lock.unlock();
    const Result<Uuid> store = connection.store_id();
    lock.lock();
    // Another connection may have been faster.
    if (proposed_.is_none() && refusal_.empty()) GOAKT_CHECK(propose(store));
  }
  if (!refusal_.empty()) return fail(ErrorCode::state_unavailable, refusal_);
  if (id_sources_.view) GOAKT_CHECK(is_admitted_ ? compare_with_members(proposed_) : confirm());
  if (!std::exchange(is_admitted_, true)) known_->remember(proposed_);
  return {};
}

Status StoreAdmission::propose(const Result<Uuid>& store) {
  if (!store) {
    // The database that does not answer may be a wrong one.
    if (id_sources_.view && known_->id().is_none()) remember_store_of_members();
    // The request that waits for this one has not been sent, so its outcome is known.
    return fail(ErrorCode::state_unavailable, store.error().message());
  }
  if (id_sources_.view) {
    exchange_statuses();
    GOAKT_CHECK(compare_with_members(*store));
  }
  if (const Status known = known_->check(*store); !known) return refuse(known.error().message());
  GOAKT_CHECK(compare_with_etcd(*store));
  set_proposed(*store);
  return {};
}

// Responses contain the stores of the members, so of two that announce theirs at once, at least
// one sees the other's here.
Status StoreAdmission::confirm() {
  const std::vector<cluster::MemberId> silent = exchange_statuses();
  GOAKT_CHECK(compare_with_members(proposed_));
  const auto uses_same = [own = proposed_](const cluster::MemberStatus& status) {
    return announces_store(status, own);
  };
  if (silent.empty() || id_sources_.view->get().any_peer(uses_same)) return {};
  return fail(ErrorCode::state_unavailable, "the member " +
                                                id_sources_.view->name_of(silent.front()) +
                                                " has not reported which database it uses");
}

Status StoreAdmission::compare_with_members(Uuid store) {
  const cluster::ClusterView view = id_sources_.view->get();
  for (const cluster::Member& member : view.present()) {
    if (member.is_self && !proposed_.is_none()) break;
    if (member.status.database.empty() || announces_store(member.status, store)) continue;
    set_proposed({});
    remember_store_of_members();
    exchange_statuses();
    return refuse("this node refuses its database, because " + member.name +
                  " uses another one; correct the settings state.* and restart it");
  }
  return {};
}

Status StoreAdmission::compare_with_etcd(Uuid store) {
  const auto etcd = id_sources_.etcd.lock();
  if (!etcd) return {};
  const auto noted = note_store_in(*etcd, store.to_string(), !known_->relies_on_memory());
  if (!noted) {
    if (known_->id() == store) return {};
    return fail(ErrorCode::state_unavailable,
                "etcd does not say which store the cluster uses: " + noted.error().message());
  }
  if (*noted == store.to_string()) return {};
  return refuse(describe_other_store(store, *noted, "etcd"));
}

// The oldest member that announces a store gives way to no other.
void StoreAdmission::remember_store_of_members() {
  const cluster::ClusterView view = id_sources_.view->get();
  for (const cluster::Member& member : view.present())
    if (const auto store = Uuid::parse(member.status.database)) return known_->remember(*store);
}

Status StoreAdmission::refuse(std::string reason) {
  refusal_ = std::move(reason);
  log_.error("this node runs no durable grains", {{"reason", refusal_}});
  return fail(ErrorCode::state_unavailable, refusal_);
}

void StoreAdmission::set_proposed(Uuid store) {
  proposed_ = store;
  if (id_sources_.states)
    id_sources_.states->change_own(
        [&](cluster::MemberStatus& status) { status.database = store.to_string(); });
}

std::vector<cluster::MemberId> StoreAdmission::exchange_statuses() {
  const auto client = id_sources_.client.lock();
  if (!client) return {};
  return id_sources_.states->announce(*client);
}

}  // namespace goakt::node
