#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/store.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace goakt::cluster {

// An actor that has a record in the registry but runs on no node, because it is waiting to be
// relocated. If the actor is in quarantine, it is not relocated until the quarantine ends.
struct WaitingActor {
  ActorRecord record;
  StoreEntry entry;
};

// Lets operators find and remove actors that have a record in the registry but run on no node.
// Since no live node owns these records, any member can remove them directly from the Store, and
// the Relocator notices that when it next reads the Store. All calls block, and fail with
// cluster_quorum if the Store does not respond. Thread-safe.
class GOAKT_INTERNAL_API WaitingActors {
 public:
  explicit WaitingActors(std::shared_ptr<Store> store) : store_(std::move(store)) {}

  // Returns nothing if the actor runs or does not exist.
  [[nodiscard]] Result<std::optional<WaitingActor>> find(const std::string& name) const;
  // Removes the record, so that the actor never starts and its name is free. Fails with
  // relocation_in_progress if the record has changed since it was read.
  [[nodiscard]] Status remove(const WaitingActor& actor) const;

 private:
  Result<std::optional<StoreEntry>> get(const std::string& key) const;
  Result<bool> has_ended(const NodeSession& session) const;

  std::shared_ptr<Store> store_;
};

}  // namespace goakt::cluster
