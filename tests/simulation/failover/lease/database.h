#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/testkit/memory_lease.h"
#include "tests/simulation/world.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace sim::lease {

namespace storage = goakt::storage;

// The machine of the database. All others run nodes.
inline constexpr MachineId kDatabase = 0;

// Adds a line to the history of a run.
using Log = std::function<void(const std::string&)>;

// PostgreSQL as far as the store lease uses it, and the connections to it.
class Database {
 public:
  using Done = goakt::Callback<storage::LeaseView>;

  Database(World& world, Log log) : world_(world), log_(std::move(log)) {}

  // `done` may be called late, never, or in a later process of the machine. As with TCP, a cut
  // delays the request, which may therefore be applied after its sender has given up.
  void exchange(MachineId from, storage::LeaseRequest request, Done done);

  // Returns true if a commit with that pass would succeed as soon as it reaches the primary.
  bool admits(storage::LeasePass pass) const { return lease_.guard(pass, {}).has_value(); }

  const storage::LeaseRecord& record() const { return lease_.record(); }

  std::uint64_t server() const { return lease_.server(); }

  // Another server continues with all commits.
  void fail_over();
  // Another server continues without the latest changes of the record, or without all of them.
  void restore();

  // Requests fail at once.
  bool is_down = false;
  // Requests and responses are each delayed by up to this time.
  Duration slowness{};

  // Called when a request has renewed the lease, and when one has changed the record.
  std::function<void(std::uint64_t process)> on_renewal;
  std::function<void(const storage::LeaseRecord& before)> on_change;

 private:
  struct Call {
    MachineId from;
    storage::LeaseRequest request;
    Done done;
    // The connection ends with this server, or at this time.
    std::uint64_t server;
    TimePoint limit;
  };

  Duration delay();
  void arrive(const Call& call);
  storage::LeaseView apply(const Call& call);

  World& world_;
  const Log log_;
  storage::MemoryLease lease_;
  // The state before each change of the record.
  std::vector<storage::MemoryLease> backups_;
};

}  // namespace sim::lease
