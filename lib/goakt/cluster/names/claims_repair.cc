#include "goakt/base/assert.h"
#include "goakt/base/names.h"
#include "goakt/cluster/names/claims.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/scan.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

// Running actors are the truth, and the store can be wrong. This part of Claims removes records of
// this node that have no actor, and registers the actors that have no record.

namespace goakt::cluster {

namespace {

// More reads at once would make the claims and lookups behind them time out.
constexpr std::size_t kMaxAuditReads = 256;

// Strand::spawn needs a task with a result.
coro::Task<bool> until_finished(coro::Task<> task) {
  co_await std::move(task);
  co_return true;
}

}  // namespace

// -- Records without an actor

coro::Task<Result<StoreWrite>> Claims::write_own(const std::string& name, const std::string& value,
                                                 Expected expected, std::string fallback,
                                                 std::string guard) {
  auto written = co_await store_.put_guarded(actor_key(name), value, expected, std::move(guard));
  if (written && written->guard == StoreWrite::Guard::missing) {
    static_cast<void>(co_await session_.check());  // The lease may not have noticed it yet.
    written = unexpected(session_.not_ready());
  }
  if (!written)
    doubt(name, value, fallback);
  else if (written->is_repeated && expected.version == 0)
    doubt(name, value, {});  // The first attempt may be applied after the actor has stopped.
  co_return written;
}

void Claims::doubt(const std::string& name, const std::string& written,
                   const std::string& fallback) {
  const auto [state, is_new] = in_doubt_.try_emplace(name);
  state->second.reads = 0;
  if (!fallback.empty()) state->second.fallbacks[written] = fallback;
  if (is_new) strand_.start(withdraw(name, state->second));
}

coro::Task<> Claims::withdraw(std::string name, InDoubt& state) {
  co_await session_.next_retry();
  for (;;) {
    const auto entry = co_await store_.get(actor_key(name));
    if (entry && state.fallbacks.contains(std::string())) {
      // Without its record, the actor would never be relocated.
      const std::string removed = state.fallbacks.extract(std::string()).mapped();
      if (!*entry && !contains(name)) {
        const auto restored = co_await store_.put(actor_key(name), removed, 0);
        if (!restored) doubt(name, {}, removed);
      }
    }
    if (entry && (!*entry || !is_own(ActorRecord::decode((*entry)->value)) || contains(name))) {
      if (++state.reads == kInDoubtReads) break;
    } else if (entry && !kept_.contains(name)) {
      co_await correct(name, **entry);  // The next read shows whether this succeeds.
    }
    co_await strand_.sleep(kInDoubtInterval);
  }
  in_doubt_.erase(name);
}

coro::Task<> Claims::correct(const std::string& name, const StoreEntry& left) {
  const std::string value = corrected(name, left.value);
  if (value == left.value) co_return static_cast<void>(store_.remove(left.key, unchanged(left)));
  // In the map, the record may have replaced that of a running actor, which an offer would double.
  if (is_store_lossy() && ActorRecord::decode(value)->owner.number == NodeSession::kNone) {
    const Status admitted = co_await admit(name, 0, true);
    if (!admitted) co_return;
  }
  static_cast<void>(store_.put(left.key, value, unchanged(left)));
}

// -- Finding records that are wrong

void Claims::suspect(const std::string& name) {
  if (contains(name)) suspects_.insert(name);
}

void Claims::on_members_changed() {
  unsettled_until_ = strand_.now() + kUnsettledTime;
}

coro::Task<> Claims::audit() {
  for (;;) {
    co_await strand_.sleep(session_.times().retry_delay());
    if (!session_.has_watch()) {
      auto members = co_await session_.members();
      std::ranges::sort(*members);
      if (std::exchange(members_, *members) != *members) on_members_changed();
    }
    if (!session_.can_claim() || is_stopping_) continue;
    if (!session_.has_watch()) {
      if (strand_.now() >= next_round_) co_await plan_round();
      suspect_next_records();
    } else if (strand_.now() >= next_round_ && std::exchange(is_all_suspect_, false)) {
      co_await compare_all();
    }
    const std::unordered_set<std::string> suspects = std::exchange(suspects_, {});
    std::vector<coro::Pending<bool>> reads;
    for (const std::string& name : suspects) {
      if (reads.size() == kMaxAuditReads) {
        for (auto& read : reads) co_await read;
        reads.clear();
      }
      const auto found = names_.find(name);
      if (found == names_.end()) continue;
      if (found->second.state == State::held)
        reads.push_back(strand_.spawn(until_finished(verify(name, found->second.version))));
      else
        suspects_.insert(name);
    }
  }
}

coro::Task<> Claims::compare_all() {
  const std::vector<OwnerLabel> none;
  auto entries = co_await scan_store(store_, std::string(kActorPrefix), none);
  if (entries && has_had_grains_) {
    auto grains = co_await scan_store(store_, std::string(kGrainPrefix), none);
    if (grains) std::ranges::move(*entries, std::back_inserter(*grains));
    entries = std::move(grains);
  }
  if (!entries) {
    next_round_ = strand_.now() + kAuditInterval;
    co_return suspect_all();
  }
  co_await strand_.yield();
  for (const auto& [name, claim] : names_) suspects_.insert(name);
  std::size_t compared = 0;
  for (const StoreEntry& entry : *entries) {
    if (++compared % kComparisonsPerStep == 0) co_await session_.next_retry();
    const std::string name = *name_in_key(entry.key);
    if (const auto found = names_.find(name); found != names_.end()) {
      if (found->second.version == entry.version && found->second.value == entry.value)
        suspects_.erase(name);
    } else {
      doubt_if_stray(name, entry);
    }
  }
}

void Claims::doubt_if_stray(const std::string& name, const StoreEntry& entry) {
  // The search is cheaper than decoding.
  if (!contains(name) && entry.value.find(session_.id().node.text()) != std::string::npos &&
      is_own(ActorRecord::decode(entry.value)))
    doubt(name, entry.value, {});
}

coro::Task<> Claims::plan_round() {
  next_round_ = strand_.now() + kAuditInterval;
  const std::vector<std::size_t> with_strays = co_await checksums_.compare(session_.id());
  if (!checksums_.has_suspects()) {
    round_.clear();
    round_.shrink_to_fit();
    co_return;
  }
  co_await strand_.yield();
  std::erase_if(round_, [this](const auto& one) { return !checksums_.is_suspect(one.second); });
  if (round_.empty())
    for (const auto& [name, claim] : names_)
      if (checksums_.is_suspect(claim.share.partition))
        round_.emplace_back(name, claim.share.partition);
  // One in each round, because this reads the records of all nodes.
  if (with_strays.empty()) co_return;
  StoreScan request{.partition = with_strays[stray_searches_++ % with_strays.size()]};
  for (const std::string_view prefix : kRecordPrefixes) {
    request.prefix = prefix;
    const auto entries = co_await scan_partition(store_, request);
    co_await strand_.yield();
    if (!entries) co_return;
    for (const StoreEntry& entry : *entries)
      if (const auto name = name_in_key(entry.key)) doubt_if_stray(*name, entry);
  }
}

void Claims::suspect_next_records() {
  const TimePoint now = strand_.now();
  std::size_t reads = names_.size() / kAuditSteps + 1;
  if (now >= unsettled_until_) reads = std::min(reads, kSettledReads);
  for (; reads > 0 && !round_.empty(); --reads) {
    suspect(round_.back().first);
    round_.pop_back();
  }
}

coro::Task<> Claims::verify(std::string name, Version version) {
  const auto read = co_await store_.get(actor_key(name));
  if (!read || !session_.is_active()) {
    if (session_.has_watch()) suspect(name);
    co_return;
  }
  const auto found = names_.find(name);
  // The result is void if the record has been written since the request was sent.
  if (found == names_.end() || found->second.state != State::held ||
      found->second.version != version)
    co_return;
  StoreEntry entry = read->value_or(StoreEntry());
  // If clocks differ, both sides of a split can give the same version to different records.
  if (entry.version != version || entry.value != found->second.value)
    strand_.start(register_again(name, found->second, std::move(entry)));
}

// -- Actors without a record

void Claims::forget_versions() {
  for (auto& [name, claim] : names_) claim.version = 0;
}

void Claims::register_all(bool is_disputed) {
  for (auto& [name, claim] : names_) {
    // The leader ends sessions in the map early, so they prove nothing about their names.
    if (is_disputed || is_store_lossy()) claim.is_disputed = true;
    if (claim.state == State::held) strand_.start(register_again(name, claim, std::nullopt));
  }
}

coro::Task<> Claims::register_again(std::string name, Name& claim,
                                    std::optional<StoreEntry> conflict) {
  GOAKT_ASSERT(claim.state == State::held);
  claim.state = State::registering;
  session_.begin_registration();
  std::optional<TimePoint> rival_since;
  for (;;) {
    const std::uint64_t epoch = session_.epoch();
    const auto is_owner = co_await try_register(name, claim, std::move(conflict), rival_since);
    conflict.reset();
    if (is_owner && epoch == session_.epoch()) {
      if (*is_owner) {
        hold(name, claim);
      } else {
        strand_.output(std::bind_front(options_.on_lost, name));
        erase(name);
      }
      co_return session_.end_registration();
    }
    co_await session_.until_retry();
  }
}

coro::Task<Result<bool>> Claims::try_register(const std::string& name, Name& claim,
                                              std::optional<StoreEntry> conflict,
                                              std::optional<TimePoint>& rival_since) {
  const std::uint64_t epoch = session_.epoch();
  auto record = ActorRecord::decode(claim.value);
  record->owner = session_.id();
  const std::string value = record->encode();
  std::optional<Expected> expected(std::in_place, claim.version, claim.value);
  for (;;) {
    if (conflict) {
      GOAKT_CO_TRY(expected, co_await contest(name, claim, *conflict, rival_since));
      if (!expected) break;
      if (epoch != session_.epoch()) co_return fail(ErrorCode::request_canceled);
    }
    auto written = co_await write_own(name, value, *expected, std::string());
    // A GoAkt member that owns the partition keeps another key with the same hash.
    if (!written && written.error().is(ErrorCode::invalid_argument) && is_store_lossy()) break;
    if (!written) {
      rival_since.reset();  // The other node may have lost the store, too.
      co_return unexpected(std::move(written).error());
    }
    if (epoch != session_.epoch()) co_return fail(ErrorCode::request_canceled);
    if (written->applied || written->entry.value == value) {
      claim.version = written->entry.version;
      claim.value = value;
      co_return true;
    }
    conflict = std::move(written->entry);
  }
  // If the store has lost its data unnoticed, the other record is that of a claim that will fail.
  if (!is_store_lossy()) GOAKT_CO_CHECK(co_await session_.check());
  co_return false;
}

coro::Task<Result<std::optional<Expected>>> Claims::contest(const std::string& name,
                                                            const Name& claim,
                                                            const StoreEntry& other,
                                                            std::optional<TimePoint>& rival_since) {
  const auto record = ActorRecord::decode(other.value);
  if (is_own(record) || is_reserved_here(record) || (!record && !claim.is_disputed))
    co_return unchanged(other);
  // No other node claims the name of a flow's controller, so its record has only been cleaned up.
  // The controller ends if its endpoint loses its own name.
  if (!record && names::is_controller(name)) co_return unchanged(other);
  // While a store is being founded, no claim succeeds. Its records are those of failing claims, or
  // of nodes that have lost the name without knowing it.
  if (!session_.is_store_open() && (!record || session_.is_safe())) co_return unchanged(other);
  // GoAkt nodes write unconditionally, and cannot be asked.
  if (record && !record->owner.is_goaktd()) co_return std::nullopt;
  if (is_store_lossy()) {
    // A move may pass between two answers, but it changes the record, so that the write fails.
    Status admitted = co_await admit(name, claim.last_version, true);
    if (admitted) co_return unchanged(other);
    if (admitted.error().is(ErrorCode::actor_already_exists)) co_return std::nullopt;
    co_return unexpected(std::move(admitted).error());
  }
  // Another node has taken over the name. It stays lost even if that actor has stopped since.
  if (claim.is_disputed && session_.is_store_open()) co_return std::nullopt;

  if (record->owner.number == NodeSession::kNone) {
    GOAKT_CO_TRY(Expected expected, co_await invalidate(other));
    co_return expected;
  }
  GOAKT_CO_TRY(const bool has_ended, co_await session_.has_ended(record->owner));
  if (has_ended) co_return unchanged(other);
  // A backup may have brought the record back. Its node then removes it soon.
  if (!rival_since) rival_since = strand_.now();
  if (!claim.is_disputed && session_.has_watch() &&
      strand_.now() < *rival_since + session_.times().repair_time())
    co_return fail(ErrorCode::relocation_in_progress);
  co_return std::nullopt;
}

}  // namespace goakt::cluster
