#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/node_meta.h"

#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace goakt::remote {
class Client;
}

namespace goakt::cluster {

class CurrentView;

// Tells the other goaktd members which grains have committed events on this node
// (docs/design/048-live-clients.md). Each member has at most one request in flight, and the grains
// that commit meanwhile share the next one. Nothing is sent twice: the polls of the readers make up
// for what is lost. Thread-safe.
class GOAKT_INTERNAL_API EventRelay : public std::enable_shared_from_this<EventRelay> {
 public:
  // Of the grains that wait for the next request to one member.
  static constexpr std::size_t kMaxGrains = 1'024;
  // Between a response and the next request.
  static constexpr std::chrono::milliseconds kPause{1};
  // A member that has no readers, or has not responded, is told nothing for this time.
  static constexpr std::chrono::seconds kSkipTime{1};

  // The actor system owns the relay, and the client refers to the system.
  EventRelay(std::shared_ptr<const CurrentView> view, std::weak_ptr<remote::Client> client)
      : view_(std::move(view)), client_(std::move(client)) {}

  // Never blocks.
  void send(const std::vector<std::string>& ids);

 private:
  // A member has one from a request until the end of the pause that follows it.
  struct Pending {
    std::set<std::string> ids;
    bool is_skipped = false;
  };

  void send_waiting(const NodeAddress& member);
  void pause(const NodeAddress& member, bool has_readers);

  const std::shared_ptr<const CurrentView> view_;
  const std::weak_ptr<remote::Client> client_;
  Mutex mutex_;
  std::map<NodeAddress, Pending> pending_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
