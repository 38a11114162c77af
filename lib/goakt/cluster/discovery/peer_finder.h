#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/cluster/discovery/provider.h"
#include "goakt/net/endpoint.h"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::discovery {

struct PeerFinderOptions {
  // The address must be HOST:PORT with an IP address.
  Self self;
  // All of them are used: this node is published through each, and their addresses are combined.
  std::vector<std::unique_ptr<Provider>> providers;
  // How long answers without any address, not even that of this node, are doubted at the start.
  // Until then, on_found() is not called without the address of another node.
  Duration startup_window = std::chrono::seconds(10);
  // Maximum time between two searches.
  Duration interval = std::chrono::seconds(10);
  Logger log = {};
  // Called with the gossip addresses that were found, perhaps including that of this node, whenever
  // they have changed. The first call may have none: this node is alone. Must not block.
  std::function<void(const std::vector<net::Endpoint>&)> on_found;
  // Called after each successful search of a provider that knows of deleted nodes. Must not block.
  std::function<void(const Deletions&)> on_deleted = [](const Deletions&) {};
};

// The status of one discovery provider, as it is shown to operators.
struct ProviderStatus {
  std::string provider;
  // Not set while this node is not published, and for providers that do not publish nodes.
  std::optional<WallTime> published_since = {};
  std::optional<WallTime> last_success = {};
  // When the first of the current failures occurred. Not set if the last search has succeeded.
  std::optional<WallTime> failing_since = {};
  // Why the last search that failed has failed.
  std::string last_error = {};
  // The addresses that the last successful search has found, as the provider wrote them.
  std::vector<std::string> addresses = {};
};

// Runs the discovery providers of a node, each on its own thread. Until the PeerFinder is
// destroyed, the providers repeatedly search for the other nodes of the cluster, and publish the
// address of this node. A failed search is retried indefinitely with increasing delays, and the
// addresses of the previous search remain in use meanwhile. Host names are resolved again in each
// search. Thread-safe.
class GOAKT_INTERNAL_API PeerFinder {
 public:
  // Other nodes may connect to this one from now on.
  explicit PeerFinder(PeerFinderOptions options);
  // Calls stop().
  ~PeerFinder();
  PeerFinder(const PeerFinder&) = delete;
  PeerFinder& operator=(const PeerFinder&) = delete;

  // Ends the search and withdraws this node. Blocks until then, but at most for six seconds. A
  // provider that takes longer is destroyed later, on another thread.
  void stop();

  // Withdraws this node from the providers and uses others instead. The addresses that were found
  // remain until these have answered. Blocks like stop().
  void set_providers(std::vector<std::unique_ptr<Provider>> providers);

  std::vector<ProviderStatus> status() const;

 private:
  class Impl;

  class Search;

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::discovery
