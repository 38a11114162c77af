#pragma once

#include "goakt/actor/grains/grain_directory.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/placement/io/placement_dependencies.h"

#include <atomic>
#include <functional>
#include <memory>
#include <string_view>

namespace goakt::cluster {

class AddressCache;

// Finds the node of an active grain in the Registry, and chooses a node for a grain that is not
// active, by the same rules as spawn_actor() (docs/internals/runtime.md#grains).
//
// The actor system is constructed with this object, so it exists before the node has joined the
// cluster. Before open() and after close(), its calls fail with cluster_quorum. Thread-safe.
class GOAKT_INTERNAL_API GrainPlacer final : public GrainDirectory {
 public:
  GrainPlacer();
  ~GrainPlacer() override;

  // The system of the client must exist until close(). Call it once.
  void open(PlacementDependencies cluster);
  // Lets open calls fail with system_shutting_down.
  void close();

  Result<GrainId> resolve_datacenter(const GrainId& id) override;
  CachedActor cached(const GrainId& id) override;
  void forget(const GrainId& id) override;
  Pid former_handle(const Address& grain) override;
  std::function<bool(const Address&)> mark_tells() override;
  bool is_eligible(const GrainId& id) override;
  void is_active(const GrainId& id, std::function<void(Result<bool>)> done) override;
  bool has_newer_member(std::string_view kind, std::string_view type) override;
  bool has_ready_newer_member(std::string_view kind, std::string_view type,
                              bool is_durable) override;
  void locate(const GrainId& id, const ActivationCause& cause,
              std::function<void(Result<Owner>)> done) override;
  void activate_here(const GrainId& id, const ActivationCause& cause,
                     std::function<void(Result<Pid>)> done) override;
  void release(const GrainId& id, GrainEnd end, bool has_leftovers) override;

 private:
  class Protocol;

  std::shared_ptr<Protocol> protocol();

  Mutex mutex_;
  std::shared_ptr<Protocol> protocol_ GOAKT_GUARDED_BY(mutex_);
  // Each message of a durable grain reads the view, which must not take `mutex_`. It outlasts
  // close().
  std::shared_ptr<const CurrentView> owned_view_ GOAKT_GUARDED_BY(mutex_);
  std::atomic<const CurrentView*> view_{nullptr};
  // Likewise, each message to a grain on another node reads the cache. The pointer is null unless
  // the placer is open.
  std::shared_ptr<AddressCache> owned_cache_ GOAKT_GUARDED_BY(mutex_);
  std::atomic<AddressCache*> cache_{nullptr};
  // The same for the router, which only a member with datacenters has.
  std::shared_ptr<datacenter::GrainRouter> owned_router_ GOAKT_GUARDED_BY(mutex_);
  std::atomic<datacenter::GrainRouter*> router_{nullptr};
};

}  // namespace goakt::cluster
