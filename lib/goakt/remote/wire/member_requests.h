#pragma once

#include "goakt/actor/message/moving_tree.h"
#include "goakt/actor/message/state_in_move.h"
#include "goakt/base/address.h"
#include "goakt/base/export.h"
#include "goakt/base/metrics/outcomes.h"
#include "goakt/base/metrics/work_report.h"
#include "goakt/remote/wire/call.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The requests that the protocols of a cluster send. Records are encoded messages internalpb.Actor
// or internalpb.Grain, and nodes in fields are HOST:PORT.
namespace goakt::wire {

// The header of a lookup that names the datacenter for which it is meant.
inline constexpr std::string_view kDatacenterHeader = "goaktd-datacenter";
// The header of a request for the state that asks for LocalActors::has_actor instead.
inline constexpr std::string_view kHasActorHeader = "goaktd-has-actor";
// See Relocate::overrides_cordon.
inline constexpr std::string_view kOverridesCordonHeader = "goaktd-overrides-cordon";
// The load that a node reports while it accepts no actors. An error instead would fail the whole
// placement of a GoAkt (Go) node.
inline constexpr std::uint64_t kCordonedLoad = std::uint64_t{1} << 62;

// A request for the address of an actor. The actor may run on any member of the receiving node's
// cluster. If `datacenter` is set and the receiver is a goaktd that does not belong to that
// datacenter, the request fails with datacenter_record_not_found.
struct GOAKT_INTERNAL_API FindActor {
  using Response = Address;
  std::string name;
  std::string datacenter = {};
  Encoded<Response> encode(const HostPort& node) const;
};

// A request that asks a node whether it runs the named actor; see LocalActors::has_actor. The
// request uses the same connection as tells, so a response also proves that tells can reach the
// node. It fails with relocation_in_progress while the actor is starting, or while the node has
// paused all its actors. On a GoAkt (Go) node, it also fails while the actor is suspended.
struct GOAKT_INTERNAL_API HasActor {
  using Response = bool;
  std::string name;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request for the addresses of the children of an actor or a guardian, in any order. Invalid
// addresses are left out.
struct GOAKT_INTERNAL_API GetChildren {
  using Response = std::vector<Address>;
  std::string name;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request for the number of actors on a member. Error: no_eligible_node if the member accepts no
// further actors.
struct GOAKT_INTERNAL_API GetLoad {
  using Response = std::uint64_t;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request for the kinds of actors that a member can run, in lower case.
struct GOAKT_INTERNAL_API GetKinds {
  using Response = std::vector<std::string>;
  Encoded<Response> encode(const HostPort& node) const;
};

// The number of active grains of one kind on one member.
struct GrainLoad {
  std::string kind;  // in lower case
  std::uint64_t active = 0;
  bool is_durable = false;
  // The options of the kind let a rebalance move them.
  bool is_movable = true;
  // They would lose their state, so an operator must name the kind.
  bool needs_consent = false;
  // By the options of the kind, which a policy can override.
  bool is_placed_by_hash = false;
  StateInMove state = is_durable ? StateInMove::saved : StateInMove::transient;
};

// A request for the number of active grains of each kind on a goaktd.
struct GOAKT_INTERNAL_API GetGrainLoads {
  using Response = std::vector<GrainLoad>;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request for the load of another goaktd. The response contains the grain counts of that node, as
// for GetGrainLoads, and a WorkReport. The report says how busy the node's workers are, and lists
// the actors that cause the most work.
//
// The report comes from another node, so it is sanitized. Its load and utilization are clamped by
// plausible_work(), and the number of workers is capped at kMaxWorkers. The list of actors is
// sorted, and duplicates are removed. If the figures of the listed actors add up to more than the
// node's total, they are scaled down.
struct GOAKT_INTERNAL_API GetWork {
  static constexpr std::size_t kMaxWorkers = 4'096;

  struct Response {
    std::vector<GrainLoad> grain_loads = {};
    WorkReport work = {};
  };

  Encoded<Response> encode(const HostPort& node) const;
};

// A request for count_outcomes() of a goaktd, which may be this node.
struct GOAKT_INTERNAL_API GetOutcomes {
  using Response = Outcomes;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request that makes a goaktd hand some of its grains over to another member. The response is the
// number of grains that have moved.
struct GOAKT_INTERNAL_API HandOverGrains {
  using Response = std::uint64_t;

  // One request moves no more than these.
  static constexpr std::uint64_t kMaxCount = 256;

