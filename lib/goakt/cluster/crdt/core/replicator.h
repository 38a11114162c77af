#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/cluster/crdt/core/store.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace google::protobuf {
class Message;
}

namespace internalpb {
class CRDTDelta;
class CRDTDeltaBatch;
class CRDTDigest;
class CRDTFullState;
class CRDTKey;
class CRDTReadResponse;
}  // namespace internalpb

// The protocol that keeps the stores of all nodes equal
// (docs/internals/protocols.md#replicated-data).
namespace goakt::crdt::core {

inline constexpr std::string_view kTopic = "goakt.crdt.deltas";

// Another cluster member with which this node exchanges replicated data. Each such member runs its
// own Replicator (see below), which implements the replication protocol.
struct Peer {
  // Of the replicator: goakt://SYSTEM@HOST:PORT/GoAktReplicator.
  std::string address;
  // See cluster::Abilities::extends_replication.
  bool is_extended = true;
};

struct DatacenterName {
  std::string name = {};
  std::string region = {};
  std::string zone = {};

  bool operator==(const DatacenterName&) const = default;
};

struct ReplicatorOptions {
  // Of this replicator.
  std::string address;
  DatacenterName datacenter = {};
  Duration anti_entropy_interval = std::chrono::seconds(30);
  Duration datacenter_interval = std::chrono::seconds(5);
  // Full states and batches are split at this size. A larger value is sent alone.
  std::size_t part_size = std::size_t{1} << 20;
};

// A protobuf message that must be sent to other nodes. The Replicator (see below) does no I/O, so
// it returns such messages from take_outputs(), and its caller sends them. Messages to the same
// address must be sent in the order in which take_outputs() has returned them.
struct Output {
  enum class Kind : std::uint8_t { publish, tell, ask };

  Kind kind;
  // The address of a replicator. A publication has none, and goes to all peers.
  std::string to;
  std::shared_ptr<const google::protobuf::Message> message;
  // For an ask: pass it to answered() exactly once, at the latest after kAskTimeout.
  std::uint64_t ask = 0;
};

struct SyncResult {
  std::uint64_t id = 0;
  // These count members, including this one.
  std::size_t confirmed = 0;
  std::size_t needed = 0;
  std::size_t members = 0;

  bool is_complete() const { return confirmed >= needed; }
};

// The replication protocol for replicated data (CRDTs). It decides which local changes this node
// sends to which peers. It also merges the changes of peers into the Store, which is this node's
// in-memory copy of the data.
//
// The Replicator is a state machine without I/O, and reads the time from the clock of the Store.
// The caller passes in events through functions such as receive() and set_peers(). After each such
// call, and whenever the Store has reported a change through StoreOptions::on_changed, the caller
// must call advance(). The caller then collects the messages to send with take_outputs().
// take_results() returns the results of sync(), which replicates one key to a majority or to all of
// the members. Not thread-safe.
class Replicator {
 public:
  using Message = google::protobuf::Message;
  enum class Quorum : std::uint8_t { majority, all };

  static constexpr Duration kAskTimeout = std::chrono::seconds(5);
  // The shortest time between two publications of a key. It is longer for large values.
  static constexpr Duration kPublishInterval = std::chrono::milliseconds(10);
  static constexpr std::size_t kMaxSyncs = 1'000;

  Replicator(Store& store, ReplicatorOptions options);

  void set_peers(std::vector<Peer> peers);
  // Returns true if this node has fetched the data of each peer once, or has given up on it.
  bool has_caught_up() const;
  // The addresses of the replicators of each other datacenter, by its id. Only the leader passes
  // any; the other members pass none.
  void set_datacenters(const std::map<std::string, std::vector<std::string>>& datacenters);

  struct Received {
    // The reply, if the message is an ask.
    std::shared_ptr<const Message> reply = {};
    // The first reason for which a part of the message was ignored.
    Status status = {};
  };

  // Handles any message from the topic or from `sender`, whose address only anti-entropy needs.
  Received receive(const std::string& sender, const Message& message);
  // Ends an ask. `reply` is null if it has failed.
  void answered(std::uint64_t ask, const Message* reply);

  // Exchanges a key with all peers, until enough of them hold what this node holds now. Returns the
  // id of a later result. Errors: overloaded, invalid_argument, state_too_large.
  Result<std::uint64_t> sync(std::string_view key, Quorum quorum, Duration timeout);

  // Does what is due, and returns the time at which to call it again.
  TimePoint advance();
  // Publishes all local changes now, before the node stops.
  void flush();

