#pragma once

#include "goakt/base/mutex.h"
#include "goakt/cluster/discovery/provider.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::discovery {

// Passes the list of nodes from the store lease to the discovery provider "postgres". Each renewal
// of the lease writes this node's row in the database and reads the rows of all other nodes, so the
// provider needs no queries of its own. Thread-safe.
class NodeTable : public std::enable_shared_from_this<NodeTable> {
 public:
  // The addresses of the cluster's nodes, as they were read from PostgreSQL during one renewal of
  // the store lease. If the renewal has failed, it holds the error instead.
  struct Reading {
    std::vector<std::string> addresses = {};
    std::string error = {};

    bool operator==(const Reading&) const = default;
  };

  void set(Reading reading);

  // A shared_ptr must own this object.
  std::unique_ptr<Provider> make_provider();

 private:
  class Reader;

  Mutex mutex_;
  CondVar changed_;
  std::optional<Reading> reading_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::discovery
