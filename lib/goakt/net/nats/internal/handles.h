#pragma once

#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/net/nats/nats_client.h"

#include <memory>
#include <nats/nats.h>
#include <string>
#include <utility>
#include <vector>

namespace goakt::nats {

struct Delete {
  void operator()(natsOptions* options) const { natsOptions_Destroy(options); }

  void operator()(natsConnection* connection) const { natsConnection_Destroy(connection); }

  void operator()(natsMsg* message) const { natsMsg_Destroy(message); }

  void operator()(jsCtx* context) const { jsCtx_Destroy(context); }

  void operator()(kvStore* store) const { kvStore_Destroy(store); }

  void operator()(jsStreamInfo* info) const { jsStreamInfo_Destroy(info); }

  void operator()(jsConsumerInfo* info) const { jsConsumerInfo_Destroy(info); }

  void operator()(natsSubscription* one) const { natsSubscription_Destroy(one); }
};

// Owns an object of the library.
template <class T>
using Handle = std::unique_ptr<T, Delete>;

// NATS subscriptions that have been unsubscribed, but must not be destroyed yet. In cnats 3.4, the
// library's reader thread may still be delivering a message to such a subscription, without holding
// a reference to it. Destroying it is safe once the response to a later request has arrived, or the
// connection has been closed. Thread-safe.
class EndedSubscriptions {
 public:
  // Call it after unsubscribing.
  void add(Handle<natsSubscription> subscription) {
    MutexLock lock(mutex_);
    ended_.push_back(std::move(subscription));
  }

  // Makes a request to the server. If it succeeds, destroys the subscriptions that ended before it.
  template <class Request>
  natsStatus destroy_after(const Request& request) {
    MutexLock lock(mutex_);
    auto earlier = std::exchange(ended_, {});
    lock.unlock();
    const natsStatus status = request();
    if (status != NATS_OK)
      for (auto& subscription : earlier) add(std::move(subscription));
    return status;
  }

 private:
  Mutex mutex_;
  std::vector<Handle<natsSubscription>> ended_ GOAKT_GUARDED_BY(mutex_);
};

struct Client::Impl {
  // Declared first, so that the connection is closed before the rest of them are destroyed.
  const std::shared_ptr<EndedSubscriptions> ended = std::make_shared<EndedSubscriptions>();
  Handle<natsConnection> connection;
  // The name that the certificate of the first server had to contain. Empty: its IP address.
  std::string server_name;
};

// Converts the result of a call of this thread, with the library's text.
Error error_of(natsStatus status);
[[nodiscard]] Status check(natsStatus status);

}  // namespace goakt::nats
