#pragma once

#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/base/uuid.h"
#include "goakt/cluster/members/member_id.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt::cluster {
class CurrentView;
class MemberStates;
class Store;
}  // namespace goakt::cluster

namespace goakt::remote {
class Client;
}

namespace goakt::storage {
class Connection;
}

namespace goakt::node {

class KnownStore;

// Keeps a node from using the wrong database. Each database contains a unique id, its store id.
// This class admits a database only if its id matches the id that this node, etcd and the other
// members have recorded.
//
// A member announces its store id to the others before it first uses the database. If members
// announce different ids, the earliest announcement wins. If announcements are simultaneous, the
// older member wins. A node with a losing id remembers the winning id, and refuses its own database
// until it restarts. Thread-safe.
class StoreAdmission {
 public:
  // The sources from which a member learns the id of the database that the rest of its cluster
  // uses.
  struct IdSources {
    std::shared_ptr<const cluster::CurrentView> view;
    std::shared_ptr<cluster::MemberStates> states;
    std::weak_ptr<remote::Client> client;
    std::weak_ptr<cluster::Store> etcd;  // empty if the cluster uses none
  };

  StoreAdmission(std::shared_ptr<KnownStore> known, bool is_member, Logger log)
      : known_(std::move(known)), is_member_(is_member), log_(std::move(log)) {}

  // A member calls it when it has joined the cluster.
  void open(IdSources id_sources);

  // For storage::Options::admit. For a member, it fails until all other goaktd have acknowledged
  // the announcement, or one has announced the same store; until then, each call waits for their
  // responses. Errors: state_unavailable.
  Status admit(storage::Connection& connection);

 private:
  Status propose(const Result<Uuid>& store) GOAKT_REQUIRES(mutex_);
  Status confirm() GOAKT_REQUIRES(mutex_);
  Status compare_with_members(Uuid store) GOAKT_REQUIRES(mutex_);
  Status compare_with_etcd(Uuid store) GOAKT_REQUIRES(mutex_);
  void remember_store_of_members() GOAKT_REQUIRES(mutex_);
  Status refuse(std::string reason) GOAKT_REQUIRES(mutex_);
  void set_proposed(Uuid store) GOAKT_REQUIRES(mutex_);
  // See MemberStates::announce.
  std::vector<cluster::MemberId> exchange_statuses() GOAKT_REQUIRES(mutex_);

  const std::shared_ptr<KnownStore> known_;
  const bool is_member_;
  const Logger log_;
  Mutex mutex_;
  IdSources id_sources_ GOAKT_GUARDED_BY(mutex_);
  Uuid proposed_ GOAKT_GUARDED_BY(mutex_);
  bool is_admitted_ GOAKT_GUARDED_BY(mutex_) = false;
  std::string refusal_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::node