  std::string kind;
  std::string target;  // the id of a member
  std::uint64_t count = 0;
  // At least so many grains of the kind stay.
  std::uint64_t keep = 0;
  // If it is set, exactly these `count` grains move, even if they are busy. Each is a
  // GrainId::text(). `kind` and `keep` then do not apply.
  std::vector<std::string> names = {};
  Encoded<Response> encode(const HostPort& node) const;
};

// One failure in the response to a Relocate request. It names an actor or a grain that the member
// could not restart, and gives the reason.
struct NotRelocated {
  std::string name;  // the id of a grain
  std::string reason;
};

// A request that makes a member restart actors that ran on the node `departed`. A GoAkt (Go) member
// also activates the listed grains. The response lists the failures; an actor that already runs on
// any node counts as restarted.
struct GOAKT_INTERNAL_API Relocate {
  using Response = std::vector<NotRelocated>;
  std::string departed;
  std::vector<std::string> actors = {};
  std::vector<std::string> grains = {};
  // No active member can run them, so a goaktd accepts them although it is cordoned.
  bool overrides_cordon = false;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request that makes a goaktd start actors that are moving to it. The node `source` has already
// stopped them. For each actor, the response says whether it has started, and what was lost in the
// move, such as state or children.
struct GOAKT_INTERNAL_API TakeOver {
  // The limit of Descendant::kind, which may be the name of a C++ class.
  static constexpr std::size_t kMaxKindBytes = 1'024;

  struct Actor {
    std::string name;
    // The record as it is stored, the identity of the store, and the version there.
    std::string record;
    std::string store;
    std::uint64_t version = 0;
    std::optional<std::string> snapshot = {};
    std::vector<Descendant> descendants = {};
    Belongings belongings = {};
    // As in Arrival.
    bool is_last_resort = false;
    bool requires_lossless = false;
  };

  using Response = std::vector<Result<std::vector<Loss>>>;
  std::string source;
  std::vector<Actor> actors = {};
  // As in Relocate.
  bool overrides_cordon = false;
  // The source belongs to another datacenter. The actors then claim their names as new ones do.
  bool is_foreign = false;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request that makes a GoAkt (Go) member spawn an actor with the options from the actor's
// registry record. The record must have been removed from the registry first.
struct GOAKT_INTERNAL_API SpawnFromRecord {
  using Response = void;
  std::string record;
  // GoAkt then chooses the member itself.
  bool as_singleton = false;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request with which this node tells a GoAkt (Go) member that it is about to leave the cluster.
// It contains the registry records of the actors that the remaining members must start again.
struct GOAKT_INTERNAL_API AnnounceLeave {
  using Response = void;
  std::string host;
  std::uint16_t remoting_port = 0;
  std::uint16_t peers_port = 0;
  std::vector<std::string> records;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request that a goaktd answers when the tree of one of its actors is in the database. Without a
// path, it tells the node that its cluster has got further stored actors.
struct GOAKT_INTERNAL_API StoreActors {
  using Response = void;
  std::string path = {};
  Encoded<Response> encode(const HostPort& node) const;
};

// A request that makes a goaktd discard the cached locations of the named actors, so that it looks
// them up again. A node sends it after it has moved those actors.
struct GOAKT_INTERNAL_API ForgetNames {
  using Response = void;
  std::vector<std::string> names;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request that gives another goaktd the CrashNote of this process, which may be about to die.
struct GOAKT_INTERNAL_API AnnounceCrashNote {
  using Response = void;
  std::string note;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request that tells another goaktd which durable grains have committed new events. That node can
// then wake the clients that are waiting for those events (see storage::EventWatchers).
struct GOAKT_INTERNAL_API AnnounceEvents {
  struct Response {
    bool has_readers = false;
    std::optional<std::vector<std::uint32_t>> filter = {};
  };

  std::string sender;
  std::vector<std::string> ids = {};
  bool wants_filter = false;
  bool revokes_filter = false;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request that tells another goaktd which singletons run on this node. The receiver keeps the
// list, so that lost registry records can be restored (see KnownSingletons).
struct GOAKT_INTERNAL_API ReportSingletons {
  using Response = void;
  std::string report;
  Encoded<Response> encode(const HostPort& node) const;
};

// A request with which two goaktd members exchange their MemberStatus, which says, for example,
// whether a member is cordoned or draining. The request contains the encoded status of the sender,
// and the response contains that of the receiver.
struct GOAKT_INTERNAL_API ExchangeStatus {
  using Response = std::string;
  std::string status;
  Encoded<Response> encode(const HostPort& node) const;
};

}  // namespace goakt::wire
