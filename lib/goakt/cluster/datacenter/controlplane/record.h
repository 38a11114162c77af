#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::controlplane {

// The revision of the server at the last write of a record. 0: there is no record.
using Version = std::uint64_t;

// Labels with this prefix are written by goaktd itself. GoAkt (Go) ignores them.
inline constexpr std::string_view kReservedLabelPrefix = "goaktd.";
// Present if the leader of the datacenter is a goaktd.
inline constexpr const char* kImplLabel = "goaktd.impl";
// Present if an operator has drained the datacenter. The value is the reason.
inline constexpr const char* kDrainLabel = "goaktd.drain";
// Present if the drain is an evacuation. The value names the datacenter that takes the grains.
inline constexpr const char* kSuccessorLabel = "goaktd.successor";
// The name of the actor system, which the addresses of its grains contain.
inline constexpr const char* kSystemLabel = "goaktd.system";
// The id of the PostgreSQL store, if the datacenter has one.
inline constexpr const char* kStoreLabel = "goaktd.store";
// Present while the datacenter serves that store. The value is the number of the lease's epoch.
inline constexpr const char* kEpochLabel = "goaktd.epoch";
// Likewise, if it knows how its primary is replicated. The value is a JSON object.
inline constexpr const char* kReplicationLabel = "goaktd.replication";
// Followed by the id of a datacenter that has failed. The value is its last record, in Base64.
inline constexpr std::string_view kFailedLabelPrefix = "goaktd.failed.";

// A node contacts at most this many endpoints of a record, which limits the connections that one
// record can cause.
inline constexpr std::size_t kMaxUsedEndpoints = 32;

// An operator's request that no new actors be placed in a datacenter.
struct Drain {
  std::string reason = {};
  // The name of the datacenter to which this one is evacuated, or an empty text.
  std::string successor = {};

  bool operator==(const Drain&) const = default;
};

// The identity of a datacenter, from the settings datacenter.*.
struct Datacenter {
  std::string name;         // as in NAME@DATACENTER
  std::string region = {};  // optional; part of the id
  std::string zone = {};    // optional; part of the id
  // Placement can select datacenters by these; see DatacenterSelector.
  std::map<std::string, std::string> labels = {};

  // As in GoAkt there are no separators, so different datacenters can have the same id.
  std::string id() const { return zone + region + name; }

  // Returns an empty text if there is no such label.
  std::string label(const std::string& key) const {
    const auto found = labels.find(key);
    return found == labels.end() ? std::string() : found->second;
  }

  // Sets or removes the labels of a drain.
  void set_drain(const std::optional<Drain>& drain) {
    labels.erase(kDrainLabel);
    labels.erase(kSuccessorLabel);
    if (drain) labels[kDrainLabel] = drain->reason;
    if (drain && !drain->successor.empty()) labels[kSuccessorLabel] = drain->successor;
  }

  // Compares everything but the labels.
  bool is_same(const Datacenter& other) const {
    return name == other.name && region == other.region && zone == other.zone;
  }

  bool operator==(const Datacenter&) const = default;
};

// The values are those of GoAkt's records.
enum class State : std::uint8_t { registered = 1, active = 2, draining = 3, inactive = 4 };

// Returns the name of the state, for logs and the admin API.
GOAKT_INTERNAL_API std::string_view to_string(State state);

// What the control plane keeps about one datacenter. Plain value.
struct GOAKT_INTERNAL_API Record {
  // The key of the record; see Datacenter::id.
  std::string id;
  // The name, location and labels of the datacenter.
  Datacenter datacenter = {};
  // HOST:PORT of the remoting of all members. The first one is the leader, which writes the record.
  std::vector<std::string> endpoints = {};
  // New actors are placed only in active datacenters.
  State state = State::registered;
  // According to the clock of the writer.
  WallTime lease_expiry = {};
  // The server sets it at each write. A conditional write names the version that it replaces.
  Version version = 0;
  // The fields of later versions, encoded. They are written back unchanged.
  std::string unknown_fields = {};

  // Returns the reason if an operator has drained the datacenter. The state alone does not show
  // that, because it is also `draining` for a moment when the last member stops.
  std::optional<std::string> drain_reason() const;

  // Returns an encoded internalpb.DataCenterRecord.
  std::string encode() const;
  // `id` and `version` are those of the server's entry. Bytes that are not a valid record result in
  // an inactive one, to which nothing is routed and which its datacenter overwrites. Invalid
  // endpoints are omitted.
  static Record decode(std::string id, Version version, std::string_view bytes);

  bool operator==(const Record&) const = default;
};

}  // namespace goakt::controlplane
