#include "goakt/testkit/cluster/etcd_model.h"

#include <algorithm>

namespace goakt::testkit {

std::optional<etcd::KeyValue> EtcdModel::get(const std::string& key) const {
  const auto found = state_.keys.find(key);
  return found == state_.keys.end() ? std::nullopt : std::optional(found->second);
}

std::vector<etcd::KeyValue> EtcdModel::list(std::string_view prefix, std::string_view after,
                                            std::size_t count) const {
  std::vector<etcd::KeyValue> entries;
  for (const auto& [key, entry] : state_.keys)
    if (key.starts_with(prefix) && key > after && entries.size() < count) entries.push_back(entry);
  return entries;
}

Result<etcd::TransactionResult> EtcdModel::commit(const etcd::Transaction& transaction) {
  const auto holds = [this](const etcd::Condition& condition) {
    const auto entry = get(condition.key);
    if (!entry) return condition.revision == 0;
    return (condition.revision == entry->revision ||
            condition.revision == etcd::Condition::kAnyRevision) &&
           (condition.value.empty() || condition.value == entry->value);
  };
  etcd::TransactionResult result{.succeeded = std::ranges::all_of(transaction.conditions, holds)};
  if (result.succeeded) {
    for (const etcd::Write& write : transaction.writes) {
      if (write.lease != 0 && !state_.leases.contains(write.lease))
        return fail(ErrorCode::address_not_found, "requested lease not found");
      if (write.keeps_lease && !get(write.key))
        return fail(ErrorCode::invalid_argument, "key not found");
    }
    apply(transaction.writes);
  } else {
    for (const etcd::Condition& condition : transaction.conditions)
      if (const auto entry = get(condition.key)) result.current.push_back(*entry);
  }
  result.revision = state_.revision;
  return result;
}

void EtcdModel::apply(const std::vector<etcd::Write>& writes) {
  const etcd::Revision revision = state_.revision + 1;
  for (const etcd::Write& write : writes) {
    const etcd::LeaseId lease = write.keeps_lease ? get(write.key)->lease : write.lease;
    const etcd::KeyValue entry{write.key, write.value.value_or(""), revision, lease};
    if (write.value)
      state_.keys[write.key] = entry;
    else if (state_.keys.erase(write.key) == 0)
      continue;
    state_.revision = revision;
    state_.history.push_back({!write.value, entry});
    on_event(state_.history.back());
  }
  on_revision();
}

etcd::LeaseId EtcdModel::grant(Duration ttl) {
  state_.leases[++last_lease_] = {ttl, clock_.now()};
  return last_lease_;
}

bool EtcdModel::keep_alive(etcd::LeaseId lease) {
  if (!state_.leases.contains(lease)) return false;
  state_.leases.at(lease).renewed_at = clock_.now();
  return true;
}

Status EtcdModel::revoke(etcd::LeaseId lease) {
  if (state_.leases.erase(lease) == 0)
    return fail(ErrorCode::address_not_found, "requested lease not found");
  std::vector<etcd::Write> deletions;
  for (const auto& [key, entry] : state_.keys)
    if (entry.lease == lease) deletions.push_back({key});
  apply(deletions);
  return {};
}

void EtcdModel::expire() {
  const TimePoint now = clock_.now();
  std::vector<etcd::LeaseId> expired;
  for (const auto& [id, lease] : state_.leases)
    if (lease.renewed_at + lease.ttl <= now) expired.push_back(id);
  for (const etcd::LeaseId id : expired) static_cast<void>(revoke(id));
}

etcd::WatchResponse EtcdModel::changes(etcd::Revision from, std::string_view prefix,
                                       bool only_deletions) const {
  etcd::WatchResponse response{.revision = state_.revision};
  if (from < state_.compacted) return {.canceled = true, .compacted = state_.compacted};
  const auto is_older = [from](const etcd::Event& event) { return event.entry.revision < from; };
  for (auto event = std::ranges::partition_point(state_.history, is_older);
       event != state_.history.end(); ++event)
    if (event->entry.key.starts_with(prefix) && (event->deleted || !only_deletions))
      response.events.push_back(*event);
  return response;
}

void EtcdModel::compact() {
  state_.compacted = state_.revision;
}

std::function<void()> EtcdModel::back_up() {
  return [this, saved = state_] {
    state_ = saved;
    for (auto& [id, lease] : state_.leases) lease.renewed_at = clock_.now();
  };
}

}  // namespace goakt::testkit