  std::vector<Output> take_outputs() { return std::exchange(outputs_, {}); }

  std::vector<SyncResult> take_results() { return std::exchange(results_, {}); }

 private:
  struct Member {
    bool is_extended = true;
    // The attempts that are left to fetch its data, including one in progress.
    int fetches = 0;
    // The number of its digests, and the revision that the answer to the last one included.
    std::uint64_t digests = 0;
    std::uint64_t answered = 0;
  };

  // The replication work that is pending for one key of replicated data. To limit traffic, the
  // Replicator pauses between two transmissions of a key, and this struct records what to do when
  // the pause ends. The Replicator may have to publish local changes. If the key's value is a set
  // that GoAkt (Go) nodes have changed, the Replicator must also fetch the whole set from those
  // nodes, because the deltas that GoAkt sends cannot express the removal of elements.
  struct Work {
    bool must_publish = false;
    // The Go nodes from which to read the whole value.
    std::set<std::string> origins;
  };

  struct Sync {
    struct Target {
      bool is_extended = true;
      // Empty while an ask is in flight, and after the peer has confirmed.
      std::optional<TimePoint> send_at;
    };

    std::string key;
    Content content;
    TimePoint deadline;
    SyncResult result;
    // By the addresses of the peers.
    std::map<std::string, Target> targets;
  };

  struct SyncAsk {
    std::uint64_t sync = 0;
    std::string peer;
  };

  // The progress of replication to one other datacenter. Each change of a key has a revision
  // number, and the other datacenter still lacks the changes whose revision is above `confirmed`.
  struct Link {
    std::vector<std::string> replicators;
    // These select the replicator for the next batch and the next digest.
    std::size_t failures = 0;
    std::size_t digests = 0;
    std::uint64_t confirmed = 0;
    // The batch in flight: the ask that follows it, and its highest revision.
    std::uint64_t ask = 0;
    std::uint64_t sent = 0;
    bool has_more = false;
    TimePoint next_batch;
    TimePoint next_digest;
  };

  // replicator.cc
  void tell(const std::string& to, std::shared_ptr<const Message> message);
  std::uint64_t ask_for(const std::string& key, const std::string& to);
  bool can_send(const std::string& key, const Content& content) const;
  void write_delta(const std::string& key, const Content& content,
                   internalpb::CRDTDelta& out) const;
  std::shared_ptr<const Message> message_of(const std::string& key, const Content& content) const;
  static Duration pause_after(const Content& content);
  Work& work_for(const std::string& key);
  void end_pauses(TimePoint now);
  void publish(const std::string& key);
  Result<bool> receive_delta(const internalpb::CRDTDelta& delta);
  Status receive_batch(const internalpb::CRDTDeltaBatch& batch);
  Received answer_read(const internalpb::CRDTKey& key);
  void start_round();
  TimePoint advance_fetch();
  Status receive_state(const std::string& sender, const internalpb::CRDTFullState& state);
  void send_digest(const std::string& to, bool wants_end = false);
  void send_deletions(const std::string& to, std::uint64_t their_hash);
  Status answer_digest(const std::string& sender, const internalpb::CRDTDigest& digest);

  // exchanges.cc
  TimePoint advance_syncs();
  void sync_answered(const SyncAsk& ask, const internalpb::CRDTReadResponse* response);
  bool confirms(const internalpb::CRDTReadResponse& response, const Sync& sync, bool is_extended);
  TimePoint advance_links();
  void send_batch(Link& link);
  void batch_answered(Link& link, bool has_reply);

  Store& store_;
  const Clock& clock_;
  const ReplicatorOptions options_;
  std::vector<Output> outputs_;
  std::vector<SyncResult> results_;
  // Of asks and syncs.
  std::uint64_t last_id_ = 0;

  std::map<std::string, Member> members_;
  // The member that got the last digest.
  std::string last_partner_;
  TimePoint next_round_;
  // The new member whose data is being fetched, or empty.
  std::string fetching_;
  TimePoint fetch_deadline_;
  // The keys that were sent recently or are about to be, and the ends of their pauses.
  std::map<std::string, Work> work_;
  std::multimap<TimePoint, std::string> pauses_;
  std::map<std::uint64_t, Sync> syncs_;
  std::map<std::uint64_t, SyncAsk> sync_asks_;
  // The number of those for each peer that has any.
  std::map<std::string, std::size_t> open_asks_;
  std::map<std::string, Link> links_;
};

}  // namespace goakt::crdt::core
