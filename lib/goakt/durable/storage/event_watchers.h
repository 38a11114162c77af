#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt::storage {

// Tells readers on this node that a grain has committed events, so that they need not wait for
// their next poll (docs/design/048-live-clients.md). A notification has no content: it can be lost
// or repeated, and the reader gets the events from the database. Thread-safe.
class GOAKT_INTERNAL_API EventWatchers {
 public:
  // The stored ids of grains, KIND/NAME.
  using Ids = std::vector<std::string>;
  // The watch ends when the last copy is destroyed. It may outlast this object.
  using Watch = std::shared_ptr<void>;

  // `recorded` runs on any thread, but not after the end of the watch. It must neither block nor
  // use this object.
  [[nodiscard]] Watch watch(std::string id, std::function<void()> recorded);

  // Sets the function that passes the commits of this node on to other nodes.
  void set_relay(std::function<void(const Ids&)> relay) { relay_.set(std::move(relay)); }

  // These grains have committed events on this node.
  void on_commit(const Ids& ids);
  // The same on another node. Returns false if no grain at all is watched.
  bool notify(const Ids& ids);

 private:
  struct Table {
    Mutex mutex;
    std::multimap<std::string, std::function<void()>> watchers GOAKT_GUARDED_BY(mutex);
  };

  Guarded<std::function<void(const Ids&)>> relay_{nullptr};
  const std::shared_ptr<Table> table_ = std::make_shared<Table>();
};

}  // namespace goakt::storage
