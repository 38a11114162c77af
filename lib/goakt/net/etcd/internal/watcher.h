#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/net/etcd/api.h"
#include "goakt/net/etcd/internal/gateway.h"
#include "goakt/net/etcd/watch_cursor.h"

#include <string>

namespace goakt::etcd {

// A thread that receives the changes of keys and reconnects if necessary.
class Watcher {
 public:
  Watcher(const Options& options, SharedState& shared, std::string prefix, bool only_deletions,
          WatchListener& listener);
  ~Watcher();
  Watcher(const Watcher&) = delete;
  Watcher& operator=(const Watcher&) = delete;

 private:
  void work();

  Gateway gateway_;
  const std::string prefix_;
  const bool only_deletions_;
  WatchCursor cursor_;
  BlockingPool thread_{"goakt-etcd", 1, ThreadRole::shared};
};

}  // namespace goakt::etcd
