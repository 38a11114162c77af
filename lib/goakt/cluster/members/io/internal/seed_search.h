#pragma once

#include "goakt/base/async/task_thread.h"
#include "goakt/base/log.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/first_search.h"
#include "goakt/cluster/members/join_policy.h"
#include "goakt/cluster/members/start_majority.h"

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

namespace goakt::cluster {

// Contacts seeds in order to join their cluster, and tries to reconnect to failed members. It does
// so on a dedicated thread, at the times that JoinPolicy chooses. It also reports when a starting
// node has searched long enough for other members (see FirstSearch).
//
// Thread-safe. SeedSearch holds no lock while it invokes a callback. All functions except stop()
// may therefore be called while holding a lock that the callbacks also take.
class SeedSearch {
 public:
  // The facts about the cluster that SeedSearch needs in order to decide whom to contact, such as
  // the number of members that are present.
  struct View {
    std::size_t present = 0;  // including this node
    // Another member has ended its own first search.
    bool has_running_peer = false;
    // This node can neither join the others nor begin a cluster, for example because links are
    // broken.
    bool has_obstacle = false;
  };

  // Tries to join the member at the address, and calls `done` on any thread.
  using Contact =
      std::function<void(const std::string& address, std::function<void(const Status&)> done)>;

  // If it expects seeds, the first search lasts at least until set_seeds() is called.
  SeedSearch(const std::vector<std::string>& seeds, FirstSearch first_search, Logger log);

  // Calls `on_first_search_ended` at most once, on the thread of the search.
  void start(Contact contact, std::function<void()> on_first_search_ended);
  // Waits for the thread. Attempts that are under way still refer to this object.
  void stop();

  void set_seeds(const std::vector<std::string>& seeds);
  void set_view(View view);
  void member_joined(const std::string& address);
  void member_left(const std::string& address, bool has_failed);
  // Ends the first search without the callback. Later searches are not affected.
  void give_up_first_search();
  // Returns the fields that concern the seeds.
  StartEvidence evidence();

 private:
  // Makes the attempts that are due, and returns the time until the next.
  Duration step(const Contact& contact, const std::function<void()>& on_first_search_ended);
  void on_contacted(const std::string& address, const Status& joined);
  void end_first_search() GOAKT_REQUIRES(mutex_);

  const Logger log_;

  Mutex mutex_;
  JoinPolicy policy_ GOAKT_GUARDED_BY(mutex_);
  FirstSearch first_search_ GOAKT_GUARDED_BY(mutex_);
  View view_ GOAKT_GUARDED_BY(mutex_);
  TaskThread thread_{"goakt-discovery"};
};

}  // namespace goakt::cluster
