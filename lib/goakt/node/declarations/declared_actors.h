#pragma once

#include "goakt/actor/event_stream.h"
#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/placement/io/reconcile_loop.h"
#include "goakt/node/declarations/desired_state.h"
#include "goakt/node/operations/spawner.h"
#include "goakt/node/telemetry/event_log.h"

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::declarations {

// Why a declared actor does not run, although this node has tried to start it.
struct Trouble {
  // No member can run it. Otherwise its start has failed, or it keeps ending.
  bool is_unplaced = false;
  std::string reason = {};
};

// Carries out the steps of plan_declared() and the starts of cluster::plan() on this node
// (docs/internals/records.md#declarations).
//
// It looks at an actor only for a cause: its declaration or its hold has changed, it or its parent
// has started or ended on this node, or the members have changed. It then keeps looking, with a
// back-off, until the actor needs nothing from this node. It is an input of the ReconcileLoop,
// and leaves the calls that block to a pool. Thread-safe.
class GOAKT_INTERNAL_API DeclaredActors {
 public:
  // The arguments must outlive it.
  DeclaredActors(const operations::LocalNode& node, const operations::Spawner& spawner,
                 cluster::CurrentView& view, const telemetry::EventLog& events, Logger log);

  // Call it before open(). The strand of the loop must be closed before this object is destroyed.
  void attach(std::shared_ptr<cluster::ReconcileLoop> loop) { loop_ = std::move(loop); }

  // Begins the work, and declares what the configuration of this node lists. Call it once, after
  // the start hooks. Blocks for a few seconds at most.
  void open(Declarations configured);

  // Nothing is started afterwards. Does not wait for starts that have begun.
  void close() { is_closed_ = true; }

  // By path.
  std::map<std::string, Trouble> troubles() const { return troubles_.get(); }

 private:
  // An actor that this node must look at.
  struct Duty {
    TimePoint due = {};
    unsigned attempts = 0;
    std::optional<Trouble> trouble = {};
    bool is_passivated = false;
    // A pass is working on it.
    bool is_taken = false;
  };

  // How often this node has started an actor again that had ended here, and when it last did.
  struct Restarts {
    unsigned count = 0;
    TimePoint last = {};
  };

  struct Start {
    std::string path;
    std::string member = {};  // empty if the placer or the parent decides
  };

  using Places = std::map<std::string, Place>;

  // -- In the strand of the loop

  // Adopts the cached records, and notes the actors that their changes concern.
  void follow_records();
  void follow_members();
  void follow_events();
  void on_event(const std::string& path, const Event& event);
  // Makes the actor a duty that is due at once, if this node is responsible for it.
  void note_change(const std::string& path, bool is_responsible);

  void wake_in(Duration delay) { loop_->wake(input_, now() + delay); }

  // Begins a pass for the duties that are due.
  coro::Task<TimePoint> step();
  coro::Task<> store_configuration();
  coro::Task<> run_pass(std::vector<std::string> paths);
  // Removes the duties that are done, and leaves in `paths` those that the pass still has.
  coro::Task<Status> reconcile(std::vector<std::string>& paths);
  coro::Task<Status> fetch();
  coro::Task<> hold_passivated(std::vector<std::string> paths);
  coro::Task<Status> release(std::vector<std::string> paths, records::Snapshot seen);
  coro::Task<Result<std::vector<Start>>> choose_members(cluster::Inventory inventory);
  coro::Task<Status> start_all(std::vector<Start> starts);
  void stop(const Pid& actor);
  void set_trouble(const std::string& path, Trouble trouble);
  template <class T>
  coro::Pending<Result<T>> in_pool(std::function<Result<T>()> call);

  // -- In any strand

  coro::Task<Status> declare_configuration() const;
  // Asks the registry for the top-level actors of these paths.
  coro::Task<Result<Places>> locate(std::vector<std::string> paths) const;

  // -- In the pool

  Status forget(const std::string& path) const;
  Result<Pid> start(const Start& planned, const WantedActor& actor) const;

  TimePoint now() const { return loop_->strand()->now(); }

  bool is_clustered() const { return node_.registry() != nullptr; }

  const operations::LocalNode& node_;
  const operations::Spawner& spawner_;
  cluster::CurrentView& view_;
  const telemetry::EventLog& events_;
  const Logger log_;
  Guarded<std::map<std::string, Trouble>> troubles_{std::map<std::string, Trouble>()};

  std::atomic<bool> is_closed_{false};
  std::shared_ptr<cluster::ReconcileLoop> loop_;
  Declarations configured_;

  // These belong to the strand.
  cluster::ReconcileLoop::Input input_{std::bind_front(&DeclaredActors::step, this)};
  // Until the records have them, they apply on this node alone.
  bool is_configuration_stored_ = false;
  bool is_storing_ = false;
  records::Snapshot snapshot_;
  Declarations declarations_;
  std::shared_ptr<const Wanted> wanted_ = std::make_shared<const Wanted>();
  std::shared_ptr<Subscriber> subscriber_;
  std::map<std::string, Duty> duties_;
  std::map<std::string, Restarts> restarts_;

  BlockingPool pool_;  // last: its tasks use the rest
};

}  // namespace goakt::declarations
