#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::discovery {

// Describes the local node to a discovery provider, which publishes it so that other nodes can find
// it.
struct Self {
  // The name of the actor system, which all members of a cluster share.
  std::string system;
  // HOST:PORT of gossip, with brackets around an IPv6 address.
  std::string address;
};

// A discovery provider's report of the nodes that an orchestrator, such as Kubernetes, has deleted.
// The processes of these nodes no longer run.
struct Deletions {
  // IP:PORT of their gossip, unless another node has that address by now.
  std::vector<std::string> addresses = {};
  // The number of nodes that may still run, including this one.
  std::size_t remaining = 0;
};

// The interface of a discovery provider, which finds the addresses of other nodes through a server
// (such as Consul) or the network. Each implementation in discovery/ is compatible with GoAkt's
// provider of the same name, so C++ and Go nodes find each other.
//
// All functions block and must not throw. They are called one at a time, except for cancel(). The
// errors `unreachable`, `request_timeout` and `connection_lost` are temporary. Any other error
// means that the configuration must be changed.
class GOAKT_API Provider {
 public:
  Provider() = default;
  Provider(const Provider&) = delete;
  Provider& operator=(const Provider&) = delete;
  virtual ~Provider() = default;

  // The name in the configuration, such as "consul".
  virtual std::string_view name() const = 0;

  // Returns false if nodes need not be published. publish() and remove() do nothing then.
  virtual bool publishes() const { return true; }

  // Publishes this node until remove(), or renews that. Call it before each find().
  [[nodiscard]] virtual Status publish(Duration timeout) = 0;
  // Returns the gossip addresses of nodes that are published, perhaps including this one:
  // HOST:PORT, or HOST if the port is that of this node. HOST may be a DNS name.
  [[nodiscard]] virtual Result<std::vector<std::string>> find(Duration timeout) = 0;

  // Returns the deletions that were confirmed when find() last succeeded. The actors of these nodes
  // may start elsewhere, so a node that is merely missing or unhealthy must not be among them.
  virtual Deletions deletions() const { return {}; }

  // Blocks until find() may have another result, at most for `timeout`.
  virtual void wait_for_change(Duration timeout) = 0;
  // Withdraws this node.
  [[nodiscard]] virtual Status remove(Duration timeout) = 0;

  // Tries what find() needs, without publishing this node. Call it instead of the functions above.
  [[nodiscard]] virtual Status check(Duration timeout) {
    return find(timeout).map([](const auto&) {});
  }

  // Ends a call that is in progress on another thread, and lets later ones fail, except remove().
  // Thread-safe.
  virtual void cancel() = 0;
};

// Makes a provider from the settings. It must not connect yet. It is called when the node starts,
// when a reload changes discovery.*, and by `goaktd config check`. Error: invalid_argument, with a
// message that begins with the key.
using Factory =
    std::function<Result<std::unique_ptr<Provider>>(const Self&, const config::Settings&)>;

// Returns an entry of discovery.options, which holds the settings of providers from plugins. Error:
// invalid_argument if there is none of that name.
[[nodiscard]] GOAKT_API Result<std::string> option(const config::Settings& settings,
                                                   std::string_view name);

}  // namespace goakt::discovery
