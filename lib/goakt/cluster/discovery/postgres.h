#pragma once

#include "goakt/base/mutex.h"
#include "goakt/cluster/discovery/provider.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::discovery {

// Carries the table of nodes from the store lease to the provider "postgres". Each exchange of the
// lease writes this node's row and reads all others, so the provider makes no request of its own.
// Thread-safe.
class NodeTable : public std::enable_shared_from_this<NodeTable> {
 public:
  // The outcome of an exchange.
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
