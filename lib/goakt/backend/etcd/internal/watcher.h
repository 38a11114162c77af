#pragma once

#include "goakt/backend/etcd/client.h"
#include "goakt/backend/etcd/internal/gateway.h"
#include "goakt/backend/etcd/internal/messages.h"
#include "goakt/base/mutex.h"

#include <string>
#include <thread>

namespace goakt::etcd {

// A thread that receives the changes of keys and reconnects if necessary.
class Watch::Impl {
 public:
  Impl(const Options& options, SharedState& shared, std::string prefix, bool only_deletions,
       WatchListener& listener);
  ~Impl();
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

 private:
  void work();
  // Returns false if the watch must be requested again.
  bool handle(const WatchResponse& response);

  Gateway gateway_;
  const std::string prefix_;
  const bool only_deletions_;
  WatchListener& listener_;
  // The first revision that was not reported yet. 0: there is none, the watch begins now.
  Revision next_ = 0;
  // The connection has failed since the last reset, so etcd may have been restored from a backup.
  bool was_interrupted_ = false;

  Mutex mutex_;
  CondVar ended_;
  bool has_ended_ GOAKT_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace goakt::etcd
