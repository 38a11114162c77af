#pragma once

#include "goakt/actor/ports/directory.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/names/actor_locator.h"
#include "goakt/cluster/names/other_clusters.h"
#include "goakt/cluster/names/registry.h"

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {
class ActorSystem;
class RemoteRoute;
}  // namespace goakt

namespace goakt::remote {
class Client;
}

namespace goakt::cluster {

// Connects the actor system to the cluster's actor registry. It registers the names of this node's
// top-level actors, and provides handles to the actors of other nodes.
//
// It is passed to the actor system as an option, so it exists before the node has joined the
// cluster. Before open() and after close(), registrations and lookups fail with cluster_quorum.
// Thread-safe.
class GOAKT_INTERNAL_API ActorDirectory final : public Directory {
 public:
  ActorDirectory();
  ~ActorDirectory() override;

  struct Options {
    // While it returns false, names cannot be claimed.
    std::function<bool()> has_quorum = [] { return true; };
    // Returns true if other nodes may start the actors of that kind again when this one leaves.
    std::function<bool(const std::string& kind)> is_relocatable = [](const auto&) { return false; };
    // For the claims of schedules. Null: every node sends the messages of its schedules.
    std::shared_ptr<Store> store = {};
    // Forwarders ask them for an actor that the store does not find.
    ActorLocator::Members members = {};
  };

  // Sets what discover() and handles search after this cluster. Call it before open().
  void set_other_clusters(std::shared_ptr<OtherClusters> others);
  // `system` must exist until close().
  void open(ActorSystem& system, std::shared_ptr<remote::Client> client,
            std::shared_ptr<Registry> registry, Options options);
  void close();
  // Returns the store of the options, or null unless the directory is open.
  std::shared_ptr<Store> store() const;
  // See Options::is_relocatable. False unless the directory is open.
  bool is_relocatable(const std::string& kind) const;

  void claim(const Pid& actor, std::function<void(Status)> done) override;
  void release(std::string_view name) override;
  void claim_record(Record record, std::function<void(Status)> done) override;
  void read_record(std::string_view name, std::function<void(Result<Record>)> done) override;
  void resolve(std::string_view name, std::function<void(Result<Pid>)> done) override;
  void discover(std::string_view name, std::function<void(Result<Pid>)> done) override;
  Pid cached(std::string_view name) override;
  [[nodiscard]] Result<Pid> handle_of(std::string_view name) override;
  [[nodiscard]] Status tell(std::string_view name, Message& message) override;
  std::optional<Status> tell_as_before(std::string_view name, Message& message) override;
  bool is_routing(std::string_view name) override;
  bool is_member(std::string_view node) override;
  void forget_node(std::string_view node) override;
  void forget_name(std::string_view name) override;
  void free_forgotten_addresses() override;
  std::shared_ptr<RemoteRoute> route_to_source(const Pid& actor, const Address& source) override;
  void follow_tells(const Address& source, const std::string& path) override;
  void claim_run(Run run, std::function<void(bool)> done) override;
  RunStats run_stats() const override;

  // Gets the record of an actor with which other nodes can start it; nothing if they must not.
  using Offered = Callback<std::optional<std::string>>;

  // When the actor of that name has stopped, offers it to other nodes instead of releasing its
  // name.
  void offer_when_stopped(std::string name, Offered done);

  // Returns the singletons that have started on this node, without looking at its other actors.
  std::vector<Pid> singletons() const;

  // Returns the number of messages that forwarders hold until they have found their actors.
  std::uint64_t held_messages() const;
  // Returns true if messages of this node's own senders wait for the lookup of a name.
  bool is_resolving() const;

  // These return null unless the directory is open.
  std::shared_ptr<const ActorLocator::Environment> locator_environment() const;
  // The route for finish_move() of an actor that runs at `address` now.
  std::shared_ptr<RemoteRoute> route_after_move(const Pid& actor, const Address& address);

 private:
  class Names;

  // One of several copies of the pointer to an ActorDirectory's internal state, each with its own
  // mutex. Threads that send to different actor names use different copies, so they contend neither
  // for a mutex nor for a reference count.
  struct alignas(64) Shard {
    mutable Mutex mutex;
    std::shared_ptr<Names> names GOAKT_GUARDED_BY(mutex);
  };

  void set_names(const std::shared_ptr<Names>& names);
  const Shard& shard_of(std::string_view name) const;
  // `name` only chooses the shard.
  std::shared_ptr<Names> names(std::string_view name = {}) const;

  std::shared_ptr<OtherClusters> others_;  // constant after open()
  std::array<Shard, 32> shards_;
};

}  // namespace goakt::cluster
