#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/base/uuid.h"
#include "goakt/durable/storage/marks/assessment.h"
#include "goakt/durable/storage/marks/marks.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <string>
#include <vector>

namespace goakt::storage {

// What a server reports about the past of its store.
struct StoreHistory {
  ServerId server = 0;
  std::uint64_t generation = 0;
  // The server of its last commit, or 0. Whatever has that commit also has all earlier ones.
  ServerId latest = 0;
  std::vector<Mark> marks = {};         // of all servers that have held the store
  std::vector<ServerId> forgiven = {};  // see Acceptance
  std::string place = {};               // as the node calls it
  // Is empty if the store was last served at that place or by this server, or never.
  std::string served_at = {};
};

// What an earlier process has left in data.dir.
struct KeptMarks {
  Marks marks = {};
  // The directory is a copy of the one to which they were written. They still show which commits
  // must exist, but not that this node has served the store: it may be a drill.
  bool is_copied = false;
};

// The marks of one node, and what follows from them for each server that it reaches. An engine
// examines each new session here, and reports each commit. Does no I/O. Thread-safe.
class GOAKT_INTERNAL_API KnownCommits {
 public:
  // Returns the marks that an earlier process has kept for that store. It may block.
  using Recall = std::function<KeptMarks(Uuid store)>;

  explicit KnownCommits(Recall recall = [](Uuid) { return KeptMarks(); })
      : recall_(std::move(recall)) {}

  // -- For engines

  // Compares a server with the marks, and with the servers that were examined earlier, which can
  // show that those are behind.
  Status examine(Uuid store, const std::function<Result<StoreHistory>()>& read);
  Fitness fitness_of(ServerId server) const;
  Assessment assess(ServerId server) const;
  // Says why a server was not found complete, and what to do.
  std::string refusal_of(ServerId server) const;
  // Names the best server that has responded, even if the node does not use it. When that server
  // is complete, its marks become those of the node.
  void choose(ServerId server);

  // Fails unless the server that would get a commit is complete. That need not be the chosen one,
  // because a tool can reach any. For a copy, the error is a rejection.
  Status check_commit(ServerId server) const;
  // Takes marks that a complete server has committed.
  void add(std::span<const Mark> marks);
  // Takes the result of Connection::record_visit().
  void add_visit(const Mark& mark);

  // -- For the node

  // Describes the chosen server.
  Assessment status() const;
  Fitness fitness() const;
  // Returns true if the chosen server is complete, and has not recorded a visit of this process.
  bool lacks_visit() const;
  // Returns what accepts the chosen server as it is.
  Acceptance acceptance() const;

  Uuid store() const;
  // They are empty until the node has found a server that is no copy.
  Marks marks() const;
  // Takes the marks of a peer, which uses `server` if that is not 0. They count for a copy only if
  // the peer uses that too, because the copy of a drill is expected to lack commits.
  void merge(const Marks& theirs, ServerId server = 0);
  // Names the server to which the other members commit, or none with 0. The node may go back to it
  // although it has served elsewhere, provided that it has committed nothing there.
  void follow(ServerId server);

  // The listener is called after the next change of the marks, and then only if the chosen server,
  // its fitness or the servers of the marks change. It must neither block nor call this object.
  void watch(std::function<void()> listener);

 private:
  // The marks of the peers that use one server, and belong to one generation.
  struct Heard {
    ServerId server = 0;
    Marks marks = {};
  };

  const StoreHistory* history_of(ServerId server) const GOAKT_REQUIRES(mutex_);
  Fitness judge(ServerId server) const GOAKT_REQUIRES(mutex_);
  bool lacks(const StoreHistory& history, const Mark& mark) const GOAKT_REQUIRES(mutex_);
  std::vector<Mark> known_missing_from(const StoreHistory& history) const GOAKT_REQUIRES(mutex_);
  std::vector<Mark> missing_from(const StoreHistory& history) const GOAKT_REQUIRES(mutex_);
  void learn(const Mark& mark) GOAKT_REQUIRES(mutex_);
  // Returns false if the node cannot take them among its own marks.
  bool learn_commits(const Marks& others) GOAKT_REQUIRES(mutex_);
  void hear(const Marks& theirs, ServerId server) GOAKT_REQUIRES(mutex_);
  void adopt(const StoreHistory& history) GOAKT_REQUIRES(mutex_);
  void notify() GOAKT_REQUIRES(mutex_);

  const Recall recall_;
  mutable Mutex mutex_;
  Uuid store_ GOAKT_GUARDED_BY(mutex_);
  Marks marks_ GOAKT_GUARDED_BY(mutex_);
  // This process or an earlier one has found a server that is no copy. Only then are marks learned.
  bool has_memory_ GOAKT_GUARDED_BY(mutex_) = false;
  // What peers have reported while this node had no memory, or another generation. It counts for
  // the servers of its own generation, because the peers may not repeat it before the node serves.
  std::vector<Heard> heard_ GOAKT_GUARDED_BY(mutex_);
  std::deque<StoreHistory> histories_ GOAKT_GUARDED_BY(mutex_);  // the last examined comes last
  ServerId chosen_ GOAKT_GUARDED_BY(mutex_) = 0;
  ServerId visited_ GOAKT_GUARDED_BY(mutex_) = 0;
  ServerId followed_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::function<void()> listener_ GOAKT_GUARDED_BY(mutex_);
  bool is_watched_ GOAKT_GUARDED_BY(mutex_) = false;
  Fitness notified_ GOAKT_GUARDED_BY(mutex_) = Fitness::unknown;
};

}  // namespace goakt::storage
