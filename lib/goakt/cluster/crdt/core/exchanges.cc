// The sends that are confirmed: syncs, and batches for other datacenters. GoAkt acknowledges
// nothing, so each is followed by a read request.

#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/cluster/crdt/core/messages.h"
#include "goakt/cluster/crdt/core/replicator.h"

#include <algorithm>
#include <fmt/format.h>

namespace goakt::crdt::core {

namespace {

constexpr Duration kSyncRetryDelay = std::chrono::milliseconds(50);
// Syncs of a majority end without a peer that hangs, so kMaxSyncs does not bound its asks.
constexpr std::size_t kMaxAsksOfPeer = 64;
// Another datacenter gets a digest in one of so many intervals of anti-entropy.
constexpr int kDatacenterRounds = 4;

}  // namespace

void Replicator::answered(std::uint64_t ask, const Message* reply) {
  const auto* response = dynamic_cast<const internalpb::CRDTReadResponse*>(reply);
  const bool is_merged = response != nullptr && apply_response(store_, *response).has_value();
  if (const auto found = sync_asks_.extract(ask))
    sync_answered(found.mapped(), is_merged ? response : nullptr);
  for (auto& [id, link] : links_)
    if (link.ask == ask) batch_answered(link, response != nullptr);
}

Result<std::uint64_t> Replicator::sync(std::string_view key, Quorum quorum, Duration timeout) {
  GOAKT_CHECK(check_key(key));
  if (at_limit(Limit::data_syncs, syncs_.size() >= kMaxSyncs))
    return fail(ErrorCode::overloaded,
                fmt::format("cannot sync the replicated key \"{}\": {} syncs are in progress", key,
                            kMaxSyncs));
  const Content content = store_.open(key)->read();
  if (content.value) GOAKT_CHECK(store_.check_size(key, content.value->bytes()));
  const TimePoint now = clock_.now();
  const std::size_t members = members_.size() + 1;
  const std::size_t needed = quorum == Quorum::all ? members : members / 2 + 1;
  Sync& sync = syncs_[++last_id_];
  sync.key = key;
  sync.content = content;
  sync.deadline = time_after(now, timeout);
  sync.result = {.id = last_id_, .confirmed = 1, .needed = needed, .members = members};
  // All peers are asked, so that one that hangs does not delay a majority.
  for (const auto& [address, member] : members_) sync.targets[address] = {member.is_extended, now};
  return last_id_;
}

TimePoint Replicator::advance_syncs() {
  const TimePoint now = clock_.now();
  std::erase_if(syncs_, [&](const auto& entry) {
    const Sync& sync = entry.second;
    if (!sync.result.is_complete() && now < sync.deadline) return false;
    results_.push_back(sync.result);
    return true;
  });
  TimePoint next = TimePoint::max();
  for (auto& [id, sync] : syncs_) {
    std::shared_ptr<const Message> message;
    for (auto& [address, target] : sync.targets) {
      if (!target.send_at) continue;
      if (*target.send_at > now) {
        next = std::min(next, *target.send_at);
        continue;
      }
      std::size_t& asks = open_asks_[address];
      if (asks == kMaxAsksOfPeer) continue;
      ++asks;
      target.send_at.reset();
      if (!message) message = message_of(sync.key, store_.open(sync.key)->read());
      if (message) tell(address, message);
      sync_asks_[ask_for(sync.key, address)] = {id, address};
    }
    next = std::min(next, sync.deadline);
  }
  return next;
}

void Replicator::sync_answered(const SyncAsk& ask, const internalpb::CRDTReadResponse* response) {
  if (--open_asks_.at(ask.peer) == 0) open_asks_.erase(ask.peer);
  const auto found = syncs_.find(ask.sync);
  if (found == syncs_.end()) return;
  Sync& sync = found->second;
  Sync::Target& target = sync.targets.at(ask.peer);
  if (response != nullptr && confirms(*response, sync, target.is_extended))
    ++sync.result.confirmed;
  else
    target.send_at = clock_.now() + kSyncRetryDelay + pause_after(sync.content);
}

// A reply alone proves nothing: the tell before it may have been lost, overtaken or refused.
bool Replicator::confirms(const internalpb::CRDTReadResponse& response, const Sync& sync,
                          bool is_extended) {
  if (response.key().id() != sync.key) return false;
  if (sync.content.empty()) return true;
  if (response.has_tombstone()) return store_.open(sync.key)->read().tombstone.has_value();
  // GoAkt does not tell a deleted key from an unknown one.
  if (sync.content.tombstone) return !is_extended && !response.has_data();
  Result<Value> theirs = read_value(store_, response.key(), response.data());
  const Value& sent = *sync.content.value;
  return theirs && theirs->type() == sent.type() && !theirs->merge(sent);
}

void Replicator::set_datacenters(
    const std::map<std::string, std::vector<std::string>>& datacenters) {
  std::map<std::string, Link> links;
  for (const auto& [id, replicators] : datacenters) {
    if (replicators.empty()) continue;
    Link& link = links[id];
    // A new link begins with all keys, since an earlier leader may not have sent them.
    if (const auto known = links_.find(id); known != links_.end()) link = known->second;
    link.replicators = replicators;
  }
  links_ = std::move(links);
}

TimePoint Replicator::advance_links() {
  const TimePoint now = clock_.now();
  TimePoint next = TimePoint::max();
  for (auto& [id, link] : links_) {
    if (link.ask == 0 && now >= link.next_batch) send_batch(link);
    if (link.ask == 0) next = std::min(next, link.next_batch);
    if (now >= link.next_digest) {
      link.next_digest = now + kDatacenterRounds * options_.anti_entropy_interval;
      send_digest(link.replicators[link.digests++ % link.replicators.size()]);
    }
    next = std::min(next, link.next_digest);
  }
  return next;
}

// Sends the oldest changes that fit into one message.
void Replicator::send_batch(Link& link) {
  link.next_batch = clock_.now() + options_.datacenter_interval;
  if (link.confirmed == store_.revision()) return;
  std::map<std::uint64_t, std::pair<std::string, Content>> changes;
  for (const auto& entry : store_.entries()) {
    const Content content = entry->read();
    if (content.revision > link.confirmed && (content.tombstone || can_send(entry->id(), content)))
      changes[content.revision] = {entry->id(), content};
  }
  if (changes.empty()) return;

  auto batch = std::make_shared<internalpb::CRDTDeltaBatch>();
  batch->mutable_origin_dc()->set_name(options_.datacenter.name);
  batch->mutable_origin_dc()->set_region(options_.datacenter.region);
  batch->mutable_origin_dc()->set_zone(options_.datacenter.zone);
  batch->set_sent_at_nanos(clock_.wall().time_since_epoch().count());
  std::size_t size = 0;
  for (const auto& [revision, change] : changes) {
    const auto& [key, content] = change;
    const bool is_first = size == 0;
    size += key.size() + options_.address.size() + (content.value ? content.value->bytes() : 0);
    link.has_more = !is_first && size > options_.part_size;
    if (link.has_more) break;
    if (content.value)
      write_delta(key, content, *batch->add_deltas());
    else
      write_tombstone(key, *content.tombstone, options_.address, *batch->add_tombstones());
    link.sent = revision;
  }
  const std::string& to = link.replicators[link.failures % link.replicators.size()];
  tell(to, std::move(batch));
  link.ask = ask_for(changes.begin()->second.first, to);
}

// In the rare case that only the batch was lost, anti-entropy repairs it.
void Replicator::batch_answered(Link& link, bool has_reply) {
  link.ask = 0;
  if (!has_reply) {
    ++link.failures;
    return;
  }
  link.confirmed = link.sent;
  if (link.has_more) link.next_batch = clock_.now();
}

}  // namespace goakt::crdt::core
