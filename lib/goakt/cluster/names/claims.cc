#include "goakt/cluster/names/claims.h"

#include "goakt/base/assert.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"

#include <utility>

namespace goakt::cluster {

namespace {

Error outdated_move() {
  return Error(ErrorCode::actor_already_exists,
               "the record of the actor has changed since its move began");
}

// Returns the record with which any node may start the actor; empty if it need not run.
std::string ownerless(const std::string& value) {
  auto record = ActorRecord::decode(value);
  if (!record->must_run() && !record->has_leftovers) return {};
  record->owner.number = NodeSession::kNone;
  return record->encode();
}

// The same for a grain whose node passes on its mailbox.
std::string with_leftovers(const std::string& value, bool may_stay_eager) {
  auto record = ActorRecord::decode(value);
  record->has_leftovers = true;
  record->is_eager = record->is_eager && may_stay_eager;
  return ownerless(record->encode());
}

// An actor of the same name and kind continues the former one, whoever spawns it.
std::string continuing(const ActorRecord& former, const std::string& value) {
  auto record = ActorRecord::decode(value);
  if (!names::is_same_type(record->kind, former.kind)) return value;
  record->keep_unknown_fields(former);
  return record->encode();
}

}  // namespace

Claims::Claims(coro::Strand& strand, Store& store, Session& session, Options options)
    : strand_(strand), store_(store), session_(session), options_(std::move(options)) {}

// -- Acquiring

coro::Task<Status> Claims::claim(ActorRecord record) {
  return acquire(std::move(record), Mode::spawn, {});
}

coro::Task<Result<std::optional<StoreEntry>>> Claims::claim_if_free(ActorRecord record) {
  StoreEntry obstacle;
  auto claim = acquire(std::move(record), Mode::spawn, MovingName(), &obstacle);
  Status claimed = co_await claim;
  if (obstacle.version != 0) co_return std::optional(std::move(obstacle));
  GOAKT_CO_CHECK(std::move(claimed));
  co_return std::nullopt;
}

coro::Task<Status> Claims::adopt(ActorRecord record) {
  return acquire(std::move(record), Mode::adopt, {});
}

coro::Task<Status> Claims::take_over(ActorRecord record, MovingName name) {
  return acquire(std::move(record), Mode::take_over, std::move(name));
}

coro::Task<Status> Claims::take_back(MovingName name) {
  // No claim succeeds while a store is being founded, but without a record the actor would be lost
  // with this node. The former record names an ended session, so a target that has the actor
  // replaces it.
  if (session_.has_watch() && session_.is_active() && !session_.is_store_open()) {
    const std::string actor = name.record.name();
    auto restored = write_own(actor, name.encoded, Expected(0), std::string(), session_.key());
    GOAKT_CO_CHECK(co_await restored);
  }
  auto claim = acquire(name.record, Mode::take_back, name);
  co_return co_await claim;
}

coro::Task<Status> Claims::acquire(ActorRecord record, Mode mode, MovingName former,
                                   StoreEntry* obstacle) {
  GOAKT_CO_CHECK(check_cluster_name(record.address.name()));
  const std::string name = record.name();
  while (!is_stopping_ && names_.contains(name)) {
    Name& earlier = names_.at(name);
    if (earlier.state != State::releasing) co_return unexpected(errors::actor_already_exists(name));
    if (!session_.is_active()) co_return unexpected(session_.not_ready());
    GOAKT_CO_CHECK(co_await earlier.released.add());
  }
  if (is_stopping_) co_return fail(ErrorCode::system_shutting_down);
  if (!session_.can_claim()) co_return unexpected(session_.not_ready());

  Expected expected(0);
  // The map, which has no watch, can lose the key with its identity but keep other keys, so nodes
  // may disagree about its identity. It never uses a version twice.
  const bool is_same_store = !session_.has_watch() || former.store == session_.store_identity();
  if (former.version != 0 && is_same_store) expected = Expected(former.version, former.encoded);
  if (mode == Mode::take_over && expected.version == 0) co_return unexpected(outdated_move());

  record.owner = session_.id();
  record.takeovers = {};
  if (mode == Mode::take_over) record.keep_unknown_fields(former.record);
  MutexLock uses(uses_mutex_);
  Name& claim = names_[name];
  uses.unlock();
  claim.value = record.encode();
  claim.last_version = former.version;
  if (ActorRecord::is_of_singleton(claim.value)) singletons_.insert(name);
  if (mode == Mode::take_over) claim.fallback = expected.value;
  Status written = co_await write_claim(name, claim, mode, std::move(expected), obstacle);
  const bool was_only_lookup = obstacle != nullptr && obstacle->version != 0;
  has_had_grains_ = has_had_grains_ || (record.is_grain() && !was_only_lookup);
  if (!written) {
    if (was_only_lookup)
      erase_silently(name);
    else
      erase(name);
    co_return written;
  }
  uses.lock();
  kept_.erase(name);
  if (!claim.release) claim.use = NameUse::held;
  uses.unlock();
  if (const auto earlier = in_doubt_.find(name); earlier != in_doubt_.end())
    earlier->second = {.reads = earlier->second.reads};
  // The map may still apply the write of the target, which then puts back the record of this node.
  if (mode == Mode::take_back && is_store_lossy()) doubt(name, {}, {});
  options_.on_change(name);
  hold(name, claim);
  co_return Status();
}

coro::Task<Status> Claims::write_claim(const std::string& name, Name& claim, Mode mode,
                                       Expected expected, StoreEntry* obstacle) {
  const NodeSession session = session_.id();
  // Two instances of a singleton are never acceptable, so all members are asked. They are also
  // asked after a failed move, because the fault may have given the target another copy of the map.
  const bool asks_all = mode == Mode::take_back || singletons_.contains(name);
  if (is_store_lossy() && (asks_all || !options_.admits_at_once()))
    GOAKT_CO_CHECK(co_await admit(name, claim.last_version, asks_all));
  Result<StoreWrite> written = StoreWrite();
  if (mode == Mode::adopt) {
    GOAKT_CO_TRY(const auto former, co_await store_.get(actor_key(name)));
    if (former) written->entry = *former;
  } else {
    written = co_await write_own(name, claim.value, expected, claim.fallback, session_.key());
  }
  while (written && !written->applied) {
    if (mode == Mode::adopt && written->entry.version == 0)
      co_return unexpected(errors::actor_not_found(name));
    if (mode == Mode::take_over) co_return unexpected(outdated_move());
    if (obstacle != nullptr) {
      *obstacle = std::move(written->entry);
      co_return fail(ErrorCode::actor_already_exists);
    }
    auto replaced = co_await displace(name, claim, mode, written->entry);
    if (!replaced) {
      if (!claim.fallback.empty() && !replaced.error().is(ErrorCode::unreachable))
        doubt(name, {}, claim.fallback);
      co_return unexpected(std::move(replaced).error());
    }
    expected = *std::move(replaced);
    written = co_await write_own(name, claim.value, expected, claim.fallback, session_.key());
  }
  if (!written) {
    if (expected.version == 0) doubt(name, {}, claim.fallback);
    co_return unexpected(std::move(written).error());
  }
  // The write may have reached a store that has lost its data, in which every name looks free.
  // Unless the store has found the session together with the write, it is read afterwards.
  Result<NodeSession> held = session;
  if (written->guard == StoreWrite::Guard::unchecked) held = co_await session_.check();
  if (!held || session_.id() != session || !session_.is_active()) {
    doubt(name, claim.value, claim.fallback);
    co_return unexpected(held ? session_.not_ready() : std::move(held).error());
  }
  claim.version = written->entry.version;
  co_return Status();
}

coro::Task<Result<Expected>> Claims::displace(const std::string& name, Name& claim, Mode mode,
                                              const StoreEntry& other) {
  claim.fallback.clear();
  if (other.version == 0) co_return Expected(0);
  const std::string value = corrected(name, other.value);
  const auto record = ActorRecord::decode(value);
  if (is_reserved_here(record)) co_return unchanged(other);
  if (!record || !record->owner.is_goaktd())
    co_return unexpected(errors::actor_already_exists(name));
  // The target has given the name back, or an earlier attempt has taken it back.
  if (mode == Mode::take_back && record->is_same_actor(*ActorRecord::decode(claim.value)))
    co_return unchanged(other);
  // A claim of this session has left the record, and no actor belongs to it.
  if (record->owner == session_.id()) co_return co_await invalidate(other);

  GOAKT_CO_TRY(const bool has_ended, co_await session_.has_ended(record->owner));
  if (has_ended) {
    if (Status allowed = options_.check_restart(*record); !allowed)
      co_return mode != Mode::take_back ? unexpected(std::move(allowed).error())
                                        : unexpected(errors::actor_already_exists(name));
    // The losing side of a split may offer its duplicate of an actor that still runs. And
    // sessions in the map expire by a wall clock, whose jump says nothing about a member.
    const bool is_ownerless = record->owner.number == NodeSession::kNone;
    const bool may_run = is_store_lossy() &&
                         (is_ownerless ? record->must_run() : options_.is_of_peer(record->owner));
    if (may_run) GOAKT_CO_CHECK(co_await admit(name, claim.last_version, true));
    if (record->has_leftovers) {
      MutexLock uses(uses_mutex_);
      claim.predecessor = std::make_shared<const Address>(record->address);
    }
    claim.value = continuing(*record, claim.value);
    if (mode != Mode::take_back) {
      co_await note_takeover(claim, *record);
      claim.fallback = ownerless(value);
    }
    // The end of a session has invalidated its names in all caches, but an offer has not.
    if (record->owner.number != NodeSession::kNone && value == other.value)
      co_return unchanged(other);
    co_return co_await invalidate(other);
  }
  // After a split, the map may have an outdated record that would block a moving actor for ever.
  if (mode == Mode::take_back && is_store_lossy()) {
    GOAKT_CO_CHECK(co_await admit(name, claim.last_version, true));
    co_return unchanged(other);
  }
  co_return unexpected(errors::actor_already_exists(name));
}

coro::Task<> Claims::note_takeover(Name& claim, ActorRecord former) {
  // Other actors do not start by themselves, so they are not carried from node to node.
  const bool restarts = former.must_run();
  if (!options_.take_over || !restarts || former.owner.number == NodeSession::kNone) co_return;
  auto request = strand_.call<Takeovers>(std::bind_front(options_.take_over, std::move(former)));
  const Result<Takeovers> noted = co_await request;
  ActorRecord record = *ActorRecord::decode(claim.value);
  record.takeovers = noted ? *noted : Takeovers();
  claim.value = record.encode();
}

coro::Task<Result<Expected>> Claims::invalidate(const StoreEntry& entry) {
  // Watches report only removals. Without a watch, caches expire instead.
  if (!session_.has_watch()) co_return unchanged(entry);
  // An offered actor would be lost if this node failed between the removal and its own write.
  if (ActorRecord::decode(entry.value)->owner.number == NodeSession::kNone) {
    const std::string key = std::string(kNoticePrefix) + *name_in_key(entry.key);
    GOAKT_CO_TRY(const StoreWrite notice, co_await store_.put(key, session_.key(), 0));
    GOAKT_CO_CHECK(co_await store_.remove(key, unchanged(notice.entry)));
    co_return unchanged(entry);
  }
  GOAKT_CO_CHECK(co_await store_.remove(entry.key, unchanged(entry)));
  co_return Expected(0);
}

coro::Task<Status> Claims::admit(const std::string& name, Version version, bool asks_all) {
  auto admitted = strand_.call<void>(std::bind_front(options_.admit, name, version, asks_all));
  co_return co_await admitted;
}

void Claims::hold(const std::string& name, Name& claim) {
  GOAKT_ASSERT(claim.state == State::acquiring || claim.state == State::registering);
  GOAKT_ASSERT(claim.version != 0);
  claim.state = State::held;
  claim.is_disputed = false;
  claim.last_version = std::max(claim.last_version, claim.version);
  session_.note_version(claim.version);
  checksums_.replace(claim.share, name, claim.value, claim.version);
  if (claim.release)
    strand_.start(give_up(name, claim));
  else if (singletons_.contains(name))
    report_singleton({actor_key(name), claim.value, claim.version});
}

// -- Releasing

coro::Task<Status> Claims::release(std::string name, Reason reason) {
  const auto found = names_.find(name);
  if (found == names_.end()) co_return Status();
  Name& claim = found->second;
  if (reason == Reason::stopped && singletons_.contains(name))
    report_singleton({actor_key(name), {}, 0});
  if (reason == Reason::node_stopping && claim.state == State::held &&
      ActorRecord::decode(claim.value)->must_run()) {
    MutexLock uses(uses_mutex_);
    kept_.try_emplace(name);
    uses.unlock();
    erase(name);
    co_return Status();
  }
  if (claim.state == State::releasing) {
    // A claim that waits for the same release continues first, and this call is meant for it.
    GOAKT_CO_CHECK(co_await claim.released.add());
    co_return co_await release(std::move(name), reason);
  }
  if (!claim.release) {
    claim.release = reason;
    MutexLock uses(uses_mutex_);
    claim.use = NameUse::none;
  }
  auto released = claim.released.add();
  if (claim.state == State::held) strand_.start(give_up(name, claim));
  co_return co_await released;
}

coro::Task<Status> Claims::release_with_leftovers(std::string name, Reason reason) {
  if (const auto found = names_.find(name); found != names_.end())
    found->second.has_leftovers = true;
  return release(std::move(name), reason);
}

coro::Task<> Claims::give_up(std::string name, Name& claim) {
  GOAKT_ASSERT(claim.state == State::held && claim.release);
  claim.state = State::releasing;
  std::string successor;
  if (claim.release == Reason::start_failed) successor = claim.fallback;
  if (claim.release == Reason::offered || claim.release == Reason::node_stopping)
    successor = ownerless(claim.value);
  if (claim.has_leftovers)
    successor = with_leftovers(claim.value, claim.release != Reason::stopped);
  const std::string held = claim.value;
  for (;;) {
    const Expected own(claim.version, claim.value);
    auto request = successor.empty() ? store_.remove(actor_key(name), own)
                                     : store_.put(actor_key(name), successor, own);
    auto written = co_await request;
    if (!written) {
      claim.released.finish(strand_, unexpected(std::move(written).error()));
      co_await session_.until_retry();
      continue;
    }
    const StoreEntry& entry = written->entry;
    if (written->applied) break;
    // Another node has taken over the name, unless the store has merely lost the record.
    const auto other = ActorRecord::decode(entry.value);
    const bool is_missing = entry.version == 0 && is_store_lossy();
    if (!is_missing && !is_own(other) &&
        !(other && other->is_same_actor(*ActorRecord::decode(held))))
      break;
    claim.version = entry.version;
    if (!is_missing) claim.value = entry.value;
  }
  // A record of this node that appears later must not undo the release: its removal would lose an
  // actor that has been offered.
  if (const auto state = in_doubt_.find(name); state != in_doubt_.end())
    state->second = {.successor = std::move(successor)};
  erase(name);
}

void Claims::erase(const std::string& name) {
  options_.on_change(name);
  erase_silently(name);
}

void Claims::erase_silently(const std::string& name) {
  MutexLock uses(uses_mutex_);
  auto erased = names_.extract(name);
  uses.unlock();
  GOAKT_ASSERT(!erased.empty());
  checksums_.remove(erased.mapped().share);
  if (moving_version(name) == 0) forget_singleton(name);
  erased.mapped().released.finish(strand_, Status());
}

void Claims::report_singleton(StoreEntry record) {
  strand_.output(std::bind_front(options_.on_singleton, std::move(record)));
}

void Claims::forget_singleton(const std::string& name) {
  if (singletons_.erase(name) != 0) report_singleton({actor_key(name), {}, 0});
}

coro::Task<> Claims::release_all() {
  is_stopping_ = true;
  std::vector<std::pair<std::string, Reason>> names;
  for (const auto& [name, claim] : names_)
    names.emplace_back(
        name, claim.state == State::acquiring ? Reason::start_failed : Reason::node_stopping);
  std::vector<coro::Pending<Status>> releases;
  for (auto& [name, reason] : names)
    releases.push_back(strand_.spawn(release(std::move(name), reason)));
  for (auto& released : releases) static_cast<void>(co_await released);
}

std::optional<std::string> Claims::prepare_offer(const std::string& name) {
  const auto found = names_.find(name);
  if (found == names_.end()) return std::nullopt;
  found->second.is_leaving = true;
  options_.on_change(name);
  std::string offered = ownerless(found->second.value);
  if (offered.empty()) return std::nullopt;
  return offered;
}

coro::Task<Result<std::optional<std::string>>> Claims::offer(std::string name) {
  auto offered = prepare_offer(name);
  GOAKT_CO_CHECK(co_await release(name, Reason::offered));
  co_return offered;
}

// -- Moves

Result<MovingName> Claims::find_movable(const std::string& name) const {
  const auto found = names_.find(name);
  if (found == names_.end() || found->second.release)
    return unexpected(errors::actor_not_found(name));
  if (!session_.can_claim() || found->second.state != State::held)
    return unexpected(session_.not_ready());
  auto record = ActorRecord::decode(found->second.value);
  if (!record->relocatable)
    return fail(ErrorCode::invalid_argument, "the actor is not relocatable");
  return MovingName{*std::move(record), session_.store_identity(), found->second.version,
                    found->second.value};
}

Result<MovingName> Claims::begin_move(const std::string& name) {
  if (strand_.is_closed()) return fail(ErrorCode::system_shutting_down);
  GOAKT_TRY(MovingName moving, find_movable(name));
  MutexLock uses(uses_mutex_);
  kept_[name] = moving.version;
  uses.unlock();
  erase(name);
  return moving;
}

void Claims::end_move(const std::string& name) {
  MutexLock uses(uses_mutex_);
  kept_.erase(name);
  uses.unlock();
  options_.on_change(name);
  if (!contains(name)) forget_singleton(name);
}

Version Claims::moving_version(const std::string& name) const {
  const auto kept = kept_.find(name);
  return kept == kept_.end() ? 0 : kept->second;
}

// -- Queries

NameUse Claims::use_of(const std::string& name, Version version) const {
  MutexLock uses(uses_mutex_);
  // A source that does not know the outcome of its move must not displace the actor that has moved.
  if (moving_version(name) > version) return NameUse::held;
  const auto found = names_.find(name);
  return found == names_.end() ? NameUse::none : found->second.use;
}

std::optional<Address> Claims::predecessor_of(const std::string& name) const {
  MutexLock uses(uses_mutex_);
  const auto found = names_.find(name);
  if (found == names_.end() || !found->second.predecessor) return std::nullopt;
  return *found->second.predecessor;
}

std::optional<Address> Claims::address_of(const std::string& name) const {
  const auto found = names_.find(name);
  if (found == names_.end()) return std::nullopt;
  const Name& claim = found->second;
  // Another node may already have a name that is being released or, after a split, offered.
  if (claim.state == State::acquiring || claim.state == State::releasing || claim.is_leaving)
    return std::nullopt;
  return ActorRecord::decode(claim.value)->address;
}

std::string Claims::held_record(const std::string& name) const {
  const auto found = names_.find(name);
  if (found == names_.end() || !session_.can_claim()) return {};
  const Name& claim = found->second;
  return claim.state == State::held && !claim.release ? claim.value : std::string();
}

std::string Claims::replaced_record(const std::string& name) const {
  const auto found = names_.find(name);
  return found == names_.end() ? std::string() : found->second.fallback;
}

void Claims::continue_record(const std::string& name, const ActorRecord& record) {
  if (const auto found = names_.find(name); found != names_.end())
    found->second.fallback = ownerless(record.encode());
}

bool Claims::is_leaving(const std::string& name) const {
  const auto found = names_.find(name);
  return found != names_.end() && found->second.is_leaving;
}

const std::string& Claims::corrected(const std::string& name, const std::string& stored) const {
  const auto state = in_doubt_.find(name);
  if (state == in_doubt_.end()) return stored;
  const auto fallback = state->second.fallbacks.find(stored);
  if (fallback != state->second.fallbacks.end()) return fallback->second;
  const std::string& successor = state->second.successor;
  return !successor.empty() && is_own(ActorRecord::decode(stored)) ? successor : stored;
}

bool Claims::is_reserved_here(const std::optional<ActorRecord>& record) const {
  return record && record->is_grain() && !record->owner.is_goaktd() &&
         record->owner.node == session_.id().node;
}

bool Claims::is_own(const std::optional<ActorRecord>& record) const {
  return record && record->owner.is_same_process(session_.id()) &&
         record->owner.number != NodeSession::kNone;
}

}  // namespace goakt::cluster
