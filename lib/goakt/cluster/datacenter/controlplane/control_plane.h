#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/datacenter/controlplane/record.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::controlplane {

// A change of the datacenter records in the control plane, as ControlPlane::watch reports it.
struct Event {
  // Whether a record was written or removed, or the watch has restarted.
  enum class Kind : std::uint8_t {
    upsert,
    // The record has only an id, and the version of its removal.
    remove,
    // The watch has begun, or begun anew. Earlier changes may not have been reported.
    reset,
  };

  Kind kind = Kind::reset;  // determines which fields of `record` are set
  Record record = {};       // the record that has changed
};

// A warning that the control plane keeps too few copies of the datacenter records to survive the
// loss of one of its servers.
struct MissingReplicas {
  std::string subject;  // what the servers keep the records in, such as the name of a bucket
  std::string detail;   // a sentence for operators
};

// A subscription to changes of the records in the control plane, as returned by
// ControlPlane::watch. The destructor ends the subscription. If the callback that was passed to
// watch() is running, the destructor waits for it to return.
class Watch {
 public:
  Watch() = default;
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;
  virtual ~Watch() = default;
};

// The client interface of a control plane: a service (etcd or NATS) that keeps one Record per
// datacenter for as long as that datacenter renews the record's lease. A subclass implements the
// virtual functions for one kind of service.
//
// Writes are conditional: the caller passes the version that it wants to replace, and gets back the
// record as it was stored. The errors are datacenter_record_conflict (the record has another
// version), datacenter_record_not_found, invalid_argument, and the errors of the etcd or NATS
// client. After an error of that client, it is unknown whether a write was applied. Calls block
// until the server responds or their timeout has elapsed. Thread-safe.
class GOAKT_INTERNAL_API ControlPlane {
 public:
  // Receives the changes of a watch, on the thread of that watch.
  using Listener = std::function<void(const Event&)>;

  // `clock` must outlive this object.
  ControlPlane(Duration ttl, const Clock& clock) : ttl_(ttl), clock_(clock) {}

  ControlPlane(const ControlPlane&) = delete;
  ControlPlane& operator=(const ControlPlane&) = delete;
  virtual ~ControlPlane();

  // The duration of a lease.
  Duration ttl() const { return ttl_; }

  // Stores the record with a new lease, unless there is one of that id.
  [[nodiscard]] Result<Record> create(Record record);
  // Stores the record with a new lease. With version 0, it replaces whichever record has that id.
  [[nodiscard]] Result<Record> register_record(Record record);
  // Renews the lease.
  [[nodiscard]] Result<Record> heartbeat(const std::string& id, Version version);
  // Changes the state, and sets or removes the labels of a drain. Keeps the lease.
  [[nodiscard]] Result<Record> set_state(const std::string& id, State state, Version version,
                                         const std::optional<Drain>& drain = {});
  // Succeeds if there is no such record.
  [[nodiscard]] virtual Status deregister(const std::string& id) = 0;

  // Returns the record of a datacenter in any state, or nothing if there is none.
  [[nodiscard]] virtual Result<std::optional<Record>> get(const std::string& id) = 0;
  // Returns the records of all states, in any order.
  [[nodiscard]] virtual Result<std::vector<Record>> list() = 0;
  // Returns what GoAkt (Go) routes to: active records whose lease has not expired, by version.
  [[nodiscard]] Result<std::vector<Record>> list_active();
  // Reports changes in order, on a thread of the watch, and continues after a lost connection. Not
  // every server reports the end of a lease. Does not block. Destroy the watch before this object.
  [[nodiscard]] virtual std::unique_ptr<Watch> watch(Listener listener) = 0;

  // Returns what the last successful list() has found. Does not block.
  virtual std::optional<MissingReplicas> missing_replicas() const { return std::nullopt; }

 protected:
  // Whether a write starts a new lease, extends the current one, or leaves it unchanged.
  enum class Lease : std::uint8_t { grant, renew, keep };

  // Stores the record if the current version is `record.version`, and returns the new version.
  // Returns nothing if the current version is another one.
  [[nodiscard]] virtual Result<std::optional<Version>> put_if(const Record& record,
                                                              Lease lease) = 0;
  // Returns true if the server removes a record when its lease ends, however it is configured.
  virtual bool enforces_leases() const = 0;

 private:
  Result<Record> read(const std::string& id, Version version);
  Result<Record> write(Record record, Lease lease);

  const Duration ttl_;
  const Clock& clock_;
};

}  // namespace goakt::controlplane
