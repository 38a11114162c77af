#pragma once

#include "goakt/actor/spawn_options.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/async/task_thread.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/datacenter/controlplane/control_plane.h"
#include "goakt/cluster/datacenter/core/controller.h"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::datacenter {

class MemberDirectory;

struct DatacentersOptions {
  ControllerOptions controller;
  // The members are read at least this often.
  Duration leader_check = std::chrono::seconds(5);
  // If it is false, stale records are used with a warning.
  bool fail_on_stale = true;
  Logger log = {};
};

// A node's connection to the control plane. A dedicated thread runs the Controller, which decides
// what to read and write there, and executes its requests. Queries about the known datacenters are
// answered from a local copy of their records, so they do not block. Thread-safe, except for
// start() and stop().
class GOAKT_INTERNAL_API Datacenters {
 public:
  // The callbacks through which this class obtains the members of the local datacenter, and reports
  // that a datacenter has changed. They are called on the dedicated thread, until stop() returns.
  struct Hooks {
    std::function<Members()> members;
    // A datacenter has appeared, or has another state or other endpoints. The state is "gone" if it
    // has disappeared or was forgotten, and "failed" once it is known to be lost.
    std::function<void(const std::string& id, std::string_view state)> on_change;
  };

  Datacenters(DatacentersOptions options, std::unique_ptr<controlplane::ControlPlane> plane,
              std::shared_ptr<MemberDirectory> directory);
  // Calls stop().
  ~Datacenters();

  // Does not wait for the control plane, so that a node also starts without it. Call it once.
  void start(Hooks hooks);
  // Removes the record if this is the last member. Waits for a call that is in flight.
  void stop();
  // Reads the members again soon.
  void members_changed();
  // Continues with another client of the same control plane, for example with a new password. It
  // must have the same ttl. Calls that are in flight end on the previous one.
  void set_plane(std::unique_ptr<controlplane::ControlPlane> plane);

  const controlplane::Datacenter& self() const { return options_.controller.self; }

  // Returns true for the name and the id of this datacenter.
  bool is_self(std::string_view name) const { return name == self().name || name == self().id(); }

  Snapshot snapshot() const;

  std::optional<controlplane::MissingReplicas> missing_replicas() const {
    return plane()->missing_replicas();
  }

  const std::shared_ptr<MemberDirectory>& directory() const { return directory_; }

  // Counts the changes that Hooks::on_change reports.
  std::uint64_t changes() const { return changes_; }

  // Returns the other datacenters to which messages may be sent. Errors: datacenter_not_ready,
  // datacenter_stale_records.
  [[nodiscard]] Result<std::vector<Record>> others() const;
  // Returns the datacenters that may run a new actor of that name, the preferred one first. That is
  // only this one, without endpoints, if it matches and is not drained. Errors: those of others()
  // and rank().
  [[nodiscard]] Result<std::vector<Record>> choose(const DatacenterSelector& selector,
                                                   std::string_view actor) const;

  // Drains any datacenter, or activates it without a `drain`. With `version`, only if the
  // record has it. Blocks. Errors: those of ControlPlane, datacenter_not_ready (no response).
  [[nodiscard]] Result<Record> set_drained(const std::string& id,
                                           const std::optional<controlplane::Drain>& drain,
                                           std::optional<controlplane::Version> version);
  // Makes all datacenters forget a failed one. Blocks. Errors: datacenter_record_conflict (it has
  // not failed, or has returned), datacenter_not_ready (no response).
  [[nodiscard]] Status forget(const std::string& id);

 private:
  std::shared_ptr<controlplane::ControlPlane> plane() const;
  // Makes the request that is due, if any, and returns the pause before the next call.
  Duration step(const Hooks& hooks);
  void on_event(const controlplane::Event& event);
  void report(const Snapshot& before, const Snapshot& now, const Hooks& hooks);

  const DatacentersOptions options_;
  const std::shared_ptr<MemberDirectory> directory_;
  std::atomic<std::uint64_t> changes_{0};
  mutable Mutex mutex_;
  Controller controller_ GOAKT_GUARDED_BY(mutex_);
  std::shared_ptr<controlplane::ControlPlane> plane_ GOAKT_GUARDED_BY(mutex_);
  bool is_started_ = false;
  std::atomic<bool> is_leaving_ = false;
  Completion<> has_left_;

  // These belong to the thread.
  std::shared_ptr<controlplane::ControlPlane> watched_;
  std::unique_ptr<controlplane::Watch> watch_;
  Snapshot reported_;
  TaskThread thread_{"goakt-dc"};
};

}  // namespace goakt::datacenter
