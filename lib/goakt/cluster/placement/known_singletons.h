#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/store.h"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace goakt::cluster {

// A local copy of the registry records of all singletons in the cluster. It is kept outside the
// distributed map, so that the records can be restored if the map loses a partition.
//
// Each member reports the singletons that it runs to all other members (see SingletonReporter).
// When a member leaves, its last report is kept until other members report the same singletons.
// Thread-safe.
class GOAKT_INTERNAL_API KnownSingletons {
 public:
  struct Report {
    // Counts the changes of this node's singletons.
    std::uint64_t sequence = 0;
    std::string encoded = {};
  };

  // For RegistryOptions::on_singleton. Ignores singletons that are not relocatable.
  void set_own(const StoreEntry& record);
  // `on_change` is called after each such change, and must neither block nor call this object.
  void set_listener(std::function<void()> on_change);

  std::uint64_t sequence() const;
  Report report() const;
  // Takes the report of another member. Ignores an invalid or outdated one.
  void receive(const std::string& encoded);

  // Returns the records that other members have reported, with their owners.
  std::vector<std::pair<StoreEntry, NodeSession>> of_others() const;

 private:
  mutable Mutex mutex_;
  std::function<void()> on_change_ GOAKT_GUARDED_BY(mutex_);
  // The owner of the last own record.
  NodeSession self_ GOAKT_GUARDED_BY(mutex_);
  std::uint64_t sequence_ GOAKT_GUARDED_BY(mutex_) = 0;
  // Both by key.
  std::map<std::string, StoreEntry> own_ GOAKT_GUARDED_BY(mutex_);
  std::map<std::string, std::pair<StoreEntry, NodeSession>> others_ GOAKT_GUARDED_BY(mutex_);
  // The sequence of the last report of each process, by address and birthdate.
  std::map<std::pair<NodeAddress, std::int64_t>, std::uint64_t> received_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
