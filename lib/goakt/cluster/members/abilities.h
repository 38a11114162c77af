#pragma once

namespace goakt::cluster {

// The optional features that a member supports, besides running actors and exchanging messages. The
// defaults describe a goaktd; a GoAkt (Go) node has fewer. Code outside this folder must test for
// the feature that it needs, and never for whether a member is written in Go or C++ (see
// go/adapter.h). Plain value.
struct Abilities {
  // It exchanges a MemberStatus, and reports its work and its loads of grains.
  bool reports_status = true;
  // It has a session in the registry, and can do work for the whole cluster, such as a relocation,
  // or spreading the copies of the map over the zones.
  bool coordinates = true;
  // It claims the name of an actor or a grain that it is asked to start, and replaces a record
  // whose session has ended. For a member that does not, the caller has to check or write the
  // record.
  bool claims_names = true;
  // Running actors and grains can move to it and from it, with their mailboxes, their state and
  // their descendants.
  bool moves_actors = true;
  // It accepts the notices of other members: of committed events, crashes, singletons and outdated
  // names.
  bool takes_notices = true;
  // It answers requests of the admin API that another member forwards.
  bool serves_admin = true;
  // Idle connections to it may stay open, because it does not wait for their end when it stops.
  bool keeps_connections = true;
  // It answers heartbeats, probes its links to other members, and isolates itself if they are
  // broken.
  bool checks_links = true;
  // It takes part in the replication of data.
  bool replicates = true;
  // It knows what goaktd adds to that protocol: its metadata says whether it has a replicator, it
  // marks the last message of a full state, and it reports tombstones.
  bool extends_replication = true;
  // Its topic actor drops a publication that it has had before.
  bool drops_duplicates = true;
  // It can start an actor from a record of GoAkt (Go), whose dependencies are Go types.
  bool runs_go_records = false;

  // Returns those of a member about which nothing is known.
  static constexpr Abilities none() {
    return {false, false, false, false, false, false, false, false, false, false, false, false};
  }

  bool operator==(const Abilities&) const = default;
};

}  // namespace goakt::cluster
