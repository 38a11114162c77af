#pragma once

#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/stored_hooks.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/placement/loss_report.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/stored/row_writer.h"
#include "goakt/cluster/stored/stored_table.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

namespace goakt::cluster {

class CurrentView;
class Registry;
class Store;

// Lets spawned actors outlast all nodes (docs/internals/records.md#stored-actors). It follows the
// starts and ends of this node's actors, has their rows written, and gives a starting actor what
// its row contains.
//
// The actor system gets it as a port. Until open(), as on a node without a database, it stores
// nothing, and all calls succeed. Thread-safe.
class GOAKT_INTERNAL_API StoredActors final : public internal::StoredHooks {
 public:
  // The largest state of one tree.
  static constexpr std::size_t kMaxStateBytes = std::size_t{16} << 20;

  // They must exist until close().
  struct Dependencies {
    ActorSystem* system = nullptr;
    // Its requests must fail on a copy of the database.
    StoredTable::Database database = {};
    // Fails during an outage of the database.
    std::function<Status()> health = {};
    Executor executor = {};
    NodeSession self = {};
    // See ActorDirectory::Options.
    std::function<bool(const std::string& kind)> is_relocatable = {};
    MakeChild make_actor = {};
    Logger log = {};
    // The rest is not set on a standalone node.
    Registry* registry = nullptr;
    Store* store = nullptr;
    CurrentView* view = nullptr;
    // Is called when offer_requests() has changed.
    std::function<void()> on_request = {};
    // Stops a local actor, and starts it as after a failover. May block.
    std::function<void(const Pid& actor)> fail_over = {};
  };

  // If the system lacks that port, the result stores nothing.
  static StoredActors& of(ActorSystem& system);

  void open(Dependencies dependencies);
  // Call it after the start hooks, which may take the places of stored actors. From now on, the
  // others are started. On a standalone node, it blocks until each has had one attempt.
  void start();
  // Waits for a limited time until the coordinator has registered the stored actors. From then on,
  // their callers wait or may retry, instead of learning that there is no such actor.
  void await_offer();
  // The last step before the actors stop. Stops the trees that have snapshots, stores these and
  // all other changes, and closes. Returns the state that it could not store. Blocks.
  LossReport save_and_close(Duration grace);
  void close();

  // -- For operators. The errors are those of the database, and request_timeout.

  // On a standalone node, only an actor that is spawned while this result exists is stored.
  // For a child, its top-level actor is stored with it.
  [[nodiscard]] std::shared_ptr<void> expect(const std::string& name);
  // Waits until the tree of a local actor, or its end, is in the database. Succeeds if it is not
  // stored. Further error: relocation_in_progress.
  [[nodiscard]] Status commit(std::string_view path);
  void commit(std::string_view path, Callback<void> done);
  // Deletes the row of an actor that runs on no goaktd, and waits for that. Remove its record from
  // the registry first.
  [[nodiscard]] Status remove(const std::string& name);
  // The same without the wait.
  void remove_soon(const std::string& name);
  // Takes over the stored actors of a cluster that has been lost, and returns their number. Each
  // member must get request_offer() afterwards. Blocks.
  [[nodiscard]] Result<std::int64_t> adopt(const std::string& cluster);

  // Returns false while there may be stored actors that neither run nor wait visibly.
  bool is_complete() const { return is_complete_ || !is_open_; }

  // Returns the stored actors that a standalone node could not start, with the reasons.
  std::map<std::string, std::string> waiting() const;
  // Returns the actors of this node that save_and_close() is going to keep.
  std::unordered_set<std::string> names() const;
  // Returns true if save_and_close() is going to store snapshots of that tree.
  bool saves_snapshots(const Pid& actor) const;

  // Call it after set_probation().
  void on_roll_changed();

  // -- For the Relocator

  // Returns 0 before start(). The coordinator calls offer() after each change.
  std::uint64_t offer_requests() const { return has_started_ ? offer_requests_.load() : 0; }

