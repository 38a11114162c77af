#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/store/node_address.h"
#include "goakt/cluster/store/store.h"

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace goakt::cluster {

// Prepares the failover of the actors and grains of GoAkt (Go) nodes that have left or failed.
//
// The class Relocation restarts the actors whose registry records belong to a session that has
// ended. It would miss the actors of Go nodes, for two reasons. Go nodes have no sessions, and a Go
// node that shuts down removes its records from the registry after it has sent them to other
// members. This class therefore computes the following changes to the registry:
// - Each actor gets a record that names an ended session, so that Relocation treats it like an
//   actor of a lost goaktd node.
// - The record of an eager grain is marked, so that activate_eager_grains() activates the grain
//   again without waiting for a message.
// - The record of any other grain is removed, so that the grain's next message activates it.
//
// Thread-safe.
class GOAKT_INTERNAL_API DepartedGoNodes {
 public:
  // A conditional write or removal of one entry in the actor registry.
  struct Change {
    std::string key;
    std::string value = {};  // empty: remove the entry
    Version version = 0;     // of the entry; 0: create it
  };

  // Returns the entries for the encoded records of relocatable actors and of grains, without
  // versions.
  static std::vector<StoreEntry> entries_of(const std::vector<std::string>& actors,
                                            const std::vector<std::string>& grains);
  // Returns the GoAkt node that has the actor or grain; nothing for other and released entries.
  static std::optional<NodeAddress> owner_of(const StoreEntry& entry);
  // Returns the change that frees the name in an entry of a node that has left.
  static Change release(const StoreEntry& entry);

  // `node` is about to leave, and has sent the encoded records of its actors and grains.
  void add(const NodeAddress& node, const std::vector<std::string>& actors,
           const std::vector<std::string>& grains);

  // For the oldest goaktd. Takes the records of the store and the remoting addresses of all members
  // that are present. Returns the changes to make, once a node has been gone for `delay`. What a
  // node has sent is written again until other nodes run the actors, or for some seconds.
  std::vector<Change> update(const std::vector<StoreEntry>& records,
                             const std::vector<NodeAddress>& present, TimePoint now,
                             Duration delay = {});

  // Returns true if update() must be called again although the members have not changed.
  bool is_waiting();

  // Returns true if a node has sent records. update() then needs those of all nodes, and otherwise
  // only those of GoAkt nodes.
  bool has_sent_records();

  // Drops what nodes have sent that are not present. For all but the leader, which has received it
  // too.
  void forget_departed(const std::vector<NodeAddress>& present);

 private:
  Mutex mutex_;
  // The entries to create for nodes that are about to leave.
  std::map<NodeAddress, std::vector<Change>> leaving_ GOAKT_GUARDED_BY(mutex_);
  std::unordered_set<NodeAddress> present_ GOAKT_GUARDED_BY(mutex_);
  // Since when nodes that have records are absent.
  std::unordered_map<NodeAddress, TimePoint> absent_ GOAKT_GUARDED_BY(mutex_);
  bool is_waiting_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::cluster
