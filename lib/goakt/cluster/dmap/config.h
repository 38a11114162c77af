#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/goakt_version.h"
#include "goakt/cluster/dmap/entry_group.h"
#include "goakt/cluster/dmap/member_record.h"

#include <chrono>
#include <cstddef>

namespace goakt::dmap {

// The settings of the distributed map. The defaults are the values that GoAkt uses. The first three
// fields must be the same on all members.
struct Config {
  std::size_t partitions = 271;
  // The number of copies of each entry, including the primary one.
  std::size_t replicas = 2;
  // The minimum number of members. With fewer, a member rejects all requests.
  std::size_t member_quorum = 1;
  // The minimum number of copies that must have been written, or read.
  std::size_t write_quorum = 1;
  std::size_t read_quorum = 1;
  // The bytes of all entries, not counting backups. Each partition has an equal part, so the room
  // does not shrink when members fail. See Core::has_room.
  std::size_t max_size = std::size_t{4} << 30;

  // How often the coordinator sends the routing table again.
  Duration push_interval = std::chrono::seconds(60);
  // How often a member looks for entries that belong to others.
  Duration balance_interval = std::chrono::seconds(1);
  // How long requests wait for the first routing table, or for members with different ones to
  // agree.
  Duration bootstrap_timeout = std::chrono::seconds(10);
  // For requests to other members. They end earlier if that member fails (Core::call).
  Duration call_timeout = std::chrono::seconds(1);
  // For requests that carry many entries.
  Duration move_timeout = std::chrono::seconds(10);
  // Members whose clocks differ use the time of the one that has run longest. Otherwise, and
  // beside members written in Go, each uses its own clock.
  bool shares_time = false;
  // Selects the form of events and of routing tables. 4.6 contains Olric 0.3.24.
  GoaktVersion goakt_version = GoaktVersion::v4_4;
  // Null: the entries have no groups.
  GroupOf group_of = nullptr;
  // Null: the members have no zones.
  ZoneOf zone_of = nullptr;
};

}  // namespace goakt::dmap
