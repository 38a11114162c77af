#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/datacenter/controlplane/control_plane.h"
#include "goakt/cluster/datacenter/controlplane/record.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace goakt::datacenter {

using controlplane::Record;
using controlplane::State;

// One node's copy of the datacenter records in the control plane. Change events from the control
// plane keep it current. Since events can be lost, the node also reads all records periodically (a
// "refresh") and corrects the copy. Not thread-safe.
class View {
 public:
  struct Entry {
    Record record;
    // When this node first saw this version.
    TimePoint changed_at = {};
    // The server still has the record, but its lease has ended.
    bool is_expired = false;
    // The entry remains for a while, so that late events cannot bring the record back.
    bool is_removed = false;
    // An event has changed it since the last refresh began.
    bool is_recent = false;

    // Returns true if the actors of the datacenter get messages.
    bool is_routable() const {
      return !is_removed && !is_expired &&
             (record.state == State::active || record.drain_reason().has_value());
    }
  };

  // `ttl` is the duration of leases. `clock` must outlive the view.
  View(Duration ttl, const Clock& clock) : ttl_(ttl), clock_(clock) {}

  // Applies an upsert or a removal, unless a later version is known.
  void apply(const controlplane::Event& event);
  // Call the first before the records are requested, and the second if they have arrived.
  void begin_refresh();
  void finish_refresh(std::vector<Record> records);

  // When the last successful refresh began.
  std::optional<TimePoint> refreshed_at() const { return refreshed_at_; }

  // Returns the earliest time after the last refresh at which a lease may end, or TimePoint::max().
  TimePoint next_expiry() const;
  // Returns null if the server has no such record. The pointer is valid until the next change.
  const Entry* find(const std::string& id) const;
  // Returns the records of the active and the drained datacenters, by id.
  std::vector<Record> routable() const;

  const std::map<std::string, Entry>& entries() const { return entries_; }

 private:
  const Duration ttl_;
  const Clock& clock_;
  std::map<std::string, Entry> entries_;
  TimePoint refresh_began_ = {};
  std::optional<TimePoint> refreshed_at_;
};

}  // namespace goakt::datacenter
