#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/datacenter/core/view.h"

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::datacenter {

// Remembers which other datacenters have failed, meaning that their records in the control plane
// have expired without an orderly stop. The control plane itself forgets an expired record. The
// leader of each datacenter therefore lists the failed datacenters in the labels of its own record,
// so that nodes that start later also learn of the failures.
//
// A datacenter whose record is missing counts as failed once a whole lease period has passed since
// the record was last written, provided that the control plane has been available for at least that
// period. A live datacenter would have written its record again by then. Any new record with the
// same id clears the failure, so an operator can dismiss a failure by writing an inactive record.
// Not thread-safe.
class LostDatacenters {
 public:
  // These limit the size of the labels. The oldest losses are dropped first.
  static constexpr std::size_t kMaxFailed = 16;

  LostDatacenters(std::string own_id, Duration ttl) : own_id_(std::move(own_id)), ttl_(ttl) {}

  // The control plane may have been away, so that others could not renew their leases.
  void note_outage() { working_since_.reset(); }

  // Call it after each change of the view. `is_working` is false while requests fail.
  void observe(const View& view, bool is_working, TimePoint now);

  // Returns when a refresh would show that a missing datacenter has failed, or TimePoint::max().
  TimePoint next_verdict() const;
  // Returns the last records of the failed datacenters, by id. They have no version.
  std::vector<Record> failed() const;
  // Replaces the labels that publish them.
  void describe(controlplane::Datacenter& own) const;

 private:
  enum class Fate : std::uint8_t { running, stopped, missing, failed };

  struct Known {
    Record record;
    Fate fate = Fate::running;
    TimePoint written_at = {};
    std::string label = {};  // if it has failed
  };

  void adopt_losses(const Record& survivor);
  void declare_failed(Record last);
  void drop_oldest_losses();
  TimePoint verdict_time(const Known& known) const;

  const std::string own_id_;
  const Duration ttl_;
  std::map<std::string, Known> known_;
  // Since then, no request has failed and this datacenter has had its record.
  std::optional<TimePoint> working_since_;
};

}  // namespace goakt::datacenter
