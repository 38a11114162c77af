#include "goakt/cluster/go_records.h"

#include "goakt/base/pending_call.h"
#include "goakt/cluster/core/actor_record.h"
#include "goakt/cluster/core/registry.h"
#include "goakt/cluster/core/store.h"

#include <future>
#include <optional>
#include <utility>

namespace goakt::cluster {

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

}  // namespace goakt::cluster
