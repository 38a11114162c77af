// Publications, received messages and anti-entropy.

#include "goakt/cluster/crdt/core/replicator.h"

#include "goakt/base/hash.h"
#include "goakt/cluster/crdt/core/messages.h"

#include <algorithm>
#include <unordered_map>

namespace goakt::crdt::core {

namespace {

// GoAkt before 4.6 gets all keys in answer to one in so many digests, in case an answer was lost.
constexpr std::uint64_t kFullAnswerPeriod = 4;
// For one key and pause. Anti-entropy covers any further writers.
constexpr std::size_t kMaxOrigins = 16;
// A new member may not have started its replicator yet.
constexpr int kFetchAttempts = 4;
constexpr Duration kFetchTimeout = std::chrono::milliseconds(500);
// In a message, besides its key.
constexpr std::size_t kDeletionSize = 20;

// The sum of these does not depend on the order of the keys.
std::uint64_t hash_of_deletion(const std::string& key, const Lifetime& lifetime) {
  if (!lifetime.deleted_at) return 0;
  return stable_hash(std::to_string(lifetime.deleted_at->time_since_epoch().count()) + ' ' + key);
}

}  // namespace

Replicator::Replicator(Store& store, ReplicatorOptions options)
    : store_(store),
      clock_(store.clock()),
      options_(std::move(options)),
      last_partner_(options_.address),
      next_round_(clock_.now() + options_.anti_entropy_interval) {}

void Replicator::set_peers(std::vector<Peer> peers) {
  std::map<std::string, Member> members;
  for (Peer& peer : peers) {
    const auto known = members_.find(peer.address);
    // A Go node that has no keys does not answer.
    Member member{.is_extended = peer.is_extended,
                  .fetches = peer.is_extended ? kFetchAttempts : 1};
    if (known != members_.end() && known->second.is_extended == peer.is_extended)
      member = known->second;
    members.emplace(std::move(peer.address), member);
  }
  members_ = std::move(members);
  if (!members_.contains(fetching_)) fetching_.clear();
}

bool Replicator::has_caught_up() const {
  return std::ranges::all_of(members_, [](const auto& known) { return known.second.fetches == 0; });
}

TimePoint Replicator::advance() {
  const TimePoint now = clock_.now();
  for (const std::string& key : store_.take_changed()) work_for(key).must_publish = true;
  end_pauses(now);
  if (now >= next_round_) start_round();
  const TimePoint next = std::min({next_round_, advance_fetch(), advance_syncs(), advance_links()});
  return pauses_.empty() ? next : std::min(next, pauses_.begin()->first);
}

void Replicator::flush() {
  for (const std::string& key : store_.take_changed()) work_for(key).must_publish = true;
  for (auto& [key, work] : work_)
    if (std::exchange(work.must_publish, false)) publish(key);
}

void Replicator::tell(const std::string& to, std::shared_ptr<const Message> message) {
  outputs_.push_back({Output::Kind::tell, to, std::move(message)});
}

std::uint64_t Replicator::ask_for(const std::string& key, const std::string& to) {
  auto request = std::make_shared<internalpb::CRDTReadRequest>();
  // GoAkt requires a valid type, but looks the key up without it.
  const Content content = store_.open(key)->read();
  write_key(key, content.value ? content.value->type() : Type::flag, *request->mutable_key());
  request->set_from_node(options_.address);
  outputs_.push_back({Output::Kind::ask, to, std::move(request), ++last_id_});
  return last_id_;
}

bool Replicator::can_send(const std::string& key, const Content& content) const {
  return content.value && store_.check_size(key, content.value->bytes());
}

void Replicator::write_delta(const std::string& key, const Content& content,
                             internalpb::CRDTDelta& out) const {
  write_content(key, content, out);
  out.set_origin_node(options_.address);
  out.set_is_whole(true);
}

// Returns a delta, a tombstone or null.
std::shared_ptr<const Replicator::Message> Replicator::message_of(const std::string& key,
                                                                  const Content& content) const {
  if (content.tombstone) {
    auto tombstone = std::make_shared<internalpb::CRDTTombstone>();
    write_tombstone(key, *content.tombstone, options_.address, *tombstone);
    return tombstone;
  }
  if (!can_send(key, content)) return nullptr;
  auto delta = std::make_shared<internalpb::CRDTDelta>();
  write_delta(key, content, *delta);
  return delta;
}

// Limits one key to 4 MB in a second.
Duration Replicator::pause_after(const Content& content) {
  const auto bytes = static_cast<std::int64_t>(content.value ? content.value->bytes() : 0);
  return std::max(kPublishInterval, bytes * Duration(250));
}

Replicator::Work& Replicator::work_for(const std::string& key) {
  const auto [work, is_new] = work_.try_emplace(key);
  if (is_new) pauses_.emplace(TimePoint::min(), key);
  return work->second;
}

void Replicator::end_pauses(TimePoint now) {
  while (!pauses_.empty() && pauses_.begin()->first <= now) {
    const std::string key = std::move(pauses_.extract(pauses_.begin()).mapped());
    const Work work = std::exchange(work_.at(key), {});
    if (!work.must_publish && work.origins.empty()) {
      work_.erase(key);
      continue;
    }
    if (work.must_publish) publish(key);
    for (const std::string& origin : work.origins) ask_for(key, origin);
    pauses_.emplace(now + pause_after(store_.open(key)->read()), key);
  }
}

void Replicator::publish(const std::string& key) {
  if (auto message = message_of(key, store_.open(key)->read_to_publish()))
    outputs_.push_back({Output::Kind::publish, {}, std::move(message)});
}

Replicator::Received Replicator::receive(const std::string& sender, const Message& message) {
  Status status;
  if (const auto* delta = dynamic_cast<const internalpb::CRDTDelta*>(&message))
    note(receive_delta(*delta), status);
  else if (const auto* tombstone = dynamic_cast<const internalpb::CRDTTombstone*>(&message))
    note(apply_tombstone(store_, *tombstone), status);
  else if (const auto* digest = dynamic_cast<const internalpb::CRDTDigest*>(&message))
    status = answer_digest(sender, *digest);
  else if (const auto* state = dynamic_cast<const internalpb::CRDTFullState*>(&message))
    status = receive_state(sender, *state);
  else if (const auto* batch = dynamic_cast<const internalpb::CRDTDeltaBatch*>(&message))
    status = receive_batch(*batch);
  else if (const auto* request = dynamic_cast<const internalpb::CRDTReadRequest*>(&message))
    return answer_read(request->key());
  else
    status = fail(ErrorCode::unhandled,
                  "the replicator does not handle " + std::string(message.GetTypeName()));
  return {.status = std::move(status)};
}

Result<bool> Replicator::receive_delta(const internalpb::CRDTDelta& delta) {
  if (delta.origin_node() == options_.address) return false;
  const bool is_partial = !delta.is_whole() && delta.data().has_or_set();
  GOAKT_TRY(const bool has_changed, apply_value(store_, delta.key(), delta.data(), is_partial));
  // GoAkt's delta of a set cannot express removals, so read the whole set from its writer.
  if (is_partial && !delta.origin_node().empty()) {
    std::set<std::string>& origins = work_for(delta.key().id()).origins;
    if (origins.size() < kMaxOrigins) origins.insert(delta.origin_node());
  }
  return has_changed;
}

// Only one member of a datacenter gets a batch, so it publishes what is new.
Status Replicator::receive_batch(const internalpb::CRDTDeltaBatch& batch) {
  const internalpb::DataCenter& origin = batch.origin_dc();
  if (DatacenterName{origin.name(), origin.region(), origin.zone()} == options_.datacenter)
    return {};
  Status status;
  for (const auto& tombstone : batch.tombstones())
    if (note(apply_tombstone(store_, tombstone), status))
      work_for(tombstone.key().id()).must_publish = true;
  for (const auto& delta : batch.deltas())
    if (note(receive_delta(delta), status)) work_for(delta.key().id()).must_publish = true;
  return status;
}

Replicator::Received Replicator::answer_read(const internalpb::CRDTKey& key) {
  if (Status valid = check_key(key.id()); !valid) return {.status = std::move(valid)};
  const Content content = store_.open(key.id())->read();
  auto response = std::make_shared<internalpb::CRDTReadResponse>();
  *response->mutable_key() = key;
  response->set_from_node(options_.address);
  if (content.tombstone)
    write_tombstone(key.id(), *content.tombstone, options_.address, *response->mutable_tombstone());
  if (content.value) {
    // A reply without the value would claim that there is none.
    if (Status fits = store_.check_size(key.id(), content.value->bytes()); !fits)
      return {.status = std::move(fits)};
    write_content(key.id(), content, *response);
  }
  return {.reply = std::move(response)};
}

// The members take turns, so that each is reached within a known time.
void Replicator::start_round() {
  next_round_ = clock_.now() + options_.anti_entropy_interval;
  if (members_.empty()) return;
  const auto next = members_.upper_bound(last_partner_);
  last_partner_ = (next == members_.end() ? members_.begin() : next)->first;
  send_digest(last_partner_);
}

// After a start or a partition, the data of new members does not wait for their rounds. They are
// asked one after the other, so that each key is transferred only once.
TimePoint Replicator::advance_fetch() {
  if (!fetching_.empty()) {
    if (clock_.now() < fetch_deadline_) return fetch_deadline_;
    --members_.at(std::exchange(fetching_, {})).fetches;
  }
  const auto next = std::ranges::max_element(
      members_, {}, [](const auto& known) { return known.second.fetches; });
  if (next == members_.end() || next->second.fetches == 0) return TimePoint::max();
  fetching_ = next->first;
  send_digest(fetching_, true);
  return fetch_deadline_ = clock_.now() + kFetchTimeout;
}

Status Replicator::receive_state(const std::string& sender,
                                 const internalpb::CRDTFullState& state) {
  Status status = apply_state(store_, state);
  const auto member = members_.find(sender);
  if (member == members_.end()) return status;
  if (sender == fetching_) fetch_deadline_ = clock_.now() + kFetchTimeout;
  // GoAkt's answer is a single message.
  if (state.is_last() || !member->second.is_extended) {
    member->second.fetches = 0;
    if (sender == fetching_) fetching_.clear();
  }
  return status;
}

// All versions are 0, since those of different nodes cannot be compared. GoAkt answers with all
// keys: before 4.6 because its versions are higher, and later because its hashes differ.
void Replicator::send_digest(const std::string& to, bool wants_end) {
  auto digest = std::make_shared<internalpb::CRDTDigest>();
  digest->set_wants_end(wants_end);
  std::uint64_t deletions = 0;
  for (const auto& entry : store_.entries()) {
    const Content content = entry->read();
    deletions += hash_of_deletion(entry->id(), content.lifetime);
    if (content.tombstone)
      write_tombstone(entry->id(), *content.tombstone, options_.address, *digest->add_tombstones());
    if (!content.value) continue;
    internalpb::CRDTDigestEntry& listed = *digest->add_entries();
    write_key(entry->id(), content.value->type(), *listed.mutable_key());
    listed.set_state_hash(content.value->hash());
  }
  digest->set_deletions_hash(deletions);
  tell(to, std::move(digest));
}

// Every node needs all deletions, because it may be the only one left when an absent one returns.
void Replicator::send_deletions(const std::string& to, std::uint64_t their_hash) {
  std::vector<std::pair<std::shared_ptr<Entry>, WallTime>> deletions;
  std::uint64_t hash = 0;
  for (const auto& entry : store_.entries()) {
    const Lifetime lifetime = entry->read().lifetime;
    hash += hash_of_deletion(entry->id(), lifetime);
    if (lifetime.deleted_at) deletions.emplace_back(entry, *lifetime.deleted_at);
  }
  if (hash == their_hash) return;
  std::shared_ptr<internalpb::CRDTFullState> part;
  std::size_t part_size = 0;
  for (const auto& [entry, deleted_at] : deletions) {
    const std::size_t size = entry->id().size() + kDeletionSize;
    if (!part || part_size + size > options_.part_size) {
      tell(to, part = std::make_shared<internalpb::CRDTFullState>());
      part_size = 0;
    }
    write_deletion(entry->id(), deleted_at, *part);
    part_size += size;
  }
}

Status Replicator::answer_digest(const std::string& sender, const internalpb::CRDTDigest& digest) {
  Status status = apply_tombstones(store_, digest.tombstones());
  if (sender.empty()) return status;
  if (digest.has_deletions_hash()) send_deletions(sender, digest.deletions_hash());
  std::unordered_map<std::string_view, const internalpb::CRDTDigestEntry*> listed;
  for (const auto& entry : digest.entries()) listed.emplace(entry.key().id(), &entry);
  Member non_member;
  Member& member = members_.contains(sender) ? members_.at(sender) : non_member;
  const std::uint64_t answered = member.digests++ % kFullAnswerPeriod == 0 ? 0 : member.answered;

  std::shared_ptr<internalpb::CRDTFullState> part;
  std::size_t part_size = 0;
  for (const auto& entry : store_.entries()) {
    const Content content = entry->read();
    member.answered = std::max(member.answered, content.revision);
    if (const auto found = listed.find(entry->id()); found != listed.end()) {
      // GoAkt before 4.6 knows tombstones only as messages of their own.
      if (content.tombstone) tell(sender, message_of(entry->id(), content));
      if (!content.value) continue;
      const internalpb::CRDTDigestEntry& theirs = *found->second;
      if (theirs.has_state_hash() ? theirs.state_hash() == content.value->hash()
                                  : answered != 0 && content.revision <= answered)
        continue;
    }
    if (!can_send(entry->id(), content)) continue;
    const std::size_t size = entry->id().size() + content.value->bytes();
    if (!part || part_size + size > options_.part_size) {
      tell(sender, part = std::make_shared<internalpb::CRDTFullState>());
      part_size = 0;
    }
    write_content(entry->id(), content, *part->add_entries());
    part_size += size;
  }
  if (digest.wants_end()) {
    if (!part) tell(sender, part = std::make_shared<internalpb::CRDTFullState>());
    part->set_is_last(true);
  }
  return status;
}

}  // namespace goakt::crdt::core
