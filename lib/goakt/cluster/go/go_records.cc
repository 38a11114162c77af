#include "goakt/cluster/go/go_records.h"

#include "goakt/base/hash.h"
#include "goakt/base/pending_call.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/store.h"

#include <future>
#include <optional>
#include <utility>

namespace goakt::cluster {

namespace {

constexpr std::string_view kCopyPrefix = "goaktd.relocating::";

// The name of the actor could make the key too long.
std::string copy_key(const std::string& record) {
  return std::string(kCopyPrefix) + stable_hash_text(record, 16);
}

Status remove_if_equal(Store& store, const std::string& key, const std::string& value) {
  auto read =
      begin_call<std::optional<StoreEntry>>([&](auto done) { store.get(key, std::move(done)); });
  GOAKT_TRY(const auto entry, read.get());
  if (!entry || entry->value != value) return {};
  return write_changes(store, {{.key = key, .value = {}, .version = entry->version}});
}

}  // namespace

Status write_changes(Store& store, const std::vector<DepartedGoNodes::Change>& changes) {
  std::vector<std::future<Result<StoreWrite>>> writes;
  for (const DepartedGoNodes::Change& change : changes)
    writes.push_back(begin_call<StoreWrite>([&](auto done) {
      if (change.version == 0)
        store.create(change.key, change.value, {}, std::move(done));
      else if (change.value.empty())
        store.remove(change.key, change.version, std::move(done));
      else
        store.replace(change.key, change.value, change.version, std::move(done));
    }));
  for (auto& write : writes) GOAKT_CHECK(write.get());
  return {};
}

Status release_go_records(Store& store, const std::string& departed,
                          const std::vector<std::string>& actors,
                          const std::vector<std::string>& grains) {
  // A node that was shut down has removed its records, so those of the batch stand in for them.
  std::vector<StoreEntry> sent;
  for (const std::string& actor : actors)
    if (const auto record = ActorRecord::decode(actor); record && record->relocatable)
      sent.push_back({std::string(kActorPrefix).append(record->address.name()), actor, 0});
  for (const std::string& grain : grains)
    sent.push_back({std::string(kGrainPrefix) + grain, {}, 0});

  std::vector<std::future<Result<std::optional<StoreEntry>>>> reads;
  for (const StoreEntry& entry : sent)
    reads.push_back(begin_call<std::optional<StoreEntry>>(
        [&](auto done) { store.get(entry.key, std::move(done)); }));
  std::vector<DepartedGoNodes::Change> changes;
  for (std::size_t i = 0; i < sent.size(); ++i) {
    GOAKT_TRY(const std::optional<StoreEntry> stored, reads[i].get());
    const StoreEntry& entry = stored ? *stored : sent[i];
    if (DepartedGoNodes::owner_of(entry) == departed)
      changes.push_back(DepartedGoNodes::release(entry));
  }
  return write_changes(store, changes);
}

Status set_record_aside(Store& store, const std::string& name, const std::string& record) {
  auto copied = begin_call<StoreWrite>(
      [&](auto done) { store.create(copy_key(record), record, {}, std::move(done)); });
  GOAKT_TRY(const StoreWrite copy, copied.get());
  if (copy.entry.value != record)
    return fail(ErrorCode::relocation_in_progress,
                "the record of " + name + " has the same hash as that of another actor");
  return remove_if_equal(store, std::string(kActorPrefix) + name, record);
}

Status discard_record_copy(Store& store, const std::string& record) {
  return remove_if_equal(store, copy_key(record), record);
}

Status restore_record_copy(Store& store, const std::string& name, const std::string& record) {
  GOAKT_CHECK(write_changes(
      store, {{.key = std::string(kActorPrefix) + name, .value = record, .version = 0}}));
  return discard_record_copy(store, record);
}

Result<std::size_t> restore_record_copies(Store& store) {
  auto listed = begin_call<std::vector<StoreEntry>>(
      [&](auto done) { store.list(std::string(kCopyPrefix), std::move(done)); });
  GOAKT_TRY(const auto copies, listed.get());
  std::vector<DepartedGoNodes::Change> records, removals;
  for (const StoreEntry& copy : copies) {
    if (const auto record = ActorRecord::decode(copy.value))
      records.push_back({.key = std::string(kActorPrefix).append(record->address.name()),
                         .value = copy.value,
                         .version = 0});
    removals.push_back({.key = copy.key, .value = {}, .version = copy.version});
  }
  GOAKT_CHECK(write_changes(store, records));
  GOAKT_CHECK(write_changes(store, removals));
  return copies.size();
}

}  // namespace goakt::cluster
