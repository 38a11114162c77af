#include "goakt/cluster/go/go_records.h"

#include "goakt/base/backoff.h"
#include "goakt/base/errors.h"
#include "goakt/base/hash.h"
#include "goakt/cluster/names/owners.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <internal/actor.pb.h>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <utility>

namespace goakt::cluster {

namespace {

constexpr std::string_view kCopyPrefix = "goaktd.relocating::";

// The name of the actor could make the key too long.
std::string copy_key(const std::string& record) {
  return std::string(kCopyPrefix) + stable_hash_text(record, 16);
}

// GoAkt may write the record of an actor after it has responded to the spawn.
coro::Task<> await_record(Store& store, std::string key) {
  coro::Strand& strand = coro::Strand::current();
  const TimePoint deadline = strand.now() + kGoRecordTimeout;
  const Backoff backoff{kGoRecordInterval, kMaxLookupInterval};
  for (unsigned reads = 1; strand.now() < deadline; ++reads) {
    const auto entry = co_await store.get(key);
    if (entry && *entry) break;
    co_await strand.sleep(backoff.after(reads));
  }
}

}  // namespace

coro::Task<Status> write_changes(Store& store, std::vector<DepartedGoNodes::Change> changes) {
  std::vector<coro::Pending<Result<StoreWrite>>> writes;
  for (const auto& [key, value, version] : changes)
    writes.push_back(value.empty() ? store.remove(key, version) : store.put(key, value, version));
  for (auto& write : writes) GOAKT_CO_CHECK(co_await write);
  co_return Status();
}

coro::Task<Status> release_go_records(Store& store, NodeAddress departed,
                                      std::vector<std::string> actors,
                                      std::vector<std::string> grains) {
  // A node that was shut down has removed its records, so those of the batch stand in for them.
  const std::vector<StoreEntry> sent = DepartedGoNodes::entries_of(actors, grains);
  std::vector<coro::Pending<Result<std::optional<StoreEntry>>>> reads;
  for (const StoreEntry& entry : sent) reads.push_back(store.get(entry.key));
  std::vector<DepartedGoNodes::Change> changes;
  for (std::size_t i = 0; i < sent.size(); ++i) {
    auto& read = reads[i];
    GOAKT_CO_TRY(const std::optional<StoreEntry> stored, co_await read);
    const StoreEntry& entry = stored ? *stored : sent[i];
    if (DepartedGoNodes::owner_of(entry) != departed) continue;
    if (auto change = DepartedGoNodes::release(entry); stored || !change.value.empty())
      changes.push_back(std::move(change));
  }
  co_return co_await write_changes(store, std::move(changes));
}

std::vector<DepartedGoNodes::Change> yield_to_go_actors(const std::vector<StoreEntry>& records,
                                                        const std::vector<Address>& running) {
  std::unordered_map<std::string, const Address*> go_actors;
  for (const Address& actor : running)
    go_actors.emplace(actor_key(std::string(actor.name())), &actor);
  std::vector<DepartedGoNodes::Change> changes;
  for (const StoreEntry& entry : records) {
    const auto rival = go_actors.find(entry.key);
    if (rival == go_actors.end()) continue;
    auto record = ActorRecord::decode(entry.value);
    if (!record || !record->owner.is_goaktd()) continue;
    // GoAkt does not tell the incarnation, and accepts a record without one.
    record->address = *rival->second;
    record->owner = {NodeAddress::of(record->address)};
    changes.push_back({entry.key, record->encode(), entry.version});
  }
  return changes;
}

coro::Task<Status> start_on_go_node(Store& store, std::string name, std::string record,
                                    coro::Task<Status> spawn) {
  const std::string key = actor_key(name);
  GOAKT_CO_TRY(const std::optional<StoreEntry> stored, co_await store.get(key));
  if (stored && stored->value == record)
    GOAKT_CO_CHECK(co_await store.remove(key, unchanged(*stored)));
  GOAKT_CO_CHECK(co_await spawn);
  co_await await_record(store, key);
  co_return Status();
}

coro::Task<Status> relocate_to_go_node(Store& store, std::string name, std::string record,
                                       coro::Task<Status> spawn) {
  // The actor may have been stopped since its relocation began.
  GOAKT_CO_TRY(const std::optional<StoreEntry> stored, co_await store.get(actor_key(name)));
  if (!stored) co_return unexpected(errors::actor_not_found(name));
  GOAKT_CO_TRY(const StoreWrite copy,
               co_await store.create(copy_key(record), record, Duration::zero()));
  if (copy.entry.value != record)
    co_return fail(ErrorCode::relocation_in_progress,
                   "the record of " + name + " has the same hash as that of another actor");
  auto start = start_on_go_node(store, name, record, std::move(spawn));
  Status started = co_await start;
  if (!started && !started.error().is(ErrorCode::actor_already_exists)) {
    const auto restored = co_await store.create(actor_key(name), record, Duration::zero());
    if (!restored) co_return std::move(started);
  }
  // After an error the copy remains for restore_record_copies().
  static_cast<void>(co_await store.remove(copy_key(record), unchanged(copy.entry)));
  co_return std::move(started);
}

coro::Task<Status> activate_on_go_node(Store& store, Address grain, std::string record,
                                       std::function<void(Callback<void>)> request) {
  const std::string name(grain.qualified_name());
  const std::string key = actor_key(name);
  GOAKT_CO_TRY(StoreWrite written, co_await store.create(key, record, Duration::zero()));
  // The record that an eager grain has left on a goaktd stays until another one replaces it.
  std::string former;
  if (const auto other = ActorRecord::decode(written.entry.value);
      !written.applied && other && other->owner.is_goaktd()) {
    GOAKT_CO_TRY(const bool has_ended, co_await has_session_ended(store, other->owner));
    if (has_ended) {
      former = written.entry.value;
      GOAKT_CO_TRY(written, co_await store.put(key, record, unchanged(written.entry)));
    }
  }
  if (!written.applied) co_return unexpected(errors::actor_already_exists(name));
  auto response = coro::Strand::current().call<void>(std::move(request));
  Status activated = co_await response;
  // A node that has activated the grain after all has written the record again.
  if (!activated) {
    const Expected own = unchanged(written.entry);
    auto undone = former.empty() ? store.remove(key, own) : store.put(key, former, own);
    static_cast<void>(co_await undone);
  }
  co_return std::move(activated);
}

coro::Task<Result<std::string>> remove_go_grain(Store& store, Address grain) {
  const std::string key = actor_key(std::string(grain.qualified_name()));
  GOAKT_CO_TRY(const std::optional<StoreEntry> stored, co_await store.get(key));
  if (!stored || DepartedGoNodes::owner_of(*stored) != NodeAddress::of(grain))
    co_return std::string();
  GOAKT_CO_CHECK(co_await store.remove(key, unchanged(*stored)));
  co_return stored->value;
}

coro::Task<Status> mark_go_singleton(Store& store, Address actor, std::string spec) {
  const std::string key = actor_key(std::string(actor.name()));
  co_await await_record(store, key);
  GOAKT_CO_TRY(const std::optional<StoreEntry> stored, co_await store.get(key));
  internalpb::Actor record;
  if (!stored || !record.ParseFromString(stored->value) || record.address() != actor.text())
    co_return Status();
  static_cast<void>(record.mutable_singleton()->ParseFromString(spec));
  GOAKT_CO_CHECK(co_await store.put(key, record.SerializeAsString(), unchanged(*stored)));
  co_return Status();
}

coro::Task<Result<std::size_t>> restore_record_copies(Store& store) {
  GOAKT_CO_TRY(const auto copies, co_await store.list(kCopyPrefix));
  std::vector<DepartedGoNodes::Change> records, removals;
  for (const StoreEntry& copy : copies) {
    if (const auto record = ActorRecord::decode(copy.value))
      records.push_back({actor_key(std::string(record->address.name())), copy.value});
    removals.push_back({.key = copy.key, .version = copy.version});
  }
  GOAKT_CO_CHECK(co_await write_changes(store, std::move(records)));
  GOAKT_CO_CHECK(co_await write_changes(store, std::move(removals)));
  co_return copies.size();
}

}  // namespace goakt::cluster
