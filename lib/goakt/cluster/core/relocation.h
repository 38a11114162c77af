#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/cluster/core/actor_record.h"
#include "goakt/cluster/core/host.h"
#include "goakt/cluster/core/store.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace goakt::cluster {

// Decides which actors must be started on other nodes because their own has left or has failed, and
// where.
//
// It needs no state that would have to survive: an actor is missing while its record names a
// session that has ended, and whoever starts it replaces the record. So any member can begin or
// continue at any time, and an actor that was started twice keeps running once. What this class
// remembers are failed attempts.
//
// Pure: the caller reads the store, asks the members and sends the requests. Not thread-safe.
class GOAKT_API Relocation {
 public:
  // Maximum number of actors in one request.
  static constexpr std::size_t kMaxBatch = 500;
  // So many requests are made to a member at the same time.
  static constexpr std::size_t kParallelBatches = 4;
  // So many attempts are made before a failure is reported. Further ones follow at longer
  // intervals.
  static constexpr int kAttempts = 3;
  // A node that is present although its session has ended may only have lost the store for a
  // moment.
  static constexpr Duration kGracePeriod = std::chrono::seconds(5);

  // A request to a member: start these actors.
  struct Batch {
    std::string target;    // HOST:PORT of remoting
    std::string departed;  // the node that ran them
    std::vector<std::string> names;
    std::vector<std::string> records;  // encoded
  };

  struct Failure {
    std::string name;
    std::string reason;
  };

  // The actors of one node that has left, when all of them have been started or have failed.
  struct Summary {
    std::string departed;
    std::size_t relocated = 0;
    std::vector<Failure> failures = {};
  };

  // Takes the entries of the store. `records` must have been read before `sessions`: an owner whose
  // session is missing has ended then. `present` has the remoting addresses of all members that are
  // present. Returns the nodes that have left with actors, and their number.
  std::map<std::string, std::size_t> update(const std::vector<StoreEntry>& records,
                                            const std::vector<StoreEntry>& sessions,
                                            const std::vector<std::string>& present, TimePoint now);

  // Returns true while actors are missing, or will be when the session of an absent node ends.
  bool is_busy() const { return is_busy_; }

  // Returns true if actors can be started now, or an attempt is due.
  bool is_due(TimePoint now) const;
  // Chooses the members that start actors now: of those that have the role and the kind, the one
  // with the lowest load or, for a singleton, the first one. `targets` begin with the oldest
  // member. The rules are preferences here: an actor runs on an excluded member if no other one
  // starts it.
  std::vector<Batch> next(std::vector<Host> targets, const PlacementRules& rules, TimePoint now);
  // The request has been answered. `failures` are the actors that were not started.
  void finish(const Batch& batch, const std::vector<Failure>& failures, TimePoint now);
  // Returns the nodes whose actors have been dealt with since the last call.
  std::vector<Summary> take_summaries();

 private:
  // An actor that must be started.
  struct Missing {
    ActorRecord record;
    std::string value;
    Version version = 0;
    int attempts = 0;
    TimePoint next{};
    std::unordered_set<std::string> refused_by = {};
    bool is_reported = false;
  };

  Summary& summary_of(const std::string& departed);
  void fail(const std::string& name, std::string reason, TimePoint now);

  std::map<std::string, Missing> missing_;
  // By node that has left.
  std::map<std::string, Summary> open_;
  // Sessions that have ended while their node was present, and since when.
  std::unordered_map<std::string, TimePoint> ended_;
  bool is_busy_ = false;
};

}  // namespace goakt::cluster
