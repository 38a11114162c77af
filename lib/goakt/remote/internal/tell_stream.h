#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/base/mutex.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>

namespace goakt::remote {

// The state that this node keeps for the tells that it receives from one other goaktd. It spans
// successive connections, so that the tells stay in order even if the sender reconnects.
struct TellStream {
  // Held while tells are delivered, because two connections may have different threads.
  Mutex mutex;
  // The newest connection. The sender has given up the older ones, and has recorded their tells as
  // dead letters, so these must not arrive behind later ones.
  std::uint64_t attempt GOAKT_GUARDED_BY(mutex) = 0;
  // By receiver, the number of tells that have been returned on that connection and not delivered
  // since. Later tells for these receivers are returned, too, which keeps their order.
  std::map<std::string, std::size_t, std::less<>> returned GOAKT_GUARDED_BY(mutex);
};

// Links an incoming connection to the TellStream of the node that sends tells on it. `attempt` is
// the number that the sending node has given to the connection. A newer connection has a higher
// number, which lets this node recognize connections that the sender has abandoned.
struct TellSource {
  std::shared_ptr<TellStream> stream = {};  // null: the connection belongs to none
  std::uint64_t attempt = 0;
};

// The table that holds one TellStream for each goaktd that sends tells to this node. A TellStream
// is removed when its last connection closes, so the table cannot grow without limit. Thread-safe.
class TellStreams {
 public:
  explicit TellStreams(const RemoteAccess& runtime) : runtime_(runtime) {}

  // Adds a connection with these values of duplex::Hello. It replaces the older ones of its stream.
  TellSource open(std::uint64_t id, std::uint64_t attempt);
  // Returns the number of tells that have been returned and not delivered since, for the receivers
  // that `is_counted` accepts.
  std::uint64_t returned(const std::function<bool(const std::string& receiver)>& is_counted);

 private:
  std::shared_ptr<TellStream> find_or_add(std::uint64_t id);

  const RemoteAccess runtime_;
  Mutex mutex_;
  std::unordered_map<std::uint64_t, std::weak_ptr<TellStream>> streams_ GOAKT_GUARDED_BY(mutex_);
  // At this size, the entries of streams without connections are removed.
  std::size_t purge_size_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace goakt::remote
