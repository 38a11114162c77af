#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/random.h"
#include "goakt/base/result.h"
#include "goakt/cluster/lease/datacenter_facts.h"
#include "goakt/cluster/lease/lease_status.h"
#include "goakt/cluster/lease/lease_times.h"
#include "goakt/cluster/lease/renewal_watch.h"
#include "goakt/cluster/members/split_brain/cluster_report.h"
#include "goakt/durable/storage/lease/lease_connection.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

namespace goakt::cluster {

// Decides which changes this node makes to the store lease. The lease is a record in PostgreSQL
// that names the cluster and the nodes that may use a store. This class decides when the node adds
// itself to the record, when it takes the store over for its cluster, which other nodes it removes,
// when it becomes the arbiter of a network partition, and when the store passes to another
// datacenter.
//
// Each change is computed from the latest record and from the node's description of its own cluster
// (ClusterReport), without any memory of earlier changes. If the database's response to a change is
// lost, no special handling is needed, because the next record shows what is left to do. Not
// thread-safe.
class LeasePolicy {
 public:
  // StoreLeaseOptions describes the arguments.
  LeasePolicy(storage::LeaseNode node, LeaseTimes times, ProcessKey predecessor,
              std::uint64_t random_seed);

  // Returns false if the facts are those that it had.
  bool set_datacenters(DatacenterFacts facts);

  // Returns what to send now. A request without a change can wait until a renewal is due.
  storage::LeaseRequest next_request(TimePoint now, ClusterReport cluster);
  // Returns the request that removes this node for good. Repeat it while is_listed().
  storage::LeaseRequest leave();

  // One of these gets the result of the latest request, if that was sent.
  void on_response(const storage::LeaseRequest& request, TimePoint sent, TimePoint now,
                   storage::LeaseView view);
  void on_error(const Error& error);

  bool is_listed() const { return record_.find(self_) != nullptr; }

  const LeaseFacts& facts() const { return facts_; }

  LeaseStatus status() const;

 private:
  // The serving cluster may have been started with a longer timeout than this node.
  LeaseTimes times() const;
  LeaseState state() const;
  StoreRole role() const;
  storage::LeasePass pass() const;

  // Returns true if the record names another datacenter.
  bool is_foreign() const;
  // Returns true if a datacenter claims a record that this node's server does not have.
  bool is_behind_claim() const;
  // Returns true if that is so, or if the record says that it was so.
  bool is_superseded() const;
  // Returns true if the row is that of a listed process which seems to renew.
  bool is_renewing(const storage::LeaseRow& row) const;
  bool is_renewed() const;
  // Returns true if no decision can depend on the rows of the others: the table has exactly the
  // listed processes, and all of them renew and are in contact with this node.
  bool is_calm() const;
  // See LeaseStatus.
  bool is_paused() const;
  std::set<std::string> silent_datacenters() const;
  // Returns for how long the table of nodes should keep the rows that nobody writes.
  Duration row_retention() const;
  // Returns true if the current transfer is from the owner of the store to that datacenter.
  bool is_transferring_to(const std::string& datacenter) const;

  bool is_rewound() const { return stored_.record.epoch != record_.epoch; }

  // Returns true if the server has not been replaced or rewound for that long.
  bool is_server_older_than(Duration age) const { return new_server_at_ <= now_ - age; }

  // These hold between two calls, whatever the store and the other members have sent.
  void assert_invariants() const;

  bool should_adopt(const storage::LeaseView& view) const;
  void adopt(const storage::LeaseRecord& record);
  void extend_arbiter_term(const storage::LeaseRequest& request, TimePoint sent);
  void delay_smaller_side(Duration delay);

  // Returns a change that writes the latest known record. The next functions edit it.
  storage::LeaseChange draft() const;
  void enter(storage::LeaseChange& change);
  void take_store(storage::LeaseChange& change);
  void follow_transfer(storage::LeaseChange& change) const;
  void remove_others(storage::LeaseChange& change) const;
  void remove_absent(storage::LeaseChange& change) const;
  void dismiss_arbiter(storage::LeaseChange& change) const;
  void shorten_lease(storage::LeaseChange& change) const;
  // If the result is true, the change fails should the process renew before it.
  bool rely_on_expiry(storage::LeaseChange& change, ProcessKey process, Duration silence) const;
  // Gives the change its epoch.
  storage::LeaseChange seal(storage::LeaseChange change);

  std::optional<storage::LeaseChange> next_change();
  storage::LeaseChange restoration();
  std::optional<storage::LeaseChange> next_change_of_standby();
  bool should_bid(ProcessKey arbiter) const;
  // Returns a random number other than 0.
  std::uint64_t draw();

  storage::LeaseNode node_;
  const ProcessKey self_ = node_.process;
  const LeaseTimes own_times_;
  ProcessKey predecessor_;
  Rng random_;

  // The time of the current input, and the latest report.
  TimePoint now_{};
  ClusterReport cluster_;
  DatacenterFacts datacenters_;
  bool has_left_ = false;

  // The last response, its time, and the error of a later exchange.
  storage::LeaseView stored_;
  std::optional<TimePoint> stored_at_;
  std::optional<std::string> error_;
  // When the last request was sent that has renewed this node, or has shown it to be unlisted.
  TimePoint confirmed_at_ = TimePoint::min();
  // The latest record that this node has seen. It is the stored one, unless the store was rewound.
  storage::LeaseRecord record_;
  LeaseFacts facts_;
  RenewalWatch renewals_;
  std::size_t responses_ = 0;
  TimePoint first_response_at_ = TimePoint::max();
  TimePoint new_server_at_ = TimePoint::min();
  // When the database has last returned from an outage.
  TimePoint returned_at_ = TimePoint::min();
  // Until then, only the larger side of a split bids.
  TimePoint smaller_side_from_ = TimePoint::min();
};

}  // namespace goakt::cluster