  void request_offer();
  // Gives each stored actor whose process has no session a record in the registry, unless it has
  // one, as those in `registered` do. It then looks like an actor of a failed node. The result is
  // the number of new records.
  void offer(std::vector<NodeSession> sessions, std::unordered_set<std::string> registered,
             Callback<std::size_t> done);

  // -- For the runtime

  std::shared_ptr<internal::StoredStart> prepare(const Pid& actor) override;
  void on_child_started(const Pid& child) override;
  bool has_unread_row(const std::string& name) override;
  void on_ended(std::string_view path, bool is_final) override;

 private:
  class Start;

  // A record has this incarnation if it comes from offer().
  static constexpr Uuid kOffered{0x73746f7265644000, 0x8000000000000000};

  // Returns StoredRow::owner.
  static std::string owner_of(NodeSession session);

  template <class T, class Begin>
  Result<T> await(const Begin& begin, Duration timeout);

  // stored_actors.cc
  RowWriter::Names names_for_writer();
  coro::Task<Result<bool>> is_abandoned(std::string name);
  // `probation` is not 0 if the row has the snapshots with which the tree has arrived during it.
  coro::Task<> keep_checkpoints(Pid actor, std::string name, Duration interval,
                                std::uint64_t probation);
  Status set_state(const std::string& name, const SavedTree& tree);
  void save(const Pid& actor, Duration grace, const Callback<std::vector<Loss>>& done);
  coro::Task<Result<LossReport>> save_all(Duration grace);

  // stored_start.cc
  // `continues` says that the name had the record of an actor that must run.
  coro::Task<Result<StoredTable::Row>> find_row(std::string name, bool continues);
  // See RowWriter::Names.
  coro::Task<Status> catch_up(std::string name);
  // Stops a tree that the writer lets go, and starts it from its row.
  void start_again(const Pid& actor);
  void spawn_children(const std::vector<Descendant>& children) const;
  void note_members();
  // Returns nothing if this node has not seen that process as a member.
  std::optional<bool> has_left_in_order(const NodeSession& process);

  // dormant_actors.cc
  // Returns the record with which any member can start the actor, or nothing if none may.
  static std::optional<ActorRecord> offered_record(const storage::StoredRow& row);
  coro::Task<> probe();
  coro::Task<Status> poll_offer();
  coro::Task<Result<std::size_t>> offer_rows(std::vector<std::string> live,
                                             std::unordered_set<std::string> registered);
  // For a standalone node. It repeats itself until no actor waits.
  void restore();
  // Makes the next spawn of that name read its row. Returns false if it was waiting already.
  bool set_waiting(const std::string& name, const std::string& reason);
  Status restore_page(storage::StoredListing& listing);

  // These are set before `is_open_`.
  Dependencies deps_;
  std::shared_ptr<coro::Strand> strand_;
  std::atomic<bool> is_open_{false};
  std::atomic<bool> has_started_{false};
  std::atomic<bool> is_complete_{false};
  // Until an actor is stored, the end of one costs no lock.
  std::atomic<bool> has_stored_{false};
  std::atomic<std::uint64_t> offer_requests_{1};

  // These belong to the strand.
  std::optional<StoredTable> table_;
  std::optional<RowWriter> writer_;
  bool is_saving_ = false;
  coro::Signal roll_changed_;

  // Keeps restore() from starting an actor that is being removed.
  Mutex restore_mutex_;
  mutable Mutex mutex_;
  std::multiset<std::string> expected_ GOAKT_GUARDED_BY(mutex_);
  std::map<std::string, std::string> waiting_ GOAKT_GUARDED_BY(mutex_);
  // The sum of their sizes, so that other spawns take no lock.
  std::atomic<std::size_t> special_names_{0};
  // The processes that this node has seen as members, and whether they have left in order.
  std::map<std::string, bool> members_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
